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

package pods

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// compact keeps what the witnesses of package podinfo and podcandidate.FromPods read.
func compact(pod *corev1.Pod) *corev1.Pod {
	kept := &corev1.Pod{
		ObjectMeta: pod.ObjectMeta,
		Spec: corev1.PodSpec{
			NodeName: pod.Spec.NodeName, Hostname: pod.Spec.Hostname, HostNetwork: pod.Spec.HostNetwork,
			HostPID: pod.Spec.HostPID, ShareProcessNamespace: pod.Spec.ShareProcessNamespace, RestartPolicy: pod.Spec.RestartPolicy,
		},
		Status: corev1.PodStatus{
			Phase: pod.Status.Phase, Reason: pod.Status.Reason, Conditions: compactConditions(pod.Status.Conditions),
			ContainerStatuses:          compactStatuses(pod.Status.ContainerStatuses),
			InitContainerStatuses:      compactStatuses(pod.Status.InitContainerStatuses),
			EphemeralContainerStatuses: compactStatuses(pod.Status.EphemeralContainerStatuses),
		},
	}
	kept.ManagedFields = nil
	delete(kept.Annotations, corev1.LastAppliedConfigAnnotation)
	for _, c := range pod.Spec.Containers {
		kept.Spec.Containers = append(kept.Spec.Containers, compactContainer(c))
	}
	for _, c := range pod.Spec.InitContainers {
		kept.Spec.InitContainers = append(kept.Spec.InitContainers, compactContainer(c))
	}
	for _, c := range pod.Spec.EphemeralContainers {
		common := corev1.EphemeralContainerCommon(compactContainer(corev1.Container(c.EphemeralContainerCommon)))
		kept.Spec.EphemeralContainers = append(kept.Spec.EphemeralContainers, corev1.EphemeralContainer{EphemeralContainerCommon: common})
	}
	return kept
}

// compactConditions keeps those that show a lost node, an eviction, or when the kubelet noticed an exit.
func compactConditions(all []corev1.PodCondition) (kept []corev1.PodCondition) {
	for _, c := range all {
		if podinfo.ByNodeController(c) || podinfo.ContainersUnready(c) || c.Type == corev1.DisruptionTarget {
			kept = append(kept, c)
		}
	}
	return kept
}

// compactStatuses leaves out what the containers were given to run with, which is most of a status.
func compactStatuses(all []corev1.ContainerStatus) []corev1.ContainerStatus {
	kept := slices.Clone(all)
	for i := range kept {
		s := &kept[i]
		s.Image = ""
		s.ImageID = ""
		s.Resources = nil
		s.AllocatedResources = nil
		s.AllocatedResourcesStatus = nil
		s.VolumeMounts = nil
		s.User = nil
	}
	return kept
}

// compactBeside is compact for a Pod that may be a replica of the last of the others. What they have in common is then held once.
func compactBeside(pod *corev1.Pod, others []*corev1.Pod) *corev1.Pod {
	kept := compact(pod)
	if len(others) > 0 {
		other := others[len(others)-1]
		share(&kept.Labels, other.Labels)
		share(&kept.Annotations, other.Annotations)
		share(&kept.OwnerReferences, other.OwnerReferences)
		share(&kept.Spec.Containers, other.Spec.Containers)
		share(&kept.Spec.InitContainers, other.Spec.InitContainers)
	}
	return kept
}

func share[T any](own *T, other T) {
	if reflect.DeepEqual(*own, other) {
		*own = other
	}
}

func compactContainer(c corev1.Container) corev1.Container {
	unread := func(v corev1.EnvVar) bool { return v.Name != protocol.ContainerVariable && !podinfo.IsNodeName(v) }
	env := slices.Clone(slices.DeleteFunc(slices.Clone(c.Env), unread))
	return corev1.Container{Name: c.Name, Image: c.Image, Command: c.Command, Args: c.Args, RestartPolicy: c.RestartPolicy, Env: env}
}
