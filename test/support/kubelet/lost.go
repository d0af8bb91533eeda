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

package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// NodeGracePeriod is how long a kubelet may be silent before its node is not ready, by default.
const NodeGracePeriod = 50 * time.Second

// MarkNodeNotReady changes a Pod as the node controller does when its kubelet is silent. Unlike a kubelet it gives no reason, and it leaves
// the containers' statuses as they are.
func MarkNodeNotReady(pod *corev1.Pod, now time.Time) {
	setCondition(pod, corev1.PodReady, corev1.ConditionFalse, "", now)
}

// MarkOrphaned changes a Pod as the garbage collector does when its Node was deleted, just before it deletes the Pod by force. Its
// containers are still reported as running.
func MarkOrphaned(pod *corev1.Pod, now time.Time) {
	pod.Status.Phase = corev1.PodFailed
	setCondition(pod, corev1.DisruptionTarget, corev1.ConditionTrue, "DeletionByPodGC", now)
}
