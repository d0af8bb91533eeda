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

package candidacy

import (
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Config is a candidate's configuration.
type Config struct {
	// Identity is the candidate's name, and its holder identity. No two processes may share it. Spare replaces it if
	// another live process turns out to use it; "" for none.
	Identity, Spare string
	// Pod is where the process runs.
	Pod protocol.Pod
	// LeaseDuration is how long a claim lasts without renewal, RenewDeadline how long the work continues without one,
	// and RetryPeriod the time between renewals. LeaseDuration > RenewDeadline > 1.2 x RetryPeriod.
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// DrainLimit is how long the work may take to stop. It never outlasts the claim.
	DrainLimit time.Duration
	// HandOffWait is how long a candidate that resigns and has stopped its work waits for a coordinator to name its
	// successor. Then it releases the lease.
	HandOffWait time.Duration
	// SuccessorWait is how long a leader that shuts down works on until its successor is named, so that nobody leads for
	// only two writes.
	SuccessorWait time.Duration
	// FallbackAfter is how long a lease must be vacant before the candidate takes it by itself, whether or not a
	// coordinator pings. Negative: never.
	FallbackAfter time.Duration
	// TakeTurns replaces FallbackAfter: a vacant lease goes to a coordinator if one acts, and else to the best candidate.
	TakeTurns bool
	// SkipInitialWait takes a missing or empty Lease for vacant until a holder has been seen.
	SkipInitialWait bool
	// RegistrationPeriod is the longest time between renewals of the candidate's own object.
	RegistrationPeriod time.Duration
}

// shortRetry is the pause before a request is repeated on which a claim may depend.
func (c *Config) shortRetry() time.Duration { return c.RetryPeriod / 4 }

// reconnectTime is how much later than another a candidate may notice that an outage is over: it may pause after a
// refused request, pause again before it retries, and wait for a dead connection.
func (c *Config) reconnectTime() time.Duration { return 3 * c.RetryPeriod }
