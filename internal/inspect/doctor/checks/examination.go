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
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// examination has the facts, and conclusions that several checks share.
type examination struct {
	*Facts
	gate gate
	// inTree and own are the states of the two locks.
	inTree, own lockState
	// contests are the leases that have candidates or are adopted, by name.
	contests []contest
	// deserted are the leases that once had candidates, and that nobody renews. A candidate that is stopped deletes its LeaseCandidate.
	deserted []contest
}

// contest is a lease with its candidates.
type contest struct {
	key types.NamespacedName
	// lease is as the API server has it, stamps included; nil for none.
	lease *coordinationv1.Lease
	// candidates are its LeaseCandidates, or else its Pods. podsUnknown says why those could not be read.
	candidates  []Candidate
	podsUnknown string
	// strategyUnread and missingTopology are what View.StrategyUnknown and MissingTopologyWarning return.
	strategyUnread, missingTopology string
	// holderPod is the Pod that leads an adopted lease; nil if there is none.
	holderPod *corev1.Pod
	// pods are the selected ones, and fit says whether they lack the holder.
	pods        []*corev1.Pod
	fit         stale.Verdict
	explanation *election.Explanation
	verdict     leadership.Verdict
	// claim is the claim on the lease, by the API server's clock.
	claim protocol.Claim
	// appointee holds the lease and has not taken it up; "" if there is none.
	appointee string
	excluded  bool
	standings []election.Standing
	strategy  coordinationv1.CoordinatedLeaseStrategy
	// stop is why the candidates cannot be ranked; "" if they can.
	stop     election.Reason
	warnings []strategy.Warning
	// decision is what a coordinator would do, judging by the objects, and strangers are the candidates that ask for an unknown
	// strategy.
	decision  election.Decision
	strangers []election.Stranger
	// leader and skew are what Explanation.Leading and Skew return.
	leader *election.Standing
	skew   string
}

// about returns the lease as the object of a finding.
func (c *contest) about() object { return object{"Lease", c.key.Namespace, c.key.Name} }

func newExamination(f *Facts) *examination {
	x := &examination{Facts: f}
	x.gate = x.whichGate()
	x.inTree, x.own = f.InTreeLock.state(f.Now), f.OwnLock.state(f.Now)
	x.contests, x.deserted = x.contest()
	return x
}

// gate is whether kube-apiservers keep the fields of a Lease.
type gate int

const (
	gateUnknown gate = iota
	gateOff
	gateOn
	gateMixed
)

func (x *examination) whichGate() gate {
	found := gateUnknown
	for _, a := range x.Answers {
		if a.FieldsUnknown != "" {
			continue
		}
		this := gateOff
		if a.FieldsKept {
			this = gateOn
		}
		if found != gateUnknown && found != this {
			return gateMixed
		}
		found = this
	}
	return found
}

// fieldsShown reports whether some Lease has the fields, so that the gate was on when it was written.
func (x *examination) fieldsShown() bool {
	return slices.ContainsFunc(x.Leases.List, func(l *coordinationv1.Lease) bool { return l.Spec.Strategy != nil || l.Spec.PreferredHolder != nil })
}

// fieldsKept reports whether leases are to be read by their fields, as far as that is known.
func (x *examination) fieldsKept() bool {
	return x.gate == gateOn || x.gate == gateMixed || x.gate == gateUnknown && x.fieldsShown()
}

// holding is the kind of holder that a coordinators' lock has.
type holding int

const (
	heldByNobody holding = iota
	heldByCoordinator
	heldByOther
)

// lockState is what a Lock tells about its holder.
type lockState struct {
	unknown string
	holding holding
	holder  string
	// alive is set if the holder renews, and found says who holds the lock and how it was judged.
	alive bool
	found string
}

func (l Lock) state(now time.Time) lockState {
	s := lockState{unknown: l.Unknown, found: "nobody holds the lock"}
	if l.Unknown != "" || l.Lease == nil {
		return s
	}
	observed, _ := election.FromStamps(leaseByServerClock(l.Lease), nil, now)
	claim := observed.Claim
	if s.holder = claim.Holder; s.holder == "" {
		return s
	}
	s.holding = heldByOther
	if strings.HasPrefix(s.holder, v1alpha1.CoordinatorIdentityPrefix) {
		s.holding = heldByCoordinator
	}
	var how string
	age := now.Sub(claim.Seen)
	switch {
	case l.Renewed:
		s.alive, how = true, "seen to renew"
	case l.Watched >= claim.Duration:
		how = "did not renew while it was watched for " + seconds(l.Watched)
	case now.Before(claim.End()):
		s.alive, how = true, "renewed "+seconds(age)+" ago according to its timestamp"
	default:
		how = "last renewed " + seconds(age) + " ago according to its timestamp, with a duration of " + seconds(claim.Duration)
	}
	s.found = s.holder + " " + how
	return s
}

// contest asks the election about each coordinated lease, with all stamps converted to the API server's clock.
func (x *examination) contest() (contests, deserted []contest) {
	if x.View == nil {
		return nil, nil
	}
	registered := map[types.NamespacedName][]Candidate{}
	var clockedCandidates []*strategy.Candidate
	for _, c := range slices.SortedFunc(slices.Values(x.Candidates.List), func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Resource, b.Resource))
	}) {
		key := types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName}
		registered[key], clockedCandidates = append(registered[key], c), append(clockedCandidates, c.byServerClock())
	}
	leases := map[types.NamespacedName]*coordinationv1.Lease{}
	var clockedLeases []*coordinationv1.Lease
	for _, l := range append([]*coordinationv1.Lease{x.InTreeLock.Lease, x.OwnLock.Lease}, x.Leases.List...) {
		if l != nil {
			key := types.NamespacedName{Namespace: l.Namespace, Name: l.Name}
			leases[key], clockedLeases = l, append(clockedLeases, leaseByServerClock(l, registered[key]...))
		}
	}
	view := x.View(clockedLeases, clockedCandidates, x.fieldsKept(), x.Settings, x.Now)
	coordinated := map[types.NamespacedName]bool{}
	for _, key := range view.Coordinated() {
		coordinated[key] = true
		contests = append(contests, x.judge(view, key, leases[key], registered[key]))
	}
	for _, l := range x.Leases.List {
		key := types.NamespacedName{Namespace: l.Namespace, Name: l.Name}
		if !coordinated[key] && leadership.WasCoordinated(l) && !x.renews(l) {
			deserted = append(deserted, x.judge(view, key, l, nil))
		}
	}
	return contests, deserted
}

func (x *examination) judge(view View, key types.NamespacedName, l *coordinationv1.Lease, registered []Candidate) contest {
	s, explanation := view.Snapshot(key), view.Explain(key)
	c := contest{
		key: key, lease: l, candidates: registered, explanation: explanation, podsUnknown: view.PodsUnknown(key),
		strategyUnread: view.StrategyUnknown(key), missingTopology: view.MissingTopologyWarning(key),
		claim: explanation.Claim, warnings: explanation.Warnings,
		leader: explanation.Leading(), skew: explanation.Skew(), decision: explanation.Decision, strangers: explanation.Strangers,
		excluded: explanation.Decision.Reason == election.ReasonExcluded,
		// One process may have an object of each kind, under one name.
		standings: slices.DeleteFunc(slices.Clone(explanation.Ranking), func(s election.Standing) bool { return s.Superseded }),
	}
	c.verdict = leadership.Of(explanation, x.Workloads[explanation.PodNamespace()])
	evidence := view.EvidenceOf(explanation)
	c.pods, c.fit = evidence.Selected, stale.Judge(explanation, evidence)
	if a := s.Observed.Appointment; a != nil {
		c.appointee = a.Holder
	}
	if c.explanation.IsAdopted() && c.leader != nil {
		// It is a candidate, so it has been read.
		c.holderPod, _ = view.Pod(types.NamespacedName{Namespace: c.leader.Namespace, Name: c.leader.Name})
	}
	_, c.strategy, c.stop = election.Rank(s)
	for _, standing := range c.standings {
		if c.explanation.IsAdopted() {
			c.candidates = append(c.candidates, Candidate{Candidate: standing.Candidate.Candidate, Resource: "pods"})
		}
	}
	return c
}

// allCandidates returns the LeaseCandidates, and each Pod of an adopted lease once.
func (x *examination) allCandidates() []Candidate {
	all, seen := slices.Clone(x.Candidates.List), map[object]bool{}
	for i := range x.contests {
		for _, c := range x.contests[i].candidates {
			if c.Pod != nil && !seen[c.about()] {
				all, seen[c.about()] = append(all, c), true
			}
		}
	}
	return all
}

// plural and seconds are short for what most findings need.
var plural, seconds = protocol.Plural, protocol.Seconds
