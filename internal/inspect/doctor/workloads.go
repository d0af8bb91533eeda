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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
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

type workloadKind struct{ kind, resource string }

var workloadKinds = []workloadKind{
	{"Deployment", "deployments"}, {"StatefulSet", "statefulsets"}, {"DaemonSet", "daemonsets"}, {"ReplicaSet", "replicasets"},
}

// workloadOf converts an object of this kind. It returns false if the object does not want Pods in its own right.
func (k workloadKind) workloadOf(u *unstructured.Unstructured) (leadership.Workload, bool) {
	w, ok := typed[workloadObject](u)
	owner := metav1.GetControllerOfNoCopy(&w.Metadata)
	ownedByDeployment := k.kind == "ReplicaSet" && owner != nil && owner.Kind == "Deployment"
	replicas := ptr.Deref(w.Spec.Replicas, w.Status.DesiredNumberScheduled)
	workload := leadership.Workload{Kind: k.kind, Name: w.Metadata.Name, Replicas: int(replicas), Template: w.Spec.Template}
	return workload, ok && !ownedByDeployment && w.Metadata.DeletionTimestamp == nil
}

// ReadWorkloads reads the workloads, Pods and histories of the namespaces, which tell an idle lease from an outage.
func ReadWorkloads(ctx context.Context, api *clients.Set, namespaces []string) map[string]*leadership.Workloads {
	g := &gatherer{api: api, facts: &checks.Facts{}}
	g.readWorkloads(ctx, namespaces)
	return g.facts.Workloads
}

func (g *gatherer) readWorkloads(ctx context.Context, namespaces []string) {
	// The kinds are read concurrently, so they share the limit.
	query := fanout.Query{Namespaces: namespaces, Limit: fanout.Limit / len(workloadKinds)}
	var pods map[string]fanout.Listed[*corev1.Pod]
	var histories map[string]fanout.Listed[*v1alpha1.LeaseHistory]
	var byKind []map[string]fanout.Listed[leadership.Workload]
	fanout.All(func() { pods = fanout.List(ctx, query, snapshot.PodListers(g.api.Core), discovery.Whole[*corev1.Pod]) }, func() {
		// A history only adds a name, so an error does not matter.
		histories = fanout.List(ctx, query, listersOf(g.api, historyResource), typed[v1alpha1.LeaseHistory])
	}, func() {
		byKind = fanout.Map(len(workloadKinds), workloadKinds, func(k workloadKind) map[string]fanout.Listed[leadership.Workload] {
			return fanout.List(ctx, query, listersOf(g.api, appsv1.SchemeGroupVersion.WithResource(k.resource)), k.workloadOf)
		})
	})
	g.facts.Workloads = map[string]*leadership.Workloads{}
	for _, namespace := range namespaces {
		workloads := &leadership.Workloads{Pods: pods[namespace].Items, LastTerms: map[string]v1alpha1.LeaseTerm{}}
		for _, history := range histories[namespace].Items {
			if len(history.Status.Terms) > 0 {
				workloads.LastTerms[history.Name] = history.Status.Terms[0]
			}
		}
		errs := []error{pods[namespace].Err}
		for _, listed := range byKind {
			workloads.List = append(workloads.List, listed[namespace].Items...)
			errs = append(errs, listed[namespace].Err)
		}
		for _, err := range errs {
			g.recordFailureIn(namespace, checks.PartWorkloads, err)
			workloads.Unknown = cmp.Or(workloads.Unknown, why(err))
		}
		workloads.Forbidden = apierrors.IsForbidden(cmp.Or(errs...))
		g.facts.Workloads[namespace] = workloads
	}
}
