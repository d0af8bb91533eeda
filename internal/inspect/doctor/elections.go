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

package doctor

import (
	"context"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// readElections reads the LeasePolicies, Pods and Nodes as list and explain do. Call it after readLeases.
func (g *gatherer) readElections(ctx context.Context) {
	f := g.facts
	var candidates []*strategy.Candidate
	for _, candidate := range f.Candidates.List {
		candidates = append(candidates, candidate.Candidate)
	}
	c := snapshot.NewCluster().WithElections(f.Leases.List, candidates)
	if err := c.FetchSurroundings(ctx, g.api, g.Namespace); err != nil {
		f.LeasePolicies.Unknown = why(err)
	}
	g.readStrayHolders(ctx, c)
	f.LeasePolicies.List = c.Policies("")
	f.View = ViewOf(c)
	g.readHistories(ctx)
}

// readStrayHolders looks for the Pods of holders that the selector of their lease misses.
func (g *gatherer) readStrayHolders(ctx context.Context, c *snapshot.Cluster) {
	for _, l := range g.facts.Leases.List {
		if protocol.Steered(l) && protocol.SelectionOf(l).Namespace == "" && protocol.HeldBy(l) != "" && c.HolderPod(l) == nil {
			// Without its Pod, the holder is merely reported as not matched.
			_ = c.FetchHolderPod(ctx, g.api.Core, l)
		}
	}
}

// readHistories reads the LeaseHistories. A cluster need not have that kind.
func (g *gatherer) readHistories(ctx context.Context) {
	h := &g.facts.Histories
	resource := v1alpha1.SchemeGroupVersion.WithResource("leasehistories")
	if served, _ := g.api.Discovery().Resource(ctx, resource.GroupResource()); served == nil {
		return
	}
	h.Terms = map[types.NamespacedName][]v1alpha1.LeaseTerm{}
	of := g.api.Dynamic.Resource(resource)
	_, h.Unknown = listAll(ctx, metav1.ListOptions{}, as(func(history *v1alpha1.LeaseHistory) {
		h.Terms[types.NamespacedName{Namespace: history.Namespace, Name: history.Name}] = history.Status.Terms
	}), of.List, g.Namespace, of.Namespace(g.Namespace).List)
}

// ViewOf returns checks.Facts.View for a cluster.
func ViewOf(c *snapshot.Cluster) checks.ViewFunc {
	return func(leases []*coordinationv1.Lease, candidates []*strategy.Candidate, fieldsKept bool, settings *policy.Settings, now time.Time) checks.View {
		clocked := c.WithElections(leases, candidates)
		clocked.SetFieldsKept(fieldsKept)
		return clocked.At(now, settings)
	}
}

// readCandidatePods looks for the Pods of the registered candidates whose lease nobody renews.
// Call it after readLeases.
func (g *gatherer) readCandidatePods(ctx context.Context) {
	renewed := map[types.NamespacedName]bool{}
	for _, l := range g.facts.Leases.List {
		renewed[types.NamespacedName{Namespace: l.Namespace, Name: l.Name}] = checks.Renews(l, g.api.Clock.Now())
	}
	hosts := map[string][]string{}
	unknown := map[string]string{}
	for i := range g.facts.Candidates.List {
		c := &g.facts.Candidates.List[i]
		if renewed[types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName}] {
			continue
		}
		if _, read := unknown[c.Namespace]; !read {
			unknown[c.Namespace] = ""
			if _, err := discovery.List(ctx, metav1.ListOptions{}, func(pod *corev1.Pod) {
				if !checks.HasLeft(pod) {
					hosts[pod.Namespace] = append(hosts[pod.Namespace], podinfo.HostsOf(pod)...)
				}
			}, g.api.Core.Pods(c.Namespace).List); err != nil {
				unknown[c.Namespace] = why(err)
			}
		}
		c.PodUnknown = unknown[c.Namespace]
		c.HasPod = slices.ContainsFunc(hosts[c.Namespace], func(host string) bool { return podinfo.NamesHost(c.Name, host) })
	}
}
