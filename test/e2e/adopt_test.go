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
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

var (
	adoptLeases = flag.Int("adopt-leases", 1, "leases of each elector in TestAdoptedElectors")
	adoptRounds = flag.Int("adopt-rounds", 1, "exits, crashes and hand-offs of each lease")
	adoptRetry  = flag.Duration("adopt-retry", 500*time.Millisecond, "retry period of those electors")
)

// withPods returns a cluster without gates or beta APIs, whose coordinator has config/pods.
func withPods(t *testing.T) *framework.Cluster {
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true})
	if err := errors.Join(cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	startCoordinators(t, t.Context(), cluster.Nodes[0], 1, "--watch-pods")
	return cluster
}

// prints runs the plugin as an administrator.
func (a *arena) prints(code int, text string, args ...string) {
	a.Helper()
	got, said := a.node.Leasectl(a.ctx, args...)
	if got != code || !strings.Contains(strings.Join(strings.Fields(said), " "), text) {
		a.Fatalf("%v: exit code %d, want %d and %q:\n%s", args, got, code, text, said)
	}
}

func TestAdoptedElectors(t *testing.T) {
	t.Parallel()
	cluster := withPods(t)
	var all sync.WaitGroup
	all.Go(func() { t.Run("policy", func(t *testing.T) { steeringPolicy(newArenaOn(t, cluster)) }) })
	for range *adoptLeases {
		for _, kind := range []string{"kube-scheduler", "kube-controller-manager", "controller-runtime"} {
			all.Go(func() { t.Run(kind, func(t *testing.T) { steers(newArenaOn(t, cluster), kind) }) })
		}
	}
	all.Wait()
}

// replica is a plain elector and its Pod.
type replica struct {
	*framework.Process
	host  string
	pod   *corev1.Pod
	start func(context.Context) error
}

func (a *arena) replicas(kind string) (replicas []replica, managers []*framework.Candidate) {
	// A Pod's name that is also a node's would be no evidence.
	hosts := []string{"cp-1", "cp-10", "cp-2"}
	if kind == "controller-runtime" {
		hosts = []string{"web-1", "web-10", "web-2"}
	}
	for _, host := range hosts {
		r := replica{host: host, pod: framework.NewPod(a.ns, host, "1.2.3")}
		if kind == "controller-runtime" {
			m, err := a.node.StartManager(a.ctx, a.ns, host, *adoptRetry)
			a.must(err)
			r.Process, r.start, managers = m.Process, func(context.Context) error { return m.Start() }, append(managers, m)
		} else {
			start := a.node.StartScheduler
			if kind == "kube-controller-manager" {
				start = a.node.StartControllerManager
			}
			c, err := start(a.ctx, framework.ComponentOptions{Plain: true, LeaseNamespace: a.ns, LeaseName: "l", Host: host, NoRestart: true, RetryPeriod: *adoptRetry})
			a.must(err)
			r.Process, r.start = c.Process, c.StartAgain
			r.pod.Name, r.pod.Spec.NodeName, r.pod.Spec.HostNetwork = "l-"+host, host, true
		}
		a.must(a.cluster.ReportStarted(a.ctx, r.pod))
		if replicas = append(replicas, r); len(replicas) == 1 {
			a.eventually("the Lease", func() bool {
				return a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: "l"}, &coordinationv1.Lease{}) == nil
			})
		}
	}
	return replicas, managers
}

// steers passes leadership round three replicas. Plain election would choose the wrong one every other time.
func steers(a *arena, kind string) {
	replicas, managers := a.replicas(kind)
	adopt := []string{"adopt", a.lease, "--yes"}
	if first := replicas[0].pod; first.Spec.HostNetwork {
		// The Lease is not named after the component, so the node's name is no evidence.
		a.prints(3, "names only node "+first.Spec.NodeName, adopt...)
		adopt = append(adopt, "--selector="+framework.PodSelector)
	} else {
		a.prints(0, "plain "+first.Name+" "+first.Spec.NodeName, "list", a.lease)
	}
	a.prints(3, "misses holder", "adopt", a.lease, "--selector=app=other", "--yes")
	a.prints(0, "is adopted, with selector "+framework.PodSelector, adopt...)
	for i := range 3 * *adoptRounds {
		leader, next := replicas[i%3], replicas[(i+1)%3]
		before := protocol.HolderOf(a.get())
		// Probation would rightly pass over replicas that crash this often.
		a.annotateLease(map[string]any{v1alpha1.PreemptionAnnotation: v1alpha1.PreemptionNever, v1alpha1.RecordAnnotation: nil})
		if i%3 == 2 {
			a.prints(0, next.pod.Name+" leads", "handoff", a.lease, "--to="+next.pod.Name, "--yes")
		} else {
			a.prints(0, "", "priority", a.ns+"/"+next.pod.Name, "1", "--yes")
			a.eventually("the reservation", func() bool { return strings.HasSuffix(a.get().Annotations[v1alpha1.SuccessorsAnnotation], next.host) })
			a.must([]func(context.Context) error{leader.Stop, leader.Kill}[i%3](a.ctx))
		}
		a.eventually("a recorded change of leader", func() bool {
			change, ok := protocol.LastChange(a.get())
			return ok && change.From == before
		})
		if holder := protocol.HolderOf(a.get()); !strings.HasPrefix(holder, next.host+"_") {
			a.Fatalf("change %d: %s leads, want %s", i, holder, next.host)
		}
		a.prints(0, "", "priority", a.ns+"/"+next.pod.Name, "--clear", "--yes")
		a.eventually("the former leader to exit", func() bool { return !leader.Running() })
		a.must(a.cluster.ReportExited(a.ctx, leader.pod))
		a.must(a.cluster.ReportStarted(a.ctx, leader.pod))
		a.must(leader.start(a.ctx))
	}
	a.prints(0, "requested by", "history", a.lease)
	work, err := framework.Work(managers...)
	a.must(err)
	timeline := a.rec.Timeline()
	// A component's term ends with its process, but kube-scheduler releases the Lease just before it exits, under any election.
	overlaps := slices.DeleteFunc(timeline.Overlaps(a.lease), func(o framework.Overlap) bool { return followsOwnRelease(timeline, o) })
	if terms := len(work) + len(timeline.Leaders(a.lease)); terms <= 3**adoptRounds || len(framework.WorkOverlaps(work))+len(overlaps) > 0 {
		a.Errorf("%d terms; overlaps: %v %v", terms, framework.WorkOverlaps(work), overlaps)
	}
	a.checkUnadopt()
}

// followsOwnRelease reports whether the overlap lies within a second after the earlier leader released the Lease itself.
func followsOwnRelease(timeline framework.Timeline, o framework.Overlap) bool {
	return slices.ContainsFunc(timeline.Of(o.A.Lease, framework.LeaseReleased), func(e framework.Event) bool {
		return e.Writer == o.A.Process.Name && e.Time.Before(o.Start) && o.End.Sub(e.Time) < time.Second
	})
}

// checkUnadopt runs unadopt, and asserts that it leaves the Lease without labels and annotations.
func (a *arena) checkUnadopt() {
	a.Helper()
	isPlain := func(l *coordinationv1.Lease) bool { return l != nil && len(l.Labels)+len(l.Annotations) == 0 }
	began := time.Now()
	a.prints(0, "plain leader election", "unadopt", a.lease, "--yes")
	a.observe(time.Second)
	deadline := time.Now()
	hasDelays := os.Getenv(framework.DelayEnv) != ""
	if l := a.get(); !hasDelays && !isPlain(l) {
		a.Errorf("unadopt has left %v %v", l.Labels, l.Annotations)
	}
	a.eventually("a write that left the Lease plain within a second of unadopt", func() bool {
		return slices.ContainsFunc(a.rec.Timeline().Of(a.lease), func(e framework.Event) bool {
			return e.Time.After(began) && e.Time.Before(deadline) && isPlain(e.LeaseAfter)
		})
	})
	// A coordinator that sees this write before the policy's deletion annotates the Lease again, and has to undo that.
	a.eventually("the Lease to end up plain", func() bool { return isPlain(a.get()) })
}

// Leadership leaves a cordoned node, and a successor of the released library takes over on proof of death.
func TestCordonAndProofOfDeath(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, withPods(t))
	a.allowWorkers()
	released, err := framework.BuildReleased(a.ctx, "test/programs/worker")
	a.must(err)
	start := func(name, binary string) (*framework.Candidate, *corev1.Pod) {
		pod := framework.NewPod(a.ns, name, "1.37.0")
		pod.Labels[v1alpha1.CandidateLabel] = "true"
		a.must(a.cluster.ReportStarted(a.ctx, pod))
		return a.worker(name, "1.37", func(o *framework.WorkerOptions) {
			o.Binary, o.Env = binary, []string{"POD_NAME=" + name, "POD_UID=" + string(pod.UID), "CONTAINER_NAME=main"}
		}), pod
	}
	old, _ := start("old", released)
	a.waitLeader("old", patience)
	current, pod := start("current", "")
	a.createAll(&corev1.Node{Name: "node-old", Spec: corev1.NodeSpec{Unschedulable: true}})
	a.waitLeader("current", patience)
	a.observe(3 * time.Second)
	a.must(current.Kill(a.ctx))
	a.must(a.cluster.ReportExited(a.ctx, pod))
	a.waitLeader("old", patience)
	a.prints(0, "HolderExited", "history", a.lease, "-o=wide")
	a.alternated(old, current)
}

// BenchmarkUnrelatedPods compares the memory of coordinators with and without --watch-pods, beside 10,000 Pods that are no candidates.
func BenchmarkUnrelatedPods(b *testing.B) {
	ctx, cluster := b.Context(), framework.New(b, framework.Options{})
	must := func(errs ...error) {
		if err := errors.Join(errs...); err != nil {
			b.Fatal(err)
		}
	}
	must(cluster.InstallPods(ctx), cluster.ReportStarted(ctx, framework.NewPod("default", "web", "1.0.0")))
	must(cluster.Client().Create(ctx, &coordinationv1.Lease{
		Namespace: "default", Name: "l", Annotations: map[string]string{v1alpha1.AdoptAnnotation: framework.PodSelector}}))
	both := append(startCoordinators(b, ctx, cluster.Nodes[0], 1, "--watch-pods"), startCoordinators(b, ctx, cluster.Nodes[0], 1, "--leader-elect=false", "--dry-run")...)
	errs := make([]error, 10000)
	workqueue.ParallelizeUntil(ctx, 16, len(errs), func(i int) {
		pod := framework.NewPod("default", fmt.Sprint("other-", i), "1.0.0")
		pod.Labels = nil
		errs[i] = cluster.Client().Create(ctx, pod)
	})
	must(errs...)
	for i, unit := range []string{"MiB-with", "MiB-without"} {
		size, err := both[i].RSS()
		must(err)
		b.ReportMetric(float64(size)/(1<<20), unit)
	}
}
