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

package story

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/generated"
)

// Install prepares an API server for one story at a time. The generated.Tenant may read Namespace.
func Install(ctx context.Context, cluster *framework.Cluster) (*generated.Server, error) {
	server, err := generated.Install(ctx, cluster)
	if err != nil {
		return nil, err
	}
	var objects []client.Object
	for _, name := range nodes {
		ready := []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		objects = append(objects, &corev1.Node{Name: name, Status: corev1.NodeStatus{Conditions: ready}})
	}
	if err := errors.Join(server.Create(ctx, objects...), server.CreateNamespaces(ctx, Namespace, OtherNamespace)); err != nil {
		return nil, err
	}
	return server, cluster.Nodes[0].AwaitRoles(ctx)
}

// Play is a story in an API server.
type Play struct {
	*world
	server *generated.Server
	// stored has the workloads and Pods as they were asked for, and leases the keys of all stored Leases.
	stored []client.Object
	leases map[types.NamespacedName]bool
	// uids has the UIDs of the workloads and Pods, whose names all differ.
	uids map[types.NamespacedName]types.UID
	// names has the name of every Lease and container so far.
	names map[string]bool
	// created has the story's creationTimestamp for each UID.
	created sync.Map
}

// Begin stores the story's beginning. Call End even if it fails.
func (s Story) Begin(ctx context.Context, server *generated.Server, now time.Time) (*Play, error) {
	p := &Play{world: newWorld(s, now), server: server, leases: map[types.NamespacedName]bool{}, uids: map[types.NamespacedName]types.UID{}, names: map[string]bool{}}
	return p, p.store(ctx)
}

// Continue stores what the story's events lead to.
func (p *Play) Continue(ctx context.Context) error {
	for _, event := range p.Events {
		p.happen(event)
	}
	if err := p.store(ctx); err != nil {
		return err
	}
	return p.Coordinate(ctx)
}

// End removes the story, and all LeasePolicies.
func (p *Play) End(ctx context.Context) error {
	policies, err := p.Policies(ctx)
	errs := []error{err}
	objects := p.stored
	for i := range policies {
		objects = append(objects, &policies[i])
	}
	for key := range p.leases {
		objects = append(objects, &coordinationv1.Lease{Namespace: key.Namespace, Name: key.Name})
	}
	for _, object := range objects {
		errs = append(errs, p.server.API.Delete(ctx, object))
	}
	return errors.Join(errs...)
}

// Now returns the time by the story's clock, which stands still between events.
func (p *Play) Now() time.Time { return p.now }

// Created returns when an object was created by the story's clock. It is false for an object from outside the story.
func (p *Play) Created(uid types.UID) (time.Time, bool) {
	at, found := p.created.Load(uid)
	if !found {
		return time.Time{}, false
	}
	return at.(time.Time), true
}

// IsRenewed reports whether the holder of a Lease still runs.
func (p *Play) IsRenewed(lease types.NamespacedName) bool {
	return p.claims[lease] != nil && p.claims[lease].isRenewed()
}

// IsName reports whether the word is or was the name of a Lease or a container.
func (p *Play) IsName(word string) bool { return p.names[word] }

// Lease returns the Lease of the program's first container.
func (p *Play) Lease() types.NamespacedName { return p.program.containers[0].lease }

// Workloads returns the program's workload and the newest other one in Namespace, if there is one, as TYPE/NAME.
func (p *Play) Workloads() []string {
	arguments := []string{string(p.Kind) + "/" + p.program.name}
	for _, w := range slices.Backward(p.workloads) {
		if w != p.program && w.namespace == Namespace {
			return append(arguments, string(p.Kind)+"/"+w.name)
		}
	}
	return arguments
}

// Policies returns all LeasePolicies.
func (p *Play) Policies(ctx context.Context) ([]v1alpha1.LeasePolicy, error) {
	var list v1alpha1.LeasePolicyList
	err := p.server.API.List(ctx, &list)
	return list.Items, err
}

func (p *Play) noteCreation(object client.Object, at time.Time) {
	p.created.LoadOrStore(object.GetUID(), at)
}

// store brings the API server up to date. It replaces a workload or a Pod that has changed.
func (p *Play) store(ctx context.Context) error {
	among := func(objects []client.Object, object client.Object) bool {
		return slices.ContainsFunc(objects, func(other client.Object) bool { return equality.Semantic.DeepEqual(object, other) })
	}
	var errs []error
	wanted := p.objects()
	for _, object := range p.stored {
		if !among(wanted, object) {
			errs = append(errs, p.server.API.Delete(ctx, object))
		}
	}
	for _, object := range wanted {
		if among(p.stored, object) {
			continue
		}
		created := object.DeepCopyObject().(client.Object)
		if owner := metav1.GetControllerOfNoCopy(created); owner != nil {
			owner.UID = p.uids[types.NamespacedName{Namespace: created.GetNamespace(), Name: owner.Name}]
		}
		errs = append(errs, p.server.Create(ctx, created))
		p.uids[client.ObjectKeyFromObject(created)] = created.GetUID()
		p.noteCreation(created, object.GetCreationTimestamp().Time)
		if pod, isPod := object.(*corev1.Pod); isPod {
			for _, c := range pod.Spec.Containers {
				p.names[c.Name] = true
			}
		}
	}
	p.stored = wanted
	for key, c := range p.claims {
		p.names[key.Name] = true
		errs = append(errs, p.storeLease(ctx, &coordinationv1.Lease{Namespace: key.Namespace, Name: key.Name, Spec: p.leaseSpec(c)}, c.binary, c.created))
	}
	lock, err := generated.Cluster{Kind: generated.Plain, Situation: generated.Healthy, Strategies: generated.Single}.Lock(p.now, leaseDuration)
	if err != nil {
		return err
	}
	return errors.Join(append(errs, p.storeLease(ctx, lock, "lease-coordinator", lock.Spec.AcquireTime.Time))...)
}

// storeLease creates the Lease, or updates its spec, as that program.
func (p *Play) storeLease(ctx context.Context, lease *coordinationv1.Lease, program string, created time.Time) (err error) {
	key, spec := client.ObjectKeyFromObject(lease), lease.Spec
	if !p.leases[key] {
		err = p.server.API.Create(ctx, lease, client.FieldOwner(program))
		p.leases[key] = true
		p.noteCreation(lease, created)
	} else if err = p.server.API.Get(ctx, key, lease); err == nil {
		lease.Spec = spec
		err = p.server.API.Update(ctx, lease, client.FieldOwner(program))
	}
	if err != nil {
		return fmt.Errorf("storing Lease %s: %w", key, err)
	}
	return nil
}
