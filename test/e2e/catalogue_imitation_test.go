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

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/catalogue"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// imitation writes what a controller of the catalogue, its workloads' controllers and its kubelets would write.
type imitation struct {
	// Controller is the release that runs, and entry is what the catalogue has.
	catalogue.Controller
	entry    catalogue.Controller
	cluster  *framework.Cluster
	replicas int
	// workloads are in the order of Controller.Workloads.
	workloads []*imitatedWorkload
}

// imitatedWorkload is one release of a workload.
type imitatedWorkload struct {
	catalogue.Workload
	// object is the Deployment or DaemonSet, or nil.
	object client.Object
	pods   []*corev1.Pod
	// holders has the Pod that holds each Lease.
	holders map[types.NamespacedName]*corev1.Pod
	// lastWritten has each Lease as the workload last wrote it. The map does not change once the workload has started.
	lastWritten map[types.NamespacedName]*coordinationv1.Lease
	// stopRenewing returns once no renewal is in flight, with the error that ended any early.
	stopRenewing func() error
}

// nodeOfReplica returns the name of the node that runs this replica of every workload, on the control plane or off it. It has dots, as on AWS.
func nodeOfReplica(replica int, onControlPlane bool) string {
	subnet := 0
	if onControlPlane {
		subnet = 1
	}
	return fmt.Sprintf("ip-10-0-%d-%d.ec2.internal", subnet, replica+1)
}

// busyNodes returns the nodes that run Pods, if each workload has that many replicas.
func busyNodes(replicas int) (nodes []string) {
	for replica := range replicas {
		nodes = append(nodes, nodeOfReplica(replica, false), nodeOfReplica(replica, true))
	}
	return nodes
}

// install starts the controller, whose leaders then renew until ctx ends.
func (m *imitation) install(ctx context.Context, t *testing.T) {
	t.Helper()
	m.Controller = m.entry.In(catalogue.Installed)
	for _, w := range m.Workloads {
		failOn(t, client.IgnoreAlreadyExists(m.cluster.Client().Create(ctx, &corev1.Namespace{Name: w.Namespace})))
		started := m.start(t, w)
		m.lead(ctx, t, started)
		m.workloads = append(m.workloads, started)
	}
}

// upgrade replaces each workload by that of the next release, whose leaders then renew until ctx ends.
func (m *imitation) upgrade(ctx context.Context, t *testing.T) {
	t.Helper()
	m.Controller = m.entry.In(catalogue.Upgraded)
	for i, w := range m.Workloads {
		old := m.workloads[i]
		if w.Upgrade == catalogue.Rolling || w.Upgrade == catalogue.Canary {
			m.workloads[i] = m.start(t, w)
			m.stop(t, old)
		} else {
			m.stop(t, old)
			m.workloads[i] = m.start(t, w)
		}
		if old.Name != w.Name {
			failOn(t, m.cluster.Client().Delete(ctx, old.object))
		}
		m.lead(ctx, t, m.workloads[i])
	}
}

// start creates or updates a workload, and starts its Pods.
func (m *imitation) start(t *testing.T, w catalogue.Workload) *imitatedWorkload {
	t.Helper()
	started := &imitatedWorkload{Workload: w, holders: map[types.NamespacedName]*corev1.Pod{}, lastWritten: map[types.NamespacedName]*coordinationv1.Lease{}}
	for _, l := range w.Leases {
		started.lastWritten[l.Key()] = &coordinationv1.Lease{}
	}
	var owners []metav1.OwnerReference
	started.object, owners = m.apply(t, w)
	for replica := range m.replicas {
		pod := w.Pod(replica, nodeOfReplica(replica, w.OnControlPlane))
		pod.OwnerReferences = owners
		failOn(t, m.cluster.Report(t.Context(), pod, func(model *kubelet.Pod, now time.Time) {
			for _, container := range w.InitContainers {
				// Long enough ago for a Lease that it held to have expired.
				model.Start(container.Name, now.Add(-time.Minute))
				model.Exit(container.Name, kubelet.Completed, now.Add(-time.Minute))
			}
			for _, container := range w.Containers {
				model.Start(container.Name, now)
			}
		}))
		started.pods = append(started.pods, pod)
	}
	return started
}

// apply creates or updates the workload's own object, and returns it with the owners of its Pods.
func (m *imitation) apply(t *testing.T, w catalogue.Workload) (client.Object, []metav1.OwnerReference) {
	t.Helper()
	store := func(object client.Object, name, kind string, owners []metav1.OwnerReference, setSpec func()) []metav1.OwnerReference {
		object.SetNamespace(w.Namespace)
		object.SetName(name)
		_, err := controllerutil.CreateOrUpdate(t.Context(), m.cluster.Client(), object, func() error {
			object.SetOwnerReferences(owners)
			setSpec()
			return nil
		})
		failOn(t, err)
		return []metav1.OwnerReference{*metav1.NewControllerRef(object, appsv1.SchemeGroupVersion.WithKind(kind))}
	}
	selector := &metav1.LabelSelector{MatchLabels: w.MatchLabels()}
	replicas := new(int32(m.replicas))
	switch w.Kind {
	case catalogue.BarePods:
		return nil, w.Owner.References()
	case catalogue.DaemonSet:
		set := &appsv1.DaemonSet{}
		return set, store(set, w.Name, "DaemonSet", w.Owner.References(), func() { set.Spec = appsv1.DaemonSetSpec{Selector: selector, Template: w.Template()} })
	case catalogue.Deployment:
	}
	deployment := &appsv1.Deployment{}
	owners := store(deployment, w.Name, "Deployment", w.Owner.References(), func() {
		deployment.Spec = appsv1.DeploymentSpec{Replicas: replicas, Selector: selector, Template: w.Template()}
		if w.Upgrade == catalogue.Recreate {
			deployment.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
		}
	})
	set := &appsv1.ReplicaSet{}
	return deployment, store(set, w.Name+"-"+w.TemplateHash(), "ReplicaSet", owners, func() {
		set.Spec = appsv1.ReplicaSetSpec{Replicas: replicas, Selector: selector.DeepCopy(), Template: w.Template()}
		set.Spec.Selector.MatchLabels[appsv1.DefaultDeploymentUniqueLabelKey] = w.TemplateHash()
		maps.Copy(set.Spec.Template.Labels, set.Spec.Selector.MatchLabels)
	})
}

// stop deletes a workload's Pods. Their leaders release their Leases if the real ones do.
func (m *imitation) stop(t *testing.T, w *imitatedWorkload) {
	t.Helper()
	ctx := t.Context()
	for _, pod := range w.pods {
		failOn(t, m.cluster.Client().Delete(ctx, pod))
	}
	failOn(t, w.stopRenewing())
	for _, l := range w.Leases {
		if l.Releases {
			failOn(t, m.write(ctx, w, l, func(spec *coordinationv1.LeaseSpec) {
				now := new(metav1.NowMicro())
				spec.HolderIdentity, spec.LeaseDurationSeconds, spec.AcquireTime, spec.RenewTime = new(""), new(int32(1)), now, now
			}))
		}
	}
	for _, pod := range w.pods {
		failOn(t, m.cluster.Report(ctx, pod, func(model *kubelet.Pod, now time.Time) {
			for _, container := range w.Containers {
				model.Exit(container.Name, kubelet.Completed, now)
			}
		}))
		// The kubelet would remove the Pod a moment later.
		failOn(t, client.IgnoreNotFound(m.cluster.Client().Delete(ctx, pod, client.GracePeriodSeconds(0))))
	}
}

// lead has the workload write its Leases, and renew them until ctx ends.
func (m *imitation) lead(ctx context.Context, t *testing.T, w *imitatedWorkload) {
	t.Helper()
	ctx, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	errs := make([]error, len(w.Leases))
	w.stopRenewing = func() error {
		cancel()
		renewing.Wait()
		return errors.Join(errs...)
	}
	for i, l := range w.Leases {
		if l.Use == catalogue.NeverHeld {
			failOn(t, m.write(ctx, w, l, func(*coordinationv1.LeaseSpec) {}))
			continue
		}
		renewed := m.acquire(t, w, l)
		if holder := w.holders[l.Key()]; l.Use != catalogue.LeftBehind {
			renewing.Go(func() { errs[i] = m.keepRenewing(ctx, w, l, holder, renewed) })
		}
	}
}

// acquire gives the Lease to the first replica that the admission policy lets have it, and returns the time of its first renewal. A real
// elector would first wait for an unreleased Lease to be cleared or to expire. The result is the same, but would take minutes.
func (m *imitation) acquire(t *testing.T, w *imitatedWorkload, l catalogue.Lease) time.Time {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	failOn(t, framework.WaitFor(ctx, "a replica to acquire "+l.Name, func(ctx context.Context) (bool, error) {
		for _, pod := range w.pods {
			err := m.write(ctx, w, l, func(spec *coordinationv1.LeaseSpec) {
				now := new(metav1.NowMicro())
				if l.Use == catalogue.LeftBehind {
					now.Time = pod.Status.InitContainerStatuses[0].State.Terminated.FinishedAt.Add(time.Microsecond)
				}
				spec.HolderIdentity, spec.LeaseDurationSeconds, spec.RenewTime = new(l.Identity.Of(pod)), new(int32(l.LeaseDuration.Seconds())), now
				if l.Use == catalogue.SignOfLife {
					return
				}
				spec.AcquireTime = now
				if spec.LeaseTransitions == nil {
					spec.LeaseTransitions = new(int32(0))
				} else {
					*spec.LeaseTransitions++
				}
			})
			if !apierrors.IsForbidden(err) {
				w.holders[l.Key()] = pod
				return true, err
			}
		}
		return false, nil
	}))
	// client-go renews at once.
	now := time.Now()
	if l.Use != catalogue.LeftBehind {
		failOn(t, m.renew(ctx, w, l, w.holders[l.Key()], now))
	}
	return now
}

// keepRenewing stamps the Lease with times that are whole retry periods apart, so that the plugin measures no jitter. On a busy machine it
// skips renewals instead of catching up. A sign of life is stamped by each replica in turn.
func (m *imitation) keepRenewing(ctx context.Context, w *imitatedWorkload, l catalogue.Lease, holder *corev1.Pod, renewed time.Time) error {
	for turn := 1; ; turn++ {
		renewed = renewed.Add(time.Since(renewed).Truncate(l.RetryPeriod) + l.RetryPeriod)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Until(renewed)):
		}
		if l.Use == catalogue.SignOfLife {
			holder = w.pods[turn%len(w.pods)]
		}
		// A cancelled request could still arrive after the Pod has exited.
		if err := m.renew(context.WithoutCancel(ctx), w, l, holder, renewed); err != nil {
			return err
		}
	}
}

// renew fails if a leader has lost its Lease, which nothing in the test should cause.
func (m *imitation) renew(ctx context.Context, w *imitatedWorkload, l catalogue.Lease, holder *corev1.Pod, now time.Time) error {
	var lost error
	identity := l.Identity.Of(holder)
	err := m.write(ctx, w, l, func(spec *coordinationv1.LeaseSpec) {
		if found := protocol.HolderOf(&coordinationv1.Lease{Spec: *spec}); found != identity && l.Use != catalogue.SignOfLife {
			lost = fmt.Errorf("%s was taken from %s, and has holder %q", l.Key(), identity, found)
			return
		}
		spec.HolderIdentity, spec.RenewTime = &identity, new(metav1.NewMicroTime(now))
	})
	return errors.Join(err, lost)
}

// write creates or updates a Lease under its field manager. Like client-go, it reads the Lease only after a conflict.
func (m *imitation) write(ctx context.Context, w *imitatedWorkload, l catalogue.Lease, change func(*coordinationv1.LeaseSpec)) error {
	api := client.WithFieldOwner(m.cluster.Client(), l.Manager)
	last := w.lastWritten[l.Key()]
	return retry.RetryOnConflict(retry.DefaultBackoff, func() (err error) {
		lease := last.DeepCopy()
		*last = coordinationv1.Lease{}
		if lease.UID == "" {
			if err := api.Get(ctx, l.Key(), lease); client.IgnoreNotFound(err) != nil {
				return err
			}
		}
		change(&lease.Spec)
		if lease.UID == "" {
			lease.Namespace, lease.Name = l.Namespace, l.Name
			if l.Use == catalogue.Appointed {
				lease.OwnerReferences = w.Owner.References()
			}
			err = api.Create(ctx, lease)
		} else {
			err = api.Update(ctx, lease)
		}
		if err == nil {
			*last = *lease
		}
		return err
	})
}

// imitatedLease is a Lease of a workload that runs.
type imitatedLease struct {
	catalogue.Lease
	workload *imitatedWorkload
}

func (l imitatedLease) holder() *corev1.Pod { return l.workload.holders[l.Key()] }

func (m *imitation) leases() (all []imitatedLease) {
	for _, w := range m.workloads {
		for _, l := range w.Leases {
			all = append(all, imitatedLease{l, w})
		}
	}
	return all
}

func (m *imitation) adoptedLeases() []imitatedLease {
	return slices.DeleteFunc(m.leases(), func(l imitatedLease) bool { return !l.Use.IsAdopted() })
}

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
