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
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// checkPeriod is the time between two checks of the watchdog. A stuck server is left after two periods and RequestTimeout at most.
const checkPeriod = 4 * time.Second

// Watchdog reloads credentials, and notices an API server that accepts connections but no longer works. Watches on such a server
// are silent, as they are in an idle cluster, and only a request tells the two apart. Its fields must be set.
type Watchdog struct {
	Server *Server
	// Events counts the changes that the watches have shown. While that grows, the watchdog sends no request.
	Events func() uint64
	// Read reads an object from the server's storage, on the connection of the watches.
	Read   func(context.Context) error
	Logger logr.Logger

	mu      sync.Mutex
	failure error
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (w *Watchdog) NeedLeaderElection() bool { return false }

// Start checks until ctx is done.
func (w *Watchdog) Start(ctx context.Context) error {
	var seen uint64
	var reported string
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(checkPeriod):
		}
		changed, err := w.Server.reload()
		if changed {
			w.Logger.Info("Credentials reloaded")
		} else if err != nil && err.Error() != reported {
			w.Logger.Error(err, "Could not reload the credentials; keeping the current ones")
		}
		reported = fmt.Sprint(err)

		// A watch outlives the certificate that it began with.
		events := w.Events()
		if events == seen || w.expired() || w.Problem() != nil {
			w.read(ctx)
		}
		seen = events
	}
}

func (w *Watchdog) read(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	err := w.Read(limited)
	switch {
	case apierrors.IsUnauthorized(err):
	case ctx.Err() != nil, apierrors.IsTooManyRequests(err), !away(err) && !errors.Is(err, context.DeadlineExceeded):
		err = nil
	default:
		// A load balancer takes a server out only for new connections.
		w.Server.open.CloseAll()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil && w.failure == nil {
		w.Logger.Error(err, "Could not read from the API server; retrying")
	}
	w.failure = err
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

// NeedsRestart returns an error while the server rejects an expired certificate. A container does not see that a file which is
// mounted by itself was replaced, until it restarts.
func (w *Watchdog) NeedsRestart() error {
	if w.expired() && apierrors.IsUnauthorized(w.Problem()) {
		return fmt.Errorf("the client certificate expired at %s", w.Server.CertificateExpiry().UTC().Format(time.RFC3339))
	}
	return nil
}
