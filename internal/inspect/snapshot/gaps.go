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

// DumpCommand is the shell command that prints all kinds that affect an election. kubectl fails entirely if one kind is not served, so
// "leasecandidates" has no API group: it selects the native kind where that is served, and this project's kind elsewhere. The category
// lease-coordinator selects all of this project's kinds. The bindings show whether the coordinator watches for cordoned nodes.
const DumpCommand = "(" + getSurroundings + "; echo ---; " + getElections + " " + withManagedFields + ")"

// DumpExample is DumpCommand split into short lines for a command's help text. It redirects the output to dump.yaml.
const DumpExample = "  (" + getSurroundings + "; echo ---\n   " + getElections + " \\\n     " + withManagedFields + ") >dump.yaml"

const (
	getSurroundings = "kubectl get pods,nodes,validatingadmissionpolicybindings -A -o yaml"
	getElections    = "kubectl get leases,leasecandidates,lease-coordinator -A -o yaml"
	// Only those of Leases and LeasePolicies are read. They would more than double the size of Pods.
	withManagedFields = "--show-managed-fields"
)

// gapChecks each look for one kind of object that a dump evidently lacks for a lease. Each returns a message with the consequence, or "" if
// nothing is missing.
var gapChecks = []func(*View, *election.Explanation) string{candidatesGap, policyGap, podsGap, nodesGap, bindingGap}

// Gaps returns human-readable messages about the objects that a dump evidently lacks for these leases. settings are the coordinator
// settings that the user passed.
func (v *View) Gaps(keys []types.NamespacedName, settings *policy.Settings) (gaps []string) {
	leasesByGap := map[string][]string{}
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
			leasesByGap[gap] = append(leasesByGap[gap], key.String())
			if len(leasesByGap[gap]) == 1 {
				gaps = append(gaps, gap)
			}
		}
	}
	for i, gap := range gaps {
		gaps[i] = "lease " + protocol.JoinFirst(leasesByGap[gap], ", ", 1) + ": " + gap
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
	switch {
	case len(v.cluster.nodes) > 0:
	case v.cordonsApply(explanation):
		return "the dump has no Nodes, so cordons are not taken into account"
	case v.zonesApply(explanation):
		return "the dump has no Nodes, so their zones are not taken into account"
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
