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
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// WorkloadID identifies a workload within its namespace. It is the same for the Pods of all revisions of a workload. It is zero for a static Pod, and for a Pod without a controller.
type WorkloadID struct {
	// Kind is that of the Pod's controller, so a Deployment's is ReplicaSet.
	Kind, Name string
}

// WorkloadOf tells the Pod's workload from the name of its controller, without reading that.
func WorkloadOf(pod *corev1.Pod) WorkloadID {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil || owner.Kind == "Node" {
		return WorkloadID{}
	}
	return workloadOfController(*owner)
}

func workloadOfController(controller metav1.OwnerReference) WorkloadID {
	workload := WorkloadID{Kind: controller.Kind, Name: controller.Name}
	if workload.HasControllerPerRevision() {
		workload.Name = controller.Name[:max(0, strings.LastIndex(controller.Name, "-"))]
	}
	return workload
}

// HasControllerPerRevision reports whether each revision has a controller of its own, named "<workload>-<revision>".
func (w WorkloadID) HasControllerPerRevision() bool {
	return w.Kind == "ReplicaSet" || w.Kind == "ReplicationController"
}

// String returns "Kind/name", or "" for no workload.
func (w WorkloadID) String() string {
	if w == (WorkloadID{}) {
		return ""
	}
	return w.Kind + "/" + w.Name
}

// WorkloadArgument returns the Pod's workload as the plugin's commands take it, such as "deployment/web"; "" if they take no such kind.
func WorkloadArgument(pod *corev1.Pod) string {
	owner, workload := metav1.GetControllerOfNoCopy(pod), WorkloadOf(pod)
	switch {
	case owner == nil || owner.APIVersion != appsv1.SchemeGroupVersion.String():
		return ""
	case len(validation.IsDNS1123Subdomain(owner.Name))+len(validation.IsDNS1123Label(strings.ToLower(owner.Kind))) > 0:
		// The API server accepts any text in an owner reference.
		return ""
	case owner.Kind == "ReplicaSet" && owner.Name == workload.Name+"-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey]:
		return "deployment/" + workload.Name
	}
	return strings.ToLower(owner.Kind) + "/" + owner.Name
}

// isWorkloadOf reports whether the object is the built-in workload that runs the Pod, or one of its revisions.
func isWorkloadOf(object metav1.OwnerReference, pod *corev1.Pod) bool {
	controller, workload := metav1.GetControllerOfNoCopy(pod), WorkloadOf(pod)
	switch {
	case controller == nil || !strings.HasPrefix(object.APIVersion, "apps/"):
		return false
	case object.Kind == controller.Kind && object.Name == controller.Name:
		return true
	case object.Kind == "Deployment":
		return workload == WorkloadID{Kind: "ReplicaSet", Name: object.Name}
	}
	return object.Kind == "ReplicaSet" && workload.Name != "" && workload == workloadOfController(object)
}
