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
	"errors"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// readLeasePolicies adds the LeasePolicies to the cluster, if that kind is served. It lists them once awaitTurn has returned.
func (g *gatherer) readLeasePolicies(ctx context.Context, cluster *snapshot.Cluster, awaitTurn func()) {
	served, err := snapshot.ServesPolicies(ctx, g.api.Discovery())
	if served {
		awaitTurn()
		err = cluster.FetchPolicies(ctx, g.api.Dynamic, g.Namespace)
	}
	policies := &g.facts.LeasePolicies
	policies.List = cluster.Policies("")
	switch unusable := cluster.Unusable(); {
	case errors.Is(err, snapshot.ErrPoliciesForbidden):
		policies.Unknown = err.Error()
	case err != nil:
		g.recordFailure(checks.PartLeasePolicies, err)
		policies.Unknown = why(err)
	case len(unusable) > 0:
		policies.Unknown = unusable[0]
	}
}

// readElections reads the Pods and Nodes in the same way as the commands list and explain, and then what explains a lease without a
// leader. Call it after readLeases and readLeasePolicies.
func (g *gatherer) readElections(ctx context.Context, withPolicies *snapshot.Cluster) {
	facts := g.facts
	var candidates []*strategy.Candidate
	for _, candidate := range facts.Candidates.List {
		candidates = append(candidates, candidate.Candidate)
	}
	cluster := withPolicies.WithElections(facts.Leases.List, candidates)
	cluster.Coordinator = g.Coordinator
	if g.DefaultSettings && facts.Leases.Only != "" {
		cluster.Coordinator.Assumed = "the coordinator's own Lease could not be read"
	}
	limited, cancel := withShareOfTime(ctx, 0.75)
	defer cancel()
	cluster.FetchSurroundings(limited, g.api)
	facts.View = ViewOf(cluster)
	inDoubt := facts.NamespacesInDoubt()
	fanout.All(func() { g.readUnmatchedHolderPods(ctx, cluster) }, func() { g.readWorkloads(ctx, inDoubt) })
	for _, failure := range cluster.Failures() {
		g.recordFailureIn(failure.Namespace, checks.PartSurroundings, failure.Err)
	}
}

// readUnmatchedHolderPods reads the Pod of each adopted lease's holder that the lease's selector does not match. If that is forbidden,
// doctor merely reports that the selector does not match the holder.
func (g *gatherer) readUnmatchedHolderPods(ctx context.Context, cluster *snapshot.Cluster) {
	var unmatched []*coordinationv1.Lease
	for _, l := range g.facts.Leases.List {
		if protocol.Steered(l) && protocol.HeldBy(l) != "" && cluster.HolderPod(l) == nil {
			unmatched = append(unmatched, l)
		}
	}
	cluster.FetchHolderPods(ctx, g.api.Core, unmatched)
}

var historyResource = v1alpha1.SchemeGroupVersion.WithResource("leasehistories")

// readHistories reads the LeaseHistories, if that kind is served. It lists them once awaitTurn has returned.
func (g *gatherer) readHistories(ctx context.Context, awaitTurn func()) {
	histories := &g.facts.Histories
	if served, err := g.api.Discovery().Resource(ctx, historyResource.GroupResource()); served == nil {
		g.recordFailure(checks.PartHistories, err)
		histories.Unknown = why(unanswered(err))
		return
	}
	awaitTurn()
	listed, _, err := discovery.CollectIn(ctx, metav1.ListOptions{}, discovery.Reach{Namespace: g.Namespace}, listersOf(g.api, historyResource), typed[v1alpha1.LeaseHistory])
	g.recordFailure(checks.PartHistories, err)
	histories.Unknown = why(err)
	histories.Terms = map[types.NamespacedName][]v1alpha1.LeaseTerm{}
	for _, history := range listed {
		histories.Terms[types.NamespacedName{Namespace: history.Namespace, Name: history.Name}] = history.Status.Terms
	}
}

// ViewOf returns the function for checks.Facts.View, backed by the cluster's LeasePolicies, Pods and Nodes.
func ViewOf(cluster *snapshot.Cluster) checks.ViewFunc {
	return func(leases []*coordinationv1.Lease, candidates []*strategy.Candidate, fieldsKept bool, settings *policy.Settings, now time.Time) checks.View {
		withServerTimes := cluster.WithElections(leases, candidates)
		withServerTimes.SetFieldsKept(fieldsKept)
		return withServerTimes.At(now, settings)
	}
}
