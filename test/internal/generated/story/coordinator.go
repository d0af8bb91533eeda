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

package story

import (
	"cmp"
	"context"
	"errors"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Coordinate writes what a coordinator would: each LeasePolicy's status, and its selection on the Lease. It moves no leader. A real
// coordinator would not keep to the story's clock.
func (p *Play) Coordinate(ctx context.Context) error {
	policies, err := p.Policies(ctx)
	errs := []error{err}
	for i := range policies {
		errs = append(errs, p.coordinate(ctx, &policies[i]))
	}
	return errors.Join(errs...)
}

func (p *Play) coordinate(ctx context.Context, policy *v1alpha1.LeasePolicy) error {
	p.noteCreation(policy, p.now)
	key := types.NamespacedName{Namespace: policy.Namespace, Name: policy.Spec.Leases[0]}
	pods := policy.Spec.Pods
	var lease coordinationv1.Lease
	selector, err := metav1.LabelSelectorAsSelector(&pods.Selector)
	if err := errors.Join(err, p.server.API.Get(ctx, key, &lease)); err != nil {
		return err
	}
	var selected []*corev1.Pod
	for _, object := range p.objects() {
		if pod, isPod := object.(*corev1.Pod); isPod && pod.Namespace == cmp.Or(pods.Namespace, key.Namespace) && selector.Matches(labels.Set(pod.Labels)) {
			selected = append(selected, pod)
		}
	}
	status, isReady := p.claims[key].status(selected, pods.Container)
	status.Name, status.Strategy = key.Name, string(strategy.FullName(policy.Spec.Strategy))
	p.setStatus(policy, status, isReady)

	protocol.PodSelection{Namespace: pods.Namespace, Selector: selector.String(), Container: pods.Container}.Notes().Annotate(&lease)
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.StrategyAnnotation, status.Strategy)
	metav1.SetMetaDataLabel(&lease.ObjectMeta, v1alpha1.SteeredLabel, "true")
	return errors.Join(p.server.API.Update(ctx, &lease, client.FieldOwner("lease-coordinator")), p.server.API.Status().Update(ctx, policy))
}

// status returns the status of the Lease under a policy that selects these Pods, and whether the policy is ready.
func (c *claim) status(selected []*corev1.Pod, container string) (status v1alpha1.LeaseStatus, isReady bool) {
	isHolder := func(pod *corev1.Pod) bool {
		return c.isRenewed() && pod.Namespace == c.holder.of.namespace && pod.Name == c.holder.name
	}
	hasContainer := func(pod *corev1.Pod) bool {
		return container == "" || slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == container })
	}
	if c.isRenewed() {
		status.Leader = c.holder.name
	}
	if slices.ContainsFunc(selected, isHolder) {
		status.Pod, status.Node, status.Version, status.Standbys = c.holder.name, c.holder.node, tag(c.holder.of.version), int32(len(selected)-1)
	}
	switch {
	case len(selected) == 0:
		status.Reason = v1alpha1.PolicyNoMatchingPods
		return status, !c.isRenewed()
	case status.Leader != status.Pod:
		status.Reason = v1alpha1.PolicyHolderNotMatched
		return status, false
	case !slices.ContainsFunc(selected, hasContainer):
		status.Reason = v1alpha1.PolicyContainerNotFound
		return status, false
	}
	status.Reason, status.FastFailover = v1alpha1.PolicyCoordinated, c.isRenewed()
	return status, true
}

func (p *Play) setStatus(policy *v1alpha1.LeasePolicy, lease v1alpha1.LeaseStatus, isReady bool) {
	ready := metav1.Condition{Type: v1alpha1.LeasePolicyReady, Status: metav1.ConditionFalse, Reason: lease.Reason}
	if isReady {
		ready.Status = metav1.ConditionTrue
	}
	hasLeader := metav1.Condition{Type: v1alpha1.LeasePolicyHasLeader, Status: metav1.ConditionFalse, Reason: v1alpha1.PolicyNoLeader}
	if lease.Leader != "" {
		hasLeader.Status, hasLeader.Reason = metav1.ConditionTrue, v1alpha1.PolicyLeaderElected
	}
	status := &policy.Status
	status.ObservedGeneration, status.Leases, status.Leaders, status.ReadyLeases = policy.Generation, []v1alpha1.LeaseStatus{lease}, lease.Leader, "0/1"
	if lease.Reason == v1alpha1.PolicyCoordinated {
		status.ReadyLeases = "1/1"
	}
	for _, condition := range []metav1.Condition{ready, hasLeader} {
		condition.ObservedGeneration, condition.LastTransitionTime = policy.Generation, metav1.NewTime(p.now.Add(-quiet))
		meta.SetStatusCondition(&status.Conditions, condition)
	}
}
