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

package snapshot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
)

// Fetch reads the Leases, LeaseCandidates and LeasePolicies of all namespaces or, if that is forbidden, of the given one, and the Pods of
// the leases in the scope. For a scope of one lease that exists, it reads no other namespace. It stores nothing. The right to list Leases
// is enough: Unusable names the kinds that are missing. If no Lease shows whether the API server keeps the fields, a dry run finds
// out, provided that the caller may create Leases.
//
// It returns the API server's time, which is more likely to agree with the leaders' clocks than the caller's.
func Fetch(ctx context.Context, from *clients.Set, namespace string, scope Scope) (*Cluster, time.Time, error) {
	api, objects, served := from.Coordination, from.Dynamic, from.Discovery()
	kinds, err := leaseapi.Candidates(ctx, served)
	if err != nil && !errors.Is(err, leaseapi.ErrNoCandidates) {
		return nil, time.Time{}, err
	}
	list := func(where reach) (*Cluster, error) {
		c := NewCluster()
		// List the candidates first: a leader that is appointed in between is then known as one.
		for _, kind := range leaseapi.Preferred(kinds) {
			of := objects.Resource(kind.Resource())
			add := func(object *unstructured.Unstructured) { c.addListed(object, kind.GroupVersionKind()) }
			err := listAll(ctx, kind.String(), c, where, add, of.List, of.Namespace(where.namespace).List)
			if err := c.tolerateForbidden(err, "LeaseCandidates of "+kind.GroupVersionKind().Group); err != nil {
				return nil, err
			}
		}
		if err := c.fetchPolicies(ctx, served, objects, where); err != nil {
			return nil, err
		}
		err := listAll(ctx, "Lease", c, where, c.addLease, api.Leases("").List, api.Leases(where.namespace).List)
		c.allLeases = !where.alone && c.Only == ""
		return c, err
	}
	key, alone := scope.one()
	c, err := list(reach{namespace: namespace, alone: alone})
	if err == nil && alone && c.leases[key] == nil && !slices.Contains(c.Coordinated(key.Namespace), key) {
		// The user is told which leases there are instead.
		c, err = list(reach{namespace: namespace})
	}
	if err != nil {
		return nil, time.Time{}, err
	}
	lock := types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	if c.leases[lock] == nil {
		// It may be readable although it could not be listed.
		if l, err := api.Leases(lock.Namespace).Get(ctx, lock.Name, metav1.GetOptions{}); err == nil {
			c.addLease(l)
		} else if ctx.Err() != nil {
			return nil, time.Time{}, fmt.Errorf("reading lease %s: %w", lock, err)
		}
	}
	if _, known := c.guessFieldsKept(); !known {
		switch kept, err := leaseapi.FieldsKept(ctx, api, namespace); {
		case err == nil:
			c.fieldsKept = &kept
		case ctx.Err() != nil:
			return nil, time.Time{}, err
		}
		// If the caller may only read, the objects have to do.
	}
	c.fetched = from.Clock.Now()
	c.fetchWatched(ctx, from.Core, objects, scope)
	return c, c.fetched, nil
}

// addListed decodes one object by itself, so that one that cannot be decoded does not affect the others.
func (c *Cluster) addListed(object *unstructured.Unstructured, kind schema.GroupVersionKind) {
	raw, err := json.Marshal(object)
	if err == nil {
		err = c.add(raw, metav1.TypeMeta{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind}, true)
	}
	if err != nil {
		c.read.unusable = append(c.read.unusable, err.Error())
	}
}

// reach says which namespaces are listed: all or, if that is forbidden, the one. With alone set, only the one.
type reach struct {
	namespace string
	alone     bool
}

// listAll lists objects. If it has to fall back to one namespace, the cluster says so.
func listAll[L, Item runtime.Object](ctx context.Context, kind string, c *Cluster, where reach, add func(Item), everywhere, inNamespace discovery.Lister[L]) error {
	lists := []discovery.Lister[L]{everywhere, inNamespace}
	if where.alone {
		lists = lists[1:]
	}
	which, err := discovery.List(ctx, metav1.ListOptions{FieldSelector: leaseapi.NotOfNodes.String()}, add, lists...)
	switch {
	case err == nil && which == 0:
		return nil
	case err == nil:
		c.Only = where.namespace
		return nil
	case which == 0 && !where.alone:
		return fmt.Errorf("listing objects of kind %s of all namespaces: %w", kind, err)
	}
	return fmt.Errorf("listing objects of kind %s of namespace %q: %w", kind, where.namespace, err)
}

// FetchSurroundings reads what Fetch and FetchPlacement read besides Leases and LeaseCandidates. It returns why the LeasePolicies are not known.
func (c *Cluster) FetchSurroundings(ctx context.Context, from *clients.Set, namespace string) error {
	warned := len(c.read.unusable)
	err := c.fetchPolicies(ctx, from.Discovery(), from.Dynamic, reach{namespace: namespace})
	if err == nil && len(c.read.unusable) > warned {
		err = errors.New(c.read.unusable[warned])
	}
	c.fetchWatched(ctx, from.Core, from.Dynamic, Scope{})
	c.FetchPlacement(ctx, from.Core, Scope{})
	if !c.seesPodsAndNodes() && len(c.Coordinated("")) > 0 {
		// Only for MissingTopologyWarning, which claims nothing if they cannot be read.
		_ = c.FetchNodes(ctx, from.Core)
	}
	return err
}
