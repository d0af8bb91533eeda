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

package cmdbase

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// NamedWorkload is a Deployment, StatefulSet, DaemonSet or ReplicaSet that the user has named in place of a Lease.
type NamedWorkload struct {
	// argument is what the user has typed, such as deploy/web.
	argument, namespace string
	selector            labels.Selector
	// The selector matches three kinds of Pod: the workload's own, replicas (same program and image name) such as a canary's, and unrelated ones.
	ownPods, otherReplicas, unrelatedPods []*corev1.Pod
	// api has read these Pods at readAt.
	api      *clients.Set
	readAt   time.Time
	included []verdict
	// onlyOwn is set for a command that writes. It includes only Leases that its own Pods hold, and doubtful has those that may be its too.
	onlyOwn  bool
	doubtful []verdict
}

// leaseFacts is everything that judgeLeases goes by. What was not asked is missing from the maps, and counts as false.
type leaseFacts struct {
	workload *NamedWorkload
	// elections are the Leases of the workload's namespace. A search of other namespaces adds those that name one of its replicas.
	elections []*coordinationv1.Lease
	// isHolderConfirmed says, for a Lease of another namespace, that its holder is the workload's Pod, and not another Pod of that name.
	isHolderConfirmed map[*coordinationv1.Lease]bool
}

// reason says why a workload includes a Lease, or why it does not.
type reason int

const (
	// These leave a Lease out.
	unconnected reason = iota
	heldByUnrelatedPod
	holderMayBeNamesake
	// fallbackNotNeeded replaces a reason that counts only for a workload without a better Lease.
	fallbackNotNeeded

	// The rest include it for a command that only reads, and each is surer than the one before.
	// adoptedWithoutRevision: it was adopted with a Crossplane package's selector less its revision, as adopt does.
	adoptedWithoutRevision
	// adoptedWithSelector: it was adopted with the workload's selector. Nothing else says whose a vacant Lease is.
	adoptedWithSelector
	heldByOtherReplica // or by a Pod without a controller
	heldByOwnPod
)

func (w *NamedWorkload) includes(r reason) bool {
	return r == heldByOwnPod || !w.onlyOwn && r >= adoptedWithoutRevision
}

// verdict says whether a workload includes a Lease, and why.
type verdict struct {
	lease  *coordinationv1.Lease
	reason reason
}

func nameOf(lease *coordinationv1.Lease) string { return lease.Namespace + "/" + lease.Name }

// judgeLeases is the rule for which Leases a workload includes. It returns a verdict for each of the elections, and makes no request.
func judgeLeases(facts *leaseFacts) (verdicts []verdict) {
	w := facts.workload
	isAtHome := func(v verdict) bool { return v.lease.Namespace == w.namespace }
	for _, lease := range facts.elections {
		v := verdict{lease, w.connectionTo(lease)}
		if v.reason >= adoptedWithoutRevision && !isAtHome(v) && !facts.isHolderConfirmed[lease] {
			v.reason = holderMayBeNamesake
		}
		verdicts = append(verdicts, v)
	}
	// A Lease in another namespace is only a fallback.
	hasLeaseAtHome := slices.ContainsFunc(verdicts, func(v verdict) bool { return isAtHome(v) && w.includes(v.reason) })
	for i, v := range verdicts {
		if hasLeaseAtHome && w.includes(v.reason) && !isAtHome(v) {
			verdicts[i].reason = fallbackNotNeeded
		}
	}
	return verdicts
}

// connectionTo returns the strongest reason that the Lease itself gives: its holder, or else the selector with which it was adopted.
func (w *NamedWorkload) connectionTo(lease *coordinationv1.Lease) reason {
	holder, adopted := w.holderOf(lease), protocol.PublishedSelection(lease)
	unrelatedHolders, _ := podinfo.EvidentHolders(lease, protocol.HolderOf(lease), w.unrelatedPods)
	_, err := protocol.ParseSelector(adopted.Selector)
	isAdoptedHere := err == nil && lease.Namespace == w.namespace && adopted.Namespace == ""
	switch {
	case slices.Contains(w.ownPods, holder) && metav1.GetControllerOfNoCopy(holder) != nil:
		return heldByOwnPod
	case holder != nil:
		return heldByOtherReplica
	case len(unrelatedHolders) > 0:
		return heldByUnrelatedPod
	case !isAdoptedHere:
		return unconnected
	case adopted.Selector == w.selector.String():
		return adoptedWithSelector
	case adopted.Selector == podinfo.SelectorWithoutRevision(w.selector, "", nil).String():
		return adoptedWithoutRevision
	}
	return unconnected
}

func (w *NamedWorkload) replicas() []*corev1.Pod { return slices.Concat(w.ownPods, w.otherReplicas) }

// holderOf returns the replica that the Lease names as its holder, or nil. It goes only by the replicas, which have been read already.
func (w *NamedWorkload) holderOf(lease *coordinationv1.Lease) *corev1.Pod {
	if holders, _ := podinfo.EvidentHolders(lease, protocol.HolderOf(lease), w.replicas()); len(holders) > 0 {
		return holders[0]
	}
	return nil
}

// HasReplica reports whether the workload's selector matches the Pod, and that Pod is not known to be unrelated.
func (w *NamedWorkload) HasReplica(pod *corev1.Pod) bool {
	isUnrelated := slices.ContainsFunc(w.unrelatedPods, func(p *corev1.Pod) bool { return p.UID == pod.UID })
	return pod.Namespace == w.namespace && w.selector.Matches(labels.Set(pod.Labels)) && !isUnrelated
}

// Leases returns the included Leases as NAMESPACE/NAME, sorted.
func (w *NamedWorkload) Leases() (names []string) {
	for _, v := range w.included {
		names = append(names, nameOf(v.lease))
	}
	return slices.Sorted(slices.Values(names))
}
