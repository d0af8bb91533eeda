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

package adopt

import (
	"context"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// chooseContainer names the container that holds the lease, if the holder's Pod has several and the evidence singles one out.
func (f *podFinder) chooseContainer(ctx context.Context, lease *coordinationv1.Lease, w *workload) {
	pod := w.holder
	if pod == nil || w.pods.Container != "" || len(w.doubts) > 0 || pod.Annotations[v1alpha1.ContainerAnnotation] != "" {
		return
	}
	if len(podinfo.LongRunning(&pod.Spec)) > 1 {
		w.pods.Container, w.containerEvidence = podinfo.EvidentContainer(pod, lease.Name, f.holdsNoOther(ctx, lease, w))
	}
}

// replicas returns the Pods of a workload whose holder is known.
func (f *podFinder) replicas(w *workload) []*corev1.Pod {
	selector, err := protocol.ParseSelector(w.pods.Selector)
	return slices.DeleteFunc(f.on.Pods(w.holder.Namespace), func(pod *corev1.Pod) bool { return err != nil || !selector.Matches(labels.Set(pod.Labels)) })
}

// holdsNoOther reports whether all Leases could be read, and the workload's Pods hold none but this one.
func (f *podFinder) holdsNoOther(ctx context.Context, lease *coordinationv1.Lease, w *workload) bool {
	all, err := f.allLeases(ctx)
	replicas := f.replicas(w)
	return err == nil && !slices.ContainsFunc(all, func(other *coordinationv1.Lease) bool {
		holders, _ := podinfo.BestFits(protocol.HolderOf(other), replicas, podinfo.HostsOf)
		// A Lease beside this one whose holder is not known may be theirs, too.
		unplaced := other.Namespace == lease.Namespace && protocol.HolderOf(other) == ""
		return client.ObjectKeyFromObject(other) != client.ObjectKeyFromObject(lease) && protocol.IsElection(other) && (len(holders) > 0 || unplaced)
	})
}

// allLeases lists those of all namespaces, once.
func (f *podFinder) allLeases(ctx context.Context) ([]*coordinationv1.Lease, error) {
	if f.on.API == nil {
		return f.on.Leases(metav1.NamespaceAll), nil
	}
	if f.leases != nil {
		return f.leases, nil
	}
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	_, err := discovery.List(ctx, metav1.ListOptions{FieldSelector: leaseapi.NotOfNodes.String()},
		func(l *coordinationv1.Lease) { f.leases = append(f.leases, l) }, f.on.API.Coordination.Leases(metav1.NamespaceAll).List)
	return f.leases, err
}
