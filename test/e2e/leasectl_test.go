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

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// TestLeasectl: operators move leadership with the kubectl plugin. It says that it is done when that is so, and otherwise why not.
func TestLeasectl(t *testing.T) {
	t.Parallel()
	eachFlavour(t, func(t *testing.T, flavour framework.Flavour) {
		t.Run("client-go", func(t *testing.T) {
			t.Parallel()
			a := newArena(t, flavour)
			a.candidate("first", "1.36", brisk)
			a.waitLeader("first", patience)
			a.candidate("second", "1.36", brisk)
			a.candidate("newer", "1.37", brisk)
			a.waitCandidate("second")
			a.waitCandidate("newer")

			may := a.operator("list", "watch")
			a.leasectl(3, `cannot patch resource "leases"`, "handoff", "l", "--to=second")
			may("list", "watch", "patch")
			a.leasectl(2, "the candidates are: first, newer, second", "handoff", "l", "--to=third")
			a.leasectl(3, "newer than 1.36.0", "handoff", "l", "--to=newer")
			a.led("first")
			a.leasectl(0, "second leads", "handoff", "l", "--to=second")
			a.waitLeader("second", moments)
			a.led("first", "second")
			a.leasectl(4, "still in progress after 1s", "handoff", "l", "--away", "--timeout=1s")
			a.waitLeader("first", patience)
			a.safe()
		})
		t.Run("the library", func(t *testing.T) {
			t.Parallel()
			a := newArena(t, flavour)
			a.allowWorkers()
			workers := a.backAndForth(5)
			a.leasectl(0, "second leads", "drain", "first")
			a.leasectl(3, "no candidate on another node can lead "+a.lease, "drain", "second")
			a.leasectl(0, "Let first lead again", "undrain", "first")
			a.leasectl(0, "first leads", "drain", "second")
			a.safe()
			a.alternated(workers...)
		})
	})
}

// TestLeasectlOnOurKind: the same where kube-apiserver has no LeaseCandidates of its own.
func TestLeasectlOnOurKind(t *testing.T) {
	t.Parallel()
	a := newOurArena(t)
	coordinators := startCoordinators(t, a.ctx, a.node, 2, coordinatorArgs(framework.GateOff)...)
	workers := a.backAndForth(10)
	a.eventually("the first leader and 20 hand-overs are counted, by one coordinator", func() bool {
		var sum float64
		for _, c := range coordinators {
			changes, _, err := c.Metric(a.ctx, "coordinated_leader_election_leader_changes_total", nil)
			a.must(err)
			sum += changes
		}
		return sum == 21
	})
	a.safe()
	a.alternated(workers...)
}

// backAndForth has an operator hand the lease from one candidate of the library to another and back, that many times. The first leads then.
func (a *arena) backAndForth(times int) []*framework.Candidate {
	a.Helper()
	workers := []*framework.Candidate{a.worker("first", "1.36")}
	a.waitLeader("first", patience)
	workers = append(workers, a.worker("second", "1.36"))
	a.waitCandidate("second")

	a.operator("list", "watch", "patch")
	for range times {
		for _, to := range []string{"second", "first"} {
			a.leasectl(0, to+" leads", "handoff", "l", "--to="+to)
			a.waitLeader(to, moments)
			if gap := a.handedOff(to).Leaderless; gap > handOff {
				a.Errorf("nobody worked for %s", gap)
			}
			// Of a shorter term, the stamps do not show that the former leader paused its work.
			a.must(framework.Pause(a.ctx, 2*framework.WorkPause))
		}
	}
	return workers
}

// TestHandoffs: operators have real kube-controller-managers and kube-schedulers hand leadership back and forth, also while the target,
// or the coordinator, is killed in the middle.
func TestHandoffs(t *testing.T) {
	t.Parallel()
	eachFlavour(t, func(t *testing.T, flavour framework.Flavour) {
		cluster := framework.New(t, framework.Options{Nodes: 2, CoordinatedLeaderElection: flavour == framework.GateOn})
		coordinators := startCoordinators(t, t.Context(), cluster.Nodes[0], 2, coordinatorArgs(flavour)...)
		var components together
		for name, start := range starters {
			components.run(t, name, func(t *testing.T) {
				a := newArenaOn(t, cluster)
				a.lease = "kube-system/" + name
				a.record("kube-system")
				a.handoffStory(start, name)
			})
		}
		components.Wait()
		t.Run("coordinator killed", func(t *testing.T) {
			a := newArenaOn(t, cluster)
			a.candidate("first", "1.36")
			a.waitLeader("first", patience)
			a.candidate("second", "1.36")
			a.waitCandidate("second")
			a.operator("list", "watch", "patch")

			asked := time.Now()
			handoff := a.types("handoff", "l", "--to=second")
			a.waitToldToYield(asked)
			a.must(waitActive(t, a.ctx, coordinators...).Kill(a.ctx))
			a.ends(handoff, 0, "second leads")
			a.waitLeader("second", moments)
			a.led("first", "second")
			a.safe()
		})
	})
}

// handoffStory: two components hand leadership to each other time and again. At last, the one that is to lead is killed in the middle.
func (a *arena) handoffStory(start func(*framework.Node) starter, lease string) {
	a.operator("list", "watch", "patch")
	var pair []*framework.Component
	for _, node := range a.cluster.Nodes {
		c, err := start(node)(a.ctx, framework.ComponentOptions{})
		a.must(err)
		pair = append(pair, c)
	}
	leads := func(c *framework.Component) framework.Term { return a.waitProcess(c.Process, time.Time{}, patience) }
	leader, other := pair[0], pair[1]
	leads(leader)

	var gaps []time.Duration
	// A component that has lost its lease exits, and comes back as another candidate.
	last := 0
	for range 10 {
		name, run := a.waitRegistered(other, last), leader.Info().Run
		a.leasectl(0, strategy.HostOf(name)+" leads", "handoff", lease, "--to="+name)
		leads(other)
		changes := a.rec.Timeline().Handoffs(a.lease)
		gaps = append(gaps, changes[len(changes)-1].Leaderless.Round(time.Millisecond))
		leader, other, last = other, leader, run
	}
	a.Logf("nobody led for %s", gaps)

	name := a.waitRegistered(other, last)
	asked := time.Now()
	handoff := a.types("handoff", lease, "--to="+name)
	a.waitToldToYield(asked)
	a.must(other.Kill(a.ctx))
	a.ends(handoff, 5, "leads "+a.lease+", not "+name)
	leads(leader)
	a.safe()
}

// waitRegistered waits until a run of the component after the given one is a candidate, and returns its name as one.
func (a *arena) waitRegistered(c *framework.Component, after int) (name string) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(a.rec.WaitFor(ctx, c.Name()+" has registered", func(t framework.Timeline) bool {
		run := c.Info()
		name = t.Registered(run)
		return name != "" && run.Run > after
	}))
	return name
}

// TestHistory: who has led can be read long after, also what happened while there was no coordinator.
func TestHistory(t *testing.T) {
	t.Parallel()
	a := newOurArena(t)
	c := startCoordinators(t, a.ctx, a.node, 1, coordinatorArgs(framework.GateOff)...)[0]
	workers := []*framework.Candidate{a.worker("first", "1.36")}
	a.waitLeader("first", patience)
	workers = append(workers, a.worker("second", "1.36"))
	a.waitKinds("second", patience, ourKind)
	a.operator("list", "watch", "patch", "get")
	a.leasectl(0, "second leads", "handoff", "l", "--to=second", "--reason=new kernel")

	terms := a.waitTerms("second", "first")
	if last := terms[0]; last.By != framework.ReaderUser || last.ByReason != "new kernel" || last.From != "first" || last.Leaderless == nil || last.Token == "" {
		t.Errorf("the last term is %+v", last)
	}
	if terms[1].Ended.IsZero() {
		t.Errorf("the first term is %+v", terms[1])
	}
	a.leasectl(0, "requested by "+framework.ReaderUser+": new kernel", "history", "l", "-o=wide")

	a.must(c.Kill(a.ctx))
	a.must(workers[1].Kill(a.ctx))
	a.waitLeader("first", a.patientClaim()+patience)
	a.leasectl(0, "acquired without a coordinator", "history", "l")
	startCoordinators(t, a.ctx, a.node, 1, coordinatorArgs(framework.GateOff)...)
	a.waitTerms("first", "second", "first")

	a.rec.Mark("the last candidate dies")
	a.must(workers[0].Kill(a.ctx))
	a.must(framework.WaitFor(a.ctx, "the history to show the outage", func(context.Context) (bool, error) {
		return !a.waitTerms("first", "second", "first")[0].Ended.IsZero(), nil
	}))
	a.leasectl(0, "none", "history", "l")
	a.prints(0, `"vacantSince"`, "list", a.lease, "-o=json")
	a.safe()
}

// waitTerms waits until the lease's history has the terms of these holders, and returns them.
func (a *arena) waitTerms(holders ...string) []v1alpha1.LeaseTerm {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	api, err := history.NewClient(a.node.Config())
	a.must(err)
	var terms []v1alpha1.LeaseTerm
	var have []string
	if err := framework.WaitFor(ctx, fmt.Sprintf("a history of %v", holders), func(ctx context.Context) (bool, error) {
		var err error
		if terms, err = history.Read(ctx, api, types.NamespacedName{Namespace: a.ns, Name: "l"}); err != nil {
			return false, err
		}
		have = nil
		for _, term := range terms {
			have = append(have, term.Holder)
		}
		return slices.Equal(have, holders), nil
	}); err != nil {
		a.Fatalf("%v; it has %v", err, have)
	}
	return terms
}

// operator gives somebody rights to Leases and LeaseCandidates where a.lease is, and returns a function that gives others instead.
func (a *arena) operator(verbs ...string) func(verbs ...string) {
	a.Helper()
	namespace, _, _ := strings.Cut(a.lease, "/")
	role := &rbacv1.Role{
		Namespace: namespace, Name: "operator",
		Rules: []rbacv1.PolicyRule{{APIGroups: []string{coordinationv1.GroupName, v1alpha1.Group}, Resources: []string{"leases", "leasecandidates", "leasehistories"}, Verbs: verbs}},
	}
	a.createAll(role, &rbacv1.RoleBinding{
		Namespace: namespace, Name: "operator",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "operator"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: framework.ReaderUser}},
	})
	a.must(a.node.AwaitRoles(a.ctx))
	return func(verbs ...string) {
		a.Helper()
		role.Rules[0].Verbs = verbs
		a.must(a.cluster.Client().Update(a.ctx, role))
		a.must(a.node.AwaitRoles(a.ctx))
	}
}

// typed is a command of the kubectl plugin that an operator has entered, and how it has ended.
type typed struct {
	args []string
	code int
	said string
	took time.Duration
}

// types has the operator enter a command where a.lease is.
func (a *arena) types(args ...string) <-chan typed {
	a.Helper()
	kubeconfig, err := a.node.Kubeconfig(framework.ReaderUser)
	a.must(err)
	namespace, _, _ := strings.Cut(a.lease, "/")
	if args = append(args, "--namespace="+namespace, "--kubeconfig="+kubeconfig); args[0] != "history" {
		args = append(args, "--yes")
	}
	ended := make(chan typed, 1)
	go func() {
		var said bytes.Buffer
		streams := cli.Streams{In: strings.NewReader(""), Out: &said, ErrOut: &said}
		began := time.Now()
		code := cli.Execute(a.ctx, cli.NewPlugin(streams, "leasectl", cliruntime.New), streams, args)
		ended <- typed{args: args, code: code, said: said.String(), took: time.Since(began)}
	}()
	return ended
}

// leasectl runs a command of the kubectl plugin as the operator. It must end with that code, and say that.
func (a *arena) leasectl(code int, says string, args ...string) {
	a.Helper()
	a.ends(a.types(args...), code, says)
}

// ends waits until the command has ended. It must do so with that code, and say that.
func (a *arena) ends(command <-chan typed, code int, says string) {
	a.Helper()
	if c := <-command; c.code != code || !strings.Contains(c.said, says) {
		a.Fatalf("leasectl %s ended with %d after %s, want %d and %q:\n%s", c.args, c.code, c.took, code, says, c.said)
	}
}
