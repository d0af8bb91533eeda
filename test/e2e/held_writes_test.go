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
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// purpose is why the coordinator writes to a Lease that has a holder.
type purpose string

const (
	toMark            purpose = "mark"
	toNoteAcquisition purpose = "acquisition"
	toChangeStandbys  purpose = "standbys"
	toChangeWindow    purpose = "window"
	toClearHolder     purpose = "clear"
	needless          purpose = "needless"
)

// strain is what leaders have been through while the API server was slow.
type strain struct {
	Renewals, Conflicts, Lost int
	Writes                    map[purpose]int
}

func (s *strain) add(other strain) {
	s.Renewals, s.Conflicts, s.Lost = s.Renewals+other.Renewals, s.Conflicts+other.Conflicts, s.Lost+other.Lost
	for why, n := range other.Writes {
		s.Writes[why] += n
	}
}

// Adopted leaders and their plain twins renew through a slow API server, while Pods come, go and change readiness. Conflicts and
// losses depend on chance, so they are only logged. What the coordinator may write does not.
func TestHeldLeaseIsLeftAlone(t *testing.T) {
	t.Parallel()
	heavy(t)
	// A renewal takes one request, and three after a conflict. Only three can miss the renew deadline.
	const twins, fastest, slowest = 4, time.Second, 4 * time.Second
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true})
	var slow atomic.Bool
	proxy, err := framework.StartProxy(cluster.Nodes[0], func(c framework.Call) framework.Fault {
		if !slow.Load() || c.Verb == "watch" {
			return framework.Fault{}
		}
		return framework.Fault{Stall: fastest + rand.N(slowest-fastest)}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	_, err = framework.BuildCandidate(t.Context())
	if err := errors.Join(err, cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	startCoordinators(t, t.Context(), proxy.Node(), 1, "--watch-pods", "--leader-elect-lease-duration=2m", "--leader-elect-renew-deadline=90s")

	var mu sync.Mutex
	var settled, all sync.WaitGroup
	totals := map[string]*strain{"adopted": {Writes: map[purpose]int{}}, "plain": {Writes: map[purpose]int{}}}
	settled.Add(twins * len(totals))
	for kind, total := range totals {
		for i := range twins {
			all.Go(func() {
				settle := sync.OnceFunc(settled.Done)
				defer settle()
				t.Run(fmt.Sprint(kind, "-", i), func(t *testing.T) {
					w := &workload{arena: newArenaOn(t, cluster), form: electorForm{options: framework.CandidateOptions{Rejoin: true}}}
					w.node = proxy.Node()
					if w.addReplicas(3); kind == "adopted" {
						w.adopt().calm()
					}
					settle()
					settled.Wait()
					slow.Store(true)
					got := w.endureChurn(slowest)
					mu.Lock()
					defer mu.Unlock()
					total.add(got)
				})
			})
		}
	}
	all.Wait()
	t.Logf("%d adopted leases: %+v; their plain twins: %+v", twins, *totals["adopted"], *totals["plain"])
}

// endureChurn changes the Pods, with a pause after each change, and judges the coordinator's writes.
func (w *workload) endureChurn(pause time.Duration) strain {
	began, leader := time.Now(), w.leader()
	standby := func() *workloadPod {
		return w.pods[slices.IndexFunc(w.pods, func(p *workloadPod) bool { return p != leader })]
	}
	changes := slices.Repeat([]func(){
		func() { w.reportReadiness(standby(), false) },
		func() { w.reportReadiness(standby(), true) },
		func() { w.addPod(firstRevision) },
		func() { w.deletePod(standby()) },
		func() { w.reportReadiness(leader, false) },
		func() { w.reportReadiness(leader, true) },
	}, 2)
	for _, change := range changes {
		change()
		w.observe(pause)
	}
	w.observe(pause)

	got := strain{Writes: w.judgeWrites(began), Lost: len(leader.process.Said(framework.StoppedLeading))}
	// All Pods are equally good, so only a new term is a reason to write.
	if n := got.Writes[toChangeStandbys]; n > len(changes)*got.Lost {
		w.Errorf("%d changes of Pods took %d writes", len(changes), n)
	}
	for _, e := range w.rec.Timeline().Of(w.lease, framework.LeaseRenewed, framework.WriteRefused) {
		switch {
		case e.Time.Before(began) || e.Writer != leader.process.Name():
		case e.Kind == framework.LeaseRenewed:
			got.Renewals++
		case strings.Contains(e.Detail, string(metav1.StatusReasonConflict)):
			got.Conflicts++
		}
	}
	return got
}

func (w *workload) reportReadiness(pod *workloadPod, ready bool) {
	w.report(pod, func(model *kubelet.Pod, _ time.Time) {
		model.Edit(func(p *corev1.Pod) { p.Status.ContainerStatuses[0].Ready = ready })
	})
}

// judgeWrites asserts that each write of the coordinator to the held Lease was needed, and counts those after that moment.
func (w *workload) judgeWrites(since time.Time) map[purpose]int {
	counts, noted := map[purpose]int{}, map[protocol.Stamp]bool{}
	writes := w.coordinatorsWritesWhileHeld()
	if protocol.Steered(w.get()) != (len(writes) > 0) {
		w.Errorf("%d writes were recorded, and the Lease has the labels %v", len(writes), w.get().Labels)
	}
	for _, write := range writes {
		why := w.purposeOf(write.LeaseBefore, write.LeaseAfter)
		if why == toNoteAcquisition {
			term := protocol.Read(write.LeaseAfter).Acquired
			if noted[term] {
				why = needless
			}
			noted[term] = true
		}
		if why == needless {
			w.Errorf("a needless write to the held Lease: %s", write.Detail)
		}
		if write.Time.After(since) {
			w.Logf("after %s, %s: %s", write.Time.Sub(since).Round(time.Second), why, write.Detail)
			counts[why]++
		}
	}
	return counts
}

func (w *workload) purposeOf(before, after *coordinationv1.Lease) purpose {
	was, is := protocol.ReservationOf(before), protocol.ReservationOf(after)
	admits := func(r protocol.Reservation, identity string) bool { return r.Successors == "" || r.Admits(identity) }
	isAffectedStandby := func(c *framework.Candidate) bool {
		return c.Identity != protocol.HolderOf(before) && admits(was, c.Identity) != admits(is, c.Identity)
	}
	switch {
	case !protocol.Steered(before):
		return toMark
	case protocol.HolderOf(after) == "":
		return toClearHolder
	case before.Annotations[v1alpha1.LastChangeAnnotation] != after.Annotations[v1alpha1.LastChangeAnnotation]:
		return toNoteAcquisition
	case slices.ContainsFunc(w.processes, isAffectedStandby):
		return toChangeStandbys
	case was.Window != is.Window:
		return toChangeWindow
	}
	return needless
}
