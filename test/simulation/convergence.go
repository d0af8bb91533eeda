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
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// checkConvergence plays the rest of a run in which everything is mended. It asserts I8, and that the best candidate leads.
func (f *faults) checkConvergence() {
	w := f.w
	writes, reservations := 0, 0
	backsOff, returnedAt := map[*Candidate]bool{}, time.Duration(0)
	for w.now < RunLength && w.violation == nil {
		w.Run(500 * time.Millisecond)
		for _, c := range w.coordinators {
			if !c.running {
				c.start()
			}
			if slices.ContainsFunc(c.leases, func(c *coordination) bool { return c.heldOff }) {
				f.heldOff = w.now
			}
		}
		// The leader that yields after a hold-off exits. The kubelet's back-off can delay its return, and so one more hand-off, by minutes.
		for _, c := range w.candidates {
			if backsOff[c] && c.running {
				returnedAt = w.now
			}
			backsOff[c] = !c.running && (backsOff[c] || w.now < f.heldOff+f.handOffTime())
		}
		switch {
		case w.now < max(quietFrom, max(f.heldOff, returnedAt)+f.handOffTime(), w.lapsedAt+2*f.handOffTime()):
			writes, reservations = w.LeaseWrites-w.concluded, w.reservations
		case w.LeaseWrites-w.concluded > writes+min(w.reservations-reservations, len(w.candidates)) && !f.disobeyed():
			w.violated("I8: the coordinator still writes: %s", w.decision.Sentence())
		}
	}
	for _, l := range w.leaderships {
		f.settled(l)
	}
	if f.adopted && w.violation == nil {
		f.leftNoMark()
	}
}

// handOffTime is enough for any hand-off: an election, the longest wait for a leader to stop, and the successor's poll.
func (f *faults) handOffTime() time.Duration {
	lease, poll := defaultWait, time.Duration(0)
	for _, c := range f.w.candidates {
		lease, poll = max(lease, c.timing().lease), max(poll, c.timing().poll())
	}
	return 2*electionDuration + 2*lease + poll + failsOpenWithin
}

// disobeyed reports whether a leader does not yield when told to. It is then told again every few minutes.
func (f *faults) disobeyed() bool {
	return slices.ContainsFunc(f.w.leaderships, func(l *leadership) bool {
		c := f.w.candidate(l.leader())
		return c != nil && c.Disobedient
	})
}

// settled asserts that the best live candidate leads at the end, unless a plain elector holds the lease, which nobody
// can take from it.
func (f *faults) settled(of *leadership) {
	w := f.w
	if w.violation != nil || w.NoCoordinator {
		return
	}
	leader := w.candidate(of.leader())
	if leader == nil {
		return // Whether somebody should is what I7 says.
	}
	if l := w.server.leases[of.lease]; l == nil || l.Annotations[v1alpha1.PreemptionAnnotation] != "" {
		return // The lease was deleted while it forbade preemption, and put back as it was.
	}
	if leader.Plain || leader.Disobedient && (w.FieldsKept || f.flips) || w.server.candidates[leader.name] == nil {
		return
	}
	if to := w.server.leases[of.lease].Annotations[v1alpha1.HandoffToAnnotation]; to != "" {
		w.violated("an operator's request for %s is still there in the end", to)
	}
	if w.now < f.heldOff+f.handOffTime() {
		return
	}
	for _, c := range w.candidates {
		// An edit may have brought back a drain.
		if c.isDrained() {
			continue
		}
		if c.leads == of && c.running && !c.Plain && f.merit(c, leader) < 0 && w.server.candidates[c.name] != nil {
			w.violated("%s leads in the end, but %s is better", leader.name, c.name)
		}
	}
}

// merit is a second, plain implementation of OldestEmulationVersion and priority.
func (f *faults) merit(a, b *Candidate) int {
	key := func(c *Candidate) string {
		rank := "1"
		if c.Annotations[v1alpha1.PriorityAnnotation] != "" {
			rank = "0"
		}
		return rank + " " + c.Emulation + " " + c.Binary
	}
	switch ka, kb := key(a), key(b); {
	case ka < kb:
		return -1
	case ka > kb:
		return 1
	}
	return 0
}
