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
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// readWorkload reads a workload, and the Pods that its selector matches.
func readWorkload(ctx context.Context, api *clients.Set, resource, namespace, name string) (*NamedWorkload, error) {
	object, err := api.Dynamic.Resource(appsv1.SchemeGroupVersion.WithResource(resource)).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	var decoded struct {
		Spec struct {
			Selector metav1.LabelSelector   `json:"selector"`
			Template corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &decoded); err != nil {
		return nil, err
	}
	w := &NamedWorkload{namespace: namespace, api: api, readAt: time.Now()}
	if w.selector, err = metav1.LabelSelectorAsSelector(&decoded.Spec.Selector); err != nil {
		return nil, err
	}
	pods, err := w.listPods(ctx, w.selector.String())
	if err != nil {
		return nil, err
	}
	// A Deployment also takes over the ReplicaSets that one of another name has left behind. Only their owner reference shows that.
	mayBeTakenOver := func(p *corev1.Pod) bool {
		return podinfo.WorkloadOf(p).Kind == "ReplicaSet" && !isOwnPod(p, object, nil)
	}
	var replicaSets []string
	if object.GetKind() == "Deployment" && slices.ContainsFunc(pods, mayBeTakenOver) {
		replicaSets = w.listReplicaSets(ctx, object)
	}
	w.ownPods = slices.DeleteFunc(slices.Clone(pods), func(pod *corev1.Pod) bool { return !isOwnPod(pod, object, replicaSets) })
	others := slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return isOwnPod(pod, object, replicaSets) })
	// The template stands for the Pods of a workload that is scaled to zero.
	w.otherReplicas, w.unrelatedPods = stale.SplitReplicas(append([]*corev1.Pod{{Spec: decoded.Spec.Template.Spec}}, w.ownPods...), others)
	return w, nil
}

// isOwnPod reports whether the workload controls the Pod, itself or through a ReplicaSet. A Pod without a controller counts too.
func isOwnPod(pod *corev1.Pod, workload *unstructured.Unstructured, replicaSets []string) bool {
	switch owner := metav1.GetControllerOf(pod); {
	case owner == nil:
		return true
	case workload.GetKind() == "Deployment" && owner.Kind == "ReplicaSet":
		return podinfo.WorkloadOf(pod).Name == workload.GetName() || slices.Contains(replicaSets, owner.Name)
	default:
		return owner.Kind == workload.GetKind() && owner.Name == workload.GetName()
	}
}

// findLeases gathers the facts, and includes the Leases that judgeLeases chooses. It asks about a fallback only while it has no better Lease.
func (w *NamedWorkload) findLeases(ctx context.Context) (err error) {
	facts := &leaseFacts{workload: w}
	if facts.elections, err = w.listElections(ctx, w.namespace, ""); err != nil {
		return err
	}
	// A tenant may not search other namespaces. That is an error only if no Lease is found.
	var searchErr error
	if len(facts.included()) == 0 {
		searchErr = facts.searchOtherNamespaces(ctx, "", func(*coordinationv1.Lease) bool { return true })
	}
	for _, v := range judgeLeases(facts) {
		switch {
		case w.includes(v.reason):
			w.included = append(w.included, v)
		case w.onlyOwn && (v.reason >= adoptedWithoutRevision || v.reason == holderMayBeNamesake):
			w.doubtful = append(w.doubtful, v)
		}
	}
	switch {
	case len(w.included)+len(w.doubtful) > 0:
		return nil
	case apierrors.IsForbidden(searchErr):
		return fmt.Errorf("its Pods hold none there, and other namespaces cannot be searched: %w", searchErr)
	}
	return searchErr
}

// IncludeLeasesAdoptedForOthers also includes the Leases of other namespaces that the workload holds, although they were adopted for other
// Pods of its namespace. adopt can mend those. A user who may not list all Leases gets none, and no error.
func (w *NamedWorkload) IncludeLeasesAdoptedForOthers(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, max(AnswerTimeout, w.api.Config.Timeout))
	defer cancel()
	facts := &leaseFacts{workload: w}
	err := facts.searchOtherNamespaces(ctx, v1alpha1.SteeredLabel, func(lease *coordinationv1.Lease) bool {
		adopted := protocol.PublishedSelection(lease)
		_, err := protocol.ParseSelector(adopted.Selector)
		isIncluded := slices.Contains(w.Leases(), nameOf(lease))
		return err == nil && !isIncluded && adopted.Namespace == w.namespace && !stale.Selects(adopted, lease.Namespace, w.replicas()...)
	})
	if apierrors.IsForbidden(err) {
		return nil
	}
	w.included = append(w.included, facts.included()...)
	return err
}

func (f *leaseFacts) included() []verdict {
	return slices.DeleteFunc(judgeLeases(f), func(v verdict) bool { return !f.workload.includes(v.reason) })
}

// searchOtherNamespaces adds the wanted Leases of other namespaces that name a replica as their holder. After an error, it has added none.
func (f *leaseFacts) searchOtherNamespaces(ctx context.Context, labelSelector string, isWanted func(*coordinationv1.Lease) bool) error {
	w := f.workload
	leases, err := w.listElections(ctx, metav1.NamespaceAll, labelSelector)
	if err != nil {
		return err
	}
	leases = slices.DeleteFunc(leases, func(l *coordinationv1.Lease) bool {
		return l.Namespace == w.namespace || w.holderOf(l) == nil || !isWanted(l)
	})
	f.isHolderConfirmed = map[*coordinationv1.Lease]bool{}
	for _, lease := range leases {
		if f.isHolderConfirmed[lease], err = w.confirmHolder(ctx, lease); err != nil {
			return err
		}
	}
	f.elections = append(f.elections, leases...)
	return nil
}

// confirmHolder reports whether the replica that a Lease of another namespace names is its holder. It may wait for a renewal.
func (w *NamedWorkload) confirmHolder(ctx context.Context, lease *coordinationv1.Lease) (bool, error) {
	// StatefulSet Pods often have the same name in several namespaces. A Pod of that name in the Lease's namespace is the likelier holder.
	namesakes, err := w.api.Core.Pods(lease.Namespace).List(ctx, listOptionsForName(w.holderOf(lease).Name))
	if err != nil || len(namesakes.Items) > 0 {
		return false, err
	}
	if adopted := protocol.PublishedSelection(lease); adopted.Namespace == w.namespace || adopted.Selector == "" && !w.onlyOwn {
		return true, nil
	}
	// A copy of the workload in a third namespace may be the holder.
	return HoldsFromElsewhere(ctx, w.api, lease, w.holderOf(lease), w.readAt)
}

func (w *NamedWorkload) listElections(ctx context.Context, namespace, labelSelector string) ([]*coordinationv1.Lease, error) {
	options := metav1.ListOptions{FieldSelector: leaseapi.NotOfNodes.String(), LabelSelector: labelSelector}
	ifElection := func(lease *coordinationv1.Lease) (*coordinationv1.Lease, bool) {
		return lease, protocol.IsElection(lease)
	}
	return discovery.Collect(ctx, options, ifElection, w.api.Coordination.Leases(namespace).List)
}

func (w *NamedWorkload) listPods(ctx context.Context, selector string) ([]*corev1.Pod, error) {
	return discovery.Collect(ctx, metav1.ListOptions{LabelSelector: selector}, discovery.Whole[*corev1.Pod], w.api.Core.Pods(w.namespace).List)
}

// listReplicaSets returns the names of the Deployment's ReplicaSets. A user may not be allowed to list them, and their Pods then count by their images.
func (w *NamedWorkload) listReplicaSets(ctx context.Context, deployment metav1.Object) []string {
	nameIfOwn := func(set *unstructured.Unstructured) (string, bool) {
		return set.GetName(), metav1.IsControlledBy(set, deployment)
	}
	sets := w.api.Dynamic.Resource(appsv1.SchemeGroupVersion.WithResource("replicasets")).Namespace(w.namespace)
	names, _ := discovery.Collect(ctx, metav1.ListOptions{LabelSelector: w.selector.String()}, nameIfOwn, sets.List)
	return names
}

func listOptionsForName(name string) metav1.ListOptions {
	return metav1.SingleObject(metav1.ObjectMeta{Name: name})
}
