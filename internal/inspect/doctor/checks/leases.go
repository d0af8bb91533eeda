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
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// longClaim is a lease duration that makes failovers long.
const longClaim = 5 * time.Minute

var (
	candidateUnreadable = &Outcome{
		ID: "candidate-unreadable", Severity: Error,
		When:   "A LeaseCandidate has values that cannot be parsed, or does not name a lease.",
		Impact: "The coordinator ignores this LeaseCandidate. Other candidates are not affected.",
		Remedy: "Delete it: `kubectl -n NAMESPACE delete RESOURCE NAME`. If the candidate's process is still running, the process creates a new LeaseCandidate.",
	}

	leaseExcluded = &Outcome{
		ID: "lease-excluded", Severity: Warning,
		When:   "Candidates compete for a Lease that is never coordinated: one in kube-node-lease, or a coordinator's lock.",
		Impact: "None of these candidates ever becomes the leader.",
		Remedy: "Give the candidates a lease of their own.",
	}
	leaseNameInvalid = &Outcome{
		ID: "lease-name-invalid", Severity: Error,
		When:   "The candidates' spec.leaseName is not a lower-case DNS subdomain of at most 253 characters.",
		Impact: "The API server refuses the Lease, so no candidate ever leads.",
		Remedy: "Correct the lease's name in the candidates' configuration. Then delete their LeaseCandidates, because spec.leaseName cannot be changed: `kubectl -n NAMESPACE delete RESOURCE NAMES`.",
	}

	strategyConflict = &Outcome{
		ID: "strategy-conflict", Severity: Warning,
		When:   "The candidates with the highest binary version choose the strategy, but they ask for different strategies.",
		Impact: "The lease keeps its strategy until they agree. If the coordinator has none of their strategies, it appoints no leader.",
		Remedy: "None needed while a rollout changes the strategy. Otherwise configure the same strategy for all candidates of that version. Until then, override their choice: `kubectl -n NAMESPACE annotate lease NAME lease-coordinator.dev/strategy-override=STRATEGY`. The coordinator's flag `--lease-strategy` also overrides it.",
	}
	strategyForeign = &Outcome{
		ID: "strategy-foreign", Severity: Warning,
		When:   "The candidates ask for a strategy that is unknown to this coordinator, or is turned off.",
		Impact: "The coordinator does not coordinate the lease, and assumes that another program implements that strategy.",
		Remedy: "If the strategy's name is misspelled, correct it in the candidates' configuration. If the strategy is turned off, enable it with `--strategies` (Helm value `config.strategies`). If the strategy is defined in the coordinator's configuration file, pass that file to doctor with `--config`.",
	}
	strategyWithoutPlacement = &Outcome{
		ID: "strategy-without-placement", Severity: Warning,
		When:   "A custom strategy would rank a candidate differently by its node or zone, but the coordinator does not know where the candidate runs.",
		Impact: "That part of the strategy has no effect.",
		Remedy: "Run the coordinator with `--watch-pods` and without `--ignore-cordons`; a LeasePolicy can have `ignoreCordons: true` instead. Or give each candidate the label `topology.kubernetes.io/zone`.",
	}
	strategyIgnored = &Outcome{
		ID: "strategy-ignored", Severity: Warning,
		When:   "An operator has set a strategy for the lease, but kube-apiserver's built-in coordinator handles that lease.",
		Impact: "The strategy has no effect. The built-in coordinator always uses OldestEmulationVersion.",
		Remedy: "Start lease-coordinator with `--in-tree=replace` (Helm value `config.inTree=replace`), or remove the setting.",
	}
	strategyUnknown = &Outcome{
		ID: "strategy-unknown", Severity: Warning,
		When:   "One candidate asks for a strategy that this coordinator does not know, while other candidates ask for a known strategy.",
		Impact: "The candidates with the highest binary version choose the strategy. If any of them asks for a known strategy, that strategy applies. If none of them does, the coordinator stops coordinating the lease.",
		Remedy: "Correct the strategy's name in the configuration of SUBJECT. Do not edit the LeaseCandidate by hand, because the candidate's process will overwrite your change.",
	}

	leaseShared = &Outcome{
		ID: "lease-shared", Severity: Warning,
		When:   "Two workloads seem to compete for one lease, by the candidates' labels app.kubernetes.io/name and app.kubernetes.io/instance, or else by their programs, Pod names or owners.",
		Impact: "Only one of the two workloads has a leader. The other workload does no work for as long as both run.",
		Remedy: "If both workloads use this Lease, give each its own lease name. If the lease is adopted, and one of them does not use it, narrow the selector instead. If they are two parts of one workload, give both the same labels app.kubernetes.io/name and app.kubernetes.io/instance.",
	}

	holderUncoordinated = &Outcome{
		ID: "holder-uncoordinated", Severity: Warning,
		When:   "A lease has candidates, but its current holder is not one of them.",
		Impact: "The holder is an instance that uses plain leader election. The candidates must wait until that instance stops renewing the Lease.",
		Remedy: "Turn on coordinated leader election for that instance, or stop it. During a migration, nothing needs to be done. Delete the LeaseCandidates only once the feature gate is off on every node, so that no replica registers any more. A replica that still does cannot lead for up to five minutes, unless you restart it. `kubectl lease-coordinator adopt --all -n NAMESPACE --dry-run` prints the command that deletes them.",
	}

	timingNone = &Outcome{
		ID: "timing-no-duration", Severity: Note,
		When:   "The Lease has a holder, but lacks leaseDurationSeconds or renewTime.",
		Impact: "The coordinator treats the Lease as held for 15 s, counted from when it first sees this holder.",
		Remedy: "Make the holder write leaseDurationSeconds and renewTime.",
	}
	timingShort = &Outcome{
		ID: "timing-short", Severity: Warning,
		When:   "The holder's lease duration is at most `--election-duration`.",
		Impact: "The lease may expire while the coordinator is still waiting for candidates to answer. Failovers then take longer than necessary. Also, a single slow request can cost the leader its lease.",
		Remedy: "Lengthen the candidates' lease duration (15 s is usual). Alternatively, shorten `--election-duration` (Helm value `config.election.electionDuration`), but keep it slightly above the time that the slowest candidate needs to answer.",
	}
	timingLong = &Outcome{
		ID: "timing-long", Severity: Note,
		When:   "The holder's lease duration is longer than five minutes.",
		Impact: "When a leader crashes, nobody leads for that long.",
		Remedy: "If the long lease duration is not intended, shorten it in the candidates' configuration.",
	}
	timingTakeUp = &Outcome{
		ID: "timing-take-up", Severity: Warning,
		When:   "`--take-up-timeout` is less than a third of the lease duration.",
		Impact: "A candidate that polls the Lease may notice too late that it was chosen. The coordinator then chooses another candidate.",
		Remedy: "Remove `--take-up-timeout` (Helm value `config.election.takeUpTimeout`): the default follows the candidates' timings.",
	}

	leaseAnnotation = &Outcome{
		ID: "lease-annotation-invalid", Severity: Warning,
		When:   "A Lease has a lease-coordinator.dev annotation or label whose value is invalid, or whose name is not supported on Leases.",
		Impact: "The coordinator ignores that annotation or label.",
		Remedy: "If you have set it, correct it: `kubectl -n NAMESPACE edit lease NAME`." + leaveToLaterRelease,
	}
)

var leaseChecks = []Check{
	{ID: "elections", Question: "Which leases are coordinated, and could all their candidates be read?", Outcomes: []*Outcome{candidateUnreadable}, needs: elections, run: checkElections},
	{ID: "lease-names", Question: "Can the coordinator manage the Lease that each candidate names in `spec.leaseName`?", Outcomes: []*Outcome{leaseExcluded, leaseNameInvalid}, needs: elections, run: eachContest((*examination).checkName)},
	{ID: "leaders", Question: "Does every coordinated lease have a leader, and a possible successor?", Outcomes: []*Outcome{leaseNobody, leaseVacant, leaseMoved, heldOff, workloadsNotRead}, needs: electionsAnd(PartWorkloads), run: checkLeaders},
	{ID: "strategies", Question: "Do a lease's candidates ask for one known strategy, and does an operator's choice take effect? An entry of `leaseStrategies` counts as a `--lease-strategy`.", Outcomes: []*Outcome{strategyConflict, strategyForeign, strategyUnknown, strategyIgnored, strategyFailing, strategyWithoutPlacement, strategyWithoutLease, strategyPatternUnused, strategyOutsideNamespaces, strategyOfPlainElection, strategyOverridden}, needs: elections, run: checkStrategies},
	{ID: "shared-leases", Question: "Do all candidates of a lease belong to the same workload?", Outcomes: []*Outcome{leaseShared}, needs: elections, run: eachContest((*examination).checkShared)},
	{ID: "holders", Question: "Is the holder of a lease one of its candidates?", Outcomes: []*Outcome{holderUncoordinated}, needs: elections, run: eachContest((*examination).checkHolder)},
	{ID: "timing", Question: "Does each lease's duration suit the coordinator's timeouts? No Lease states the renew deadline and the retry period.", Outcomes: []*Outcome{timingNone, timingShort, timingLong, timingTakeUp}, needs: elections, run: eachContest((*examination).checkTiming)},
	{ID: "lease-annotations", Question: "Are the annotations of lease-coordinator.dev on Leases valid?", Outcomes: []*Outcome{leaseAnnotation}, needs: elections, run: eachContest((*examination).checkLeaseAnnotations)},
}

// unread returns why leases and candidates could not be read; "" if they could.
func (x *examination) unread() string {
	if x.Candidates.Unknown != "" {
		return x.Candidates.Unknown
	}
	return x.Leases.Unknown
}

func checkElections(x *examination, f *findings) {
	if why := x.unread(); why != "" {
		f.unchecked(cluster, why)
		return
	}
	for _, u := range x.Candidates.Unreadable {
		f.add(candidateUnreadable, object{"LeaseCandidate", u.Namespace, u.Name}, "cannot be read", values{"RESOURCE": u.Resource})
	}
	found := plural(len(x.contests), "lease") + " with " + plural(len(x.allCandidates()), "candidate")
	if where := cmp.Or(x.Leases.Only, x.Candidates.Only); where != "" {
		f.unchecked(cluster, fmt.Sprintf("you may only read namespace %q, which has %s", where, found))
		return
	}
	f.fine(found)
}

// eachContest returns a check of all leases that have candidates.
func eachContest(check func(*examination, *contest, *findings)) func(*examination, *findings) {
	return func(x *examination, f *findings) {
		if why := x.unread(); why != "" {
			f.unchecked(cluster, why)
			return
		}
		for i := range x.contests {
			check(x, &x.contests[i], f)
		}
		if len(f.list) == 0 {
			f.fine(plural(len(x.contests), "lease"))
		}
	}
}

func (x *examination) checkName(c *contest, f *findings) {
	if faults := validation.IsDNS1123Subdomain(c.key.Name); len(faults) > 0 {
		by := names(c.candidates)
		f.add(leaseNameInvalid, c.about(), fmt.Sprintf("named by %s: %s", few(by), strings.Join(faults, "; ")),
			values{"NAMES": strings.Join(by, " "), "RESOURCE": c.candidates[0].Resource})
		return
	}
	if !c.excluded {
		return
	}
	why := "a coordinator's lock"
	if c.key.Namespace == corev1.NamespaceNodeLease {
		why = "a node's Lease"
	}
	f.add(leaseExcluded, c.about(), fmt.Sprintf("%s, named by %s", why, few(names(c.candidates))))
}

// coordinable reports whether the lease can be coordinated at all.
func (c *contest) coordinable() bool {
	return !c.excluded && len(validation.IsDNS1123Subdomain(c.key.Name)) == 0
}

func names(candidates []Candidate) []string {
	var list []string
	for _, c := range candidates {
		list = append(list, c.Name)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func (x *examination) checkStrategy(c *contest, f *findings) {
	if !c.coordinable() {
		return
	}
	for _, stranger := range c.strangers {
		f.add(strategyUnknown, c.about(), stranger.Name+" "+stranger.Warning, values{"SUBJECT": stranger.Name})
	}
	if c.decision.StrategyFailure != "" {
		f.add(strategyFailing, c.about(), c.decision.StrategyFailure)
	}
	if c.missingTopology != "" {
		f.add(strategyWithoutPlacement, c.about(), c.missingTopology)
	}
	if c.decision.IgnoresStrategy() {
		f.add(strategyIgnored, c.about(), c.decision.Why())
	}
	switch {
	case c.decision.Conflict != "", c.stop == election.ReasonStrategyConflict:
		asked := map[string][]Candidate{}
		for _, candidate := range c.candidates {
			asked[string(candidate.Strategy)] = append(asked[string(candidate.Strategy)], candidate)
		}
		var parts []string
		for _, s := range slices.Sorted(maps.Keys(asked)) {
			parts = append(parts, fmt.Sprintf("%s: %s", few(names(asked[s])), s))
		}
		f.add(strategyConflict, c.about(), strings.Join(parts, "; "))
	case c.strategyUnread != "":
		f.unchecked(c.about(), c.strategyUnread)
	case c.stop == election.ReasonForeignStrategy:
		f.add(strategyForeign, c.about(), fmt.Sprintf("unknown strategy %q; the known ones are %s", c.strategy, few(strategyNames(x.Settings))))
	}
}

func strategyNames(s *policy.Settings) []string {
	var list []string
	for _, name := range s.Strategies.Names() {
		list = append(list, string(name))
	}
	return list
}

func (x *examination) checkShared(c *contest, f *findings) {
	if !c.coordinable() {
		return
	}
	// The remains of a former workload compete with nobody.
	present := slices.DeleteFunc(slices.Clone(c.candidates), func(candidate Candidate) bool {
		return !c.explanation.IsAdopted() && x.Now.Sub(candidate.byServerClock().Renewed) > x.Settings.CandidateTTL
	})
	by := workloads(present)
	if c.fit.Mismatch == stale.HeldByOtherWorkload {
		by = c.fit.Workloads.Problem()
	}
	if by != "" {
		f.add(leaseShared, c.about(), by)
	}
}

// workloads describes why candidates seem to belong to several workloads; "" if they do not.
//
// Labels are set on purpose, and
// settle the question where all candidates have them. Next come the programs that registered the candidates, by the names
// that they give themselves. Last come the Deployments in names like "<deployment>-<hash>-<pod>_<id>"; if the name of one
// starts with the other's, it is taken for a canary.
func workloads(candidates []Candidate) string {
	const name, instance = "app.kubernetes.io/name", "app.kubernetes.io/instance"
	labelled := map[string][]Candidate{}
	programs := map[string][]Candidate{}
	deployments := map[string][]Candidate{}
	for _, c := range candidates {
		if c.Labels[name] != "" {
			text := c.Labels[name]
			if i := c.Labels[instance]; i != "" {
				text += " (instance " + i + ")"
			}
			labelled[text] = append(labelled[text], c)
		}
		if program, _ := writer(c.Managed, "spec", "leaseName"); program != "" && program != libraryProgram {
			programs[program] = append(programs[program], c)
		}
		if m := leadership.PodOfDeployment.FindStringSubmatch(leadership.PodOfIdentity(c.Name)); m != nil {
			deployments[m[1]] = append(deployments[m[1]], c)
		}
	}
	all := func(of map[string][]Candidate) bool {
		n := 0
		//ordered: only counted
		for _, list := range of {
			n += len(list)
		}
		return n == len(candidates)
	}
	tell := func(of map[string][]Candidate, by string) string {
		var parts []string
		for _, key := range slices.Sorted(maps.Keys(of)) {
			parts = append(parts, fmt.Sprintf("%s: %s", key, few(names(of[key]))))
		}
		return by + " " + strings.Join(parts, "; ")
	}
	switch {
	case all(labelled):
		if len(labelled) > 1 {
			return tell(labelled, "by label")
		}
		return ""
	case len(labelled) > 1:
		return tell(labelled, "by label, where set:")
	case all(programs) && len(programs) > 1:
		return tell(programs, "by program")
	case all(deployments) && len(deployments) > 1:
		keys := slices.Sorted(maps.Keys(deployments))
		for _, key := range keys[1:] {
			if !strings.HasPrefix(key, keys[0]) {
				return tell(deployments, "by the names of Pods")
			}
		}
	}
	return ""
}

// libraryProgram is what pkg/candidate calls itself in every program, so it does not tell workloads apart.
const libraryProgram = "lease-coordinator-candidate"

func (x *examination) checkHolder(c *contest, f *findings) {
	holder := c.claim.Holder
	// The check of adoptions reports a holder that matches no Pod.
	if !c.coordinable() || c.explanation.IsAdopted() || holder == "" || holder == v1alpha1.RevokedHolder || !x.Now.Before(c.claim.End()) {
		return
	}
	if x.gatesChanging() {
		// Replicas with and without the gate share the Lease until the last node is done.
		return
	}
	// A candidate's LeaseCandidate may go with its Pod, before its claim expires.
	change, noted := protocol.LastChange(c.lease)
	wasAppointed := noted && change.Term == 0
	if wasAppointed || !x.renews(c.lease) || len(c.candidates) == 0 || slices.Contains(names(c.candidates), holder) {
		return
	}
	f.add(holderUncoordinated, c.about(), fmt.Sprintf("held by %s, which is not among %s; unless renewed, its claim expires at %s",
		holder, few(names(c.candidates)), c.claim.End().UTC().Format(time.RFC3339)))
}

func (x *examination) checkTiming(c *contest, f *findings) {
	if !c.coordinable() || c.claim.Holder == "" || c.claim.Holder == v1alpha1.RevokedHolder {
		return
	}
	spec := c.lease.Spec
	if spec.RenewTime == nil || spec.LeaseDurationSeconds == nil || *spec.LeaseDurationSeconds <= 0 {
		f.add(timingNone, c.about(), c.claim.Holder+" states no duration, or never renewed")
		return
	}
	d := c.explanation.HolderDuration
	if d == 0 {
		// An appointment states the take-up limit, not the holder's duration.
		return
	}
	if d <= x.Settings.ElectionDuration {
		f.add(timingShort, c.about(), fmt.Sprintf("%s holds it for %s at a time, with an election duration of %s", c.claim.Holder, seconds(d), seconds(x.Settings.ElectionDuration)))
	}
	if d > longClaim {
		f.add(timingLong, c.about(), fmt.Sprintf("%s holds it for %s at a time", c.claim.Holder, seconds(d)))
	}
	if t := x.Settings.TakeUpTimeout; t > 0 && t < d/3 {
		f.add(timingTakeUp, c.about(), fmt.Sprintf("--take-up-timeout is %s, a third of the lease duration is %s", seconds(t), seconds(d/3)))
	}
}

func (x *examination) checkLeaseAnnotations(c *contest, f *findings) {
	for _, warning := range c.warnings {
		// A later release may know the name.
		if !warning.UnknownName {
			f.add(leaseAnnotation, c.about(), warning.Message)
		}
	}
}

const leaveToLaterRelease = " Otherwise leave it, since a later release of lease-coordinator may have written it."
