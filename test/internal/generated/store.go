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
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Tenant is a user who may read the namespaces of the clusters one by one, and nothing else.
const Tenant = "tenant"

// Server is an API server with this project's kinds, permissions and admission policies, and no coordinator.
type Server struct {
	// API is the administrator's client.
	API client.Client
}

// Install prepares the API server of a cluster that serves Kubernetes' own LeaseCandidates, and creates the namespaces of the clusters.
func Install(ctx context.Context, cluster *framework.Cluster, clusters ...Cluster) (*Server, error) {
	if err := errors.Join(cluster.ApplyKustomization(ctx, "config/crd"), cluster.ApplyKustomization(ctx, "config/rbac"), cluster.InstallPods(ctx)); err != nil {
		return nil, err
	}
	api, err := client.New(cluster.Nodes[0].Config(), client.Options{Scheme: leaseapi.NewScheme()})
	if err != nil {
		return nil, err
	}
	objects := []client.Object{&rbacv1.ClusterRole{Name: Tenant, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{corev1.GroupName, appsv1.GroupName, coordinationv1.GroupName, v1alpha1.Group}, Verbs: []string{"get", "list", "watch"},
		Resources: []string{"pods", "replicasets", "deployments", "daemonsets", "statefulsets", "leases", "leasecandidates", "leasepolicies", "leasehistories"},
	}}}}
	objects = append(objects, &corev1.ServiceAccount{Namespace: metav1.NamespaceSystem, Name: "default"})
	var namespaces []string
	for _, c := range clusters {
		if c.HasTenant() {
			namespaces = append(namespaces, c.Namespace())
		}
	}
	s := &Server{API: api}
	if err := errors.Join(s.Create(ctx, objects...), s.CreateNamespaces(ctx, namespaces...)); err != nil {
		return nil, err
	}
	return s, cluster.Nodes[0].AwaitRoles(ctx)
}

// CreateNamespaces creates namespaces that can have Pods, and that the Tenant may read.
func (s *Server) CreateNamespaces(ctx context.Context, names ...string) error {
	var namespaces, objects []client.Object
	for _, name := range names {
		namespaces = append(namespaces, &corev1.Namespace{Name: name})
		objects = append(objects,
			&corev1.ServiceAccount{Namespace: name, Name: "default"},
			&rbacv1.RoleBinding{
				Namespace: name, Name: Tenant, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: Tenant},
				Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: Tenant}},
			})
	}
	return errors.Join(s.Create(ctx, namespaces...), s.Create(ctx, objects...))
}

// Create stores the objects with their status, in any order, and updates them to what is stored.
func (s *Server) Create(ctx context.Context, objects ...client.Object) error {
	const workers = 4
	errs := make([]error, len(objects))
	workqueue.ParallelizeUntil(ctx, workers, len(objects), func(i int) {
		if err := s.create(ctx, objects[i]); err != nil {
			errs[i] = fmt.Errorf("storing %T %s: %w", objects[i], client.ObjectKeyFromObject(objects[i]), err)
		}
	})
	return errors.Join(errors.Join(errs...), ctx.Err())
}

// createPods creates a workload's Pods again until they all have one creationTimestamp. A Pod of another version that is a second
// younger would mean a rollout, for which the coordinator waits.
func (s *Server) createPods(ctx context.Context, c Cluster, w workload, now time.Time) ([]client.Object, error) {
	for {
		var pods []client.Object
		for _, r := range c.replicasOf(w) {
			pods = append(pods, c.podOf(w, r, now))
		}
		if err := s.Create(ctx, pods...); err != nil {
			return nil, err
		}
		seconds := map[int64]bool{}
		for _, pod := range pods {
			seconds[pod.GetCreationTimestamp().Unix()] = true
		}
		if len(seconds) <= 1 {
			return pods, nil
		}
		for _, pod := range pods {
			if err := s.API.Delete(ctx, pod); err != nil {
				return nil, fmt.Errorf("deleting Pod %s: %w", pod.GetName(), err)
			}
		}
	}
}

func (s *Server) create(ctx context.Context, object client.Object) error {
	wanted := object.DeepCopyObject()
	if err := s.API.Create(ctx, object); err != nil {
		return err
	}
	switch stored := object.(type) {
	case *corev1.Pod:
		stored.Status = wanted.(*corev1.Pod).Status
		return s.API.Status().Update(ctx, stored)
	case *v1alpha1.LeasePolicy:
		stored.Status = wanted.(*v1alpha1.LeasePolicy).Status
		return s.API.Status().Update(ctx, stored)
	case *coordinationv1.Lease:
		// The API server records when it got the write. An old renewal would look like a new one, by a clock that is behind.
		if time.Since(stored.Spec.RenewTime.Time) > time.Minute {
			return s.API.Patch(ctx, stored, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"managedFields":[{}]}}`)))
		}
	}
	return nil
}

// Store stores a cluster, but not its Lock, and returns its objects. Its leaders have just renewed, for the given lease duration.
func (s *Server) Store(ctx context.Context, c Cluster, leaseDuration time.Duration) ([]client.Object, error) {
	began := time.Now()
	acquired := began.Add(-age)
	var objects []client.Object
	var elections []election
	podUIDs := map[string]types.UID{}
	for _, r := range c.replicas() {
		objects = append(objects, c.node(r))
	}
	for _, w := range c.workloads() {
		elections = append(elections, c.elections(w)...)
	}
	for _, e := range elections {
		switch {
		case !e.plain:
			objects = append(objects, c.policy(e, acquired), c.history(e, acquired))
		case !e.static:
			objects = append(objects, c.replicaSet(e.workload, e.leader))
		}
	}
	if err := s.Create(ctx, objects...); err != nil {
		return nil, err
	}
	if c.isRenamed() {
		former, err := s.storeFormerLeases(ctx, c, acquired)
		if err != nil {
			return nil, err
		}
		objects = append(objects, former...)
	}
	for _, w := range c.workloads() {
		created, err := s.createPods(ctx, c, w, began)
		if err != nil {
			return nil, err
		}
		for _, pod := range created {
			podUIDs[pod.GetName()] = pod.GetUID()
		}
		objects = append(objects, created...)
	}
	// A Lease names its holder's Pod by UID, so these come second.
	var renewing []client.Object
	now := time.Now()
	for _, e := range elections {
		renewed := now
		if c.hasCrashed(e.leader) {
			renewed = began.Add(-time.Second)
		}
		lease, err := c.leaseOf(e, podUIDs[e.pod(e.leader)], acquired, renewed, leaseDuration)
		if err != nil {
			return nil, err
		}
		renewing = append(renewing, lease)
		if e.down || !c.Kind.registers() {
			continue
		}
		for _, r := range c.replicasOf(e.workload) {
			renewing = append(renewing, c.candidate(e, r, now))
		}
	}
	if err := s.Create(ctx, renewing...); err != nil {
		return nil, err
	}
	return slices.Concat(objects, renewing), s.renewCandidates(ctx, renewing, now)
}

// storeFormerLeases stores what is left of the release before the renaming. It then waits a second, since only creationTimestamps show
// that the Pods and their Leases came later.
func (s *Server) storeFormerLeases(ctx context.Context, c Cluster, renamed time.Time) ([]client.Object, error) {
	acquired := renamed.Add(-age)
	var objects []client.Object
	for _, w := range c.workloads() {
		e := w.abandoned()
		lease, err := c.leaseOf(e, "", acquired, renamed, 0)
		if err != nil {
			return nil, err
		}
		objects = append(objects, lease, c.policy(e, acquired), c.history(e, acquired))
	}
	if err := s.Create(ctx, objects...); err != nil {
		return nil, err
	}
	return objects, framework.Pause(ctx, time.Second)
}

// renewCandidates renews the candidates among the objects if any was created in a later second than their last renewal. That one would
// otherwise, by chance, have joined after the others' last sign of life.
func (s *Server) renewCandidates(ctx context.Context, objects []client.Object, lastRenewal time.Time) error {
	if !slices.ContainsFunc(objects, func(o client.Object) bool { return o.GetCreationTimestamp().After(lastRenewal) }) {
		return nil
	}
	renewal := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"renewTime":%q}}`, time.Now().UTC().Format(metav1.RFC3339Micro)))
	var errs []error
	for _, object := range objects {
		if _, isLease := object.(*coordinationv1.Lease); !isLease {
			errs = append(errs, s.API.Patch(ctx, object, renewal))
		}
	}
	return errors.Join(errs...)
}

// Remove removes what Store has stored.
func (s *Server) Remove(ctx context.Context, c Cluster) error {
	var errs []error
	for _, kind := range []client.Object{
		&coordinationv1.Lease{}, &coordinationv1beta1.LeaseCandidate{}, &v1alpha1.LeaseCandidate{}, &v1alpha1.LeasePolicy{}, &v1alpha1.LeaseHistory{}, &corev1.Pod{},
		&appsv1.ReplicaSet{},
	} {
		errs = append(errs, s.API.DeleteAllOf(ctx, kind, client.InNamespace(c.Namespace())))
	}
	for _, r := range c.replicas() {
		errs = append(errs, s.API.Delete(ctx, c.node(r)))
	}
	return errors.Join(errs...)
}
