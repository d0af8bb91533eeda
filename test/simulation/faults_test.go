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
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// fault is a situation in which a wrong assumption about the environment does harm.
type fault struct {
	name string
	// script has the commands of a Scenario, separated by semicolons.
	script string
	// leader leads in the end, and never, if set, at no time.
	leader, never string
	// mistake makes the assumption, and caught is part of what goes wrong then.
	mistake Mutate
	caught  string
}

const (
	// slowToStop works for 35 s after its last renewal, 5 s longer than its claim.
	slowToStop = " timing=30s/25s/10s"
	// quick polls often, so that it starts as soon as it may.
	quick   = " timing=30s/25s/500ms"
	adopted = "watch-pods; candidate new plain restart=1s%s; run 1s; annotate lease adopt=app=x; run 40s; "
	// threeVersions has an older leader and two newer standbys.
	threeVersions = "default-fallback; candidate old library emulation=1.36.0; await old; run 700ms; candidate new library; candidate newer library; run 30s; "
)

var knownFaults = []fault{
	{
		name:   "a revoked client-go leader outlives its claim",
		script: "fields dropped; candidate new" + slowToStop + "; run 2m; candidate old emulation=1.36.0" + quick + "; run 1m",
		leader: "old", mistake: waitsOnlyForTheClaim, caught: "while new leads",
	},
	{
		name:   "a client-go leader that is told to yield outlives its claim",
		script: "candidate new" + slowToStop + "; run 2m; candidate old emulation=1.36.0" + quick + "; run 1m",
		leader: "old", mistake: waitsOnlyForTheClaim, caught: "while new leads",
	},
	{
		name:   "a revoked leader of an adopted lease outlives its claim",
		script: fmt.Sprintf(adopted, slowToStop) + "candidate old plain emulation=1.36.0" + quick + "; run 1m",
		leader: "old", mistake: waitsOnlyForTheClaim, caught: "while new leads",
	},
	{
		name:   "a client-go leader that is cut off outlives its claim",
		script: "candidate n1" + slowToStop + "; await n1; candidate n2" + quick + "; run 2m; partition n1; run 1m",
		leader: "n2", caught: "while n1 leads",
		mistake: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
			if d.Holder == "n1" {
				if d.RevisitAt = s.Now.Add(time.Second); s.Now.After(s.Observed.Claim.End()) {
					return decideAsVacant(without("n1", s))
				}
			}
			return d
		}),
	},
	{
		name: "a slow leader of a reserved, adopted lease is cut off, and outlives its claim",
		script: "watch-pods; settings adopted; candidate n1 plain emulation=1.36.0" + slowToStop + "; await n1; " +
			"candidate n2 plain emulation=1.36.0 timing=30s/25s/10s; candidate new plain timing=30s/25s/10s; run 127s; await renewal; run 1s; partition n1; run 1m",
		leader: "n2", caught: "while n1 leads",
		mistake: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
			if d.Reason == election.ReasonAwaitingAcquisition {
				return election.Decision{Action: election.Vacate, Reason: election.ReasonExpired}
			}
			return d
		}),
	},
	{
		name:   "an edit empties the Lease",
		script: "candidate n1; await n1; candidate n2 library; run 30s; partition n1; lease holder=; run 40s",
		leader: "n2", caught: "while n1 leads",
		mistake: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
			if d.Reason != election.ReasonOverwritten {
				return d
			}
			return decideAsVacant(without(d.Holder, s))
		}),
	},
	{
		name: "a client-go leader restarts under the same identity, and renews twice at once",
		script: "fields dropped; candidate new restart=1s" + slowToStop + "; run 2m; kill new; await new; " +
			"candidate old emulation=1.36.0" + quick + "; run 90s",
		leader: "old", mistake: waitsOnlyForTheClaim, caught: "while new leads",
	},
	{
		name:   "the coordinator dies right after a revocation",
		script: fmt.Sprintf(adopted, slowToStop) + "candidate old plain emulation=1.36.0" + quick + "; run 2s; coordinator kill; run 1m",
		leader: "old", caught: "while new leads",
		mistake: rewrite(func(d election.Decision, l *coordinationv1.Lease) {
			if d.Action == election.Revoke {
				l.Spec.LeaseDurationSeconds = new(int32(30))
			}
		}),
	},
	{
		name: "another container of the leader's Pod exits",
		script: "watch-pods; candidate n1 library unnamed-container; pod n1 has-neighbour; run 2s; candidate n2 library; run 30s; " +
			"partition n1; pod n1 neighbour-exited; run 30s",
		leader: "n2", caught: "while n1 leads",
		mistake: mutatePods(func(p *corev1.Pod) {
			last := len(p.Spec.Containers) - 1
			p.Spec.Containers, p.Status.ContainerStatuses = p.Spec.Containers[last:], p.Status.ContainerStatuses[last:]
		}),
	},
	{
		name:   "CRI-O reports a live container as exited",
		script: "watch-pods; candidate n1 library; run 2s; candidate n2 library; run 30s; partition n1; pod n1 runtime-unreachable; run 30s",
		leader: "n2", caught: "while n1 leads",
		mistake: mutatePods(func(p *corev1.Pod) {
			if exit := p.Status.ContainerStatuses[0].State.Terminated; exit != nil {
				exit.ExitCode = 1
			}
		}),
	},
	{
		name: "a paused leader wakes after 40 s, and releases its successor's lease",
		script: "fields dropped; candidate n1 releases; await n1; candidate n2 releases; run 3s; candidate n3 releases; run 6s; " +
			"partition n1; run 2500ms; freeze n1; heal n1; await n2; run 20s; thaw n1; run 30s",
		leader: "n2", never: "n3", caught: "while n2 leads",
		mistake: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
			if d.Reason != election.ReasonContested {
				return d
			}
			return decideAsVacant(without(d.Holder, s))
		}),
	},
	{
		name: "a plain elector acquires the lease after an appointment that the coordinator has missed",
		script: "candidate n1 library; run 20s; candidate plain plain; coordinator miss 9s; candidate n2 emulation=1.36.0; run 100ms; freeze n2; " +
			"await plain; partition plain; run 40s",
		leader: "n1", caught: "while plain leads",
		mistake: mutateSnapshot(func(s *election.Snapshot) {
			if protocol.HolderOf(s.Lease) == "plain" {
				takeHolderForAppointee(s)
			}
		}),
	},
	{
		name:   "the API server is away for longer than a claim",
		script: threeVersions + "outage 25s; run 24s; freeze old; run 3s; thaw old; run 1m",
		leader: "old", never: "new", caught: "new led",
		mistake: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
			if d.Reason != election.ReasonAwaitingAcks {
				return d
			}
			return election.Decide(without(d.Holder, s))
		}),
	},
	{
		name:   "the API server is away for longer than a claim, and there is no coordinator",
		script: "coordinator absent; " + threeVersions + "outage 25s; run 24s; freeze old; run 3s; thaw old; run 1m",
		leader: "old", never: "new", mistake: func(o *Options) { o.LibraryMistake = IgnoresPeers }, caught: "new led",
	},
	{
		name:   "something annotates the Lease every 10 s, and there is no coordinator",
		script: "coordinator absent; " + threeVersions + "lose old; lose newer" + annotations(9),
		leader: "new", mistake: func(o *Options) { o.LibraryMistake = DistrustsWatch }, caught: "I7",
	},
	{
		name: "the node of the oldest Pod is lost",
		script: "watch-pods; candidate old plain emulation=1.36.0; run 1s; candidate new plain restart=1s; annotate lease adopt=app=x; run 1m; " +
			"lose old; run 30m",
		leader: "new", caught: "rule 28",
		mistake: func(o *Options) {
			forgetsRecord(o)
			mutatePods(func(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionTrue })(o)
		},
	},
	{
		name:   "an older Pod matches the selector, and never competes",
		script: fmt.Sprintf(adopted, "") + "candidate old plain idle emulation=1.36.0; run 30m",
		leader: "new", mistake: forgetsRecord, caught: "rule 28",
	},
	{
		name:   "the leader is drained while the only standby is on probation",
		script: "candidate n1 library; await n1; candidate n2 library; run 5s; kill n1; await n2; start n1; run 5s; drain n2; run 12s",
		leader: "n1", caught: "it is drained",
		mistake: mutateSnapshot(func(s *election.Snapshot) {
			if s.Lease != nil && s.Lease.Annotations[v1alpha1.RecordAnnotation] != "" {
				s.Lease = s.Lease.DeepCopy()
				maps.DeleteFunc(s.Lease.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.DrainAnnotationPrefix) })
			}
		}),
	},
}

// Each fault does no harm, and the simulation would notice if it did.
func TestKnownFaults(t *testing.T) {
	for _, f := range knownFaults {
		t.Run(f.name, func(t *testing.T) {
			if transcript, err := f.play(func(*Options) {}); err != nil {
				t.Errorf("%v\n%s", err, transcript)
			}
			if transcript, err := f.play(f.mistake); err == nil || !strings.Contains(err.Error(), f.caught) {
				t.Errorf("with the mistake: got %v, want %q\n%s", err, f.caught, transcript)
			}
		})
	}
}

// playScript plays the commands of a Scenario, separated by semicolons, until one fails.
func playScript(script string, mutate ...Mutate) (*World, error) {
	s := NewScenario()
	for _, m := range mutate {
		m(&s.options)
	}
	for command := range strings.SplitSeq(script, ";") {
		words := strings.Fields(command)
		if err := s.do(words[0], words[1:]); err != nil {
			return s.start(), err
		}
	}
	return s.start(), nil
}

func (f fault) play(mutate Mutate) (transcript string, err error) {
	w, err := playScript(f.script, func(o *Options) { o.Bounded = true }, mutate)
	switch transcript = w.Transcript(); {
	case err != nil:
	case f.never != "" && strings.Contains(transcript, " "+f.never+" starts leading"):
		err = fmt.Errorf("%s led", f.never)
	case w.Leader() != f.leader:
		err = fmt.Errorf("%q leads in the end, not %s", w.Leader(), f.leader)
	}
	return transcript, err
}

// annotations returns commands that annotate the Lease that many times, 10 s apart.
func annotations(times int) (script string) {
	for i := range times {
		script += fmt.Sprintf("; annotate lease example.com/seen=%d; run 10s", i)
	}
	return script
}

// waitsOnlyForTheClaim takes a term that it has ended to be over one lease duration after the last renewal. That needs equal clocks.
func waitsOnlyForTheClaim(o *Options) {
	var expires time.Time
	o.Instead = func(s *election.Snapshot, d election.Decision) election.Decision {
		if l := protocol.Read(s.Lease); l.Renewal() {
			expires = s.Lease.Spec.RenewTime.Add(l.Duration + time.Second)
		}
		switch {
		case d.Reason != election.ReasonEndOfTerm || d.Action != election.None:
		case s.Now.Before(expires):
			d.RevisitAt = s.Now.Add(time.Second)
		default:
			return decideAsVacant(s)
		}
		return d
	}
}

func without(candidate string, s *election.Snapshot) *election.Snapshot {
	others := *s
	others.Candidates = slices.DeleteFunc(slices.Clone(s.Candidates), func(c election.Candidate) bool { return c.Name == candidate })
	return &others
}

// forgetsRecord never writes down which terms and hand-offs have failed.
var forgetsRecord = rewrite(func(_ election.Decision, l *coordinationv1.Lease) { delete(l.Annotations, v1alpha1.RecordAnnotation) })

func mutatePods(mistake func(*corev1.Pod)) Mutate {
	return func(o *Options) {
		o.PodMutation = func(_ string, p *corev1.Pod, _ metav1.Time) *corev1.Pod {
			if p != nil {
				mistake(p)
			}
			return p
		}
	}
}
