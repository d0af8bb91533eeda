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
	// Identity is the name of the LeaseCandidate, and the holderIdentity in the Lease. No two processes may share it. Spare is the identity
	// to switch to if another live process already uses Identity, or "" for none.
	Identity, Spare string
	// Pod identifies the Pod in which the process runs.
	Pod protocol.Pod
	// LeaseDuration is how long a claim lasts without a renewal. RenewDeadline is how long the work continues without a renewal. RetryPeriod
	// is the time between renewals. LeaseDuration > RenewDeadline > 1.2 x RetryPeriod.
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// DrainLimit is how long the work may take to stop. If the claim expires earlier, the work must stop by then.
	DrainLimit time.Duration
	// HandOffWait is how long a resigning leader waits, after its work has stopped, for a coordinator to name a successor. After that time,
	// the leader releases the lease.
	HandOffWait time.Duration
	// SuccessorWait is how long a leader that is shutting down keeps working while it waits for a coordinator to name a successor. The gap
	// between the two leaders is then only two writes long.
	SuccessorWait time.Duration
	// FallbackAfter is how long a lease must be vacant before the candidate takes it without an appointment, even if a coordinator is pinging
	// candidates. A negative value means never.
	FallbackAfter time.Duration
	// TakeTurns replaces the fixed wait of FallbackAfter: a coordinator gets a head start to fill a vacant lease, and then the candidates try
	// to take the lease in the order of their rank.
	TakeTurns bool
	// SkipInitialWait treats a missing or empty Lease as vacant at once, as long as the candidate has never observed a holder.
	SkipInitialWait bool
	// RegistrationPeriod is the longest time between renewals of the candidate's LeaseCandidate.
	RegistrationPeriod time.Duration
}

// shortRetry returns the delay before the retry of a request on which a claim may depend.
func (c *Config) shortRetry() time.Duration { return c.RetryPeriod / 4 }

// reconnectTime returns how far apart two candidates may notice the end of an API server outage. A candidate may lose one RetryPeriod each
// to the pause after a refused request, to the pause before its retry, and to a dead connection.
func (c *Config) reconnectTime() time.Duration { return 3 * c.RetryPeriod }
