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

package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// csiAdvice replaces selectorAdvice for the Lease of a CSI controller on the host's network, and has the whole command. It returns "" for
// any other Lease, or if the controller's workload is not known.
func (f *podFinder) csiAdvice(ctx context.Context, lease *coordinationv1.Lease, identity string) string {
	pods := f.objects.PodsNamedBy(identity, lease.Namespace)
	holder := podinfo.CSIHolder(lease.Name, identity, pods)
	if holder == nil {
		return ""
	}
	controller, err := f.workloadAcrossUpgrades(ctx, lease, holder)
	if err != nil || controller.name == "" {
		return ""
	}
	advice := fmt.Sprintf("It looks like the Lease of one of the containers of %s (%s). Check that in their logs, and then run `%s`, with that one as --container",
		controller.name, strings.Join(podinfo.ContainerNames(holder), ", "), f.adoptCommand(lease, "--selector", controller.pods.Selector))
	if warning := sharedIdentityWarning(identity, holder, controller.pods.Selector, f.objects.Pods(lease.Namespace)); warning != "" {
		return warning + ". " + advice
	}
	return advice
}

// sharedIdentityWarning names two selected Pods that share a node, if the holder's identity shows that they then share their identity too. It
// returns "" if there are none.
func sharedIdentityWarning(identity string, holder *corev1.Pod, selectorText string, pods []*corev1.Pod) string {
	selector, err := protocol.ParseSelector(selectorText)
	if err != nil || !podinfo.IsNodeIdentity(identity, holder) {
		return ""
	}
	replicas := slices.DeleteFunc(slices.Clone(pods), func(pod *corev1.Pod) bool {
		return pod.Spec.NodeName == "" || pod.DeletionTimestamp != nil || !selector.Matches(labels.Set(pod.Labels))
	})
	firstOnNode := map[string]string{}
	for _, pod := range replicas {
		if first := firstOnNode[pod.Spec.NodeName]; first != "" {
			return fmt.Sprintf("Pods %s and %s share node %s, and so their identity: both can lead at once, under any election. Keep the replicas apart with podAntiAffinity",
				first, pod.Name, pod.Spec.NodeName)
		}
		firstOnNode[pod.Spec.NodeName] = pod.Name
	}
	return ""
}

// sharedIdentityAmong is sharedIdentityWarning for a selection whose holder may be any of several Pods.
func (f *podFinder) sharedIdentityAmong(lease *coordinationv1.Lease, identity string, selection protocol.PodSelection) string {
	pods := f.objects.Pods(cmp.Or(selection.Namespace, lease.Namespace))
	holders, _ := bestMatchingPods(pods, lease, identity, selection)
	// Pods of different programs on one node only show that the selector is too wide.
	isOfOtherWorkload := func(pod *corev1.Pod) bool { return podinfo.WorkloadOf(pod) != podinfo.WorkloadOf(holders[0]) }
	if len(holders) == 0 || slices.ContainsFunc(holders, isOfOtherWorkload) {
		return ""
	}
	return sharedIdentityWarning(identity, holders[0], selection.Selector, pods)
}
