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
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// podFaults is what goes wrong with a coordinator's requests for Pods.
type podFaults struct {
	// events is locked while the events of Pods wait.
	events    sync.RWMutex
	listsFail atomic.Bool
}

func (f *podFaults) sabotage(c framework.Call) framework.Fault {
	switch {
	case c == framework.Call{Verb: "watch", Resource: "pods"}:
		return framework.Fault{Gate: f.events.RLocker()}
	case c == framework.Call{Verb: "list", Resource: "pods"} && f.listsFail.Load():
		return framework.Fault{Code: http.StatusInternalServerError}
	}
	return framework.Fault{}
}

// late holds back the events of Pods while something happens.
func (f *podFaults) late(happen func()) {
	f.events.Lock()
	defer f.events.Unlock()
	happen()
}

// The watch shows the exit of a Pod, stamped by a clock that is ahead, when the next Pod of its name already leads on another node. That
// holder stays. Its own exit still ends its claim, as soon as the coordinator can read its Pod with the permissions of config/pods.
func TestLatePodWatch(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	var faults podFaults
	proxy, err := framework.StartProxy(a.node, faults.sabotage)
	a.must(err)
	t.Cleanup(proxy.Close)
	startCoordinators(t, a.ctx, proxy.Node(), 1, "--watch-pods")
	startOn := func(node string) *corev1.Pod {
		pod := framework.NewPod(a.ns, "op-0", "1.0.0")
		pod.Spec.NodeName = node
		a.must(a.cluster.Report(a.ctx, pod, func(model *kubelet.Pod, now time.Time) { model.Start("main", now.Add(-time.Minute)) }))
		return pod
	}
	exit := func(pod *corev1.Pod, clockAhead time.Duration) {
		a.must(a.cluster.Report(a.ctx, pod, func(model *kubelet.Pod, now time.Time) { model.Exit("main", kubelet.Killed, now.Add(clockAhead)) }))
	}
	policy := a.policy("op", "leases: [op], pods: {selector: {matchLabels: {component: l}}}")
	old := startOn("ahead")
	lease := a.heldLease("op", old.Name+"_first")
	a.createAll(policy)
	policies := a.ownKinds()
	// The status follows a mere renewal only when the Lease would have expired.
	renewVisibly := func() {
		a.renew(lease)
		a.patch(lease, fmt.Sprintf(`{"metadata": {"annotations": {"renewed": %q}}}`, lease.ResourceVersion))
	}
	// awaitReason waits until the policy's status has that reason, and fails if the holder is cleared before.
	awaitReason := func(want protocol.NoProof) {
		t.Helper()
		a.eventually("the reason against fast failover to be '"+string(want)+"'", func() bool {
			if want == "" {
				// A name that other Pods can have needs a missed renewal, so the time between two must be known.
				renewVisibly()
			}
			if a.must(a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(lease), lease)); protocol.HolderOf(lease) == "" {
				t.Fatal("the holder was cleared without proof of its death")
			}
			var stored v1alpha1.LeasePolicy
			a.must(policies.Get(a.ctx, client.ObjectKeyFromObject(policy), &stored))
			return slices.ContainsFunc(stored.Status.Leases, func(s v1alpha1.LeaseStatus) bool {
				return s.FastFailover == (want == "") && s.FastFailoverReason == string(want)
			})
		})
	}
	awaitReason("")

	var next *corev1.Pod
	faults.late(func() {
		a.releaseAsClientGo(lease)
		exit(old, time.Hour)
		a.must(a.cluster.Client().Delete(a.ctx, old))
		next = startOn("punctual")
		a.patch(lease, fmt.Sprintf(`{"spec": {"holderIdentity": %q, "acquireTime": %[2]q, "renewTime": %[2]q, "leaseDurationSeconds": 600, "leaseTransitions": 1}}`,
			next.Name+aUUID, time.Now().UTC().Format(metav1.RFC3339Micro)))
		awaitReason(protocol.NotRenewed)
		awaitReason("")
	})
	awaitReason(podinfo.PodNotConfirmed)

	awaitReason("")
	faults.listsFail.Store(true)
	a.renew(lease)
	exit(next, 0)
	awaitReason(podinfo.PodReadFailed)
	faults.listsFail.Store(false)
	a.eventually("the holder to be cleared, long before the Lease expires", func() bool {
		a.must(a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(lease), lease))
		return protocol.HolderOf(lease) == ""
	})
}
