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

package handoffs

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// site is a control plane on which candidates are measured.
type site struct {
	cluster *framework.Cluster
	// worker is the program with the library, whose work takes drain to stop.
	worker string
	drain  time.Duration
	// quiet is held while something is measured that takes milliseconds, and while a program starts, which takes more. All
	// sites on the machine share it.
	quiet *sync.Mutex
	taken *figures.Record
	// floor is nil unless the library's hand-offs on this site are compared with the floor.
	floor *floorMeter
}

// startCoordinator starts a coordinator on the cluster, which may name leaders when it returns.
func (s *site) startCoordinator(ctx context.Context, binary string, gateOn bool) error {
	args := []string{"--watch-pods"}
	if gateOn {
		args = append(args, "--in-tree=replace")
	}
	if err := errors.Join(s.cluster.ApplyKustomization(ctx, "config/crd"), s.cluster.InstallPods(ctx)); err != nil {
		return err
	}
	return s.cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Binary: binary, Args: args})
}

// alone has something done while nothing else that is loud goes on.
func (s *site) alone(do func() error) error {
	s.quiet.Lock()
	defer s.quiet.Unlock()
	return do()
}

// system is a way of electing a leader.
type system struct {
	*site
	name string
	// library candidates are built on pkg/candidate, and others on client-go. Of those, plain ones register nowhere.
	library, plain bool
}

// lane names the i-th group of a system, as an object may be named.
func (s *system) lane(i int) string {
	return fmt.Sprintf("%s-%02d", strings.NewReplacer(", ", "-", " ", "-").Replace(strings.ToLower(s.name)), i)
}

// group is the candidates for one lease.
type group struct {
	// retry is the retry period of electors on client-go; 0 for their default.
	retry time.Duration
	*system
	name, namespace string
	// all are those that were started.
	all []*framework.Candidate
	// releases has client-go's candidates release the lease when they are told to end. Those of the library always do.
	releases bool
	// lastFloor is the floor that was sampled just before the last change of leader; 0 if none was.
	lastFloor time.Duration
}

func (s *system) newGroup(ctx context.Context, name string) (*group, error) {
	namespace, err := s.cluster.CreateNamespace(ctx, "measure")
	if err != nil {
		return nil, err
	}
	if s.library {
		if err := s.cluster.AllowWorkers(ctx, namespace, "l"); err != nil {
			return nil, err
		}
	}
	if s.name == gateOnInPods {
		// The coordinator finds the Pods of a control plane by itself. Others have to be named.
		err = createPolicy(ctx, s.cluster, types.NamespacedName{Namespace: namespace, Name: "l"}, "", framework.NewPod(namespace, "", "").Labels)
	}
	return &group{system: s, name: name, namespace: namespace}, err
}

// createPolicy names the Pods of a lease. The cluster's client has only Kubernetes' own kinds in its scheme.
func createPolicy(ctx context.Context, cluster *framework.Cluster, lease types.NamespacedName, strategy string, podLabels map[string]string) error {
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&v1alpha1.LeasePolicy{
		APIVersion: v1alpha1.SchemeGroupVersion.String(), Kind: "LeasePolicy",
		Namespace: lease.Namespace, Name: lease.Name,
		Spec: v1alpha1.LeasePolicySpec{
			Leases: []string{lease.Name}, Strategy: strategy, Pods: &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: podLabels}},
		},
	})
	if err != nil {
		return err
	}
	return cluster.Client().Create(ctx, &unstructured.Unstructured{Object: object})
}

// candidateStarted is a program's word that it begins to compete.
const candidateStarted framework.EventKind = "candidate-started"

// start starts a candidate that emulates a version, with a clock that is off, and returns when it competes. The caller sees to it
// that nothing is measured meanwhile that takes milliseconds.
func (g *group) start(ctx context.Context, emulation string, clock time.Duration) (c *framework.Candidate, err error) {
	node, name := g.cluster.Nodes[0], fmt.Sprintf("%s-%02d", g.name, len(g.all)+1)
	// pod is nil if the system has none.
	run := func(ctx context.Context, pod *corev1.Pod) (_ *framework.Process, err error) {
		if g.library {
			o := framework.WorkerOptions{Namespace: g.namespace, Lease: "l", Name: name, EmulationVersion: emulation + ".0", Drain: g.drain, Binary: g.worker}
			if pod != nil {
				o.Env = []string{"POD_NAME=" + pod.Name, "POD_UID=" + string(pod.UID)}
			}
			c, err = node.StartWorker(ctx, o)
		} else {
			c, err = node.StartCandidate(ctx, framework.CandidateOptions{
				Namespace: g.namespace, Lease: "l", Name: name, EmulationVersion: emulation + ".0", Plain: g.plain, ReleaseOnCancel: g.releases, ClockOffset: clock,
				RetryPeriod: g.retry,
			})
		}
		if err != nil {
			return nil, err
		}
		return c.Process, nil
	}
	if g.inPods() {
		_, err = node.RunPod(ctx, framework.Manifest{Pod: g.newPod(name, emulation), Start: run, Once: true})
	} else {
		_, err = run(ctx, nil)
	}
	if err != nil {
		return nil, err
	}
	g.all = append(g.all, c)
	return c, waitFor(ctx, c.Name()+" to compete", func() bool { return len(c.Said(candidateStarted)) > 0 })
}

func (g *group) newPod(name, version string) *corev1.Pod {
	pod := framework.NewPod(g.namespace, name, version)
	// Each version has a Deployment of its own. Two revisions of one would be a rollout, in which the coordinator revokes no leader.
	framework.AssignToDeployment(pod, "app-"+version, "5d7f")
	if g.library {
		pod.Labels[v1alpha1.CandidateLabel] = "true"
	}
	return pod
}

// inPods reports whether the candidates have Pods, whose exits are reported.
func (s *system) inPods() bool {
	return s.name == adopted || s.name == libraryInPods || s.name == gateOnInPods
}

// same is the version that candidates emulate, and older the one of those that are better.
const same, older = "1.37", "1.36"

// standby starts a candidate that does not lead, and lets some time pass.
func (g *group) standby(ctx context.Context, clock time.Duration) (*framework.Candidate, error) {
	var standby *framework.Candidate
	if err := g.alone(func() (err error) {
		if standby, err = g.start(ctx, same, clock); err != nil || g.plain {
			return err
		}
		if g.library {
			// It says whom it follows, which is after it has registered or just before.
			return waitFor(ctx, standby.Name()+" to follow", func() bool { return len(standby.Said("new-leader")) > 0 })
		}
		return framework.WaitFor(ctx, standby.Name()+" to register", func(ctx context.Context) (bool, error) {
			candidates, err := g.cluster.Nodes[0].Candidates(ctx, g.namespace, "l")
			for i := range candidates {
				if candidates[i].Name == standby.Identity {
					return true, err
				}
			}
			return false, err
		})
	}); err != nil {
		return nil, err
	}
	return standby, g.rest(ctx)
}

// swift has something done upon which a candidate leads. With the library that takes milliseconds, so nothing else is loud.
func (g *group) swift(ctx context.Context, do func() (*framework.Candidate, error)) (*framework.Candidate, error) {
	var next *framework.Candidate
	begin := func() (err error) { next, err = do(); return err }
	if !g.library || g.system.name == alone {
		if err := begin(); err != nil {
			return nil, err
		}
		return next, leads(ctx, next)
	}
	err := g.alone(func() (err error) {
		if g.floor != nil && g.system.name == library {
			if g.lastFloor, err = g.floor.sample(ctx); err != nil {
				return err
			}
		}
		if err := begin(); err != nil {
			return err
		}
		return leads(ctx, next)
	})
	return next, err
}

// takeGap records the time between two leaders, and pairs it with its sample of the floor if there is one.
func (g *group) takeGap(scenario string, gap time.Duration) {
	g.take(scenario, gap)
	if g.lastFloor > 0 {
		g.quiet.Lock()
		defer g.quiet.Unlock()
		g.floor.pair(scenario, gap, g.lastFloor)
	}
}

func (g *group) take(scenario string, d time.Duration) { g.taken.Take(scenario, g.system.name, d) }

// patience bounds the wait for a leader. The in-tree coordinator has been seen to take 84 s.
const patience = 2 * time.Minute

// leads waits until the candidate leads by its own word.
func leads(ctx context.Context, candidate *framework.Candidate) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return candidate.WaitLeads(ctx, 1)
}

func waitFor(ctx context.Context, what string, cond func() bool) error {
	return framework.WaitFor(ctx, what, func(context.Context) (bool, error) { return cond(), nil })
}

const (
	// leaseDuration is that of every system.
	leaseDuration = 15 * time.Second
	// leastRest is long enough that the registration of a client-go candidate is no longer a recent sign of life.
	leastRest = 6 * time.Second
)

// rest lets a time pass that is unrelated to any elector's period, of which client-go's is 2 to 4.4 s.
func (g *group) rest(ctx context.Context) error {
	return framework.Pause(ctx, leastRest+rand.N(4400*time.Millisecond))
}

// work returns the times since a moment in which the group's candidates worked.
func (g *group) work(since time.Duration) ([]framework.WorkSpan, error) {
	spans, err := framework.Work(g.all...)
	if err != nil {
		return nil, err
	}
	spans = slices.DeleteFunc(spans, func(s framework.WorkSpan) bool { return s.End < since })
	for i := range spans {
		spans[i].Start = max(spans[i].Start, since)
	}
	return spans, nil
}

// leaderless returns for how long nobody led between two moments, given the group's work.
func (g *group) leaderless(work []framework.WorkSpan, from, to time.Duration) time.Duration {
	terms := map[string]int{}
	for _, c := range g.all {
		terms[c.Identity] += len(c.Said(framework.StartedLeading))
	}
	return idle(unstalled(work, terms), from, to)
}

// unstalled closes the gaps within a candidate's only term: there, a busy machine has kept the leader from running.
func unstalled(work []framework.WorkSpan, terms map[string]int) (joined []framework.WorkSpan) {
	for _, s := range work {
		if last := len(joined) - 1; last >= 0 && joined[last].Identity == s.Identity && terms[s.Identity] == 1 {
			joined[last].End = s.End
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// idle returns for how long nobody worked between two moments, given the times in which somebody did.
func idle(spans []framework.WorkSpan, from, to time.Duration) (sum time.Duration) {
	for _, gap := range framework.WorkGaps(spans, from, to) {
		sum += gap.Duration()
	}
	return sum
}
