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

package generated

import (
	"fmt"
	"hash/crc32"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const cloudControllerManager = "cloud-controller-manager"

func controlPlaneNode(replica string) string { return "cp-" + replica }

// components returns the workloads of a ControlPlane.
func (c Cluster) components() []workload {
	const strategy = string(v1alpha1.OldestMinorVersion)
	components := []workload{
		{name: "kube-scheduler", strategy: strategy, static: true},
		{name: "kube-controller-manager", strategy: strategy, static: true},
	}
	if c.Situation == OneCloudController {
		components = append(components, workload{name: cloudControllerManager, strategy: strategy})
	}
	return components
}

// componentIdentity names the node, as a process on the host's network does. Only the random part tells a node's components apart.
func componentIdentity(w workload, r replica) string {
	return fmt.Sprintf("%s_%08x%s", controlPlaneNode(r.name), crc32.ChecksumIEEE([]byte(w.name)), processID[8:])
}

// makeMirror turns a Deployment's Pod into the mirror of a static Pod, with kubeadm's labels.
func makeMirror(pod *corev1.Pod, w workload) {
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: pod.Spec.NodeName, UID: processID, Controller: new(true)}}
	pod.Annotations[corev1.MirrorPodAnnotationKey] = pod.Name
	pod.Annotations["kubernetes.io/config.source"] = "file"
	pod.Labels["component"] = w.name
	pod.Labels["tier"] = "control-plane"
	delete(pod.Labels, "pod-template-hash")
}
