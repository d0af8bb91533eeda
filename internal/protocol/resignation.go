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

// Resignation is why a candidate leaves its LeaseCandidate behind instead of deleting it: the value of ResignationAnnotation. The zero
// value is that of a candidate which was told to stop, or has finished its work.
//
// A Resignation is an error, so that it can be the cause with which a candidacy's context ends.
type Resignation string

const (
	// Failed means that the leader's work ended with an error, or did not stop in time.
	Failed Resignation = "Failed"
	// Unhealthy means that the process fails its health check.
	Unhealthy Resignation = "Unhealthy"
	// RenewalFailed means that the process exits because it could not keep the lease.
	RenewalFailed Resignation = "RenewalFailed"
	// Restarting means that the process exits after a term, in order to be restarted.
	Restarting Resignation = "Restarting"
	// Withdrawn means that the process does not want to lead for now, or has given up waiting.
	Withdrawn Resignation = "Withdrawn"
)

// Error returns the reason as a clause about the candidate.
func (r Resignation) Error() string {
	switch r {
	case Failed:
		return "its work failed"
	case Unhealthy:
		return "it is unhealthy"
	case RenewalFailed:
		return "it could not renew the lease"
	case Restarting:
		return "it restarts"
	case Withdrawn:
		return "it has withdrawn"
	}
	return "its reason is unknown to this release"
}
