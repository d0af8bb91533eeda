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
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PodListers returns the function by which fanout.List lists Pods.
func PodListers(api corev1client.PodsGetter) func(namespace string) discovery.Lister[*corev1.PodList] {
	return func(namespace string) discovery.Lister[*corev1.PodList] { return api.Pods(namespace).List }
}

// FetchPods lists the matching Pods of a namespace, and adds them to the snapshot.
func (c *Cluster) FetchPods(ctx context.Context, api corev1client.PodsGetter, namespace string, options metav1.ListOptions) error {
	return c.addPods(namespace, listPods(ctx, api, namespace, options))
}

// FetchAllPods adds all Pods of the namespaces, which must be distinct. Failures reports those that could not be read.
func (c *Cluster) FetchAllPods(ctx context.Context, api corev1client.PodsGetter, namespaces []string) {
	query := fanout.Query{Namespaces: namespaces, Limit: fanout.Limit}
	listed := fanout.List(ctx, query, PodListers(api), discovery.Whole[*corev1.Pod])
	for _, namespace := range namespaces {
		_ = c.addPods(namespace, listed[namespace])
	}
}

type listedPods = fanout.Listed[*corev1.Pod]

func listPods(ctx context.Context, api corev1client.PodsGetter, namespace string, options metav1.ListOptions) listedPods {
	pods, err := discovery.Collect(ctx, options, discovery.Whole[*corev1.Pod], api.Pods(namespace).List)
	return listedPods{Items: pods, Err: err}
}

// addPods adds the Pods that were listed in a namespace, or records and returns why they were not.
func (c *Cluster) addPods(namespace string, listed listedPods) error {
	if listed.Err != nil {
		err := fmt.Errorf("listing Pods of namespace %q: %w", namespace, listed.Err)
		c.recordFailure(namespace, err)
		return err
	}
	for _, pod := range listed.Items {
		c.addPod(pod)
	}
	return nil
}

// labelledPodsTimeout is short, because every command but doctor works without these Pods. A longer --request-timeout extends it.
const labelledPodsTimeout = 5 * time.Second

// fetchLabelledPods reads the Pods with v1alpha1.CandidateLabel in the namespaces of the scope's registered candidates, as far as the user
// may. Pod reports a namespace that could not be read.
func (c *Cluster) fetchLabelledPods(ctx context.Context, api corev1client.PodsGetter, scope Scope) {
	inScope := map[string]bool{}
	for _, candidate := range c.candidates {
		if scope.Has(types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.LeaseName}) {
			inScope[candidate.Namespace] = true
		}
	}
	namespaces := slices.Sorted(maps.Keys(inScope))
	markRead := func(namespace string) {
		if c.pods[namespace] == nil {
			c.pods[namespace] = map[string]*corev1.Pod{}
		}
	}
	labelled := metav1.ListOptions{LabelSelector: v1alpha1.CandidateLabel + "=true"}
	if len(namespaces) > 1 {
		if everywhere := listPods(ctx, api, metav1.NamespaceAll, labelled); everywhere.Err == nil {
			_ = c.addPods(metav1.NamespaceAll, everywhere)
			for _, namespace := range namespaces {
				markRead(namespace)
			}
			return
		}
	}
	for i, listed := range fanout.Map(fanout.Limit, namespaces, func(namespace string) listedPods { return listPods(ctx, api, namespace, labelled) }) {
		if c.addPods(namespaces[i], listed) == nil {
			markRead(namespaces[i])
		}
	}
}

// CheckSteeringBinding returns the API server's error if the admission policy binding of config/pods does not exist, or cannot be read.
func CheckSteeringBinding(ctx context.Context, api dynamic.Interface) error {
	bindings := admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
	_, err := api.Resource(bindings).Get(ctx, protocol.SteeringPolicy, metav1.GetOptions{})
	return err
}

// watchedPods are the Pods that a coordinator installed with config/pods watches for some leases.
type watchedPods struct {
	// adopted has the selector of each adopted lease, by the namespace of its Pods.
	adopted map[string]map[types.NamespacedName]labels.Selector
	// controlPlane selects the static Pods whose status may prove that the holder of a control plane lease is dead.
	controlPlane []protocol.PodSelection
}

func (c *Cluster) watchedPodsOf(scope Scope) watchedPods {
	watched := watchedPods{adopted: map[string]map[types.NamespacedName]labels.Selector{}}
	for key, lease := range c.leases {
		if !scope.Has(key) {
			continue
		}
		selection := c.selectionOf(lease)
		if selection.Selector == "" {
			for _, static := range ledger.ControlPlanePods(key) {
				watched.controlPlane = append(watched.controlPlane, protocol.PodSelection{Namespace: key.Namespace, Selector: static.Selector})
			}
			continue
		}
		selector, err := protocol.ParseSelector(selection.Selector)
		if err != nil {
			continue
		}
		namespace := cmp.Or(selection.Namespace, lease.Namespace)
		if watched.adopted[namespace] == nil {
			watched.adopted[namespace] = map[types.NamespacedName]labels.Selector{}
		}
		watched.adopted[namespace][key] = selector
	}
	return watched
}

// listAdopted lists the Pods of the adopted leases, by namespace. Leases whose Pods share a namespace share a request.
func (w watchedPods) listAdopted(ctx context.Context, api corev1client.PodsGetter) map[string]listedPods {
	query := fanout.Query{Namespaces: slices.Sorted(maps.Keys(w.adopted)), LabelSelectors: map[string]string{}, Limit: fanout.Limit}
	selectors := map[string][]labels.Selector{}
	for namespace, byLease := range w.adopted {
		selectors[namespace] = slices.Collect(maps.Values(byLease))
		query.LabelSelectors[namespace] = podinfo.CoveringSelector(selectors[namespace])
	}
	return fanout.List(ctx, query, PodListers(api), func(pod *corev1.Pod) (*corev1.Pod, bool) {
		if !slices.ContainsFunc(selectors[pod.Namespace], func(s labels.Selector) bool { return s.Matches(labels.Set(pod.Labels)) }) {
			return nil, false
		}
		// Keep a copy, because a pointer into the list would keep the whole page of results in memory.
		return new(*pod), true
	})
}

// fetchWatched reads the watchedPods of the leases in the scope, and skips those that the user may not read. While it waits for them, it
// runs meanwhile, which has the cluster to itself.
func (c *Cluster) fetchWatched(ctx context.Context, api corev1client.PodsGetter, scope Scope, meanwhile func()) {
	watched := c.watchedPodsOf(scope)
	var adopted map[string]listedPods
	var controlPlane []listedPods
	fanout.All(meanwhile, func() { adopted = watched.listAdopted(ctx, api) }, func() {
		controlPlane = fanout.Map(fanout.Limit, watched.controlPlane, func(static protocol.PodSelection) listedPods {
			return listPods(ctx, api, static.Namespace, metav1.ListOptions{LabelSelector: static.Selector})
		})
	})
	for i, listed := range controlPlane {
		// Do not warn, because these Pods matter only for proof of death.
		_ = c.addPods(watched.controlPlane[i].Namespace, listed)
	}
	c.podsUnread = map[types.NamespacedName]string{}
	for _, namespace := range slices.Sorted(maps.Keys(adopted)) {
		err := c.addPods(namespace, adopted[namespace])
		if err == nil {
			continue
		}
		for _, key := range slices.SortedFunc(maps.Keys(watched.adopted[namespace]), ledger.CompareKeys) {
			c.podsUnread[key] = err.Error()
			c.read.unusable = append(c.read.unusable, fmt.Sprintf("adopted lease %s: %v", key, err))
		}
	}
}

// FetchHolderPods reads the Pods that HolderPod chooses from. It searches the namespaces concurrently, and gives up on one after an
// error, which Failures then reports.
func (c *Cluster) FetchHolderPods(ctx context.Context, api corev1client.PodsGetter, leases []*coordinationv1.Lease) {
	// A Cluster is not safe for concurrent use, so each search has its own.
	type search struct {
		cluster *Cluster
		leases  []*coordinationv1.Lease
	}
	var searches []*search
	byNamespace := map[string]*search{}
	for _, l := range leases {
		namespaces := c.holderNamespaces(l)
		s := byNamespace[namespaces[0]]
		if s == nil {
			s = &search{cluster: NewCluster()}
			s.cluster.policies = c.policies
			byNamespace[namespaces[0]] = s
			searches = append(searches, s)
		}
		s.leases = append(s.leases, l)
		for _, namespace := range namespaces {
			if _, copied := s.cluster.pods[namespace]; !copied {
				for _, pod := range c.pods[namespace] {
					s.cluster.addPod(pod)
				}
			}
			if slices.Contains(c.searched, namespace) {
				s.cluster.searched = append(s.cluster.searched, namespace)
			}
		}
	}
	for _, found := range fanout.Map(fanout.Limit, searches, func(s *search) *Cluster {
		hasFailed := map[string]bool{}
		for _, l := range s.leases {
			for _, namespace := range s.cluster.holderNamespaces(l) {
				if hasFailed[namespace] || s.cluster.fetchHolderPodIn(ctx, api, l, namespace) != nil {
					hasFailed[namespace] = true
					break
				}
			}
		}
		return s.cluster
	}) {
		for _, pod := range found.Pods(metav1.NamespaceAll) {
			c.addPod(pod)
		}
		c.searched = append(c.searched, found.searched...)
		c.failures = append(c.failures, found.failures...)
	}
}
