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

package protocol

import "time"

// DefaultLeaseDuration is client-go's default lease duration. The renew deadline that goes with it is 10 s.
const DefaultLeaseDuration = 15 * time.Second

// ImpliesRenewDeadline reports whether the holder's renew deadline, which a Lease does not record, can be inferred from the lease duration.
// That is true only for the default duration.
func ImpliesRenewDeadline(leaseDuration time.Duration) bool {
	return leaseDuration == DefaultLeaseDuration
}

// EndOfWork estimates when a holder stopped working after the coordinator told it to stop. estimatedStop is its last renewal plus
// TypicalWorkAfterRenewal. exitSeen is when it was proven dead, or zero. Use the result for reporting, never for safety.
func EndOfWork(leaseDuration time.Duration, estimatedStop, exitSeen time.Time) time.Time {
	// The kubelet reports an exit a little late, so a known renew deadline is more exact.
	if exitSeen.IsZero() || ImpliesRenewDeadline(leaseDuration) && estimatedStop.Before(exitSeen) {
		return estimatedStop
	}
	return exitSeen
}

// EndOfWork is like Stopped, but takes the holder's exit after a revocation into account.
func (t Term) EndOfWork() time.Time { return EndOfWork(t.Duration, t.Stopped, t.ExitSeen) }
