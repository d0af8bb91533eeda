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
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// annotateLease changes annotations as an operator does. An empty value removes one.
func (w *World) annotateLease(name string, notes protocol.Notes) error {
	l := w.server.leases[name].DeepCopy()
	if l == nil {
		return errNotFound
	}
	notes.Annotate(l)
	_, err := w.server.updateLease(nil, l)
	return err
}

// operated records that an operator has asked for a hand-off, or drained those nodes. That gives every Pod another chance (rule 28).
func (w *World) operated(drained ...string) {
	for _, l := range w.leaderships {
		l.revokedFor = nil
	}
	for _, c := range w.candidates {
		if c.interruptions = 0; slices.Contains(drained, c.host()) && !c.isDrained() {
			c.drainedAt = w.now
		}
	}
}

func (c *Candidate) isDrained() bool {
	lease := c.w.server.leases[c.For]
	return lease != nil && c.leads.drainOf(c, lease) != nil
}

func (w *World) drain(lease string, d protocol.Drain) error {
	text, err := d.Text()
	if err != nil {
		return err
	}
	w.logf("an operator drains %s", d.Node)
	w.operated(d.Node)
	return w.annotateLease(lease, protocol.Notes{protocol.DrainAnnotation(d.Node): text})
}

// requestHandOff has an operator ask for any other leader.
func requestHandOff(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	f.w.detailf("an operator asks for another leader of %s", c.For)
	f.w.operated()
	f.note(c.For, v1alpha1.HandoffToAnnotation, v1alpha1.HandoffToAnyone)
}

// requests has operators ask for hand-offs, sometimes for another one before the last is done. All of them, and the terms that
// they protect, are over before the run goes quiet.
func (f *faults) requests(asking *rand.Rand) {
	w := f.w
	for range 1 + asking.IntN(8) {
		w.after(time.Minute+time.Duration(asking.Int64N(int64(5*time.Minute))), func() {
			lease := w.server.leases[w.Leases[asking.IntN(len(w.Leases))]]
			to := v1alpha1.HandoffToAnyone
			if asking.Float64() < 0.7 {
				c := w.candidates[asking.IntN(len(w.candidates))]
				if to = c.name; f.adopted {
					to = c.Name
				}
			}
			if lease == nil {
				return
			}
			l := lease.DeepCopy()
			if l.Annotations == nil {
				l.Annotations = map[string]string{}
			}
			l.Annotations[v1alpha1.HandoffToAnnotation] = to
			after := func(most time.Duration) string {
				return epoch.Add(w.now + time.Duration(asking.Int64N(int64(most)))).Format(time.RFC3339)
			}
			if asking.Float64() < 0.3 {
				l.Annotations[v1alpha1.HandoffUntilAnnotation] = after(time.Minute)
			}
			if asking.Float64() < 0.3 {
				l.Annotations[v1alpha1.HandoffHoldUntilAnnotation] = after(3 * time.Minute)
			}
			if asking.Float64() < 0.2 {
				l.Annotations[v1alpha1.HandoffAllowSkewAnnotation] = v1alpha1.HandoffAllowSkewTrue
			}
			w.operated()
			w.detailf("an operator asks for %s to lead %s", to, l.Name)
			if _, err := w.server.updateLease(nil, l); err != nil {
				w.violated("asking for a hand-off of %s: %v", l.Name, err)
			}
		})
	}
}
