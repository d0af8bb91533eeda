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

package ledger

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// SeePodsCurrent records whether the watch still keeps the selected Pods up to date. Pods are initially considered current.
func (l *Ledger) SeePodsCurrent(key types.NamespacedName, selection protocol.PodSelection, current bool) {
	state := l.leases[key]
	if state == nil || state.pods == nil || state.pods.PodSelection != selection || state.pods.outdated == !current {
		return
	}
	state.pods.outdated = !current
	if current {
		state.terms.SeeUnattended()
		l.reconsider(key, state)
	} else {
		// Update only the status. The last decision was made with current Pods, and remains valid.
		l.touch(key)
	}
}

// PodsOutdated reports whether the watch may have missed changes to the lease's Pods, and there is no other Adoption.Problem.
func (l *Ledger) PodsOutdated(key types.NamespacedName) bool {
	state := l.leases[key]
	return state != nil && state.pods != nil && state.pods.outdated && state.pods.Problem == ""
}

// excuseSelector reports the interrupted watch, not the selector, as the problem if the holder is missing from outdated Pods. In both cases
// the lease is only observed.
func (l *Ledger) excuseSelector(s *election.Snapshot) {
	if l.PodsOutdated(s.Key) && election.Explain(s).MissesHolder {
		s.Adoption = &election.Adoption{
			PodSelection: s.Adoption.PodSelection, Problem: "the watch of its Pods is interrupted, so the holder's Pod is not known",
		}
	}
}
