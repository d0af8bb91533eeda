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
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Coordinator describes how the active coordinator runs, apart from the settings by which it ranks candidates.
type Coordinator struct {
	// Recorded is true if the coordinator has recorded its mode in its lock. WatchesPods and DryRun are valid only in that case.
	Recorded, WatchesPods, DryRun bool
	// Assumed is a human-readable message that says why the settings in use may differ from the coordinator's settings. It is "" if nothing
	// suggests that they differ.
	Assumed string
	// Absent is true if the settings in use are the default ones because no coordinator is active.
	Absent bool
	// NeedsNoLock is true if the user's configuration says that the coordinator runs without leader election.
	NeedsNoLock bool
}

// PodWatch says whether the coordinator watches the Pods of a lease.
type PodWatch uint8

// The values of PodWatch.
const (
	MayWatchPods PodWatch = iota
	WatchesPods
	WatchesNoPods
)

// seesPodsAndNodes reports whether the coordinator is known to watch them. If its lock does not record that, it reports whether
// config/pods is installed.
func (c *Cluster) seesPodsAndNodes() bool {
	if c.Coordinator.Recorded {
		return c.Coordinator.WatchesPods
	}
	return c.hasBinding
}

// mayWatchPods reports false if the coordinator has recorded that it watches neither Pods nor Nodes.
func (c *Cluster) mayWatchPods() bool { return !c.Coordinator.Recorded || c.Coordinator.WatchesPods }

// podWatch finds out whether the coordinator watches the Pods of a lease. It uses the coordinator's lock, or else infers the answer from
// the LeasePolicy's status, the Lease, and the installed binding.
func (c *Cluster) podWatch(key types.NamespacedName) PodWatch {
	leaseStatus := c.statusOf(key)
	lease := c.leases[key]
	switch {
	case !c.mayWatchPods():
		return WatchesNoPods
	case c.Coordinator.Recorded:
		return WatchesPods
	case leaseStatus.Reason == v1alpha1.PolicyPodsNotWatched, leaseStatus.FastFailoverReason == string(podinfo.PodsNotWatched):
		return WatchesNoPods
	case c.hasBinding, leaseStatus.FastFailover, lease != nil && protocol.Steered(lease):
		return WatchesPods
	}
	return MayWatchPods
}

// whyNoPods returns why the coordinator does not know the Pods of an adopted lease, or "" if nothing suggests such a problem.
func (c *Cluster) whyNoPods(key types.NamespacedName) string {
	switch leaseStatus := c.statusOf(key); {
	case leaseStatus.Reason == v1alpha1.PolicyPodsNotWatched && status.OnlyObservedCause(leaseStatus) != "":
		return status.OnlyObservedCause(leaseStatus)
	case c.podWatch(key) == WatchesNoPods && !c.hypothetical:
		return "the coordinator does not watch Pods; install it with config/pods, or with the chart's pods.enabled=true"
	}
	return ""
}

// statusOf returns the lease's entry in the status of its LeasePolicy. It returns the zero value if there is no entry, or if the status is
// for an older generation of the policy.
func (c *Cluster) statusOf(key types.NamespacedName) v1alpha1.LeaseStatus {
	effectivePolicy := c.PolicyIndex().For(key)
	if effectivePolicy == nil {
		return v1alpha1.LeaseStatus{}
	}
	p := c.policies.objects[effectivePolicy.Key]
	i := slices.IndexFunc(p.Status.Leases, func(s v1alpha1.LeaseStatus) bool { return s.Name == key.Name })
	if i < 0 || p.Status.ObservedGeneration != p.Generation {
		return v1alpha1.LeaseStatus{}
	}
	return p.Status.Leases[i]
}

// strategyOnLease returns the strategy that a coordinator used when it last wrote the Lease, or "" if no coordinator has written it.
func strategyOnLease(l *coordinationv1.Lease) coordinationv1.CoordinatedLeaseStrategy {
	if l == nil {
		return ""
	}
	return cmp.Or(ptr.Deref(l.Spec.Strategy, ""), coordinationv1.CoordinatedLeaseStrategy(l.Annotations[v1alpha1.StrategyAnnotation]))
}

// recordedStrategies returns the strategy that the coordinator recorded, for each lease for which the assumed settings give a different
// strategy. The LeasePolicy's status takes precedence, then a strategy that the operator has visibly set, and then the Lease. The Lease
// comes last because it follows a change only while a coordinator manages it.
func (v *View) recordedStrategies() map[types.NamespacedName]coordinationv1.CoordinatedLeaseStrategy {
	strategies := map[types.NamespacedName]coordinationv1.CoordinatedLeaseStrategy{}
	for _, key := range v.Coordinated() {
		explanation := v.Ledger.Explain(key, v.Settings, v.Now)
		recorded := coordinationv1.CoordinatedLeaseStrategy(v.cluster.statusOf(key).Strategy)
		if explanation.Resolved.Strategy.Value == "" && explanation.Strategy != "" && explanation.Decision.Reason != election.ReasonForeignStrategy {
			recorded = cmp.Or(recorded, strategyOnLease(explanation.Lease))
		}
		if recorded != "" && recorded != explanation.Strategy {
			strategies[key] = recorded
		}
	}
	return strategies
}

// statusOfCurrentTerm returns the lease's entry in the LeasePolicy's status. found is true if the entry says whether the current leader has
// fast failover.
func (v *View) statusOfCurrentTerm(explanation *election.Explanation) (leaseStatus v1alpha1.LeaseStatus, found bool) {
	leaseStatus = v.cluster.statusOf(explanation.Key)
	return leaseStatus, leaseStatus.Leader != "" && leaseStatus.Leader == explanation.Leader() && (leaseStatus.FastFailover || leaseStatus.FastFailoverReason != "")
}

// failover returns whether a crash of the leader would be detected from its Pod. It prefers the status that the coordinator wrote to what
// the Pods suggest, because only the coordinator remembers its reasons to distrust a Pod's status during a term.
func (v *View) failover(explanation *election.Explanation) podinfo.Outlook {
	outlook := explanation.Failover
	switch leaseStatus, found := v.statusOfCurrentTerm(explanation); {
	case v.cluster.podWatch(explanation.Key) == WatchesNoPods:
		outlook.NoProof = podinfo.PodsNotWatched
	case v.Coordinator.DryRun:
		outlook.NoProof = podinfo.ObservedOnly
	case !found, outlook.NoProof == podinfo.ObservedOnly, string(outlook.Obstacle()) == leaseStatus.FastFailoverReason:
	case !leaseStatus.FastFailover && outlook.NoProof == "" && len(outlook.Containers) > 1:
		// Both say that a crash is slow, and the Pod says why.
	case leaseStatus.FastFailover:
		// The status does not say whether the proof takes a silence.
		return podinfo.Outlook{Pod: leaseStatus.Pod, Proof: cmp.Or(outlook.Proof, protocol.Proven)}
	default:
		outlook.Pod = cmp.Or(leaseStatus.Pod, outlook.Pod)
		outlook.NoProof = protocol.NoProof(leaseStatus.FastFailoverReason)
	}
	return outlook
}

// FailoverRecorded reports whether explanation.Failover comes from what the coordinator recorded. If so, it is valid even if the Pods were
// not read.
func (v *View) FailoverRecorded(explanation *election.Explanation) bool {
	_, found := v.statusOfCurrentTerm(explanation)
	return found || v.Coordinator.DryRun || v.PodWatch(explanation.Key) == WatchesNoPods
}

// PodWatch says whether the coordinator watches the Pods of the lease.
func (v *View) PodWatch(key types.NamespacedName) PodWatch { return v.cluster.podWatch(key) }

// ProofOfExit returns the proof of death that the coordinator is known to get when the lease's leader exits.
func (v *View) ProofOfExit(key types.NamespacedName) protocol.Proof {
	if outlook := v.Explain(key).Failover; outlook.HasFastFailover() && v.PodWatch(key) == WatchesPods {
		return outlook.Proof
	}
	return protocol.Unproven
}

// StrategyUnknown returns a human-readable message if the coordinator may rank the lease's candidates by a strategy that this program does
// not have. Otherwise it returns "".
func (v *View) StrategyUnknown(key types.NamespacedName) string {
	const remedy = "pass its configuration file with --config"
	switch x := v.Explain(key); {
	case !x.StrategyUnread:
		return ""
	case x.Source == strategy.SourceRecorded:
		return fmt.Sprintf("the coordinator uses strategy %s, whose definition was not read; %s", x.Strategy, remedy)
	default:
		return fmt.Sprintf("the coordinator may have strategy %s, whose definition was not read; %s", x.Strategy, remedy)
	}
}

// NeedsCoordinator reports whether the lease lacks anything while no coordinator is active. What could not be read does not count against
// that.
func (v *View) NeedsCoordinator(key types.NamespacedName) bool {
	x := v.Explain(key)
	return x.Managed() || x.Decision.Reason != election.ReasonPaused && v.PodsUnknown(key) != ""
}

// Assumptions returns a human-readable message for each assumption by which this explanation of a lease may differ from the coordinator's
// own explanation.
func (v *View) Assumptions(explanation *election.Explanation) (assumptions []string) {
	if cause := v.Coordinator.Assumed; cause != "" {
		assumptions = append(assumptions, cause)
		if lastStrategy := strategyOnLease(explanation.Lease); lastStrategy != "" && explanation.Strategy != "" && lastStrategy != explanation.Strategy && v.cluster.statusOf(explanation.Key).Strategy == "" {
			assumptions = append(assumptions, fmt.Sprintf("assuming that strategy %s applies, although the coordinator used %s when it last wrote the Lease", explanation.Strategy, lastStrategy))
		}
	}
	if explanation.Adoption != nil && v.PodWatch(explanation.Key) == MayWatchPods {
		assumptions = append(assumptions, "assuming that the coordinator watches Pods, although it has not marked the Lease as adopted")
	}
	// For a dump, Gaps reports the missing Nodes instead.
	if c := v.cluster; !c.fetched.IsZero() && !c.nodesRead {
		if v.cordonsApply(explanation) {
			assumptions = append(assumptions, "assuming that no candidate's node is cordoned or down: Nodes were not read")
		}
		if v.zonesApply(explanation) {
			assumptions = append(assumptions, "assuming that only a candidate's own label gives it a zone: Nodes were not read")
		}
	}
	return assumptions
}

// cordonsApply reports whether the coordinator is known to move the lease's leader off a cordoned node.
func (v *View) cordonsApply(explanation *election.Explanation) bool {
	return v.PodWatch(explanation.Key) == WatchesPods && len(explanation.Ranking) > 0 && !explanation.Resolved.IgnoreCordons.Value
}

// zonesApply reports whether the coordinator is known to take a candidate's zone from its Node, for a strategy that may rank by zones.
func (v *View) zonesApply(explanation *election.Explanation) bool {
	isCustom := v.Settings.Strategies.Get(explanation.Strategy) != nil && strategy.BuiltInNamed(explanation.Strategy) == nil
	lacksZone := slices.ContainsFunc(explanation.Ranking, func(c election.Standing) bool { return c.Zone == "" })
	return (isCustom || explanation.Traits.DependsOnLoad) && lacksZone && v.PodWatch(explanation.Key) == WatchesPods && v.Settings.ReadsNodes()
}
