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

package controller

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Scope is the part of a cluster that a coordinator is responsible for. The zero value is the whole cluster.
type Scope struct {
	// Namespaces lists the coordinated namespaces. Empty means all namespaces.
	Namespaces []string
	// Shard restricts the scope to the namespaces of one shard.
	Shard sharding.Shard
	// Lock names the Lease that the coordinator uses for its own leader election.
	Lock types.NamespacedName
}

var inTreeLock = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}

// Watched returns the namespaces to watch, or only metav1.NamespaceAll if all namespaces are coordinated.
func (s Scope) Watched() []string {
	if len(s.Namespaces) == 0 {
		return []string{metav1.NamespaceAll}
	}
	return s.Namespaces
}

// has reports whether an object is in the shard. The coordinator's own lock and the in-tree coordinator's lock are in every shard.
func (s Scope) has(object client.Object) bool {
	key := client.ObjectKeyFromObject(object)
	return s.Shard.Has(key.Namespace) || key == inTreeLock || key == s.Lock
}

// source returns a required listwatch.Source for the kind. Callers must still filter objects with Scope.has: not every API server supports
// shard selectors, and the selector may match too many objects.
func (s Scope) source(kind string, list client.ObjectList, namespace string) listwatch.Source {
	source := listwatch.Source{Kind: kind, List: list, Namespace: namespace, Required: true}
	if s.Shard != (sharding.Shard{}) {
		source.Shard = s.Shard.Selector(inTreeLock.Namespace, s.Lock.Namespace)
	}
	return source
}

// leaseSources returns the sources for the Leases in scope, without the kubelets' heartbeats. They always include the in-tree coordinator's
// lock, which shows whether that coordinator is active.
func (s Scope) leaseSources() (sources []listwatch.Source) {
	addSource := func(namespace string, selector fields.Selector) {
		source := s.source("Leases", &coordinationv1.LeaseList{}, namespace)
		source.Fields = selector.String()
		source.UpdateWithin = renewalWithin
		sources = append(sources, source)
	}
	if len(s.Namespaces) == 0 {
		addSource(metav1.NamespaceAll, leaseapi.NotOfNodes)
	} else if !slices.Contains(s.Namespaces, inTreeLock.Namespace) {
		addSource(inTreeLock.Namespace, fields.OneTermEqualSelector(metav1.ObjectNameField, inTreeLock.Name))
	}
	for _, namespace := range s.Namespaces {
		addSource(namespace, fields.Everything())
	}
	return sources
}

// renewalWithin returns how soon the holder of a Lease must renew it, or 0 if it has no holder or no duration. A standby coordinator writes
// no Lease, so a missing renewal is its only early sign that the watch of a namespace is dead.
func renewalWithin(object client.Object) time.Duration {
	lease := object.(*coordinationv1.Lease)
	if protocol.HolderOf(lease) == "" || lease.Spec.LeaseDurationSeconds == nil {
		return 0
	}
	return time.Duration(*lease.Spec.LeaseDurationSeconds) * time.Second
}
