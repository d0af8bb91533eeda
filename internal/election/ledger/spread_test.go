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
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// fleet is a set of nodes, each with a candidate for every lease, that behave as client-go's do: they ack, take up,
// renew, and stop renewing when they are told to yield.
type fleet struct {
	*fixture
	resting   []Task
	names     []types.NamespacedName
	stored    map[types.NamespacedName]*coordinationv1.Lease
	nodes     map[string]string // node to version
	queue     []types.NamespacedName
	revisitAt map[types.NamespacedName]time.Time
	shuffle   *rand.Rand

	// Of these leases, nobody may write to the first, and the holder of the second does not do as it is told.
	forbidden, disobedient map[types.NamespacedName]bool

	// moves counts ended terms; most is the largest number of leases that changed hands at once.
	moves, most int
}

func newFleet(t *testing.T, leases int, seed uint64) *fleet {
	f := &fleet{
		fixture: newFixture(t), stored: map[types.NamespacedName]*coordinationv1.Lease{}, nodes: map[string]string{},
		forbidden: map[types.NamespacedName]bool{}, disobedient: map[types.NamespacedName]bool{},
		revisitAt: map[types.NamespacedName]time.Time{}, shuffle: rand.New(rand.NewPCG(seed, 0)),
	}
	for i := range leases {
		f.names = append(f.names, types.NamespacedName{Namespace: "ns", Name: fmt.Sprintf("lease-%d", i)})
	}
	return f
}

func (f *fleet) candidateOn(node string, key types.NamespacedName) *strategy.Candidate {
	f.version++
	now := metav1.NewMicroTime(f.clock)
	name := node + "-" + key.Name
	return strategy.NewCandidate(&metav1.ObjectMeta{
		Namespace: key.Namespace, Name: name, UID: types.UID(name), ResourceVersion: strconv.Itoa(f.version),
		CreationTimestamp: metav1.NewTime(f.clock), Labels: map[string]string{corev1.LabelHostname: node},
	}, strategy.Spec{LeaseName: key.Name, Strategy: v1alpha1.Spread, BinaryVersion: f.nodes[node], RenewTime: &now})
}

func (f *fleet) join(node, version string) {
	f.nodes[node] = version
	for _, key := range f.names {
		f.SeeCandidate(f.candidateOn(node, key), false, f.clock)
	}
}

func (f *fleet) leave(node string) {
	delete(f.nodes, node)
	for _, key := range f.names {
		f.SeeCandidateDeleted(f.candidateOn(node, key), f.clock)
	}
}

// run lets that much time pass, a second at a time.
func (f *fleet) run(d time.Duration) {
	f.Helper()
	for end := f.clock.Add(d); f.clock.Before(end); f.elapse(time.Second) {
		f.coordinate()
		f.holders()
		moving := 0
		for _, lease := range f.stored {
			if lease.Spec.PreferredHolder != nil {
				moving++
			}
		}
		f.most = max(f.most, moving)
	}
}

// coordinate decides on what is due, in random order, as parallel workers do: each decision is made before the one
// before it is carried out.
func (f *fleet) coordinate() {
	f.Helper()
	for _, t := range f.resting {
		f.Finish(t, f.clock)
	}
	f.resting = nil
	for _, key := range f.names {
		if at := f.revisitAt[key]; !at.IsZero() && !f.clock.Before(at) {
			f.queue = append(f.queue, key)
		}
	}
	for round := 0; ; round++ {
		if f.queue = append(f.queue, f.Ready().Decide...); len(f.queue) == 0 {
			return
		}
		if round > 100 {
			f.Fatal("the coordinator does not come to rest")
		}
		due := map[types.NamespacedName]bool{}
		for _, key := range f.queue {
			due[key] = true
		}
		f.queue = nil
		keys := slices.SortedFunc(maps.Keys(due), func(a, b types.NamespacedName) int {
			return len(a.Name) - len(b.Name) + slices.Compare([]byte(a.Name), []byte(b.Name))
		})
		f.shuffle.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
		var open []func()
		for _, key := range keys {
			open = append(open, f.begin(key)...)
		}
		for _, carryOut := range open {
			carryOut()
		}
	}
}

// begin reconciles a lease and starts its tasks. It returns what ends each.
func (f *fleet) begin(key types.NamespacedName) (open []func()) {
	f.revisitAt[key] = f.Reconcile(key, f.mode(), f.clock)
	ready := f.Ready()
	f.queue = append(f.queue, ready.Decide...)
	for _, t := range ready.Tasks {
		step := f.Start(t, f.mode(), f.clock)
		open = append(open, func() {
			for step.Request != nil {
				step = f.Done(step.Request, f.serve(key, step.Request), f.clock)
			}
			if step.Rest > 0 {
				f.resting = append(f.resting, t)
			} else {
				f.Finish(t, f.clock)
			}
		})
	}
	return open
}

func (f *fleet) serve(key types.NamespacedName, r *Request) Response {
	switch {
	case r.Verb != WriteLease:
		// The candidates of other leases are deaf.
		if slices.Contains(f.names, key) {
			f.SeeCandidate(f.candidateOn(r.Candidate.Node, key), false, f.clock)
		}
		return Response{}
	case f.forbidden[key]:
		return Response{Err: errors.New("forbidden")}
	case r.Attempt.Action == election.Prefer:
		f.moves++
	}
	f.stored[key] = f.store(r)
	return Response{Lease: f.stored[key]}
}

// holders renew, unless they are gone or were told to yield.
func (f *fleet) holders() {
	for _, key := range f.names {
		lease := f.stored[key]
		if lease == nil || lease.Spec.PreferredHolder != nil && !f.disobedient[key] || f.nodes[f.nodeOf(key)] == "" {
			continue
		}
		lease = lease.DeepCopy()
		now := metav1.NewMicroTime(f.clock)
		lease.Spec.RenewTime, lease.Spec.LeaseDurationSeconds = &now, new(int32(15))
		f.version++
		lease.ResourceVersion = strconv.Itoa(f.version)
		f.stored[key] = lease
		f.SeeLease(lease, f.clock)
	}
}

func (f *fleet) nodeOf(key types.NamespacedName) string {
	lease := leaseapi.Decode(f.stored[key], true)
	if lease == nil || lease.Spec.HolderIdentity == nil {
		return ""
	}
	return (*lease.Spec.HolderIdentity)[:len(*lease.Spec.HolderIdentity)-len(key.Name)-1]
}

// perNode counts the leases that each node leads.
func (f *fleet) perNode() map[string]int {
	counts := map[string]int{}
	for node := range f.nodes {
		counts[node] = 0
	}
	for _, key := range f.names {
		counts[f.nodeOf(key)]++
	}
	return counts
}

func (f *fleet) evenly(when string) {
	f.Helper()
	counts := slices.Sorted(maps.Values(f.perNode()))
	if spread := counts[len(counts)-1] - counts[0]; spread > 1 {
		f.Fatalf("%s: %v: the fullest and the emptiest node differ by %d", when, f.perNode(), spread)
	}
}

// Spreading comes to rest, whatever the order of events.
func TestSpreadSettles(t *testing.T) {
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			f := newFleet(t, 6, seed)
			for i := range 3 {
				f.join(fmt.Sprintf("n%d", i), "1.0.0")
			}
			f.run(time.Minute)
			f.evenly("at first")
			if f.moves != 0 {
				t.Errorf("%d moves of leases that were spread from the start", f.moves)
			}

			f.join("n3", "1.0.0")
			f.run(5 * time.Minute)
			f.evenly("with one more node")
			if f.moves != 1 {
				t.Errorf("%d moves, where one is needed", f.moves)
			}

			f.leave("n0")
			f.run(5 * time.Minute)
			f.evenly("with one node less")

			f.moves = 0
			f.join("n4", "1.0.0")
			f.join("n5", "1.0.0")
			f.join("n6", "1.0.0")
			f.run(10 * time.Minute)
			f.evenly("with three more nodes")
			if f.moves > 3 {
				t.Errorf("%d moves to three new nodes", f.moves)
			}
			if f.most > 1 {
				t.Errorf("%d leases moved at once", f.most)
			}
		})
	}
}

// TestSpreadKeepsTheVersionRule: nodes that are upgraded lead nothing as long as others are left.
func TestSpreadKeepsTheVersionRule(t *testing.T) {
	f := newFleet(t, 6, 1)
	for i := range 3 {
		f.join(fmt.Sprintf("n%d", i), "1.0.0")
	}
	f.run(time.Minute)
	f.leave("n0")
	f.join("n0", "1.1.0")
	f.run(5 * time.Minute)
	if got := f.perNode(); got["n0"] != 0 || got["n1"] != 3 || got["n2"] != 3 {
		t.Errorf("with n0 upgraded: %v", got)
	}
	for _, node := range []string{"n1", "n2"} {
		f.leave(node)
		f.join(node, "1.1.0")
		f.run(5 * time.Minute)
	}
	f.run(10 * time.Minute)
	f.evenly("with all upgraded")
}

// TestSpreadKeepsTheMinimumTerm: leases that could be spread better wait for it.
func TestSpreadKeepsTheMinimumTerm(t *testing.T) {
	f := newFleet(t, 4, 1)
	f.settings.MinTerm = 10 * time.Minute
	f.join("n0", "1.0.0")
	f.run(time.Minute)
	f.join("n1", "1.0.0")
	f.run(8 * time.Minute)
	if f.moves != 0 {
		t.Fatalf("%d moves within the minimum term", f.moves)
	}
	f.run(8 * time.Minute)
	f.evenly("after the minimum term")
}

// TestSpreadDoesNotWaitForOneThatNeverTakesUp: an appointee that is deaf holds up its own lease only.
func TestSpreadDoesNotWaitForOneThatNeverTakesUp(t *testing.T) {
	f := newFleet(t, 4, 1)
	f.join("n0", "1.0.0")
	f.run(time.Minute)
	stuck := f.names[0]
	f.names = f.names[1:]
	// n0's candidate for the stuck lease is gone; the only other one acks but does not take up.
	f.SeeCandidateDeleted(f.candidateOn("n0", stuck), f.clock)
	f.nodes["deaf"] = "1.0.0"
	f.SeeCandidate(f.candidateOn("deaf", stuck), false, f.clock)
	delete(f.nodes, "deaf")
	for range 40 {
		for _, carryOut := range f.begin(stuck) {
			carryOut()
		}
		f.elapse(time.Second)
		f.holders()
	}
	f.join("n1", "1.0.0")
	f.run(5 * time.Minute)
	f.evenly("beside a lease that nobody takes up")
}

// TestSpreadDoesNotWaitForOneThatStays: a lease that is stuck in the middle of a move, for whatever reason, holds up
// the others no longer than a move takes.
func TestSpreadDoesNotWaitForOneThatStays(t *testing.T) {
	for name, stick := range map[string]func(f *fleet, key types.NamespacedName, lease *coordinationv1.Lease){
		"it is paused": func(_ *fleet, _ types.NamespacedName, lease *coordinationv1.Lease) {
			lease.Annotations = map[string]string{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue}
		},
		"its holder goes on, and leaves what it was told": func(f *fleet, key types.NamespacedName, _ *coordinationv1.Lease) {
			f.disobedient[key] = true
		},
		"nobody may write to it": func(f *fleet, key types.NamespacedName, _ *coordinationv1.Lease) { f.forbidden[key] = true },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, 7, 1)
			f.join("a", "1.37.0")
			f.run(time.Minute)
			f.join("b", "1.37.0")
			var stuck types.NamespacedName
			for range 200 {
				f.run(time.Second)
				for key, lease := range f.stored {
					if lease.Spec.PreferredHolder != nil {
						stuck = key
					}
				}
				if stuck.Name != "" {
					break
				}
			}
			if stuck.Name == "" {
				t.Fatal("nothing moves")
			}
			lease := f.stored[stuck].DeepCopy()
			stick(f, stuck, lease)
			f.version++
			lease.ResourceVersion = strconv.Itoa(f.version)
			f.stored[stuck] = lease
			f.SeeLease(lease, f.clock)
			f.queue = append(f.queue, stuck)
			f.run(5 * time.Minute)
			// The stuck one counts for b, who is to have it: two more of seven are b's share.
			moved := 0
			for _, key := range f.names {
				if key != stuck && f.nodeOf(key) == "b" {
					moved++
				}
			}
			if moved < 2 {
				t.Errorf("five minutes later %d others have moved, want 2 at least: %v", moved, f.perNode())
			}
		})
	}
}
