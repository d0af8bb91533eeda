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

// Package explain says why the leader of a lease leads and each other candidate does not, as text and JSON. It decides nothing.
package explain

import (
	"math"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Explanation is the wire form of an explanation. Programs read it, so a removal needs an upgrade step.
type Explanation struct {
	// Lease is "namespace/name".
	Lease string `json:"lease"`
	// Strategy is the one that the election uses, and StrategySource is where it was set; "" if there is none.
	Strategy       string          `json:"strategy"`
	StrategySource strategy.Source `json:"strategySource"`
	// FallbackStrategy fills a vacancy while Strategy fails; absent if it does not.
	FallbackStrategy string `json:"fallbackStrategy,omitempty"`
	// KeepsVersionRule says whether a custom strategy was found to put the oldest emulation version first. It is absent for a built-in
	// strategy, and for one whose definition is not known.
	KeepsVersionRule *bool `json:"keepsVersionRule,omitempty"`
	// Policy is the name of the LeasePolicy that counts for the lease, if there is one.
	Policy string `json:"policy,omitempty"`
	// Holder and PreferredHolder are the Lease's; "" if there is none.
	Holder          string `json:"holder"`
	PreferredHolder string `json:"preferredHolder"`
	// RevokedHolder is whose term was ended, while the holder is lease-coordinator.dev/revoked. That leader may keep
	// working until its claim runs out.
	RevokedHolder string `json:"revokedHolder,omitempty"`
	// StoppingUntil is when the holder's work must have stopped; absent unless the holder waits for that.
	StoppingUntil *metav1.Time `json:"stoppingUntil,omitempty"`
	// Selector is set for an adopted lease. Holder is then the name of a Pod, and HolderIdentity is the Lease's.
	Selector       string `json:"selector,omitempty"`
	HolderIdentity string `json:"holderIdentity,omitempty"`
	// Plain is set for a lease that is left to plain election.
	Plain *Plain `json:"plain,omitempty"`
	// ProofOfDeath is set while a coordinated lease has a leader.
	ProofOfDeath *ProofOfDeath `json:"proofOfDeath,omitempty"`
	// Releases lists the releases of a wrapped command that are on trial, or wait after a failure. Their standbys withdraw.
	Releases []Release `json:"releases,omitempty"`
	// Once is set if the last attempt of a command with --once has failed.
	Once *OnceFailure `json:"once,omitempty"`
	// Ranking has the admissible candidates, best first and the holder first among its equals, then the others by name.
	Ranking []Standing `json:"ranking"`
	// Action is what the coordinator does next. Subject is the candidate that the action, or else the reason, is about.
	Action  election.Action `json:"action"`
	Subject string          `json:"subject"`
	// Reason and Sentence say why, for machines and for people.
	Reason   election.Reason `json:"reason"`
	Sentence string          `json:"sentence"`
	// NoCoordinator is set if no coordinator is active. Action, Reason and Sentence then say what one would do.
	NoCoordinator bool `json:"noCoordinator,omitempty"`
	// DryRun is set if the coordinator is known to carry out none of its decisions.
	DryRun bool `json:"dryRun,omitempty"`
	// Assumed says what the explanation assumes in place of what the coordinator knows, and why; "" if nothing.
	Assumed string `json:"assumed,omitempty"`
	// RevisitAt is when the decision may change although nothing happens; null for never.
	RevisitAt *metav1.MicroTime `json:"revisitAt"`
	// Warnings describe values that are ignored.
	Warnings []string `json:"warnings"`
	// Now is the time of the explanation.
	Now metav1.MicroTime `json:"now"`

	claim protocol.Claim
	// strategyIgnored is set if the lease is not led by Strategy.
	strategyIgnored bool
	// ranked is set if the ranking has an order.
	ranked bool
	// asOf says where Now comes from, for people.
	asOf string
	// caveats say what only the coordinator can know, for people.
	caveats []string
}

// Plain describes a lease without candidates.
type Plain struct {
	// Pod and Node are the holder's; "" if they cannot be read.
	Pod  string `json:"pod"`
	Node string `json:"node"`
	// Since is when the holder acquired the lease.
	Since       *metav1.MicroTime `json:"since"`
	Transitions int32             `json:"transitions"`
	// Adopt is the command that puts the lease under a strategy. If it is "", WhyNotAdopt says why.
	Adopt       string `json:"adopt"`
	WhyNotAdopt string `json:"whyNotAdopt,omitempty"`
}

// Standing is what is shown of a candidate.
type Standing struct {
	Name       string         `json:"name"`
	Admissible bool           `json:"admissible"`
	State      election.State `json:"state"`
	// Gone is set if the candidate's process has most likely exited.
	Gone bool `json:"gone,omitempty"`
	// Reason says why the candidate does not lead, or that it does.
	Reason string `json:"reason"`
	// Keys are what the candidate is ranked by, the most important first. If any candidate has a priority, that
	// precedes them.
	Keys []Key `json:"keys"`
	// PriorityUntil is when the candidate's priority ends; absent if it does not.
	PriorityUntil *metav1.MicroTime `json:"priorityUntil,omitempty"`
	// ProbationUntil is when the candidate's probation ends; absent if it is not on probation.
	ProbationUntil *metav1.MicroTime `json:"probationUntil,omitempty"`
}

// Key is one thing that a candidate is ranked by.
type Key struct {
	Name string `json:"name"`
	// Value is a bool, a number or a string.
	Value any `json:"value"`
}

// New returns the wire form of an explanation.
func New(f *election.Explanation, pods PodLookup) *Explanation {
	d := f.Decision
	x := &Explanation{
		Lease: f.Key.String(), Strategy: string(f.Strategy), StrategySource: f.Source,
		Ranking: make([]Standing, 0, len(f.Ranking)),
		Action:  d.Action, Subject: subject(d), Reason: d.Reason, Sentence: d.Sentence(),
		ProofOfDeath: proofOfDeath(f, pods),
		Warnings:     []string{},
		Now:          metav1.NewMicroTime(f.Now.UTC()),
		claim:        f.Claim,
		ranked:       ranked(f),

		strategyIgnored: d.IgnoresStrategy(),
	}
	if f.Lease != nil {
		x.Holder, x.PreferredHolder = ptr.Deref(f.Lease.Spec.HolderIdentity, ""), ptr.Deref(f.Lease.Spec.PreferredHolder, "")
		x.RevokedHolder = revoked(f)
		if until := protocol.WorkStopsBy(f.Lease); !until.IsZero() && f.Leader() != "" {
			x.StoppingUntil = &metav1.Time{Time: until}
		}
		x.Releases = waitingReleases(trial.ReleasesOf(f.Lease.Annotations), x.Holder, f.Now)
		x.Once = onceFailureOf(f.Lease)
	}
	x.FallbackStrategy = string(f.Fallback)
	if f.Defined != nil && strategy.BuiltInNamed(f.Strategy) == nil {
		x.KeepsVersionRule = new(f.Defined.Traits().KeepsVersionRule)
	}
	if p := f.Resolved.Policy; p != nil {
		x.Policy = p.Key.Name
	}
	if f.Adoption != nil {
		x.Selector, x.HolderIdentity = f.Adoption.Selector, f.Identity
	}
	if !d.RevisitAt.IsZero() {
		t := metav1.NewMicroTime(d.RevisitAt.UTC())
		x.RevisitAt = &t
	}
	prioritized := false
	for _, c := range f.Ranking {
		prioritized = prioritized || c.Priority > 0
	}
	why := newWhy(f)
	for i := range f.Ranking {
		c := &f.Ranking[i]
		standing := Standing{
			Name: c.Name, Admissible: c.Inadmissible == "", State: c.State, Gone: f.Gone(c) && c.Name != d.Candidate, Reason: why.of(i), Keys: keysOf(c, prioritized),
		}
		if c.Priority > 0 && !c.PriorityUntil.IsZero() {
			until := metav1.NewMicroTime(c.PriorityUntil.UTC())
			standing.PriorityUntil = &until
		}
		if why.onProbation(i) {
			standing.ProbationUntil = new(metav1.NewMicroTime(c.HeldOffUntil.UTC()))
		}
		x.Ranking = append(x.Ranking, standing)
	}
	why.leaderFirst(x.Ranking)
	x.Warnings = append(x.Warnings, strategy.Messages(f.Warnings)...)
	if d.StrategyFailure != "" {
		x.Warnings = append(x.Warnings, d.StrategyFailure)
	}
	if d.Conflict != "" {
		x.Warnings = append(x.Warnings, d.ConflictWarning().Why())
	}
	for _, c := range f.Ranking {
		for _, w := range c.Warnings {
			x.Warnings = append(x.Warnings, "candidate "+c.Name+": "+w.Message)
		}
	}
	return x
}

func subject(d election.Decision) string {
	if d.Action == election.Ping {
		return strings.Join(d.Pings, ", ")
	}
	return d.Candidate
}

const priorityKey = "priority"

// keysOf returns what the candidate is ranked by. An inadmissible one is not ranked.
func keysOf(c *election.Standing, prioritized bool) []Key {
	keys := make([]Key, 0, len(c.Keys)+1)
	if c.Inadmissible != "" {
		return keys
	}
	if prioritized {
		keys = append(keys, Key{Name: priorityKey, Value: int64(c.Priority)})
	}
	for _, k := range c.Keys {
		keys = append(keys, Key{Name: k.Name, Value: wireValue(k)})
	}
	return keys
}

// wireValue keeps values that JSON has a type for, and turns others into strings.
func wireValue(k strategy.Key) any {
	switch v := k.Value.(type) {
	case strategy.Bool, strategy.Int, strategy.Uint, strategy.String:
		return v
	case strategy.Float:
		if !math.IsNaN(float64(v)) && !math.IsInf(float64(v), 0) {
			return v
		}
	}
	return k.Text()
}

// ranked reports whether the candidates could be ranked: not if they disagree about the strategy, or if it is unknown.
func ranked(x *election.Explanation) bool {
	switch x.Decision.Reason {
	case election.ReasonForeignStrategy:
		return false
	case election.ReasonExcluded:
		return true
	}
	return x.Decision.Strategy != ""
}

// revoked returns whose term was ended, while the lease is revoked; "" if it is not, or if that is unknown.
func revoked(x *election.Explanation) string {
	if x.Lease == nil || ptr.Deref(x.Lease.Spec.HolderIdentity, "") != v1alpha1.RevokedHolder {
		return ""
	}
	return x.Lease.Annotations[v1alpha1.RevokedHolderAnnotation]
}

// ReasonPodsNotRead stands for the coordinator's decision about an adopted lease whose Pods could not be read.
const ReasonPodsNotRead election.Reason = "PodsNotRead"

// ReasonStrategyNotRead stands for the coordinator's decision by a custom strategy whose definition could not be read.
const ReasonStrategyNotRead election.Reason = "StrategyNotRead"

// NoCoordinator is the reason why there is no proof of death while no coordinator is active.
const NoCoordinator protocol.NoProof = "NoCoordinator"

// WithoutCoordinator takes back what the explanation promises of a coordinator.
func (x *Explanation) WithoutCoordinator() {
	if x.NoCoordinator = true; x.ProofOfDeath != nil && x.ProofOfDeath.Available {
		x.ProofOfDeath = &ProofOfDeath{Reason: NoCoordinator, Sentence: "no fast failover, since no coordinator is active"}
	}
}

// Of explains the coordinator's decision about a lease.
func Of(v *snapshot.View, key types.NamespacedName) *Explanation {
	f, pods := v.Explain(key), v.Pod
	if v.FailoverRecorded(f) {
		pods = nil
	}
	x := New(f, pods)
	x.asOf = v.AsOf
	if p := x.ProofOfDeath; p != nil && p.Available && v.PodWatch(key) == snapshot.MayWatchPods {
		p.Sentence += ", if the coordinator runs with --watch-pods"
	}
	if p := x.ProofOfDeath; p != nil && p.Available && f.StrategyUnread && f.Source != strategy.SourceRecorded && !v.FailoverRecorded(f) {
		p.Sentence += ", if the coordinator has the strategy"
	}
	if unseen := v.MissingTopologyWarning(key); unseen != "" {
		x.Warnings = append(x.Warnings, unseen)
	}
	if f.Decision.Reason != election.ReasonNoCandidates {
		x.caveats = v.Assumptions(f)
		x.Assumed = strings.Join(x.caveats, "; ")
	}
	if x.DryRun = v.Coordinator.DryRun; x.DryRun {
		x.caveats = append(x.caveats, "the coordinator runs with --dry-run, so it decides but changes nothing")
	}
	if why := v.StrategyUnknown(key); why != "" {
		x.Reason, x.Action, x.Sentence, x.strategyIgnored = ReasonStrategyNotRead, election.None, "unknown: "+why, false
	}
	if why := v.PodsUnknown(key); why != "" {
		x.Reason, x.Action, x.Sentence = ReasonPodsNotRead, election.None, "unknown: "+why
	}
	leader := f.Leading()
	for i := range f.Ranking {
		if c := &f.Ranking[i]; leader != nil && c.HeldOffUntil.After(f.Now) && c.Outranks(leader) {
			x.caveats = append(x.caveats, "the end of the probation of "+c.Name+" is an estimate: it counts from the candidate's last restart, which only the coordinator sees")
		}
	}
	return x
}
