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

// SeePodsCurrent records whether the Pods that SeePodSet was shown for the selection are still kept up to date. They are at first.
func (l *Ledger) SeePodsCurrent(key types.NamespacedName, selection protocol.PodSelection, current bool) {
	of := l.leases[key]
	if of == nil || of.pods == nil || of.pods.PodSelection != selection || of.pods.outdated == !current {
		return
	}
	of.pods.outdated = !current
	if current {
		of.terms.SeeUnattended()
		l.reconsider(key, of)
	} else {
		// The last decision had its evidence.
		l.touch(key)
	}
}

// PodsOutdated reports whether the lease has Pods that may have changed unseen, and no other election.Adoption.Problem.
func (l *Ledger) PodsOutdated(key types.NamespacedName) bool {
	of := l.leases[key]
	return of != nil && of.pods != nil && of.pods.outdated && of.pods.Problem == ""
}

// excuseSelector names the watch as the cause, if the holder is missing among outdated Pods. The lease is only observed either way.
func (l *Ledger) excuseSelector(s *election.Snapshot) {
	if l.PodsOutdated(s.Key) && election.Explain(s).MissesHolder {
		s.Adoption = &election.Adoption{
			PodSelection: s.Adoption.PodSelection, Problem: "the watch of its Pods is interrupted, so the holder's Pod is not known",
		}
	}
}
