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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// remedy is how an operator moves a stuck leader.
type remedy string

const (
	byDeletion remedy = "deleting its Pod"
	byHandOff  remedy = "a hand-off"
	byDrain    remedy = "a drain"
	byCordon   remedy = "a cordon that its policy follows"
)

var allRemedies = []remedy{byDeletion, byHandOff, byDrain, byCordon}

// stuckLeader returns the container whose program has missed its limit, as all replicas know by now, or nil.
func (s *service) stuckLeader() *container {
	return s.containers[s.firstPod(func(c *Candidate) bool {
		k := s.containers[c]
		return c.running && k.runs() && !k.passes() && k.clock().Sub(k.run.Began) > startupLimit+newsTime
	})]
}

// checkRemedy asserts the end of promise 2: the operator can always move a stuck leader that has a standby of its own release.
func (j *judge) checkRemedy(how remedy) {
	stuck := j.stuckLeader()
	if stuck == nil || j.violation != nil {
		return
	}
	standby := j.firstPod(func(c *Candidate) bool { return c != stuck.Candidate && c.running && c.revision == stuck.revision })
	if standby == nil {
		return
	}
	// The other remedies need a coordinator and a ready standby.
	if len(j.coordinators) == 0 || !j.containers[standby].isReady() {
		how = byDeletion
	}
	j.logf("STEP: the operator moves %s by %s", stuck.Name, how)
	j.noteStep()
	j.movedByOperator = stuck
	j.move(stuck.Candidate, how)
	hasMoved := func() bool {
		return j.firstPod(func(c *Candidate) bool { return c != stuck.Candidate && c.running && j.containers[c].runs() }) != nil
	}
	if j.watchUntil(j.handOffTime(), hasMoved); !hasMoved() {
		j.violated("promise 2: %s does not move the stuck leader %s", how, stuck.Name)
	}
}

func (s *service) move(leader *Candidate, how remedy) {
	// The standbys' nodes must not be cordoned.
	s.cordon()
	switch how {
	case byDeletion:
		s.evict(leader)
	case byHandOff:
		s.annotate(protocol.Notes{v1alpha1.HandoffToAnnotation: v1alpha1.HandoffToAnyone, v1alpha1.HandoffFromAnnotation: leader.name})
	case byDrain:
		if err := s.drain(leaseName, protocol.Drain{Node: leader.host()}); err != nil {
			s.violated("draining: %v", err)
		}
	case byCordon:
		s.setPolicy(v1alpha1.LeasePolicySpec{IgnoreCordons: new(false)})
		s.cordon(leader.host())
	}
}

func TestOperatorMovesAStuckLeaderAgainAndAgain(t *testing.T) {
	t.Parallel()
	for _, how := range allRemedies {
		t.Run(string(how), func(t *testing.T) {
			app := newService(story{replicas: 4, programs: [releaseCount]program{{start: 2 * time.Second}, {start: 2 * time.Second}}}, 1, true)
			j := app.judge
			j.watch(printedProvingTime + time.Minute)
			// The record keeps v1, whose Pods are gone.
			app.rollTo(v2)
			j.watch(printedProvingTime + time.Minute)
			app.programs[v2] = program{flaw: neverReady}
			app.evict(app.serving().Candidate)
			for _, stuckFor := range []time.Duration{20 * startupLimit, 2 * startupLimit, 2 * startupLimit} {
				j.watch(stuckFor)
				if app.stuckLeader() == nil || app.firstPod(func(c *Candidate) bool { return !app.containers[c].isReady() }) != nil {
					t.Fatalf("want a stuck leader with ready standbys: %v\n%s", app.Violation(), app.Transcript())
				}
				j.checkRemedy(how)
			}
			if app.Violation() != nil {
				t.Errorf("%v\n%s", app.Violation(), app.Transcript())
			}
		})
	}
}
