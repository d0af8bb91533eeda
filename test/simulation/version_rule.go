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

package simulation

import (
	"cmp"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// returnAfter is from docs/concepts/strategies.md: how long OldestMinorVersion holds off a replica that has just lost the lease.
const returnAfter = 5 * time.Minute

// versionRuleWait returns how much longer than usual the Lease's strategy may leave a leader that is too new. keepsRule is false if it may
// do so for ever, as Rollout does.
func versionRuleWait(lease *coordinationv1.Lease) (wait time.Duration, keepsRule bool) {
	switch *cmp.Or(lease.Spec.Strategy, new(coordinationv1.CoordinatedLeaseStrategy(lease.Annotations[v1alpha1.StrategyAnnotation]))) {
	case v1alpha1.OldestMinorVersion:
		return returnAfter, true
	case v1alpha1.Rollout, v1alpha1.Sticky, v1alpha1.NewestBinaryVersion:
		return 0, false
	}
	return 0, true
}

// noteWhoCouldNotCompete records, at an acquisition, the Pods that had their turn while they really could not take it. The coordinator's
// record excuses a leader that is too new only beside those.
func (l *leadership) noteWhoCouldNotCompete(by *Candidate, old *coordinationv1.Lease) {
	reservation := protocol.ReservationOf(old)
	window := reservation.Window
	// The winner's clock is so far off that the admission policy did not refuse it, or no coordinator has cleared the Lease.
	turnFailed := !reservation.Admits(by.name) && (l.clearedAt < l.renewedAt || l.w.now < l.clearedAt+window)
	for _, c := range l.w.candidates {
		wasTroubled := max(c.troubledAt, l.w.calm.serverAwayAt)+checkPeriod >= l.renewedAt
		if c.hadTurn && (c.Idle || wasTroubled || turnFailed && c.Name == l.history.RevokedFor.Pod || c.timing().poll()+roundTrips > window) {
			c.couldNotCompete = true
		} else if !l.history.absent(c.Name) {
			c.couldNotCompete = false
		}
	}
}

// checkSkewIsReported asserts that blame does not hide a leader that is newer than c.
func (l *leadership) checkSkewIsReported(leader, c *Candidate) {
	w, by := l.w, l.w.calm.inCharge
	const explainEvery, settled = 30 * time.Second, time.Minute
	if w.now%explainEvery >= checkPeriod || w.now < max(w.calm.since, l.began)+settled || slices.Contains(w.unreachable, c.host()) {
		return
	}
	x := by.ledger.Explain(types.NamespacedName{Namespace: namespace, Name: l.lease}, &w.Settings, by.clock())
	if x.Traits.KeepsVersionRule && x.Skew() == "" {
		w.violated("%s is newer than %s, which runs, and no skew is reported", leader.name, c.name)
	}
}
