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
	"math/rand/v2"
	"os"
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

// Each scenario no_proof_* has a mutant that takes its signal for proof, and gets two leaders.
func TestFalseProofsAreCaught(t *testing.T) {
	exited := func(p *corev1.Pod) bool { return p.Status.ContainerStatuses[0].State.Terminated != nil }
	for name, believes := range map[string]func(*corev1.Pod) bool{
		"deleted":           func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil },
		"force_deleted":     func(p *corev1.Pod) bool { return p == nil },
		"failed":            func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodFailed },
		"node_not_ready":    func(p *corev1.Pod) bool { return p.Status.Conditions[0].Status == corev1.ConditionFalse },
		"earlier_container": func(p *corev1.Pod) bool { return p.Status.ContainerStatuses[0].RestartCount > 0 },
		"status_unknown":    exited, "sidecar": exited, "shared_processes": exited, "host_pid": exited,
	} {
		t.Run(name, func(t *testing.T) {
			s, first := NewScenario(), map[string]*corev1.Pod{}
			s.options.PodMutation = func(name string, pod *corev1.Pod, now metav1.Time) *corev1.Pod {
				if first[name] == nil {
					first[name] = pod
				} else if believes(pod) {
					containerExited(first[name], &first[name].Status.ContainerStatuses[0], now.Time)
				}
				return first[name]
			}
			file, err := os.ReadFile("../../internal/election/testdata/no_proof_" + name + ".txt")
			_, commands, _ := strings.Cut(string(file), "\ndo\n")
			commands, _, _ = strings.Cut(commands, "----")
			for line := range strings.Lines(commands) {
				if words := strings.Fields(line); err == nil {
					err = s.do(words[0], words[1:])
				}
			}
			if err == nil || !strings.Contains(err.Error(), "while n1 leads") {
				t.Errorf("got %v, want two leaders", err)
			}
		})
	}
}

// inPods starts n1, n2 and n3, of which n1 leads and each is older than the next.
func inPods(o Options, spec CandidateSpec, clocks [3]time.Duration) *World {
	o.WatchPods, o.Trace = true, true
	o.Settings.Adopted = adoption("")
	w := New(o)
	w.AddCoordinator("coordinator", 0)
	for i, ahead := range clocks {
		spec.Name, spec.Binary, spec.Emulation, spec.ClockAhead, spec.InPod = fmt.Sprint("n", i+1), "1.37.0", fmt.Sprintf("1.%d.0", 35+i), ahead, true
		w.AddCandidate(spec)
		w.Run(20 * time.Second)
	}
	return w
}

func seeded(seed uint64) Options { return Options{Random: rand.New(rand.NewPCG(seed, 0))} }

// succeed ends n1's term, and returns how long it takes until another leads.
func succeed(w *World, end func(*Candidate)) time.Duration {
	began := w.now
	end(w.candidates[0])
	for (w.Leader() == "" || w.Leader() == "n1") && w.now-began < time.Minute && w.Violation() == nil {
		w.Run(100 * time.Millisecond)
	}
	return w.now - began
}

var (
	plainElector = CandidateSpec{Plain: true, Releases: true}
	endsOfTerms  = map[string]func(*Candidate){"exit": (*Candidate).shutDown, "crash": (*Candidate).kill}
)

// The intended Pod follows, except when a slow network uses up the reservation. The mutants show that this is the rule's doing.
func TestSteering(t *testing.T) {
	const seeds, slow = 100, 2
	for name, mutate := range map[string]func(*Options){
		"": func(*Options) {},
		"no reservation": func(o *Options) {
			o.Mutation = func(s *election.Snapshot) { s.Adoption, s.Candidates = nil, nil }
		},
		"vacates instead of revoking": func(o *Options) {
			o.Rewrite = func(d election.Decision, l *coordinationv1.Lease) {
				if d.Action == election.Revoke {
					l.Spec.HolderIdentity = new("")
				}
			}
		},
		"appoints": func(o *Options) {
			o.Rewrite = func(d election.Decision, l *coordinationv1.Lease) {
				if d.Action == election.Vacate {
					l.Spec.HolderIdentity = new("n2")
				}
			}
		},
	} {
		wrong, violations := 0, 0
		for seed := range uint64(seeds) {
			o := seeded(seed)
			mutate(&o)
			w := inPods(o, plainElector, [3]time.Duration{})
			succeed(w, []func(*Candidate){(*Candidate).shutDown, (*Candidate).kill, func(c *Candidate) {
				c.kubelet.change(func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
					metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.IneligibleAnnotation, "barred")
				})
			}}[seed%3])
			if w.Violation() != nil {
				violations++
			} else if w.Leader() != "n2" {
				wrong++
			}
		}
		t.Logf("mutant %q: %d wrong successors and %d violations in %d runs", name, wrong, violations, seeds)
		if (wrong > slow || violations > 0) != (name != "") {
			t.Fail()
		}
	}
}

// With the chosen Pod wedged, another leads at most the window and one poll later than with plain election, whatever the clocks and the coordinator do.
func TestSteeringFailsOpen(t *testing.T) {
	const retry = 4400 * time.Millisecond
	window := protocol.WindowFor(protocol.Pace{Last: retry}, protocol.DefaultWindow)
	for ahead := -time.Minute; ahead <= time.Minute; ahead += 2500 * time.Millisecond {
		for name, end := range endsOfTerms {
			took := func(steered, dead bool) time.Duration {
				// Without jitter, so that the runs can be compared, but with the longest time between two polls.
				spec := plainElector
				spec.Lease, spec.RenewDeadline, spec.Retry = 15*time.Second, 10*time.Second, retry
				w := inPods(Options{NoCoordinator: !steered}, spec, [3]time.Duration{2: ahead})
				w.candidates[1].pause()
				if dead {
					w.coordinators[0].kill(0)
				}
				return succeed(w, end)
			}
			if plain, alive, dead := took(false, false), took(true, false), took(true, true); max(alive, dead) > plain+window+5*time.Second {
				t.Errorf("%s, clock %s ahead: %s with a coordinator, %s with a dead one, %s with plain election", name, ahead, alive, dead, plain)
			}
		}
	}
}
