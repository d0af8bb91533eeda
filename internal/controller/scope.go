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

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
)

// Scope is the part of a cluster that a coordinator is responsible for. The zero value is all of it.
type Scope struct {
	// Namespaces are those that are coordinated; none means all.
	Namespaces []string
	// Shard narrows them further.
	Shard sharding.Shard
	// Lock is the coordinator's own.
	Lock types.NamespacedName
}

var inTreeLock = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}

// Watched returns the namespaces to watch each kind in. metav1.NamespaceAll stands for all.
func (s Scope) Watched() []string {
	if len(s.Namespaces) == 0 {
		return []string{metav1.NamespaceAll}
	}
	return s.Namespaces
}

// has reports whether an object is in the shard. Each coordinator also follows its own lock, and the in-tree coordinator's.
func (s Scope) has(object client.Object) bool {
	key := client.ObjectKeyFromObject(object)
	return s.Shard.Has(key.Namespace) || key == inTreeLock || key == s.Lock
}

// source returns one of the sources that elections need. Only some API servers know the selector of a shard, and it may select too much.
func (s Scope) source(kind string, list client.ObjectList, namespace string) listwatch.Source {
	source := listwatch.Source{Kind: kind, List: list, Namespace: namespace, Required: true}
	if s.Shard != (sharding.Shard{}) {
		source.Shard = s.Shard.Selector(inTreeLock.Namespace, s.Lock.Namespace)
	}
	return source
}

// leaseSources returns those of all Leases except the kubelets'. The in-tree coordinator's lock shows whether that is active.
func (s Scope) leaseSources() (sources []listwatch.Source) {
	add := func(namespace string, only fields.Selector) {
		source := s.source("Leases", &coordinationv1.LeaseList{}, namespace)
		source.Fields = only.String()
		sources = append(sources, source)
	}
	if len(s.Namespaces) == 0 {
		add(metav1.NamespaceAll, leaseapi.NotOfNodes)
	} else if !slices.Contains(s.Namespaces, inTreeLock.Namespace) {
		add(inTreeLock.Namespace, fields.OneTermEqualSelector(metav1.ObjectNameField, inTreeLock.Name))
	}
	for _, namespace := range s.Namespaces {
		add(namespace, fields.Everything())
	}
	return sources
}
