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
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// Initialized reports whether the containers after an init container may start. A sidecar must run, and have passed its startup probe.
// Any other init container must have succeeded.
func (p *Pod) Initialized(container string) bool {
	if p.known == nil {
		return false
	}
	if runsToCompletion(p.known, container) {
		return hasCompleted(p.known, container)
	}
	s := statusOf(p.known, container)
	return s.State.Running != nil && *s.Started
}

// initContainerOf returns nil if the Pod has no init container of that name.
func initContainerOf(pod *corev1.Pod, name string) *corev1.Container {
	for i, c := range pod.Spec.InitContainers {
		if c.Name == name {
			return &pod.Spec.InitContainers[i]
		}
	}
	return nil
}

func isSidecar(initContainer corev1.Container) bool {
	return ptr.Deref(initContainer.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways
}

// runsToCompletion reports whether a container is an init container, and no sidecar.
func runsToCompletion(pod *corev1.Pod, container string) bool {
	c := initContainerOf(pod, container)
	return c != nil && !isSidecar(*c)
}

// hasCompleted reports whether such a container has succeeded. Only then is it ready, and it is not started again.
func hasCompleted(pod *corev1.Pod, container string) bool {
	exit := statusOf(pod, container).State.Terminated
	return runsToCompletion(pod, container) && exit != nil && exit.ExitCode == 0
}
