// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

// checkPeriod is the time between two checks. Connections to a stuck API server are closed within two periods plus RequestTimeout.
const checkPeriod = 4 * time.Second

// pluginHangTimeout is how long a credential plugin may block requests before NeedsRestart reports it as hanging.
const pluginHangTimeout = time.Minute

// Watchdog reloads credentials, and detects an API server that accepts connections but no longer responds. Watches on such a server are as
// silent as in an idle cluster, so the watchdog sends a request to distinguish the two cases. Its exported fields must be set.
type Watchdog struct {
	Server *Server
	// Events returns the number of watch events received so far. While the number grows, the watchdog sends no request, unless it has to
	// check credentials.
	Events func() uint64
	// Read reads an object from the API server's storage, over the connection that the watches use.
	Read func(context.Context) error
	// Recovered is called when a read succeeds after others have failed since the given time. A load balancer may have forgotten the
	// connections of watches meanwhile.
	Recovered func(failingSince time.Time)
	Logger    logr.Logger

	// failingSince is when the first of the current series of reads failed; zero if the last read succeeded.
	failingSince time.Time

	mu      sync.Mutex
	lastErr error
	// blockedSince is when reads began to fail with httpclient.ErrNoCredentials. It is zero if the last read did not fail that way.
	blockedSince time.Time
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (w *Watchdog) NeedLeaderElection() bool { return false }

// Start runs the periodic checks until ctx is done.
func (w *Watchdog) Start(ctx context.Context) error {
	// Reload in a separate goroutine: reading a file cannot be cancelled, and must not block the checks or the shutdown.
	go w.reloadCredentials(ctx)
	var lastEventCount uint64
	for waitForNextCheck(ctx) {
		// A watch keeps working after its credentials expire, so events do not prove that the credentials are valid.
		mustCheck := w.certificateExpired() || w.Server.current.Load().ExecProvider != nil || w.Problem() != nil
		eventCount := w.Events()
		if eventCount == lastEventCount || mustCheck {
			w.probe(ctx)
		}
		lastEventCount = eventCount
	}
	return nil
}

func (w *Watchdog) reloadCredentials(ctx context.Context) {
	var lastLoggedErr string
	for waitForNextCheck(ctx) {
		changed, err := w.Server.reload()
		if changed {
			w.Logger.Info("Credentials reloaded")
		} else if err != nil && err.Error() != lastLoggedErr {
			w.Logger.Error(err, "Could not reload the credentials; keeping the current ones")
		}
		lastLoggedErr = fmt.Sprint(err)
	}
}

// waitForNextCheck waits for checkPeriod. It returns false if ctx is done first.
func waitForNextCheck(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(checkPeriod):
		return true
	}
}

// probe sends one read, and closes all connections if the API server appears to be broken.
func (w *Watchdog) probe(ctx context.Context) {
	readCtx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	readCtx, setup := httpclient.ObserveSetup(readCtx)
	err := w.Read(readCtx)
	switch {
	case apierrors.IsUnauthorized(err):
	case ctx.Err() != nil, apierrors.IsTooManyRequests(err), !isServerUnavailable(err) && !errors.Is(err, context.DeadlineExceeded):
		err = nil
	case !errors.As(err, new(apierrors.APIStatus)) && setup.TookMostTime():
		// Connecting was the slow part. Keep the existing connections: they may work, and would be slow to replace.
	default:
		// Reconnect, because a load balancer avoids an unhealthy server only for new connections.
		w.Server.connections.CloseAll()
	}
	if firstFailure := w.recordResult(err); firstFailure {
		w.failingSince = time.Now()
		w.Logger.Error(err, "Could not read from the API server; retrying")
	}
	if recovered := err == nil && ctx.Err() == nil && !w.failingSince.IsZero(); recovered {
		w.Recovered(w.failingSince)
		w.failingSince = time.Time{}
	}
}

// recordResult stores the result of a read, and reports whether it is the first of a series of failures. The liveness probe takes the same
// lock, so this method must not block, not even to log.
func (w *Watchdog) recordResult(err error) (firstFailure bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	firstFailure = err != nil && w.lastErr == nil
	w.lastErr = err
	if !errors.Is(err, httpclient.ErrNoCredentials) {
		w.blockedSince = time.Time{}
	} else if w.blockedSince.IsZero() {
		w.blockedSince = time.Now()
	}
	return firstFailure
}

func (w *Watchdog) certificateExpired() bool {
	expiry := w.Server.CertificateExpiry()
	return !expiry.IsZero() && time.Now().After(expiry)
}

// Problem returns the error of the last read, or nil if the read succeeded.
func (w *Watchdog) Problem() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lastErr != nil {
		return fmt.Errorf("reading from the API server: %w", w.lastErr)
	}
	return nil
}

// NeedsRestart returns an error if only a restart can restore the credentials. client-go neither kills a hanging plugin nor starts another,
// and a container does not see the replacement of a file that is mounted individually.
func (w *Watchdog) NeedsRestart() error {
	w.mu.Lock()
	blockedSince := w.blockedSince
	lastErr := w.lastErr
	w.mu.Unlock()
	if !blockedSince.IsZero() && time.Since(blockedSince) >= pluginHangTimeout {
		return fmt.Errorf("no read could be sent for %s: %w", time.Since(blockedSince).Round(time.Second), lastErr)
	}
	if w.certificateExpired() && apierrors.IsUnauthorized(lastErr) {
		return fmt.Errorf("the client certificate expired at %s", w.Server.CertificateExpiry().UTC().Format(time.RFC3339))
	}
	return nil
}

// isServerUnavailable reports whether a request failed because the API server is unreachable or broken.
func isServerUnavailable(err error) bool {
	var statusErr apierrors.APIStatus
	if errors.As(err, &statusErr) {
		return statusErr.Status().Code >= http.StatusInternalServerError
	}
	_, isOfRequest := errors.AsType[*url.Error](err)
	return isOfRequest
}
