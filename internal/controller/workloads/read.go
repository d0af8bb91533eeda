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

// Package workloads reads what tells an idle lease from an outage, for the coordinator and for the plugin.
package workloads

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/election/leadership"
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

// Resources returns those of the group apps that ReadAll lists.
func Resources() (resources []string) {
	for _, kind := range workloadKinds {
		resources = append(resources, kind.resource)
	}
	return resources
}

// workloadOf converts an object of this kind. It returns false if the object does not want Pods in its own right.
func (k workloadKind) workloadOf(u *unstructured.Unstructured) (leadership.Workload, bool) {
	var w workloadObject
	ok := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &w) == nil
	owner := metav1.GetControllerOfNoCopy(&w.Metadata)
	ownedByDeployment := k.kind == "ReplicaSet" && owner != nil && owner.Kind == "Deployment"
	replicas := ptr.Deref(w.Spec.Replicas, w.Status.DesiredNumberScheduled)
	workload := leadership.Workload{Kind: k.kind, Name: w.Metadata.Name, Replicas: int(replicas), Template: w.Spec.Template}
	return workload, ok && !ownedByDeployment && w.Metadata.DeletionTimestamp == nil
}

// Read is what could be read of one namespace. Errs has the error of each kind that could not.
type Read struct {
	*leadership.Workloads
	Errs []error
}

// ReadAll reads the workloads and Pods of the namespaces, which must be distinct.
func ReadAll(ctx context.Context, api *clients.Set, namespaces []string) map[string]Read {
	// The kinds are read concurrently, so they share the limit.
	query := fanout.Query{Namespaces: namespaces, Limit: fanout.Limit / len(workloadKinds)}
	var pods map[string]fanout.Listed[*corev1.Pod]
	var byKind []map[string]fanout.Listed[leadership.Workload]
	fanout.All(func() {
		podsOf := func(namespace string) discovery.Lister[*corev1.PodList] { return api.Core.Pods(namespace).List }
		pods = fanout.List(ctx, query, podsOf, discovery.Whole[*corev1.Pod])
	}, func() {
		byKind = fanout.Map(len(workloadKinds), workloadKinds, func(k workloadKind) map[string]fanout.Listed[leadership.Workload] {
			return fanout.List(ctx, query, func(namespace string) discovery.Lister[*unstructured.UnstructuredList] {
				return api.Dynamic.Resource(appsv1.SchemeGroupVersion.WithResource(k.resource)).Namespace(namespace).List
			}, k.workloadOf)
		})
	})
	all := map[string]Read{}
	for _, namespace := range namespaces {
		read := Read{&leadership.Workloads{Pods: pods[namespace].Items}, []error{pods[namespace].Err}}
		for _, listed := range byKind {
			read.List = append(read.List, listed[namespace].Items...)
			read.Errs = append(read.Errs, listed[namespace].Err)
		}
		read.Errs = slices.DeleteFunc(read.Errs, func(err error) bool { return err == nil })
		all[namespace] = read
	}
	return all
}
