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
	"fmt"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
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
	c.podIndex.add(pod)
}

func (c *Cluster) adoption(l *coordinationv1.Lease) (election.Adoption, []*corev1.Pod) {
	return c.selectPods(l.Namespace, c.selectionOf(l))
}

func (c *Cluster) selectPods(namespace string, selection protocol.PodSelection) (adoption election.Adoption, _ []*corev1.Pod) {
	adoption.PodSelection = selection
	if adoption.Selector == "" {
		return adoption, nil
	}
	selector, err := protocol.ParseSelector(adoption.Selector)
	if err != nil {
		adoption.Problem = err.Error()
		return adoption, nil
	}
	return adoption, c.PodsMatching(cmp.Or(adoption.Namespace, namespace), selector)
}

// showAdopted passes the Pods of adopted leases to the ledger. As in the coordinator, leases with the same selector share one set of Pods.
func (c *Cluster) showAdopted(leaseLedger *ledger.Ledger, now time.Time) {
	type sharedPodSet struct {
		problem string
		pods    *podcandidate.PodSet
	}
	podSets := map[protocol.PodSelection]sharedPodSet{}
	for key, lease := range c.leases {
		selection := c.selectionOf(lease)
		if selection.Selector == "" {
			continue
		}
		if cause := c.whyNoPods(key); cause != "" {
			leaseLedger.SeePodSet(key, election.Adoption{PodSelection: selection, Problem: cause}, podcandidate.NewPodSet(nil), now)
			continue
		}
		setKey := protocol.PodSelection{Namespace: cmp.Or(selection.Namespace, key.Namespace), Selector: selection.Selector}
		if podSets[setKey].pods == nil {
			adoption, pods := c.selectPods(key.Namespace, selection)
			podSets[setKey] = sharedPodSet{adoption.Problem, podcandidate.NewPodSet(pods)}
		}
		// Use the LeasePolicy's status too: the coordinator may have seen a holder outlive its container, which no other object records.
		problem := cmp.Or(podSets[setKey].problem, status.OnlyObservedCause(c.statusOf(key)))
		leaseLedger.SeePodSet(key, election.Adoption{PodSelection: selection, Problem: problem}, podSets[setKey].pods, now)
	}
}

// showLabelledPods passes to the ledger the Pods with v1alpha1.CandidateLabel. They say where registered candidates run, whether those are
// ready, and whether a holder is dead.
func (c *Cluster) showLabelledPods(leaseLedger *ledger.Ledger, now time.Time) {
	for _, pods := range c.pods {
		for _, pod := range pods {
			if pod.Labels[v1alpha1.CandidateLabel] == "true" {
				leaseLedger.SeeLabelledPod(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, pod, now)
			}
		}
	}
}

// showControlPlanePods passes to the ledger the static Pods whose status may prove that the holder of a control plane lease is dead.
func (c *Cluster) showControlPlanePods(leaseLedger *ledger.Ledger, now time.Time) {
	for _, key := range leaseLedger.Coordinated() {
		lease := c.leases[key]
		if lease == nil || c.selectionOf(lease).Selector != "" {
			continue
		}
		for _, selection := range ledger.ControlPlanePods(key) {
			if adoption, pods := c.selectPods(key.Namespace, selection); len(pods) > 0 {
				leaseLedger.SeePods(key, adoption, pods, now)
				break
			}
		}
	}
}

// Pod returns the named Pod, or nil if it was not found. It returns an error if the Pods of the namespace were not read.
func (v *View) Pod(name types.NamespacedName) (*corev1.Pod, error) {
	pods, wasRead := v.pods[name.Namespace]
	if !wasRead {
		return nil, fmt.Errorf("the Pods of namespace %s are not in the dump, or could not be listed", name.Namespace)
	}
	return pods[name.Name], nil
}

// Pods returns the Pods that were read in a namespace ("" for all), sorted by namespace and name. The caller must not modify them.
func (c *Cluster) Pods(namespace string) (pods []*corev1.Pod) {
	for _, podNamespace := range slices.Sorted(maps.Keys(c.pods)) {
		if namespace != "" && podNamespace != namespace {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(c.pods[podNamespace])) {
			pods = append(pods, c.pods[podNamespace][name])
		}
	}
	return pods
}

// AsRegistered returns a copy of the cluster in which the running Pods of adopted leases have LeaseCandidates. The ranking and the duration
// of a hand-off stay the same, so a prediction does not have to model how the coordinator steers an adopted lease.
func (c *Cluster) AsRegistered(now time.Time) *Cluster {
	return c.registered(now, func(_, _ *strategy.Candidate, _ protocol.Request) bool { return false })
}

// AsRegisteredForHandOff is AsRegistered for a prediction of the next hand-off alone. It leaves out another operator's Pods, for which the
// coordinator stops a leader only if a request names them. Once that leader is gone, they may well take over.
func (c *Cluster) AsRegisteredForHandOff(now time.Time) *Cluster {
	return c.registered(now, func(pod, holder *strategy.Candidate, request protocol.Request) bool {
		return pod.Pod.IsUnrelatedTo(holder.Pod) && pod.Name != request.To
	})
}

func (c *Cluster) registered(now time.Time, isLeftOut func(pod, holder *strategy.Candidate, request protocol.Request) bool) *Cluster {
	next := c.With()
	hasLeaseCandidates := map[types.NamespacedName]bool{}
	for _, candidate := range c.candidates {
		hasLeaseCandidates[types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.LeaseName}] = true
	}
	for key, lease := range c.leases {
		adoption, pods := c.adoption(lease)
		if !protocol.Steered(lease) && (adoption.Selector == "" || hasLeaseCandidates[key]) {
			continue
		}
		if hasLeaseCandidates[key] {
			// The coordinator ignores the LeaseCandidates of a lease while the lease is adopted.
			maps.DeleteFunc(next.candidates, func(id strategy.ID, c *strategy.Candidate) bool {
				return id.Namespace == key.Namespace && c.LeaseName == key.Name
			})
		}
		lease = lease.DeepCopy()
		delete(lease.Labels, v1alpha1.SteeredLabel)
		protocol.Notes{v1alpha1.AdoptAnnotation: "", v1alpha1.SelectorAnnotation: ""}.Annotate(lease)
		podCandidates := podcandidate.FromPods(pods, lease.Name, adoption.Container)
		if holders, _ := podcandidate.HolderOf(protocol.HolderOf(lease), podCandidates); len(holders) == 1 {
			holder := holders[0]
			lease.Spec.HolderIdentity = &holder.Name
			request := protocol.RequestOf(lease.Annotations)
			podCandidates = slices.DeleteFunc(podCandidates, func(pod *strategy.Candidate) bool { return isLeftOut(pod, holder, request) })
		}
		for _, pod := range podCandidates {
			if c.PolicyIndex().For(key) != nil {
				pod.Strategy = policy.StrategyOfPods(podCandidates)
			}
			if pod.Pod.Unavailable == "" {
				pod.Namespace = key.Namespace
				pod.Kind = strategy.Ours
				pod.Renewed = now
				next.candidates[pod.ID()] = pod
			}
		}
		next.leases[key] = lease
	}
	return next
}

func (c *Cluster) editPod(e Edit) {
	pods := maps.Clone(c.pods[e.Candidate.Namespace])
	pod := *pods[e.Candidate.Name]
	pod.Annotations = e.of(pod.Annotations)
	pods[pod.Name] = &pod
	c.pods[pod.Namespace] = pods
}
