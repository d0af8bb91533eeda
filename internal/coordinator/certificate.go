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
	"time"
)

const (
	// certificateRenewalWindow is how long before its expiry a client certificate is due for renewal.
	certificateRenewalWindow = 30 * 24 * time.Hour
	// certificateWarningInterval is the time between two warnings. Kubernetes keeps an event for an hour, and the doctor command ignores
	// warnings older than half an hour.
	certificateWarningInterval = 10 * time.Minute
	// certificateCheckInterval is the time between two checks of the certificate. A check sends no request.
	certificateCheckInterval = 2 * time.Second
)

// validity is the period in which a certificate is valid.
type validity struct{ notBefore, notAfter time.Time }

// dueForRenewal reports whether the certificate should have been renewed by now. A short-lived certificate is due only in the last quarter
// of its lifetime, because tools such as cert-manager rotate certificates when a third is left.
func (v validity) dueForRenewal(now time.Time) bool {
	return v.notAfter.Sub(now) <= min(certificateRenewalWindow, v.notAfter.Sub(v.notBefore)/4)
}

// certificateMonitor reports when the client certificate expires: once for each certificate, and repeatedly while it is due for renewal. It
// also runs on standby coordinators, since each has its own certificate. Its exported fields must be set before it starts.
type certificateMonitor struct {
	// Validity returns that of the certificate in use, or zeros if there is no certificate.
	Validity func() (notBefore, notAfter time.Time)
	// Tell is called to report the expiry.
	Tell func(ctx context.Context, expiry time.Time, dueForRenewal bool)
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (m *certificateMonitor) NeedLeaderElection() bool { return false }

// Start monitors until ctx is done.
func (m *certificateMonitor) Start(ctx context.Context) error {
	ticker := time.NewTicker(certificateCheckInterval)
	defer ticker.Stop()
	var current validity
	var lastWarning time.Time
	for {
		notBefore, expiry := m.Validity()
		now := time.Now()
		changed := !expiry.Equal(current.notAfter)
		if changed {
			current = validity{notBefore: notBefore, notAfter: expiry}
			lastWarning = time.Time{}
		}
		switch {
		case expiry.IsZero():
		case current.dueForRenewal(now) && now.Sub(lastWarning) >= certificateWarningInterval:
			m.Tell(ctx, expiry, true)
			lastWarning = now
		case changed:
			// This also happens at startup, where the event supersedes any warning from the previous process.
			m.Tell(ctx, expiry, false)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}
