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
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// fetchHolderPodIn reads the Pods of one namespace that HolderPod chooses from. Most identities begin with the name of a Pod or node, so it
// tries those two field selectors before it lists the whole namespace.
func (c *Cluster) fetchHolderPodIn(ctx context.Context, api corev1client.PodsGetter, l *coordinationv1.Lease, namespace string) error {
	host := podinfo.HostPart(protocol.HolderOf(l))
	for _, selector := range []fields.Selector{fields.OneTermEqualSelector(metav1.ObjectNameField, host), fields.OneTermEqualSelector("spec.nodeName", host), fields.Everything()} {
		if host == "" || slices.Contains(c.searched, namespace) || c.HolderPod(l) != nil {
			return nil
		}
		if err := c.FetchPods(ctx, api, namespace, metav1.ListOptions{FieldSelector: selector.String()}); err != nil {
			return err
		}
	}
	c.searched = append(c.searched, namespace)
	return nil
}

// holderNamespaces returns where the holder's Pod is expected: with the Pods that an adoption selects, or else with the Lease.
func (c *Cluster) holderNamespaces(l *coordinationv1.Lease) []string {
	return slices.Compact([]string{cmp.Or(c.selectionOf(l).Namespace, l.Namespace), l.Namespace})
}

// HolderPod returns the Pod of a holder that uses plain election, whether or not an adoption selects it. The Pod is in the Lease's namespace,
// or in that of the adoption's Pods. HolderPod returns nil if the Pod is not known.
func (c *Cluster) HolderPod(l *coordinationv1.Lease) *corev1.Pod {
	host := podinfo.HostPart(protocol.HolderOf(l))
	for _, namespace := range c.holderNamespaces(l) {
		if pod := c.pods[namespace][host]; pod != nil {
			return pod
		}
		if pods, _ := podinfo.EvidentHolders(l, protocol.HolderOf(l), c.PodsNamedBy(protocol.HolderOf(l), namespace)); len(pods) == 1 {
			return pods[0]
		}
	}
	return nil
}

// PolicyOf returns the stored LeasePolicy that applies to a lease, or nil. The caller must not modify it.
func (c *Cluster) PolicyOf(x *election.Explanation) *v1alpha1.LeasePolicy {
	if x.Resolved.Policy == nil {
		return nil
	}
	return c.Policy(x.Resolved.Policy.Key)
}

// EvidenceOf returns what stale.Judge needs to know about a lease. It has a Pod outside the selector only after FetchHolderPods.
func (v *View) EvidenceOf(x *election.Explanation) stale.Evidence {
	if x.Adoption == nil || x.Adoption.Selector == "" {
		return stale.Evidence{}
	}
	evidence := stale.Evidence{Policy: v.cluster.PolicyOf(x)}
	if stale.NeedsHolderPod(x) {
		evidence.Holder = v.cluster.HolderPod(x.Lease)
	}
	if x.Leading() == nil {
		evidence.UnselectedLeader = v.pods[x.Key.Namespace][podinfo.HostPart(x.Leader())]
	}
	for _, standing := range x.Ranking {
		if pod := v.pods[standing.Namespace][standing.Name]; pod != nil && !standing.Superseded {
			evidence.Selected = append(evidence.Selected, pod)
		}
	}
	return evidence
}

// StaleAdoption returns the lease's adoption if stale.Judge finds that it no longer fits, and otherwise nil.
func (v *View) StaleAdoption(x *election.Explanation) *stale.Adoption {
	return stale.Judge(x, v.EvidenceOf(x)).Stale
}
