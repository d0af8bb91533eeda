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

// containsHost reports whether the name contains one of the hosts as whole words.
func containsHost(name string, hosts []string) bool {
	for i := range len(name) {
		if (i == 0 || name[i-1] == '-' || name[i-1] == '.') && protocol.HostMatchLength(name[i:], hosts...) > 0 {
			return true
		}
	}
	return false
}
