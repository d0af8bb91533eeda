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

package doctor

import (
	"cmp"
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// workloadObject has the fields of an apps/v1 workload that describe its desired Pods.
type workloadObject struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		Replicas *int32                 `json:"replicas"`
		Template corev1.PodTemplateSpec `json:"template"`
	} `json:"spec"`
	Status struct {
		DesiredNumberScheduled int32 `json:"desiredNumberScheduled"`
	} `json:"status"`
}

var workloadKinds = []struct{ kind, resource string }{
	{"Deployment", "deployments"}, {"StatefulSet", "statefulsets"}, {"DaemonSet", "daemonsets"}, {"ReplicaSet", "replicasets"},
}

// readWorkloads reads the workloads and Pods that distinguish an idle lease from an outage. Call it after all other facts are read.
func (g *gatherer) readWorkloads(ctx context.Context) {
	g.facts.Workloads = map[string]checks.Workloads{}
	for _, namespace := range g.facts.NamespacesInDoubt() {
		g.facts.Workloads[namespace] = g.workloadsIn(ctx, namespace)
	}
}

func (g *gatherer) workloadsIn(ctx context.Context, namespace string) (workloads checks.Workloads) {
	_, firstErr := discovery.List(ctx, metav1.ListOptions{}, func(pod *corev1.Pod) { workloads.Pods = append(workloads.Pods, pod) }, g.api.Core.Pods(namespace).List)
	for _, workloadKind := range workloadKinds {
		_, err := discovery.List(ctx, metav1.ListOptions{}, as(func(w *workloadObject) {
			owner := metav1.GetControllerOfNoCopy(&w.Metadata)
			ownedByDeployment := workloadKind.kind == "ReplicaSet" && owner != nil && owner.Kind == "Deployment"
			if ownedByDeployment || w.Metadata.DeletionTimestamp != nil {
				return
			}
			replicas := ptr.Deref(w.Spec.Replicas, w.Status.DesiredNumberScheduled)
			workloads.List = append(workloads.List, checks.Workload{Kind: workloadKind.kind, Name: w.Metadata.Name, Replicas: int(replicas), Template: w.Spec.Template})
		}), g.api.Dynamic.Resource(appsv1.SchemeGroupVersion.WithResource(workloadKind.resource)).Namespace(namespace).List)
		firstErr = cmp.Or(firstErr, err)
	}
	if firstErr != nil {
		workloads.Unknown = why(firstErr)
		workloads.Forbidden = apierrors.IsForbidden(firstErr)
	}
	return workloads
}
