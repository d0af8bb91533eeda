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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PodUID returns the UID of the Pod that the witness has identified as the holder's Pod; "" if there is none.
func (w *PlainWitness) PodUID() types.UID { return types.UID(w.podUID) }

// NamesPod reports whether the identity is the Pod's name, alone or as NAME_SUFFIX. Only a Pod of that name can then have the identity.
func NamesPod(identity string, pod *corev1.Pod) bool {
	return HostPart(identity) == pod.Name
}

// ConfirmsHolderPod reports whether a renewal under the identity came from the Pod (rule 29). A lagging watch may still show a Pod long after it was
// replaced. currentPods are the Pods that may have the identity, from a consistent read that began after the renewal was observed.
func ConfirmsHolderPod(identity string, pod *corev1.Pod, currentPods []*corev1.Pod) bool {
	matchLength := protocol.HostMatchLength(identity, HostsOf(pod)...)
	isSamePod := func(p *corev1.Pod) bool { return p.UID == pod.UID }
	isOtherMatch := func(p *corev1.Pod) bool {
		hasEnded := Finished(p) && !ReportedRunning(p)
		return !isSamePod(p) && !hasEnded && protocol.HostMatchLength(identity, HostsOf(p)...) >= matchLength
	}
	if slices.ContainsFunc(currentPods, isOtherMatch) {
		return false
	}
	// If the Pod is gone, a replacement Pod may have been force-deleted too, and may still be running.
	return slices.ContainsFunc(currentPods, isSamePod) || !mayChangeNodes(identity, pod)
}

// mayChangeNodes reports whether a later Pod on another node, with another clock, may have the identity.
func mayChangeNodes(identity string, pod *corev1.Pod) bool {
	return !namesNode(identity, pod) && !IsStatic(pod) && !hasRandomHostName(pod)
}

// namesNode reports whether the identity matches the Pod's node name better than the Pod's own names.
func namesNode(identity string, pod *corev1.Pod) bool {
	return protocol.HostMatchLength(identity, PodHostsOf(pod)...) < protocol.HostMatchLength(identity, HostsOf(pod)...)
}

// NamesOnlyPod reports whether the identity, which matches the Pod, does so by a random name that no Pod of any namespace shares.
func NamesOnlyPod(identity string, pod *corev1.Pod) bool {
	return hasRandomHostName(pod) && !namesNode(identity, pod)
}

func hasRandomHostName(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	hasGeneratedName := owner != nil && slices.Contains([]string{"ReplicaSet", "ReplicationController", "DaemonSet", "Job"}, owner.Kind)
	return hasGeneratedName && pod.Spec.Hostname == ""
}
