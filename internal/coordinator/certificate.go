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

package coordinator

import (
	"context"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
)

const (
	// certificateNotice is how long before its expiry a client certificate is due for renewal.
	certificateNotice = 30 * 24 * time.Hour
	// certificateReminder is the time between two warnings. Kubernetes keeps an event for an hour, and doctor believes a warning for half that.
	certificateReminder = 10 * time.Minute
	// certificatePeriod is the time between two looks at the certificate. A look sends no request.
	certificatePeriod = 2 * time.Second
)

// validity is the period in which a certificate is valid.
type validity struct{ from, until time.Time }

// due reports whether the certificate should have been renewed by now. A short-lived one is due only in the last quarter of its life,
// since tools that rotate certificates, such as cert-manager, do so when a third is left.
func (v validity) due(now time.Time) bool {
	return v.until.Sub(now) <= min(certificateNotice, v.until.Sub(v.from)/4)
}

// certificateMonitor tells when the client certificate expires: once for each certificate, and repeatedly while it is due for renewal.
// It runs on standbys too, since each has a certificate of its own. Its exported fields must be set before it starts.
type certificateMonitor struct {
	// Expiry returns when the certificate in use expires; zero if there is none.
	Expiry func() time.Time
	Tell   func(ctx context.Context, expiry time.Time, due bool)

	// loaded is of the certificate that was read last, which need not be in use.
	loaded atomic.Pointer[validity]
}

// observing returns a function that loads what load does, and notes the validity of its certificate.
func (m *certificateMonitor) observing(load func() (*rest.Config, error)) func() (*rest.Config, error) {
	return func() (*rest.Config, error) {
		config, err := load()
		if err != nil {
			return nil, err
		}
		// The transport reports a certificate that cannot be read.
		if rest.LoadTLSFiles(config) == nil {
			if chain, err := cert.ParseCertsPEM(config.CertData); err == nil {
				m.loaded.Store(&validity{from: chain[0].NotBefore, until: chain[0].NotAfter})
			}
		}
		return config, nil
	}
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (m *certificateMonitor) NeedLeaderElection() bool { return false }

// Start monitors until ctx is done.
func (m *certificateMonitor) Start(ctx context.Context) error {
	ticker := time.NewTicker(certificatePeriod)
	defer ticker.Stop()
	var current validity
	var warned time.Time
	for {
		expiry := m.Expiry()
		now := time.Now()
		changed := !expiry.Equal(current.until)
		if changed {
			current = m.validityUntil(expiry)
			warned = time.Time{}
		}
		switch {
		case expiry.IsZero():
		case current.due(now) && now.Sub(warned) >= certificateReminder:
			m.Tell(ctx, expiry, true)
			warned = now
		case changed:
			// Also at the start, where it ends the warning of the process before this one.
			m.Tell(ctx, expiry, false)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// validityUntil returns the validity of the certificate with that expiry. If its start is not known, it counts as long-lived.
func (m *certificateMonitor) validityUntil(expiry time.Time) validity {
	if loaded := m.loaded.Load(); loaded != nil && loaded.until.Equal(expiry) {
		return *loaded
	}
	return validity{until: expiry}
}
