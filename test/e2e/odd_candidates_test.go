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
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/leaderelection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// electedIn is how long it may take from the registration of a candidate until it leads, if somebody who ranks above it is asked
// in vain.
const electedIn = pingPatience + poll + slack

// A candidate that the API server admits, and whose ping it refuses: there is no renewTime to ask for after the last moment that
// can be written. It counts as one that does not answer.
func TestPingRefused(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	last := metav1.NewMicroTime(time.Date(9999, 12, 31, 23, 59, 59, 999999000, time.UTC))
	bad := liveCandidate(a.ns, "bad", "l")
	bad.Spec.EmulationVersion, bad.Spec.RenewTime = "1.35.0", &last
	a.must(a.cluster.Client().Create(a.ctx, bad))
	a.candidate("good", "1.36")
	a.waitCandidate("good")
	joined := time.Now()
	term := a.waitLeader("good", electedIn+moments)
	t.Logf("it leads %s after it has registered", term.Start.Sub(joined).Round(time.Millisecond))
	a.safe()
}

// Candidates for Leases that cannot be: their names are none that an object may have. Each is told of once.
func TestOddLeaseNames(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	a := newArenaOn(t, cluster)
	c := startCoordinators(t, a.ctx, a.node, 1)[0]
	names := []string{"Upper Case", "a/b", "..", "x=y,z", "é", strings.Repeat("l", 300)}
	for i, name := range names {
		a.must(cluster.Client().Create(a.ctx, liveCandidate(a.ns, fmt.Sprintf("odd-%d", i), name)))
	}
	a.candidate("n36", "1.36")
	a.waitLeader("n36", patience)
	// Long enough for a few attempts, however far apart they are by then.
	a.observe(leaseDuration)
	for _, e := range a.rec.Timeline().Events {
		if e.Kind == framework.WriteRefused && e.WriterKind == framework.CoordinatorKind {
			t.Errorf("%s was tried: %s", e.Object, e.Detail)
		}
	}
	if faults := c.LogLines("ERROR"); len(faults) > len(names) {
		t.Errorf("%d errors for %d candidates, such as %s", len(faults), len(names), faults[0])
	}
	if faults := c.LogLines("Reconciler error"); len(faults) > 0 {
		t.Errorf("%d times in vain, as in %s", len(faults), faults[0])
	}
	for i, name := range names {
		told := slices.DeleteFunc(a.allEvents(), func(e string) bool { return !strings.Contains(e, fmt.Sprintf("odd-%d", i)) })
		if len(told) != 1 {
			t.Errorf("events about the candidate for %.20q: %q, want one", name, told)
		}
	}
	a.safe()
}

// allEvents returns what each event in the namespace is about, and says.
func (a *arena) allEvents() []string {
	a.Helper()
	events, err := a.cluster.Clientset().EventsV1().Events(a.ns).List(a.ctx, metav1.ListOptions{})
	a.must(err)
	var all []string
	for _, e := range events.Items {
		all = append(all, fmt.Sprintf("%s %s: %s: %s", e.Regarding.Kind, e.Regarding.Name, e.Reason, e.Note))
	}
	return all
}

// A LeaseCandidate of our kind that cannot be decoded, since an older definition let it in, harms nobody but itself: neither a
// coordinator that runs nor one that starts, and no candidate beside it.
func TestUndecodableCandidate(t *testing.T) {
	t.Parallel()
	a := newOurArena(t)
	c := startCoordinators(t, a.ctx, a.node, 1)[0]
	a.worker("n37", "1.37")
	a.waitLeader("n37", patience)

	a.createUndecodable("odd")
	a.worker("n36", "1.36")
	a.waitLeader("n36", electedIn+moments)

	a.must(c.Stop(a.ctx))
	a.must(c.Start())
	started := time.Now()
	a.worker("n35", "1.35")
	// It honours the leader's claim in full from then on, and has to be ready for nothing.
	term := a.waitLeader("n35", moments+leaseDuration+electedIn)
	t.Logf("a better candidate leads %s after the coordinator was started", term.Start.Sub(started).Round(time.Millisecond))
	a.must(c.WaitReady(a.ctx))
	a.safe()
}

// createUndecodable creates a LeaseCandidate of our kind whose renewTime is no time, which no program can decode.
func (a *arena) createUndecodable(name string) {
	a.Helper()
	crd := &unstructured.Unstructured{}
	crd.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinition"})
	crd.SetName("leasecandidates." + v1alpha1.Group)
	a.must(framework.WaitFor(a.ctx, "renewTime may be any text", func(context.Context) (bool, error) {
		if err := a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(crd), crd); err != nil {
			return false, err
		}
		versions, _, err := unstructured.NestedSlice(crd.Object, "spec", "versions")
		if err != nil {
			return false, err
		}
		for _, rule := range []string{"pattern", "format"} {
			unstructured.RemoveNestedField(versions[0].(map[string]any),
				"schema", "openAPIV3Schema", "properties", "spec", "properties", "renewTime", rule)
		}
		if err := unstructured.SetNestedSlice(crd.Object, versions, "spec", "versions"); err != nil {
			return false, err
		}
		return a.cluster.Client().Update(a.ctx, crd) == nil, nil
	}))
	odd := candidateOf(v1alpha1.SchemeGroupVersion.WithKind("LeaseCandidate"), a.ns, name, name)
	a.must(unstructured.SetNestedField(odd.Object, "yesterday", "spec", "renewTime"))
	// The API server takes a moment to go by the new definition.
	a.must(framework.WaitFor(a.ctx, "the odd candidate is admitted", func(context.Context) (bool, error) {
		err := a.cluster.Client().Create(a.ctx, odd.DeepCopy())
		return err == nil || apierrors.IsAlreadyExists(err), nil
	}))
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/crd"))
}

// answerPings registers a candidate with client-go, which answers pings until the test ends. It never looks at the Lease.
func (a *arena) answerPings(name, lease, binary, emulation string) {
	a.Helper()
	registration, _, err := leaderelection.NewCandidate(a.cluster.Clientset(), a.ns, name, lease, binary, emulation, v1alpha1.OldestEmulationVersion)
	a.must(err)
	var running sync.WaitGroup
	running.Go(func() { registration.Run(a.ctx) })
	a.Cleanup(running.Wait)
	a.waitCandidate(name)
}

// A candidate that registers for a Lease and answers pings, and looks at another Lease: kube-scheduler does so whose Lease was
// given another name. It ranks above all others, and gets one chance when a leader is needed; before that a healthy leader is
// interrupted for it once at most.
func TestRegisteredElsewhere(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOn)
	candidates := map[string]*framework.Candidate{"n36": a.candidate("n36", "1.36", rejoin)}
	a.waitLeader("n36", patience)
	candidates["n37"] = a.candidate("n37", "1.37", rejoin)
	a.waitCandidate("n37")
	a.answerPings("elsewhere", "l", "1.35.0", "1.35.0")

	// What an appointment that is not taken up costs, beyond any other change of leaders.
	const takeUp = leaseDuration / 3
	a.observe(2 * leaseDuration)
	leader := a.waitAnyLeader("n36", "n37")
	if terms := a.leaders(); len(terms) > 2 {
		t.Errorf("leaders %v", terms)
	}
	a.longestGap(leaseDuration - renewDeadline + takeUp + poll + slack)
	a.must(candidates[leader.Identity].Kill(a.ctx))
	killed := time.Now()
	next := a.waitLeader(map[string]string{"n36": "n37", "n37": "n36"}[leader.Identity], patience)
	t.Logf("%s leads %s after the leader's death", next.Identity, next.Start.Sub(killed).Round(time.Millisecond))
	a.longestGap(failover + takeUp)
	a.safe()
}
