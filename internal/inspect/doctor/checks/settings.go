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

package checks

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var (
	configurationRefused = &Outcome{
		ID: "configuration-refused", Severity: Warning,
		When:   "The coordinator's configuration file has changed, and the coordinator has refused it.",
		Impact: "The previous configuration stays in effect, but a replica that restarts will exit with this error.",
		Remedy: "Correct the file, or the Helm values under `config`. `coordinator check-config FILE` prints every error.",
	}
	configurationAwaitsRestart = &Outcome{
		ID: "configuration-awaits-restart", Severity: Note,
		When:   "A setting has changed in the configuration file that the coordinator reads only when it starts.",
		Impact: "The previous value stays in effect.",
		Remedy: "Restart the coordinator's Pods.",
	}
	strategyFailing = &Outcome{
		ID: "strategy-failing", Severity: Warning,
		When:   "A `prefer` expression of a custom strategy fails, and no live candidate is left that the strategy can rank, or none of the oldest version if the strategy keeps the version rule.",
		Impact: "The strategy's preference has no effect. A healthy leader stays, and the next strategy in order of precedence fills a vacancy.",
		Remedy: "Correct the expression. Read a label that may be missing as `candidate.labels[?'key'].orValue('')`.",
	}
	strategyWithoutLease = &Outcome{
		ID: "strategy-without-lease", Severity: Warning,
		When:   "A `--lease-strategy` names a Lease that does not exist.",
		Impact: "It has no effect until such a Lease exists.",
		Remedy: "Unless the controller has yet to start, compare the name with `kubectl get leases -A`, and correct or remove the setting.",
	}
	strategyPatternUnused = &Outcome{
		ID: "strategy-pattern-unused", Severity: Note,
		When:   "The pattern of a `--lease-strategy` matches no Lease. Or it covers every Lease of its namespaces, as `team-*/*` does, and none of them is coordinated.",
		Impact: "It has no effect until it matches a coordinated lease.",
		Remedy: "None needed if such leases are still to come. Otherwise compare the pattern with `kubectl get leases -A`.",
	}
	strategyOutsideNamespaces = &Outcome{
		ID: "strategy-outside-namespaces", Severity: Warning,
		When:   "A `--lease-strategy` matches only leases outside the coordinator's namespaces.",
		Impact: "It has no effect. No coordinator chooses the leader of this lease.",
		Remedy: "Add NAMESPACE to `--namespaces` (Helm value `config.namespaces`), or remove the setting.",
	}
	strategyOfPlainElection = &Outcome{
		ID: "strategy-of-plain-election", Severity: Warning,
		When:   "A `--lease-strategy` matches only Leases that are not adopted and have no candidates.",
		Impact: "It has no effect. The replicas elect their leader themselves.",
		Remedy: "Adopt the lease: `kubectl lease-coordinator adopt NAMESPACE/NAME`.",
	}
	strategyOverridden = &Outcome{
		ID: "strategy-overridden", Severity: Note,
		When:   "For every lease that a `--lease-strategy` matches, another one takes precedence.",
		Impact: "It has no effect.",
		Remedy: "Remove one of them. " + manual + "reference/configuration.md#precedence has the order.",
	}
	adoptionLeaseNotFound = &Outcome{
		ID: "adoption-lease-not-found", Severity: Warning,
		When:   "An entry of `adoptedLeases` names a Lease that does not exist, although a Pod that it selects is running.",
		Impact: "If the name is misspelt, the lease that was meant is not adopted.",
		Remedy: "Compare the entry with the output of `kubectl -n NAMESPACE get leases`. If the name is right, check that the controller's leader election is on.",
	}
	adoptionUnused = &Outcome{
		ID: "adoption-unused", Severity: Note,
		When:   "An entry of `adoptedLeases` names a Lease that does not exist, and no Pod that it selects is known to run.",
		Impact: "It has no effect until the Lease exists.",
		Remedy: "None needed if the controller has yet to start. Otherwise compare the entry with the output of `kubectl -n NAMESPACE get leases`.",
	}
	policyOverridden = &Outcome{
		ID: "lease-policy-overridden", Severity: Note,
		When:   "A LeasePolicy adopts its lease, but one of the coordinator's own settings takes precedence over one of its fields.",
		Impact: "That field has no effect.",
		Remedy: "None needed if that is meant. Otherwise remove the coordinator's setting.",
	}
)

// checkConfiguration reports where the active coordinators do not do what their configuration says.
func (x *examination) checkConfiguration(f *findings) {
	for _, file := range x.Files {
		switch about := (Lock{Key: file.Lock}).about(); {
		case file.Refusal != "":
			f.add(configurationRefused, about, file.Refusal)
		case len(file.AwaitingRestart) > 0:
			f.add(configurationAwaitsRestart, about, "not in effect yet: "+few(file.AwaitingRestart))
		}
	}
}

func checkStrategies(x *examination, f *findings) {
	for override, source := range x.Settings.Overrides.All {
		if x.knowsLeasesOf(override.Namespace) {
			x.checkOverride(override, source, f)
		}
	}
	eachContest((*examination).checkStrategy)(x, f)
}

// knowsLeasesOf reports whether the Leases and candidates of a namespace were read. "" stands for all namespaces.
func (x *examination) knowsLeasesOf(namespace string) bool {
	return x.unread() == "" && (x.Leases.Only == "" || x.Leases.Only == namespace)
}

// overrideMatches are the elections that an override matches.
type overrideMatches struct {
	// coordinated includes a lease whose workload is scaled to zero.
	coordinated []types.NamespacedName
	// plain are not adopted, and have no candidates.
	plain []types.NamespacedName
	// outside are in a namespace that no coordinator handles.
	outside []types.NamespacedName
}

func (x *examination) matchesOf(override strategy.Override) (matches overrideMatches) {
	add := func(list *[]types.NamespacedName, key types.NamespacedName) {
		if len(x.Namespaces) > 0 && !slices.Contains(x.Namespaces, key.Namespace) {
			list = &matches.outside
		}
		if override.Matches(key.Namespace, key.Name) {
			*list = append(*list, key)
		}
	}
	isCoordinated := map[types.NamespacedName]bool{}
	for _, c := range slices.Concat(x.contests, x.deserted) {
		isCoordinated[c.key] = true
		add(&matches.coordinated, c.key)
	}
	for _, l := range x.Leases.List {
		if key := (types.NamespacedName{Namespace: l.Namespace, Name: l.Name}); !isCoordinated[key] && protocol.IsElection(l) {
			add(&matches.plain, key)
		}
	}
	return matches
}

// checkOverride reports an override that sets the strategy of no lease.
func (x *examination) checkOverride(override strategy.Override, source strategy.Source, f *findings) {
	matches := x.matchesOf(override)
	applies := func(key types.NamespacedName) bool {
		winner, _, _ := x.Settings.Overrides.For(key.Namespace, key.Name)
		return winner.Strategy == override.Strategy
	}
	// A default for whole namespaces does not say that each of their Leases is meant to be coordinated.
	isDefault := override.Lease == "*"
	isName := strategy.Pattern(override.Namespace).IsName() && strategy.Pattern(override.Lease).IsName()
	switch setting := describeOverride(override, source); {
	case slices.ContainsFunc(matches.coordinated, applies):
	case len(matches.coordinated) > 0:
		winner, from, _ := x.Settings.Overrides.For(matches.coordinated[0].Namespace, matches.coordinated[0].Name)
		f.add(strategyOverridden, cluster, describeOverride(winner, from)+" takes precedence over "+setting)
	case len(matches.plain) > 0 && !isDefault:
		for _, key := range matches.plain {
			f.add(strategyOfPlainElection, object{"Lease", key.Namespace, key.Name}, "it uses plain election, so "+setting+" has no effect")
		}
	case len(matches.outside) > 0 && !isDefault:
		for _, key := range matches.outside {
			f.add(strategyOutsideNamespaces, object{"Lease", key.Namespace, key.Name}, "no coordinator handles its namespace, so "+setting+" has no effect")
		}
	case isName:
		f.add(strategyWithoutLease, cluster, setting+" matches no Lease in the coordinator's namespaces")
	case len(matches.outside) > 0:
		f.add(strategyPatternUnused, cluster, setting+" matches no coordinated lease; no coordinator handles the namespace of Lease "+matches.outside[0].String())
	default:
		f.add(strategyPatternUnused, cluster, setting+" matches no coordinated lease")
	}
}

func describeOverride(override strategy.Override, source strategy.Source) string {
	if source == strategy.SourceFlag {
		return "--lease-strategy=" + override.String()
	}
	return "the entry " + override.String() + " of leaseStrategies"
}

// configuredAdoption is an entry of adoptedLeases.
type configuredAdoption struct {
	lease types.NamespacedName
	pods  protocol.PodSelection
}

func (a configuredAdoption) podNamespace() string { return cmp.Or(a.pods.Namespace, a.lease.Namespace) }

// adoptionsWithoutLease returns the entries of adoptedLeases whose Lease is known not to exist, in order.
func (x *examination) adoptionsWithoutLease() (adoptions []configuredAdoption) {
	missing := maps.Clone(x.Settings.Adopted)
	for _, l := range x.Leases.List {
		delete(missing, types.NamespacedName{Namespace: l.Namespace, Name: l.Name})
	}
	for _, key := range slices.SortedFunc(maps.Keys(missing), ledger.CompareKeys) {
		if x.knowsLeasesOf(key.Namespace) {
			adoptions = append(adoptions, configuredAdoption{lease: key, pods: missing[key]})
		}
	}
	return adoptions
}

// checkAdoptionWithoutLease warns only if the controller runs, since one file may serve clusters that do not all have that controller.
func (x *examination) checkAdoptionWithoutLease(adoption configuredAdoption, f *findings) {
	const message = "adoptedLeases names it, but it does not exist"
	about := object{"Lease", adoption.lease.Namespace, adoption.lease.Name}
	selector, err := protocol.ParseSelector(adoption.pods.Selector)
	for _, pod := range cmp.Or(x.Workloads[adoption.podNamespace()], &leadership.Workloads{}).Pods {
		isUp := !podinfo.HasLeft(pod) && !podinfo.HasFailingContainer(pod) && !leadership.IsInTransition(pod, x.Settings.ElectionDuration, x.Now) && len(pod.Status.ContainerStatuses) > 0
		if isUp && err == nil && selector.Matches(labels.Set(pod.Labels)) {
			f.add(adoptionLeaseNotFound, about, message+", although the selected Pod "+pod.Name+" runs")
			return
		}
	}
	f.add(adoptionUnused, about, message)
}
