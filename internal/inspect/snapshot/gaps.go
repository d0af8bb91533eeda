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

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// DumpCommand prints all kinds that decide an election. kubectl fails as a whole on a kind that is not served, so the native
// LeaseCandidates are not named by their group: "leasecandidates" means them where they are served, and this project's elsewhere. The
// category lease-coordinator has all of this project's kinds. The bindings show whether the coordinator sees cordons.
const DumpCommand = "kubectl get " + dumpKinds + dumpCommandSuffix

// DumpExample is DumpCommand for a command's help, whose lines are short. It writes dump.yaml.
const DumpExample = "  kinds=" + dumpKinds + "\n  kubectl get $kinds" + dumpCommandSuffix + " >dump.yaml"

const dumpKinds, dumpCommandSuffix = "leases,leasecandidates,lease-coordinator,pods,nodes", ",validatingadmissionpolicybindings -A -o yaml"

// gapChecks each return what a dump evidently lacks for a lease, and what follows; "" if it lacks nothing of that kind.
var gapChecks = []func(*View, *election.Explanation) string{candidatesGap, policyGap, podsGap, nodesGap, bindingGap}

// Gaps says, for people, what a dump evidently lacks for these leases. settings are those that the user has passed.
func (v *View) Gaps(keys []types.NamespacedName, settings *policy.Settings) (gaps []string) {
	leasesByGap := map[string][]types.NamespacedName{}
	for _, key := range keys {
		explanation := v.Explain(key)
		if explanation.Lease == nil {
			continue
		}
		if settings.Adopted[key].Selector != "" {
			explanation.Resolved.Pods.Source = strategy.SourceConfigFile
		}
		for _, check := range gapChecks {
			gap := check(v, explanation)
			if gap == "" {
				continue
			}
			if leasesByGap[gap] = append(leasesByGap[gap], key); len(leasesByGap[gap]) == 1 {
				gaps = append(gaps, gap)
			}
		}
	}
	for i, gap := range gaps {
		subject := "lease " + leasesByGap[gap][0].String()
		if otherCount := len(leasesByGap[gap]) - 1; otherCount > 0 {
			subject += fmt.Sprintf(" and %d more", otherCount)
		}
		gaps[i] = subject + ": " + gap
	}
	if len(v.cluster.leases) == 0 && len(keys) > 0 {
		gaps = append(gaps, "the dump has no Leases, so all leases look vacant")
	}
	return gaps
}

func candidatesGap(_ *View, explanation *election.Explanation) string {
	if explanation.Adoption == nil && len(explanation.Ranking) == 0 && protocol.Read(explanation.Lease).Coordinated && protocol.HeldBy(explanation.Lease) != "" {
		return "a coordinator has chosen its leader, but the dump has none of its LeaseCandidates"
	}
	return ""
}

func policyGap(_ *View, explanation *election.Explanation) string {
	const remedy = "; if the coordinator's own settings apply to it, pass them with --config"
	recordedStrategy := strategyOnLease(explanation.Lease)
	switch {
	case explanation.Resolved.Policy != nil:
		return ""
	case explanation.Source == strategy.SourceCandidates && explanation.Strategy != "" && recordedStrategy != "" && recordedStrategy != explanation.Strategy:
		return fmt.Sprintf("the coordinator last used strategy %s, but the dump has no LeasePolicy for it, so it is ranked by %s here%s", recordedStrategy, explanation.Strategy, remedy)
	case explanation.Resolved.Pods.Source == strategy.SourceCoordinator && explanation.Lease.Annotations[v1alpha1.AdoptAnnotation] == "":
		return "it is adopted, but the dump has no LeasePolicy for it, so the result may be wrong" + remedy
	}
	return ""
}

func podsGap(v *View, explanation *election.Explanation) string {
	adoption := explanation.Adoption
	if adoption == nil || adoption.Selector == "" || protocol.HeldBy(explanation.Lease) == "" || len(v.pods[cmp.Or(adoption.Namespace, explanation.Key.Namespace)]) > 0 {
		return ""
	}
	return "it is adopted, but the dump has none of its Pods"
}

func nodesGap(v *View, explanation *election.Explanation) string {
	// Only a coordinator that watches Pods steers a lease, and it watches Nodes, too.
	seesCordons := v.PodWatch(explanation.Key) == WatchesPods
	if seesCordons && len(v.cluster.nodes) == 0 && len(explanation.Ranking) > 0 && !explanation.Resolved.IgnoreCordons.Value {
		return "the dump has no Nodes, so cordons are not taken into account"
	}
	return ""
}

func bindingGap(v *View, explanation *election.Explanation) string {
	isOnCordonedNode := func(c election.Standing) bool {
		node := v.cluster.nodes[c.Node]
		return node != nil && podcandidate.NodeOf(node, v.Settings.CordonTaints).Cordoned
	}
	if !v.cluster.hasBinding && !v.Coordinator.Recorded && !explanation.Resolved.IgnoreCordons.Value && slices.ContainsFunc(explanation.Ranking, isOnCordonedNode) {
		return fmt.Sprintf("a candidate is on a cordoned node, which is not taken into account, since the dump has no ValidatingAdmissionPolicyBinding %s", protocol.SteeringPolicy)
	}
	return ""
}
