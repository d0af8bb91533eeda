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
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// electors is an unmodified client-go controller with the default timings. Its arena is about its Lease.
type electors struct {
	*arena
	name string
	pods map[string]*framework.RunningPod
}

func (a *arena) electors(name string, replicas int) *electors {
	e := &electors{arena: a.about(a.ns, name), name: name, pods: map[string]*framework.RunningPod{}}
	for range replicas {
		e.addPod()
	}
	e.eventually(name+" to have a leader", func() bool { return len(e.rec.Timeline().Leaders(e.lease)) > 0 })
	return e
}

func (e *electors) addPod() {
	pod := framework.NewPod(e.ns, fmt.Sprintf("%s-%d", e.name, len(e.pods)), "1.0.0")
	pod.Labels, pod.Spec.NodeName = map[string]string{"app": e.name}, quietNode
	running, err := e.node.RunPod(e.ctx, framework.Manifest{Pod: pod, Start: func(ctx context.Context, _ *corev1.Pod) (*framework.Process, error) {
		c, err := e.node.StartCandidate(ctx, framework.CandidateOptions{
			Namespace: e.ns, Lease: e.name, Name: pod.Name + "_" + uuid.New().String(), Plain: true, ReleaseOnCancel: true,
		})
		if err != nil {
			return nil, err
		}
		return c.Process, nil
	}})
	e.must(err)
	e.pods[pod.Name] = running
}

// changeLeader waits until the leader has renewed a few times, does something to its Pod, and waits for the next leader.
func (e *electors) changeLeader(end func(pod string)) {
	e.observe(7 * time.Second)
	terms := e.rec.Timeline().Leaders(e.lease)
	pod, _, _ := strings.Cut(terms[len(terms)-1].Identity, "_")
	end(pod)
	e.eventually(e.name+" to have another leader", func() bool { return len(e.rec.Timeline().Leaders(e.lease)) > len(terms) })
}

func (e *electors) crash(pod string) { e.must(e.pods[pod].Process().Kill(e.ctx)) }

// replace does what a rolling update does to one Pod.
func (e *electors) replace(pod string) {
	e.addPod()
	e.must(e.pods[pod].Abandon())
	e.must(e.cluster.Client().Delete(e.ctx, &corev1.Pod{Namespace: e.ns, Name: pod}, client.GracePeriodSeconds(0)))
	e.must(e.pods[pod].Process().Stop(e.ctx))
}

// leaderless adds up the gaps by the electors' own word.
func (e *electors) leaderless() (seconds float64) {
	for _, h := range e.rec.Timeline().Handoffs(e.lease) {
		seconds += h.Leaderless.Seconds()
	}
	return seconds
}

type reportedTotal struct {
	Changes, UnknownGaps            int
	Causes                          map[string]int
	LeaderlessSeconds, PlainSeconds float64
	AdoptedSeconds                  float64
}

// report returns the total once the history has that many changes.
func (e *electors) report(changes int) reportedTotal {
	var report struct{ Total reportedTotal }
	var said string
	e.eventually("the history to be written", func() bool {
		_, said = e.node.Leasectl(e.ctx, "report", e.lease, "--since=7d", "-o=json")
		return json.Unmarshal([]byte(said), &report) == nil && report.Total.Changes >= changes
	})
	if report.Total.Changes != changes || report.Total.UnknownGaps > 0 {
		e.Errorf("want %d changes that were all seen:\n%s", changes, said)
	}
	return report.Total
}

func (a *arena) near(what string, got, want, share float64) {
	a.Helper()
	a.Logf("%s: %.1f s; by the journals: %.1f s", what, got, want)
	if math.Abs(got-want) > share*want {
		a.Errorf("%s is off by more than %.0f%%", what, 100*share)
	}
}

// The total is that of the electors' own journals, and the estimate that of a twin with plain election.
func TestReportAgreesWithTheJournals(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	adopted, plain := f.electors("orders", 5), f.electors("billing", 5)
	f.prints(0, "is adopted", "adopt", adopted.lease, "--selector=app=orders", "--yes")
	var both together
	for _, e := range []*electors{adopted, plain} {
		both.run(t, e.name, func(*testing.T) {
			for _, end := range []func(string){e.crash, e.replace, e.crash, e.replace, e.crash} {
				e.changeLeader(end)
			}
			for i := 0; e == adopted && i < 2; i++ {
				e.changeLeader(func(string) { e.prints(0, `"written": true`, "handoff", e.lease, "--yes", "-o=json") })
			}
		})
	}
	both.Wait()
	total := adopted.report(7)
	if total.Causes[v1alpha1.EndExited] != 3 || total.Causes[v1alpha1.EndByCoordinator] != 2 {
		t.Errorf("the causes are %v", total.Causes)
	}
	f.near("the total", total.LeaderlessSeconds, adopted.leaderless(), 0.15)
	f.near("the estimate", total.PlainSeconds, plain.leaderless(), 0.25)
	f.near("the counter", f.leaderlessByMetric(adopted), adopted.leaderless(), 0.15)
}

func (f *field) leaderlessByMetric(e *electors) float64 {
	seconds, _, err := f.coordinator.Metric(f.ctx, "coordinated_leader_election_leaderless_seconds_total", map[string]string{"lease": e.name})
	f.must(err)
	return seconds
}

// A coordinator in a dry run measures what plain election costs.
func TestDryRunRecordsGaps(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods", "--dry-run")
	e := a.electors("orders", 3)
	a.prints(0, "is in a dry run", "adopt", e.lease, "--selector=app=orders", "--yes")
	e.changeLeader(e.crash)
	e.changeLeader(e.replace)
	total := e.report(2)
	a.near("the total", total.LeaderlessSeconds, e.leaderless(), 0.15)
	if l := e.get(); total.PlainSeconds != total.LeaderlessSeconds || len(l.Annotations) > 0 {
		t.Errorf("a dry run has gained or written something: %+v, %v", total, l.Annotations)
	}
	if total.AdoptedSeconds <= 0 || total.AdoptedSeconds > total.LeaderlessSeconds/2 {
		t.Errorf("adoption would gain too little: %+v", total)
	}
	a.prints(0, "the dry run has measured", "adopt", "--all", "-n", a.ns, "--yes")
	a.waitReadiness("orders", true, v1alpha1.PolicyDryRun, "dry run")
	a.prints(0, "dry run (changes no Lease)", "status")
}
