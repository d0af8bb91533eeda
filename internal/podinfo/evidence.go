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

package podinfo

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// EvidentHolders returns the Pods that clearly match the identity, and the length of the match; see BestFits.
//
// A match on the Pod's own name counts. A match on the node name does not, because any process on the node may use that name, unless the
// Pod runs the control plane component that elects on the lease. A wrong match would let the exit of an unrelated Pod end the claim of a
// live leader.
func EvidentHolders(lease metav1.Object, identity string, pods []*corev1.Pod) (bestPods []*corev1.Pod, matchLength int) {
	nodeMatchLength := 0
	for _, pod := range pods {
		nodeMatchLength = max(nodeMatchLength, protocol.HostMatchLength(identity, NodeHosts(pod.Spec.NodeName)...))
	}
	bestPods, matchLength = BestFits(identity, pods, func(pod *corev1.Pod) []string {
		switch podHosts := PodHostsOf(pod); {
		case competesUnderNodeName(lease, pod):
			return HostsOf(pod)
		case protocol.HostMatchLength(identity, podHosts...) > nodeMatchLength:
			return podHosts
		}
		return nil
	})
	if namesLongerHost(identity, matchLength) {
		return nil, 0
	}
	return bestPods, matchLength
}

// competesUnderNodeName reports whether the Pod runs a component of the lease, whose identity begins with its node's host name. Users of
// other namespaces can call their programs anything, so their Pods do not count.
func competesUnderNodeName(lease metav1.Object, pod *corev1.Pod) bool {
	return pod.Namespace == lease.GetNamespace() && pod.Spec.HostNetwork && !Finished(pod) && competesAsComponent(lease, pod)
}

// NonElectionHint explains why the Pod's replicas probably do not compete for the Lease that the Pod holds; "" if there is no sign of that.
func NonElectionHint(lease metav1.Object, holderPod *corev1.Pod) string {
	if competesAsComponent(lease, holderPod) {
		return ""
	}
	// Replicas differ in the last word of their names: an ordinal, or random characters.
	lastWord := func(name string) string { return name[strings.LastIndex(name, "-")+1:] }
	name := lease.GetName()
	owners := slices.DeleteFunc(slices.Clone(lease.GetOwnerReferences()), func(o metav1.OwnerReference) bool { return isWorkloadOf(o, holderPod) })
	switch {
	case containsHost(name, PodHostsOf(holderPod)), lastWord(name) == lastWord(holderPod.Name):
		return "it is named after Pod " + holderPod.Name + ", so each Pod probably has a Lease of its own"
	case containsHost(name, NodeHosts(holderPod.Spec.NodeName)):
		return "it is named after node " + holderPod.Spec.NodeName + ", so each node probably has a Lease of its own"
	case len(owners) > 0:
		return "it belongs to " + owners[0].Kind + " " + owners[0].Name + ", whose controller may decide who holds it"
	}
	return ""
}

// isWorkloadOf reports whether the owner is the built-in workload that runs the Pod. Its controller never decides who holds a Lease: such
// an owner only makes the Lease go when the workload does.
func isWorkloadOf(owner metav1.OwnerReference, pod *corev1.Pod) bool {
	controller := metav1.GetControllerOfNoCopy(pod)
	if controller == nil || !strings.HasPrefix(owner.APIVersion, "apps/") {
		return false
	}
	// A Deployment names its ReplicaSets "<deployment>-<hash>".
	deploymentOf := func(replicaSet string) string { return replicaSet[:max(0, strings.LastIndex(replicaSet, "-"))] }
	switch {
	case owner.Kind == controller.Kind && owner.Name == controller.Name:
		return true
	case controller.Kind != "ReplicaSet":
		return false
	case owner.Kind == "ReplicaSet":
		return deploymentOf(owner.Name) != "" && deploymentOf(owner.Name) == deploymentOf(controller.Name)
	}
	return owner.Kind == "Deployment" && owner.Name == deploymentOf(controller.Name)
}

// containsHost reports whether the name contains one of the hosts as whole words.
func containsHost(name string, hosts []string) bool {
	for i := range len(name) {
		if (i == 0 || name[i-1] == '-' || name[i-1] == '.') && protocol.HostMatchLength(name[i:], hosts...) > 0 {
			return true
		}
	}
	return false
}
