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

// The revisions of the Deployment in a trial, which begins with the present one.
var (
	previousRevision   = revision{hash: "5d7f9c6b4", version: "1.18.0"}
	presentRevision    = revision{hash: "7b8c5d9f6", version: "1.19.0"}
	restartedRevision  = revision{hash: "84f6b7c5d", version: "1.19.0"}
	nextRevision       = revision{hash: "6c4d8b7f5", version: "1.20.0"}
	unpullableRevision = revision{hash: "9f5b6d4c8", version: "1.20.0", unpullable: true}
)

// trial is one event that befalls one Deployment. It is played twice, with and without adoption. Both times the Pods start, poll and
// are reported at the same moments, so that every difference is the coordinator's doing.
type trial struct {
	seed     uint64
	template CandidateSpec
	replicas int
	strategy coordinationv1.CoordinatedLeaseStrategy
	event    func(*stage)
	trace    bool
}

// stage is the cluster of a trial.
type stage struct {
	*World
	app *deployment
}

// outcome is what an event has cost.
type outcome struct {
	leaderless time.Duration
	// exits counts the terms that ended, and overlaps those that began beside another.
	exits, overlaps int
	// vacantAt is when the first term ended, ledAt when the last one began, and startedAt when that leader's container did.
	vacantAt, ledAt, startedAt time.Duration
	violation                  error
	transcript                 string
}

func (t trial) play(adopt bool) outcome {
	o := Options{Phases: t.seed, Locking: true, WatchPods: true, Trace: t.trace, Details: t.trace}
	o.Settings.Adopted = map[types.NamespacedName]protocol.PodSelection{{Namespace: namespace, Name: leaseName}: {Selector: "app=" + deploymentName}}
	s := &stage{World: New(o)}
	if adopt {
		s.AddCoordinator("coordinator", 0)
	}
	s.app = s.addDeployment(t.template, t.replicas, presentRevision)
	s.Run(10 * time.Second)
	if err := s.annotateLease(leaseName, protocol.Notes{v1alpha1.StrategyOverrideAnnotation: string(t.strategy)}); err != nil {
		return outcome{violation: err}
	}
	s.settle()
	s.Run(between(s.phase("event"), 0, s.timing().retry))
	if s.Leader() == "" {
		s.violated("nobody leads before the event")
		return outcome{violation: s.Violation(), transcript: s.Transcript()}
	}
	from := s.now
	s.logf("the event begins")
	t.event(s)
	s.settle()
	return s.outcomeSince(from)
}

func (s *stage) timing() timing { return s.app.template.timing() }

// settle waits for longer than three elections in a row take, and than the coordinator waits for a new Pod.
func (s *stage) settle() { s.Run(time.Minute + 3*(s.timing().lease+s.timing().poll())) }

// leader returns the leader's Pod.
func (s *stage) leader() *Candidate { return s.leaderships[0].last }

func (s *stage) outcomeSince(from time.Duration) outcome {
	o := outcome{violation: s.Violation(), transcript: s.Transcript()}
	covered := from
	for _, t := range s.leaderships[0].tenures {
		if t.ended != 0 && t.ended < from {
			continue
		}
		if t.began >= from && t.began < covered {
			o.overlaps++
		}
		if t.ended != 0 {
			o.exits, o.vacantAt = o.exits+1, cmp.Or(o.vacantAt, t.ended)
		}
		o.leaderless += max(0, t.began-covered)
		o.ledAt, o.startedAt, covered = t.began, t.startedAt, max(covered, cmp.Or(t.ended, s.now))
	}
	o.leaderless += s.now - covered
	return o
}

// tenure is a time in which a process has worked as the leader.
type tenure struct {
	of *process
	// startedAt is when its container started. ended is 0 while it works.
	startedAt, began, ended time.Duration
}

func (l *leadership) endTenure(p *process) {
	i := slices.IndexFunc(l.tenures, func(t tenure) bool { return t.of == p && t.ended == 0 })
	l.tenures[i].ended = l.w.now
}
