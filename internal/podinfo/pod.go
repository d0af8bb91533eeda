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
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CommandLine returns the container's command and arguments, joined by spaces.
func CommandLine(c corev1.Container) string {
	return strings.Join(slices.Concat(c.Command, c.Args), " ")
}

// Flag returns the last value that the Pod's containers give to --name; "" if they give none.
func Flag(pod *corev1.Pod, name string) (value string) {
	for _, c := range pod.Spec.Containers {
		value = cmp.Or(containerFlag(c, name), value)
	}
	return value
}

// containerFlag returns the last value that the container gives to --name; "" if it gives none.
func containerFlag(c corev1.Container, name string) (value string) {
	words := strings.Fields(strings.ReplaceAll(CommandLine(c), "=", " "))
	for i := 1; i < len(words); i++ {
		if words[i-1] == "--"+name {
			value = words[i]
		}
	}
	return value
}

// asReceived returns a flag's value without a shell's quotes. It expands the variables that are literals or the Pod's namespace.
func asReceived(pod *corev1.Pod, c corev1.Container, value string) string {
	// The last definition of a name wins.
	for _, variable := range slices.Backward(c.Env) {
		reference := "$(" + variable.Name + ")"
		switch from := variable.ValueFrom; {
		case from == nil:
			value = strings.ReplaceAll(value, reference, variable.Value)
		case from.FieldRef != nil && from.FieldRef.FieldPath == "metadata.namespace":
			value = strings.ReplaceAll(value, reference, pod.Namespace)
		}
	}
	return strings.Trim(value, `"'`)
}

// HasElectionFlag reports whether the container has a flag for leader election.
func HasElectionFlag(c corev1.Container) bool {
	return strings.Contains(CommandLine(c), "leader-elect")
}

// Finished reports whether the Pod's phase is final. That alone proves nothing about its processes.
func Finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// ReportedRunning reports whether the status of the Pod has a running container.
func ReportedRunning(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, isRunning)
}

// IsSetByNodeController reports whether the node controller wrote the condition, as it does for the Pods of a node that is not ready. The node
// controller leaves container statuses unchanged, and unlike the kubelet it sets no reason.
func IsSetByNodeController(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue && c.Reason == ""
}

// ContainersUnready reports whether the condition is ContainersReady=False, which the kubelet sets when a container is not ready.
func ContainersUnready(c corev1.PodCondition) bool {
	return c.Type == corev1.ContainersReady && c.Status == corev1.ConditionFalse
}

// UnreadySince returns since when one of the Pod's containers has not been ready; zero if all are ready. A Pod that the kubelet has not
// reported yet counts from its creation.
func UnreadySince(pod *corev1.Pod) time.Time {
	statuses := pod.Status.ContainerStatuses
	if len(statuses) > 0 && !slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return !s.Ready }) {
		return time.Time{}
	}
	var transition time.Time
	if i := slices.IndexFunc(pod.Status.Conditions, ContainersUnready); i >= 0 {
		transition = pod.Status.Conditions[i].LastTransitionTime.Time
	}
	return cmp.Or(transition, pod.CreationTimestamp.Time, time.Unix(0, 0))
}

// IsStatic reports whether the Pod is the mirror Pod of a static Pod.
func IsStatic(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == "Node"
}

// Replicas reports whether two sets of Pod labels are equal, ignoring the labels that differ between replicas and revisions of one
// workload.
func Replicas(a, b map[string]string) bool {
	a = maps.Clone(a)
	b = maps.Clone(b)
	for _, key := range []string{
		"pod-template-hash", "pod-template-generation", "controller-revision-hash", "statefulset.kubernetes.io/pod-name",
		"apps.kubernetes.io/pod-index", "app.kubernetes.io/version", "helm.sh/chart", "topology.kubernetes.io/zone", "topology.kubernetes.io/region",
	} {
		delete(a, key)
		delete(b, key)
	}
	return maps.Equal(a, b)
}
