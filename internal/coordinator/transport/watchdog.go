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

// checkPeriod is the time between two checks of the watchdog. A stuck server is left after two periods and RequestTimeout at most.
const checkPeriod = 4 * time.Second

// pluginPatience is how long a credential plugin may be slow before it counts as hanging.
const pluginPatience = time.Minute

// Watchdog reloads credentials, and notices an API server that accepts connections but no longer works. Watches on such a server
// are silent, as they are in an idle cluster, and only a request tells the two apart. Its fields must be set.
type Watchdog struct {
	Server *Server
	// Events counts the changes that the watches have shown. While that grows, the watchdog sends no request, unless it
	// has to check credentials.
	Events func() uint64
	// Read reads an object from the server's storage, on the connection of the watches.
	Read   func(context.Context) error
	Logger logr.Logger

	mu      sync.Mutex
	failure error
	// blockedSince is when reads began to fail for want of credentials; zero unless the last one did.
	blockedSince time.Time
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (w *Watchdog) NeedLeaderElection() bool { return false }

// Start checks until ctx is done.
func (w *Watchdog) Start(ctx context.Context) error {
	// Reading a file cannot be cancelled, so neither the checks nor the shutdown wait for it.
	go w.reloadCredentials(ctx)
	var seen uint64
	for nextPeriod(ctx) {
		// A watch outlives the credentials that it began with.
		doubtful := w.expired() || w.Server.current.Load().ExecProvider != nil || w.Problem() != nil
		events := w.Events()
		if events == seen || doubtful {
			w.read(ctx)
		}
		seen = events
	}
	return nil
}

func (w *Watchdog) reloadCredentials(ctx context.Context) {
	var reported string
	for nextPeriod(ctx) {
		changed, err := w.Server.reload()
		if changed {
			w.Logger.Info("Credentials reloaded")
		} else if err != nil && err.Error() != reported {
			w.Logger.Error(err, "Could not reload the credentials; keeping the current ones")
		}
		reported = fmt.Sprint(err)
	}
}

// nextPeriod waits for checkPeriod. It returns false if ctx is done first.
func nextPeriod(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(checkPeriod):
		return true
	}
}

func (w *Watchdog) read(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	limited, setup := httpclient.ObserveSetup(limited)
	err := w.Read(limited)
	switch {
	case apierrors.IsUnauthorized(err):
	case ctx.Err() != nil, apierrors.IsTooManyRequests(err), !away(err) && !errors.Is(err, context.DeadlineExceeded):
		err = nil
	case !errors.As(err, new(apierrors.APIStatus)) && setup.TookMostTime():
		// The connections that there are may work, and new ones are hard to get.
	default:
		// A load balancer takes a server out only for new connections.
		w.Server.open.CloseAll()
	}
	if began := w.record(err); began {
		w.Logger.Error(err, "Could not read from the API server; retrying")
	}
}

// record keeps the result of a read, and reports whether it is the first failure in a row. The liveness probe takes the same
// lock, so nothing that can wait belongs here, not even the log.
func (w *Watchdog) record(err error) (began bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	began = err != nil && w.failure == nil
	w.failure = err
	if !errors.Is(err, httpclient.ErrNoCredentials) {
		w.blockedSince = time.Time{}
	} else if w.blockedSince.IsZero() {
		w.blockedSince = time.Now()
	}
	return began
}

func (w *Watchdog) expired() bool {
	expiry := w.Server.CertificateExpiry()
	return !expiry.IsZero() && time.Now().After(expiry)
}

// Problem returns why the last read has failed; nil if it has not.
func (w *Watchdog) Problem() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure != nil {
		return fmt.Errorf("reading from the API server: %w", w.failure)
	}
	return nil
}

// NeedsRestart returns an error while only a restart can bring credentials. client-go neither ends a hanging plugin nor starts
// another, and a container does not see that a file which is mounted by itself was replaced.
func (w *Watchdog) NeedsRestart() error {
	w.mu.Lock()
	since := w.blockedSince
	failure := w.failure
	w.mu.Unlock()
	if !since.IsZero() && time.Since(since) >= pluginPatience {
		return fmt.Errorf("no read could be sent for %s: %w", time.Since(since).Round(time.Second), failure)
	}
	if w.expired() && apierrors.IsUnauthorized(failure) {
		return fmt.Errorf("the client certificate expired at %s", w.Server.CertificateExpiry().UTC().Format(time.RFC3339))
	}
	return nil
}

// away reports whether a request failed because the API server is unreachable or broken.
func away(err error) bool {
	var answer apierrors.APIStatus
	if errors.As(err, &answer) {
		return answer.Status().Code >= http.StatusInternalServerError
	}
	var unanswered *url.Error
	return errors.As(err, &unanswered)
}
