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

package kubelet

import (
	"time"
)

const (
	// firstBackOff doubles with each exit, up to longestBackOff. The count begins anew after a container has run for backOffReset.
	firstBackOff, longestBackOff, backOffReset = 10 * time.Second, 5 * time.Minute, 10 * time.Minute
	// syncPeriod is how often a kubelet syncs a Pod to which nothing happens.
	syncPeriod = time.Minute
)

// restart says when a container that has exited is started again. The zero value is for one that never has.
type restart struct {
	exited, at time.Time
	// next is the back-off after its next exit.
	next time.Duration
}

// after returns the restart after an exit at that time. The first needs no back-off.
func (r restart) after(exit time.Time) restart {
	if exit.Sub(r.at) > backOffReset {
		r.next = 0
	}
	return restart{exited: exit, at: exit.Add(r.next), next: min(max(2*r.next, firstBackOff), longestBackOff)}
}

// showsBackOff reports whether a back-off is in the status. The kubelet writes it in its next sync, which for a short one is when it is over.
func (r restart) showsBackOff(now time.Time) bool {
	backOff := r.at.Sub(r.exited)
	return backOff > 0 && now.Sub(r.exited) >= min(backOff, syncPeriod)
}

// done returns the restart once the container runs again, when it no longer backs off.
func (r restart) done() restart { return restart{exited: r.at, at: r.at, next: r.next} }
