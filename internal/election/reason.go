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

package election

import (
	"cmp"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Reason says, for machines, why a decision is what it is.
type Reason string

// Reasons of decisions. The Action chooses the write. The reason is what the write records about the last term, and later rules and the
// plugin compare it, so a reason is part of the behaviour. What each means is in one table: see reasons.
const (
	ReasonExcluded              Reason = "Excluded"
	ReasonNoCandidates          Reason = "NoCandidates"
	ReasonNoAdmissibleCandidate Reason = "NoAdmissibleCandidate"
	ReasonStrategyKept          Reason = "StrategyKept"
	ReasonStrategyConflict      Reason = "StrategyConflict"
	ReasonForeignStrategy       Reason = "ForeignStrategy"
	ReasonPaused                Reason = "Paused"
	ReasonInTree                Reason = "InTree"
	ReasonHolderNotCoordinated  Reason = "HolderNotCoordinated"
	ReasonAwaitingConfiguration Reason = "AwaitingConfiguration"

	ReasonOptimal            Reason = "Optimal"
	ReasonBetterCandidate    Reason = "BetterCandidate"
	ReasonBetterPinged       Reason = "BetterPinged"
	ReasonPreemptionNever    Reason = "PreemptionNever"
	ReasonMinTerm            Reason = "MinTerm"
	ReasonHoldOff            Reason = "HoldOff"
	ReasonAwaitingRenewals   Reason = "AwaitingRenewals"
	ReasonAwaitingCordons    Reason = "AwaitingCordons"
	ReasonAnnouncedStop      Reason = "AnnouncedStop"
	ReasonAwaitingReadiness  Reason = "AwaitingReadiness"
	ReasonProbation          Reason = "Probation"
	ReasonEndOfTerm          Reason = "EndOfTerm"
	ReasonPreferredGone      Reason = "PreferredGone"
	ReasonCandidateTTL       Reason = "CandidateTTL"
	ReasonCandidateDead      Reason = "CandidateDead"
	ReasonCandidateSucceeded Reason = "CandidateSucceeded"
	ReasonCandidateJoined    Reason = "CandidateJoined"

	ReasonNoLease        Reason = "NoLease"
	ReasonReleased       Reason = "Released"
	ReasonExpired        Reason = "Expired"
	ReasonTermEnded      Reason = "TermEnded"
	ReasonNotTakenUp     Reason = "NotTakenUp"
	ReasonAppointeeGone  Reason = "AppointeeGone"
	ReasonExpiring       Reason = "Expiring"
	ReasonAwaitingTakeUp Reason = "AwaitingTakeUp"
	ReasonAwaitingAcks   Reason = "AwaitingAcks"
	ReasonNobodyAlive    Reason = "NobodyAlive"
	ReasonLeaseDeleted   Reason = "LeaseDeleted"
	ReasonContested      Reason = "Contested"
	ReasonOverwritten    Reason = "Overwritten"
	ReasonUnseenClaim    Reason = "UnseenClaim"

	ReasonRequestOver    Reason = "RequestOver"
	ReasonRequestLapsed  Reason = "RequestLapsed"
	ReasonRequestRefused Reason = "RequestRefused"

	ReasonReserved            Reason = "Reserved"
	ReasonAcquired            Reason = "Acquired"
	ReasonAwaitingAcquisition Reason = "AwaitingAcquisition"
	ReasonAwaitingExit        Reason = "AwaitingExit"
	ReasonUnsteerable         Reason = "Unsteerable"
	ReasonUnadopted           Reason = "Unadopted"
	ReasonHolderExited        Reason = "HolderExited"
)

// reason describes a Reason.
type reason struct {
	Reason
	// rule is the number of its rule in docs/contributing/rules.md.
	rule int
	// meaning is for the documentation, phrase for the sentences of decisions.
	meaning string
	phrase  func(Decision) string
	// blocks reports whether the lease is left alone for a reason that an operator should hear of; nil for never.
	blocks func(Decision) bool
}

// reasons are all there are, in the order of docs/reference/monitoring.md.
var reasons = []reason{
	{Reason: ReasonExcluded, rule: 1,
		meaning: "the coordinator never manages this Lease, for example because it is a node's Lease",
		phrase:  func(Decision) string { return "this lease is never coordinated" }},
	{Reason: ReasonNoCandidates, rule: 1,
		meaning: "the lease has no candidates",
		phrase:  func(Decision) string { return "this lease has no candidates" }},
	{Reason: ReasonNoAdmissibleCandidate, rule: 2, blocks: always,
		meaning: "the lease has candidates, but none of them is allowed to lead",
		phrase:  func(d Decision) string { return "no candidate may lead (" + d.Detail + ")" }},
	{Reason: ReasonStrategyConflict, rule: 3, blocks: always,
		meaning: "the candidates with the highest binary version choose the strategy, but they ask for different strategies",
		phrase: func(d Decision) string {
			return "the candidates of the highest binary version ask for different strategies (" + d.Detail + ")"
		}},
	{Reason: ReasonStrategyKept, rule: 3,
		meaning: "the candidates ask for different strategies, so the lease keeps the one that it has. The coordinator checks that they are all alive",
		phrase: func(d Decision) string {
			return "the lease keeps its strategy while the candidates ask for different ones (" + d.Detail + ")"
		}},
	// Unless all ask for it, somebody may have mistyped a name.
	{Reason: ReasonForeignStrategy, rule: 24, blocks: withDetail,
		meaning: "the candidates ask for a strategy that this coordinator does not know",
		phrase:  Decision.whyForeign},
	{Reason: ReasonPaused, rule: 1, blocks: always,
		meaning: "an operator has paused coordination of the lease",
		phrase: func(Decision) string {
			return "this lease is paused until its annotation " + v1alpha1.PausedAnnotation + " is removed"
		}},
	{Reason: ReasonInTree, rule: 25, blocks: Decision.IgnoresStrategy,
		meaning: "kube-apiserver's built-in coordinator handles this lease",
		phrase: func(d Decision) string {
			const cause = "the in-tree coordinator is active and coordinates this lease"
			if d.Detail == "" {
				return cause
			}
			return cause + ", so " + d.Detail
		}},
	{Reason: ReasonHolderNotCoordinated, rule: 5, blocks: always,
		meaning: "the holder is not a registered candidate, so the coordinator leaves it alone until it stops renewing the Lease",
		phrase: func(d Decision) string {
			return "leader " + d.Holder + " is not a candidate and is left alone until it stops renewing"
		}},

	{Reason: ReasonAwaitingConfiguration, rule: 30, blocks: always,
		meaning: "the coordinator has not yet listed all LeasePolicies, Nodes or Pods. Until it has, it only fills vacancies",
		phrase: func(d Decision) string {
			return "the coordinator has not listed " + cmp.Or(d.Detail, "everything") + " yet, so it only fills vacancies"
		}},
	{Reason: ReasonOptimal, rule: 6,
		meaning: "no live candidate ranks above the holder",
		phrase:  Decision.whyOptimal},
	{Reason: ReasonBetterCandidate, rule: 7,
		meaning: "another candidate ranks above the current or newly appointed leader",
		phrase:  Decision.whyBetter},
	{Reason: ReasonBetterPinged, rule: 7,
		meaning: "a candidate that ranks above the holder was pinged and may still answer",
		phrase:  Decision.whyPinged},
	{Reason: ReasonPreemptionNever, rule: 7,
		meaning: "a better candidate is available, but the lease's setting `preemption: never` forbids replacing a healthy leader",
		phrase:  func(d Decision) string { return d.kept("the lease forbids preemption") }},
	{Reason: ReasonMinTerm, rule: 7,
		meaning: "a better candidate must wait until the current leader has led for the minimum time (`--min-term`)",
		phrase:  Decision.whyKept},
	{Reason: ReasonHoldOff, rule: 23,
		meaning: "a better candidate must wait: it failed recently, the leader ignored a request to step down, or a hand-off holds the leader in place",
		phrase:  Decision.whyKept},
	{Reason: ReasonAwaitingRenewals, rule: 7,
		meaning: "a better candidate must wait until a few renewals have shown how long the leader needs to stop",
		phrase:  Decision.whyKept},
	{Reason: ReasonAwaitingCordons, rule: 27,
		meaning: "the leader's node was cordoned, and the coordinator waits briefly in case more nodes follow",
		phrase:  Decision.whyKept},
	{Reason: ReasonAnnouncedStop, rule: 27,
		meaning: "a node's kube-apiserver or guard Pod has announced its stop, or the node is back after one",
		phrase:  func(d Decision) string { return d.Detail }},
	{Reason: ReasonAwaitingReadiness, rule: 23,
		meaning: "a better candidate's Pod is not ready, so the leader stays for now",
		phrase:  Decision.whyKept},
	{Reason: ReasonProbation, rule: 23,
		meaning: "a better candidate failed recently, and must stay alive for a while before it may take over. The coordinator pings it during that time",
		phrase:  func(d Decision) string { return d.Detail }},
	{Reason: ReasonEndOfTerm, rule: 8,
		meaning: "the leader was told to step down, and the coordinator is waiting for it to release the lease or let it expire",
		phrase: func(d Decision) string {
			return "the term of " + d.Holder + " ends in favour of " + d.Candidate + " when " + cmp.Or(d.Detail, "its claim expires")
		}},
	{Reason: ReasonPreferredGone, rule: 8,
		meaning: "the candidate that was chosen to take over has disappeared, has stopped answering, or no longer ranks above the leader",
		phrase:  func(d Decision) string { return d.Candidate + ", which was preferred, " + d.Detail }},
	{Reason: ReasonCandidateTTL, rule: 14,
		meaning: "a candidate has not renewed its LeaseCandidate for half of `--candidate-ttl`, so the coordinator pings it",
		phrase:  func(Decision) string { return "its registration was not renewed for half the candidate TTL" }},
	{Reason: ReasonCandidateDead, rule: 16,
		meaning: "a candidate has not renewed its LeaseCandidate for longer than `--candidate-ttl`",
		phrase:  Decision.whyDead},
	{Reason: ReasonCandidateSucceeded, rule: 16,
		meaning: "a candidate has been silent since a newer candidate registered on the same host, so its process has probably been replaced",
		phrase: func(d Decision) string {
			if d.Action == Ping {
				return "it has been silent since a newer candidate registered on its host"
			}
			return "it has missed two pings since a newer candidate registered on its host"
		}},
	{Reason: ReasonCandidateJoined, rule: 15,
		meaning: "a new candidate has registered, so the coordinator checks that the candidate next in line to lead is still alive",
		phrase:  func(Decision) string { return "a new candidate has joined, so check that this standby is still alive" }},

	{Reason: ReasonNoLease, rule: 13,
		meaning: "the Lease did not exist yet",
		phrase:  func(Decision) string { return "the Lease did not exist yet" }},
	{Reason: ReasonReleased, rule: 9,
		meaning: "the holder released the lease",
		phrase: func(d Decision) string {
			if d.Detail != "" {
				return d.Detail
			}
			return "the lease was released"
		}},
	{Reason: ReasonExpired, rule: 9,
		meaning: "the holder did not renew the lease before it expired",
		phrase: func(d Decision) string {
			return "the claim of " + cmp.Or(d.Holder, "the former holder") + " has expired"
		}},
	{Reason: ReasonTermEnded, rule: 8,
		meaning: "the holder was told to step down, and its lease has expired",
		phrase:  func(d Decision) string { return "the term of " + d.Holder + " has ended" }},
	{Reason: ReasonNotTakenUp, rule: 11,
		meaning: "the appointed candidate did not renew the Lease in time",
		phrase:  func(d Decision) string { return d.Holder + " was appointed but did not renew the Lease in time" }},
	{Reason: ReasonAppointeeGone, rule: 11,
		meaning: "the appointed candidate disappeared or stopped answering before it renewed the Lease",
		phrase:  func(d Decision) string { return d.Holder + ", which was appointed, " + d.Detail }},
	{Reason: ReasonExpiring, rule: 9,
		meaning: "the lease is about to expire, because the holder has stopped renewing it",
		phrase:  func(d Decision) string { return d.Holder + " is not renewing" }},
	{Reason: ReasonAwaitingTakeUp, rule: 11,
		meaning: "the appointed candidate has not renewed the Lease yet",
		phrase:  func(d Decision) string { return d.Holder + " was appointed and has not renewed the Lease yet" }},
	{Reason: ReasonAwaitingAcks, rule: 9,
		meaning: "the candidates that could win were pinged, and may still answer",
		phrase:  func(d Decision) string { return "waiting for " + d.Candidate + " to answer a ping" }},
	{Reason: ReasonNobodyAlive, rule: 12, blocks: always,
		meaning: "none of the candidates that are allowed to lead has answered a ping",
		phrase: func(d Decision) string {
			if d.Detail != "" {
				return d.Candidate + " " + d.Detail
			}
			return "no candidate answers pings"
		}},
	{Reason: ReasonLeaseDeleted, rule: 13,
		meaning: "the Lease was deleted while its holder may still have been working",
		phrase: func(d Decision) string {
			if d.Action == Restore {
				return "the Lease was deleted while the holder's claim was still valid"
			}
			return "the lease was deleted while the claim of " + d.Holder + " was still valid"
		}},
	{Reason: ReasonContested, rule: 18,
		meaning: "the Lease was released, but perhaps by a former leader, so the current one counts as still working",
		phrase: func(d Decision) string {
			return "the lease was released, but perhaps not by " + d.Holder + ", whose claim is still valid"
		}},
	{Reason: ReasonOverwritten, rule: 18,
		meaning: "another client emptied or replaced the Lease while its holder may still have been working",
		phrase: func(d Decision) string {
			return "another client overwrote the Lease while the claim of " + d.Holder + " was still valid"
		}},
	{Reason: ReasonUnseenClaim, rule: 13, blocks: always,
		meaning: "the Lease has no holder, but this coordinator has just started, and a leader may still be working",
		phrase: func(Decision) string {
			return "the Lease names no holder, but a leader that this coordinator has not seen may still be working"
		}},

	{Reason: ReasonRequestOver, rule: 26,
		meaning: "an operator's request to move leadership has been carried out, or its hold has ended",
		phrase:  func(d Decision) string { return d.Detail }},
	{Reason: ReasonRequestLapsed, rule: 26,
		meaning: "an operator's request to move leadership expired before it could be carried out",
		phrase:  func(d Decision) string { return d.Detail }},
	{Reason: ReasonRequestRefused, rule: 26,
		meaning: "an operator's request to move leadership cannot be carried out",
		phrase:  func(d Decision) string { return d.Detail }},

	{Reason: ReasonReserved, rule: 28,
		meaning: "the coordinator changed the list of Pods that may become the next leader of an adopted controller",
		phrase: func(d Decision) string {
			then := ""
			if d.Reservation.SecondTurn != "" {
				then = ", and then to " + d.Reservation.SecondTurn
			}
			return "the next term is open to " + cmp.Or(d.Reservation.Successors, d.Candidate, "every Pod") + then + d.Detail
		}},
	{Reason: ReasonAcquired, rule: 28,
		meaning: "a Pod of an adopted controller has acquired the lease",
		phrase:  func(d Decision) string { return d.Holder + " has acquired the lease by plain election" }},
	{Reason: ReasonAwaitingAcquisition, rule: 28, blocks: withDetail,
		meaning: "an adopted controller has no leader until one of its Pods acquires the lease",
		phrase: func(d Decision) string {
			return cmp.Or(d.Detail, "waiting for "+cmp.Or(d.Reservation.Successors, "a Pod")+" to acquire the lease")
		}},
	{Reason: ReasonAwaitingExit, rule: 28,
		meaning: "the leader of an adopted controller may be about to exit by itself, so the coordinator waits before it takes the Lease away",
		phrase:  func(d Decision) string { return "leader " + d.Holder + " is given time to exit: " + d.Detail }},
	{Reason: ReasonUnsteerable, rule: 28, blocks: always,
		meaning: "the coordinator cannot steer an adopted controller, because of its library, its selector or missing permissions",
		phrase:  func(d Decision) string { return "the lease is left to plain election: " + d.Detail }},
	{Reason: ReasonUnadopted, rule: 28,
		meaning: "the lease's adoption was ended, or the lease now has LeaseCandidates",
		phrase:  func(Decision) string { return "the lease is no longer adopted" }},
	{Reason: ReasonHolderExited, rule: 29,
		meaning: "the kubelet reports that the holder's container has exited",
		phrase:  func(d Decision) string { return "the container of " + d.Holder + " has exited" }},
}

func always(Decision) bool { return true }

func withDetail(d Decision) bool { return d.Detail != "" }

// byReason has the table's entries, and unknown stands for a reason that is not one of ours.
var (
	byReason = index(reasons)
	unknown  reason
)

func index(table []reason) map[Reason]*reason {
	by := make(map[Reason]*reason, len(table))
	for i := range table {
		by[table[i].Reason] = &table[i]
	}
	return by
}

func (r Reason) known() *reason {
	if known := byReason[r]; known != nil {
		return known
	}
	return &unknown
}

// Reasons lists all reasons.
func Reasons() []Reason {
	list := make([]Reason, len(reasons))
	for i := range reasons {
		list[i] = reasons[i].Reason
	}
	return list
}

// Meaning says what the reason means.
func (r Reason) Meaning() string { return r.known().meaning }

// Rule returns the number of its rule in docs/contributing/rules.md.
func (r Reason) Rule() int { return r.known().rule }
