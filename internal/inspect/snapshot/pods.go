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
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func (c *Cluster) addPod(pod *corev1.Pod) {
	if podinfo.Finished(pod) {
		return
	}
	if c.pods[pod.Namespace] == nil {
		c.pods[pod.Namespace] = map[string]*corev1.Pod{}
	}
	c.pods[pod.Namespace][pod.Name] = pod
}

func (c *Cluster) adoption(l *coordinationv1.Lease) (election.Adoption, []*corev1.Pod) {
	return c.selected(l.Namespace, c.selectionOf(l))
}

func (c *Cluster) selected(namespace string, selection protocol.PodSelection) (a election.Adoption, pods []*corev1.Pod) {
	if a.PodSelection = selection; a.Selector == "" {
		return a, nil
	}
	selector, err := protocol.ParseSelector(a.Selector)
	if err != nil {
		a.Problem = err.Error()
		return a, nil
	}
	for _, pod := range c.pods[cmp.Or(a.Namespace, namespace)] {
		if selector.Matches(labels.Set(pod.Labels)) {
			pods = append(pods, pod)
		}
	}
	return a, pods
}

// showAdopted shows the ledger the Pods of adopted leases. As in the coordinator, leases with the same selector share them.
func (c *Cluster) showAdopted(l *ledger.Ledger, now time.Time) {
	type shared struct {
		problem string
		pods    *podcandidate.PodSet
	}
	sets := map[protocol.PodSelection]shared{}
	for key, lease := range c.leases {
		selection := c.selectionOf(lease)
		if selection.Selector == "" {
			continue
		}
		if why := c.whyNoPods(key); why != "" {
			l.SeePodSet(key, election.Adoption{PodSelection: selection, Problem: why}, podcandidate.NewPodSet(nil), now)
			continue
		}
		which := protocol.PodSelection{Namespace: cmp.Or(selection.Namespace, key.Namespace), Selector: selection.Selector}
		if sets[which].pods == nil {
			a, pods := c.selected(key.Namespace, selection)
			sets[which] = shared{a.Problem, podcandidate.NewPodSet(pods)}
		}
		// The coordinator may have seen a holder outlive its container, which leaves no trace in the objects.
		problem := cmp.Or(sets[which].problem, status.WhyOnlyObserved(c.statusOf(key)))
		l.SeePodSet(key, election.Adoption{PodSelection: selection, Problem: problem}, sets[which].pods, now)
	}
}

// showWitnessed shows the ledger the Pods that are no candidates, but may prove a holder dead.
func (c *Cluster) showWitnessed(l *ledger.Ledger, now time.Time) {
	for _, key := range l.Coordinated() {
		lease := c.leases[key]
		if lease == nil || c.selectionOf(lease).Selector != "" {
			continue
		}
		for _, s := range ledger.ControlPlanePods(key) {
			if a, pods := c.selected(key.Namespace, s); len(pods) > 0 {
				l.SeePods(key, a, pods, now)
				break
			}
		}
		if pod := c.pods[key.Namespace][protocol.Read(lease).Pod().Name]; pod != nil {
			l.SeeLabelledPod(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, pod, now)
		}
	}
}

// FetchPods reads Pods into the cluster.
func (c *Cluster) FetchPods(ctx context.Context, api corev1client.PodsGetter, namespace string, which metav1.ListOptions) error {
	return listPods(ctx, api, namespace, which, c.addPod)
}

func listPods(ctx context.Context, api corev1client.PodsGetter, namespace string, which metav1.ListOptions, add func(*corev1.Pod)) error {
	if _, err := discovery.List(ctx, which, add, api.Pods(namespace).List); err != nil {
		return fmt.Errorf("listing Pods of namespace %q: %w", namespace, err)
	}
	return nil
}

// FetchLabelledPods reads the Pods that opt in to proof of death.
func (c *Cluster) FetchLabelledPods(ctx context.Context, api corev1client.PodsGetter, namespace string) error {
	err := c.FetchPods(ctx, api, namespace, metav1.ListOptions{LabelSelector: v1alpha1.CandidateLabel + "=true"})
	if err == nil && c.pods[namespace] == nil {
		c.pods[namespace] = map[string]*corev1.Pod{}
	}
	return err
}

// Pod returns one of the Pods that were read, or nil. It returns an error if those of the namespace were not read.
func (v *View) Pod(name types.NamespacedName) (*corev1.Pod, error) {
	pods, read := v.pods[name.Namespace]
	if !read {
		return nil, fmt.Errorf("the Pods of namespace %s are not in the dump, or could not be listed", name.Namespace)
	}
	return pods[name.Name], nil
}

// Pods returns the Pods of that namespace ("" for all) that were read, in order. Read-only.
func (c *Cluster) Pods(namespace string) (pods []*corev1.Pod) {
	for _, in := range slices.Sorted(maps.Keys(c.pods)) {
		if namespace != "" && in != namespace {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(c.pods[in])) {
			pods = append(pods, c.pods[in][name])
		}
	}
	return pods
}

// GetSteeringBinding returns the API server's error if config/pods is not installed, or may not be read.
func GetSteeringBinding(ctx context.Context, api dynamic.Interface) error {
	bindings := admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
	_, err := api.Resource(bindings).Get(ctx, protocol.SteeringPolicy, metav1.GetOptions{})
	return err
}

// fetchWatched reads what a coordinator with config/pods knows of the leases in the scope, as far as the user may.
func (c *Cluster) fetchWatched(ctx context.Context, core corev1client.CoreV1Interface, objects dynamic.Interface, scope Scope) {
	c.podsUnread = map[types.NamespacedName]string{}
	selectors := map[string]map[types.NamespacedName]labels.Selector{}
	for key, l := range c.leases {
		if !scope.Has(key) {
			continue
		}
		if s := c.selectionOf(l); s.Selector != "" {
			selector, err := protocol.ParseSelector(s.Selector)
			if err != nil {
				continue
			}
			namespace := cmp.Or(s.Namespace, l.Namespace)
			if selectors[namespace] == nil {
				selectors[namespace] = map[types.NamespacedName]labels.Selector{}
			}
			selectors[namespace][key] = selector
			continue
		}
		for _, s := range ledger.ControlPlanePods(key) {
			// They only tell about proof of death.
			_ = c.FetchPods(ctx, core, l.Namespace, metav1.ListOptions{LabelSelector: s.Selector})
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(selectors)) {
		c.fetchSelected(ctx, core, namespace, selectors[namespace])
	}
	c.hasBinding = GetSteeringBinding(ctx, objects) == nil
	c.FetchCordons(ctx, core, scope)
}

// fetchSelected reads the Pods that any number of leases select in one namespace, with one list.
func (c *Cluster) fetchSelected(ctx context.Context, api corev1client.PodsGetter, namespace string, byLease map[types.NamespacedName]labels.Selector) {
	selectors := slices.Collect(maps.Values(byLease))
	err := listPods(ctx, api, namespace, metav1.ListOptions{LabelSelector: podinfo.CoveringSelector(selectors)}, func(pod *corev1.Pod) {
		if slices.ContainsFunc(selectors, func(s labels.Selector) bool { return s.Matches(labels.Set(pod.Labels)) }) {
			// A copy, since the Pod would keep its whole page in memory.
			c.addPod(new(*pod))
		}
	})
	if err == nil {
		return
	}
	for _, key := range slices.SortedFunc(maps.Keys(byLease), ledger.CompareKeys) {
		c.podsUnread[key] = err.Error()
		c.read.unusable = append(c.read.unusable, fmt.Sprintf("adopted lease %s: %v", key, err))
	}
}

// AsRegistered returns the cluster as if the running Pods of adopted leases had LeaseCandidates. The ranking and the length of a
// hand-off are the same then, so a prediction needs no model of steering.
func (c *Cluster) AsRegistered(now time.Time) *Cluster {
	next := c.With()
	registered := map[types.NamespacedName]bool{}
	for _, candidate := range c.candidates {
		registered[types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.LeaseName}] = true
	}
	for key, l := range c.leases {
		a, pods := c.adoption(l)
		if !protocol.Steered(l) && (a.Selector == "" || registered[key]) {
			continue
		}
		if registered[key] {
			// The coordinator ignores them for as long as it steers.
			maps.DeleteFunc(next.candidates, func(id strategy.ID, c *strategy.Candidate) bool {
				return id.Namespace == key.Namespace && c.LeaseName == key.Name
			})
		}
		l = l.DeepCopy()
		delete(l.Labels, v1alpha1.SteeredLabel)
		protocol.Notes{v1alpha1.AdoptAnnotation: "", v1alpha1.SelectorAnnotation: ""}.Annotate(l)
		members := podcandidate.FromPods(pods, l.Name, a.Container)
		if holders, _ := podcandidate.HolderOf(protocol.HolderOf(l), members); len(holders) == 1 {
			l.Spec.HolderIdentity = &holders[0].Name
		}
		for _, pod := range members {
			if c.PolicyIndex().For(key) != nil {
				pod.Strategy = policy.StrategyOfPods(members)
			}
			if pod.Pod.Unavailable == "" {
				pod.Namespace = key.Namespace
				pod.Kind = strategy.Ours
				pod.Renewed = now
				next.candidates[pod.ID()] = pod
			}
		}
		next.leases[key] = l
	}
	return next
}

func (c *Cluster) editPod(e Edit) {
	pods := maps.Clone(c.pods[e.Candidate.Namespace])
	pod := *pods[e.Candidate.Name]
	pod.Annotations = e.of(pod.Annotations)
	pods[pod.Name], c.pods[pod.Namespace] = &pod, pods
}
