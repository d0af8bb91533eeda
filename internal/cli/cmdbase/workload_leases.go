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

package cmdbase

import (
	"context"
	"fmt"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// findLeases returns the Leases that the workload holds in its own namespace or, if there are none, in any. It adds those that were adopted
// for its program.
func (w *Workload) findLeases(ctx context.Context, api *clients.Set) ([]string, error) {
	nearby, err := listElections(ctx, api, w.namespace, "")
	if err != nil {
		return nil, err
	}
	if w.held, err = namesOfPassing(ctx, api, nearby, w.holdsLease); err != nil {
		return nil, err
	}
	var searchErr error
	if len(w.held) == 0 {
		w.held, searchErr = findElections(ctx, api, metav1.NamespaceAll, "", w.holdsLease)
	}
	ofProgram, err := w.leasesOfProgram(ctx, api)
	if err == nil && len(w.held)+len(ofProgram) == 0 {
		ofProgram, err = namesOfPassing(ctx, api, nearby, w.isAdoptedWithoutVersion)
	}
	switch names := slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.held, ofProgram)))); {
	case err != nil, len(names) > 0:
		return names, err
	case apierrors.IsForbidden(searchErr):
		return nil, fmt.Errorf("its Pods hold none there, and other namespaces cannot be searched: %w", searchErr)
	}
	return nil, searchErr
}

// LeasesAdoptedForOthers returns the Leases of other namespaces that the workload holds, although they were adopted for other Pods of
// its namespace. Whether those adoptions are stale is for stale.Judge to say. A user who may not list all Leases gets none.
func (w *Workload) LeasesAdoptedForOthers(ctx context.Context, api *clients.Set) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, max(AnswerTimeout, api.Config.Timeout))
	defer cancel()
	isAdoptedForOthers := func(ctx context.Context, api *clients.Set, lease *coordinationv1.Lease) (bool, error) {
		adopted := protocol.PublishedSelection(lease)
		_, err := protocol.ParseSelector(adopted.Selector)
		reachesHere := err == nil && adopted.Namespace == w.namespace
		if !reachesHere || stale.Selects(adopted, lease.Namespace, w.pods...) {
			return false, nil
		}
		return w.holdsLease(ctx, api, lease)
	}
	names, err := findElections(ctx, api, metav1.NamespaceAll, v1alpha1.SteeredLabel, isAdoptedForOthers)
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	return names, err
}

// leaseTest says whether a Lease is wanted. It may need further requests.
type leaseTest func(context.Context, *clients.Set, *coordinationv1.Lease) (bool, error)

// findElections returns the sorted names of the elections that pass the test, as NAMESPACE/NAME.
func findElections(ctx context.Context, api *clients.Set, namespace, labelSelector string, test leaseTest) ([]string, error) {
	elections, err := listElections(ctx, api, namespace, labelSelector)
	if err != nil {
		return nil, err
	}
	return namesOfPassing(ctx, api, elections, test)
}

func listElections(ctx context.Context, api *clients.Set, namespace, labelSelector string) ([]*coordinationv1.Lease, error) {
	options := metav1.ListOptions{FieldSelector: leaseapi.NotOfNodes.String(), LabelSelector: labelSelector}
	var elections []*coordinationv1.Lease
	collect := func(lease *coordinationv1.Lease) {
		if protocol.IsElection(lease) {
			elections = append(elections, lease)
		}
	}
	err := discovery.List(ctx, options, collect, api.Coordination.Leases(namespace).List)
	return elections, err
}

func namesOfPassing(ctx context.Context, api *clients.Set, elections []*coordinationv1.Lease, test leaseTest) (names []string, _ error) {
	for _, lease := range elections {
		passes, err := test(ctx, api, lease)
		if err != nil {
			return nil, err
		}
		if passes {
			names = append(names, lease.Namespace+"/"+lease.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// leasesOfProgram returns the Leases that were adopted with the workload's selector less its revision, unless another revision has a Pod.
// It leaves out those that a stranger holds.
func (w *Workload) leasesOfProgram(ctx context.Context, api *clients.Set) ([]string, error) {
	widened := podinfo.SelectorOfProgram(w.selector, "", nil).String()
	if widened == w.selector.String() {
		return nil, nil
	}
	if isOnly, err := w.isOnlyVersionIn(ctx, api, widened); err != nil || !isOnly {
		return nil, err
	}
	return findElections(ctx, api, w.namespace, "", func(_ context.Context, _ *clients.Set, lease *coordinationv1.Lease) (bool, error) {
		adopted := protocol.PublishedSelection(lease)
		return adopted.Selector == widened && adopted.Namespace == "" && !w.isHeldByStranger(lease), nil
	})
}

// isAdoptedWithoutVersion reports whether the Lease was adopted with the workload's selector less some version labels, as an earlier
// release did, and no other version has a Pod. That Lease may be another version's, so ask only about a workload that has no other.
func (w *Workload) isAdoptedWithoutVersion(ctx context.Context, api *clients.Set, lease *coordinationv1.Lease) (bool, error) {
	adopted := protocol.PublishedSelection(lease)
	selector, err := protocol.ParseSelector(adopted.Selector)
	isOfProgram := err == nil && adopted.Namespace == "" && podinfo.LacksOnlyVersionLabels(selector, w.selector)
	if !isOfProgram || w.isHeldByStranger(lease) {
		return false, nil
	}
	return w.isOnlyVersionIn(ctx, api, adopted.Selector)
}

// isOnlyVersionIn reports whether a wider selector matches no more Pods than the workload's own.
func (w *Workload) isOnlyVersionIn(ctx context.Context, api *clients.Set, wider string) (bool, error) {
	isOnly := true
	collect := func(pod *corev1.Pod) { isOnly = isOnly && w.selector.Matches(labels.Set(pod.Labels)) }
	err := discovery.List(ctx, metav1.ListOptions{LabelSelector: wider}, collect, api.Core.Pods(w.namespace).List)
	return isOnly, err
}

func (w *Workload) isHeldByStranger(lease *coordinationv1.Lease) bool {
	holders, _ := podinfo.EvidentHolders(lease, protocol.HolderOf(lease), w.strangers)
	return len(holders) > 0
}

// holdsLease reports whether one of the workload's Pods holds the Lease. A Lease in the workload's namespace that was adopted with the
// workload's selector also counts, even while it has no holder, but not while a stranger holds it.
func (w *Workload) holdsLease(ctx context.Context, api *clients.Set, lease *coordinationv1.Lease) (bool, error) {
	holders, _ := podinfo.EvidentHolders(lease, protocol.HolderOf(lease), w.pods)
	if lease.Namespace == w.namespace {
		isAdopted := lease.Annotations[v1alpha1.SelectorAnnotation] == w.selector.String() && lease.Annotations[v1alpha1.SelectorNamespaceAnnotation] == ""
		return isAdopted && !w.isHeldByStranger(lease) || len(holders) > 0, nil
	}
	if len(holders) == 0 {
		return false, nil
	}
	// StatefulSet Pods often have the same name in several namespaces. A Pod of that name in the Lease's namespace is the likelier holder.
	sameNamePods, err := api.Core.Pods(lease.Namespace).List(ctx, listOptionsForName(holders[0].Name))
	if err != nil || len(sameNamePods.Items) > 0 {
		return false, err
	}
	if adopted := protocol.PublishedSelection(lease); adopted.Selector == "" || adopted.Namespace == w.namespace {
		return true, nil
	}
	// A command would change the adoption of other Pods.
	return HoldsFromElsewhere(ctx, api, lease, holders[0], w.readAt)
}
