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
	"fmt"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Action is what a decision does.
type Action string

// Actions. Each is at most one write to the Lease, or one to each of the candidates that are pinged or collected.
const (
	// None writes nothing.
	None Action = "None"
	// Ping asks candidates to show that they are alive, by updating pingTime in their LeaseCandidates.
	Ping Action = "Ping"
	// Appoint makes a candidate the leader, by writing its name to the Lease's holderIdentity.
	Appoint Action = "Appoint"
	// Prefer asks the leader to step down, by naming a better candidate as the Lease's preferredHolder.
	Prefer Action = "Prefer"
	// ClearPreferred removes preferredHolder from the Lease, so that the leader no longer has to step down.
	ClearPreferred Action = "ClearPreferred"
	// Revoke writes a placeholder as the holder, so that the leader's next renewal fails.
	Revoke Action = "Revoke"
	// Restore puts a deleted or overwritten Lease back to its last known state.
	Restore Action = "Restore"
	// Offer writes the candidates' strategy to a missing or vacant Lease, for a third party's coordinator.
	Offer Action = "Offer"
	// EndRequest removes an operator's request to move leadership that is fulfilled, expired or impossible.
	EndRequest Action = "EndRequest"
	// Collect deletes the LeaseCandidates of processes that are gone.
	Collect Action = "Collect"
	// Steer updates the annotations on the Lease of an adopted controller. They say which Pods may lead next, and why
	// the current leader took over.
	Steer Action = "Steer"
	// Vacate clears a stopped holder from an adopted Lease, so that nobody waits for its expiry.
	Vacate Action = "Vacate"
	// UpdateDrains adds the drain of a node whose kube-apiserver or guard Pod has announced its stop, or removes such a drain.
	UpdateDrains Action = "UpdateDrains"
	// UpdateStrategy writes the strategy that applies now to a Lease whose leader stays.
	UpdateStrategy Action = "UpdateStrategy"
)

// Actions lists all actions that write.
func Actions() []Action {
	return []Action{Ping, Appoint, Prefer, ClearPreferred, Revoke, Restore, Offer, EndRequest, Collect, Steer, Vacate, UpdateDrains, UpdateStrategy}
}

// Decision is what to do about one lease, why, and when to decide again.
type Decision struct {
	Action Action
	Reason Reason
	// Holder is the lease's holder when the decision was made, "" if it was vacant.
	Holder string
	// Candidate is the candidate that the action, or else the reason, is about.
	Candidate string
	// Pings names the candidates to ping, best first.
	Pings []string
	// Dead are the candidates to collect.
	Dead []*strategy.Candidate
	// Strategy is the one that the election uses.
	Strategy coordinationv1.CoordinatedLeaseStrategy
	// Conflict says, for people, how the candidates disagree although Strategy applies; "" if they agree.
	Conflict string
	// StrategyFailure says, for people, why a fallback applies in place of Strategy; "" if none does.
	StrategyFailure string
	// KeptByRequest is set if a better candidate is held off because an operator has chosen the leader.
	KeptByRequest bool
	// TakeUp is how long the appointee has to take up.
	TakeUp time.Duration
	// SkewPrevented is set for an appointment if a candidate with a newer emulation version might have led instead.
	SkewPrevented bool
	// Drained is set if the candidate is to lead although it is drained.
	Drained bool
	// Undecided is set while candidates are pinged, or have yet to answer, before something can be decided. See
	// Observations.Decided.
	Undecided bool
	// RevisitAt is when the decision may change although nothing happens; zero for never.
	RevisitAt time.Time
	// Detail says more, for people. It is set only if Reason, Holder and Candidate do not say everything.
	Detail string
	// Unfit says why the holder must not lead, and Priority which priority makes the candidate better; "" if the
	// strategy decides between them. Both are for people.
	Unfit, Priority string
	// Request says whose request makes the candidate better, or is ended; "" if there is none. It is for people.
	Request string

	// Reservation is the one that an adopted lease is to have.
	Reservation protocol.Reservation

	// vacant is set if the lease was found without a leader, and settled if it may stay as it is for good.
	vacant, settled bool
	// interrupts is set if the decision tells a healthy leader to yield that may lead.
	interrupts bool
	// byStrategy is set if the strategy makes the candidate better, not a priority, a request or a drain.
	byStrategy bool
	steering   steering
	// heirGone is set if the candidate is gone for which a leader was last told to yield.
	heirGone bool
}

// waiting returns the decision to write nothing for now.
func waiting(why Reason) Decision { return Decision{Action: None, Reason: why} }

// settled returns the decision to write nothing until something changes.
func settled(why Reason) Decision { return Decision{Action: None, Reason: why, settled: true} }

func (d Decision) because(detail string) Decision {
	d.Detail = detail
	return d
}

// Sentence says in plain words what was decided and why, for logs, events and explanations.
func (d Decision) Sentence() string {
	switch d.Action {
	case Ping:
		return fmt.Sprintf("ping %s: %s", strings.Join(d.Pings, ", "), d.Why())
	case Appoint:
		return fmt.Sprintf("appoint %s: %s", d.Candidate, d.Why())
	case Prefer:
		return fmt.Sprintf("end the term of %s in favour of %s: %s", d.Holder, d.Candidate, d.Why())
	case ClearPreferred:
		return fmt.Sprintf("let leader %s continue: %s", d.Holder, d.Why())
	case Revoke:
		return fmt.Sprintf("revoke the lease of %s in favour of %s: %s", d.Holder, d.Candidate, d.Why())
	case Vacate:
		return "vacate the lease: " + d.Why()
	case UpdateDrains:
		return "update the drains: " + d.Why()
	case UpdateStrategy:
		return fmt.Sprintf("set spec.strategy to %s; %s", d.Strategy, d.Why())
	case Restore:
		return fmt.Sprintf("restore the lease for %s: %s", d.Holder, d.Why())
	case Offer:
		return fmt.Sprintf("offer the lease to the coordinator that implements strategy %q: %s", d.Strategy, d.Why())
	case EndRequest:
		verb := "conclude"
		switch d.Reason {
		case ReasonRequestRefused:
			verb = "refuse"
		case ReasonRequestLapsed:
			verb = "give up"
		}
		return fmt.Sprintf("%s the hand-off %s: %s", verb, d.Request, d.Why())
	case Collect:
		names := make([]string, len(d.Dead))
		for i, c := range d.Dead {
			names[i] = c.Name
		}
		return fmt.Sprintf("delete the registration of %s: %s", strings.Join(names, ", "), d.Why())
	}
	return d.Why()
}

// Why says in plain words why, without what was decided.
func (d Decision) Why() string {
	if phrase := d.Reason.known().phrase; phrase != nil {
		if d.Drained {
			return phrase(d) + "; " + d.Candidate + " is drained, but no other candidate can lead in its place"
		}
		return phrase(d)
	}
	return string(d.Reason)
}

// Vacancy reports whether the lease was found without a leader: nobody holds it, or the holder's claim has run out,
// or its appointee did not take up.
func (d Decision) Vacancy() bool { return d.vacant }

// MissedTakeUp reports whether an appointee was found not to take up.
func (d Decision) MissedTakeUp() bool {
	return d.Reason == ReasonNotTakenUp || d.Reason == ReasonAppointeeGone
}

// Blocks reports whether the lease is left alone for a reason that an operator should hear of.
func (d Decision) Blocks() bool {
	blocks := d.Reason.known().blocks
	return blocks != nil && blocks(d)
}

// Rests reports whether the lease may stay as it is for good, if nothing else happens.
func (d Decision) Rests() bool { return d.Action == None && d.settled }

// noLaterThan brings RevisitAt forward to t, unless t is zero.
func (d *Decision) noLaterThan(t time.Time) {
	if !t.IsZero() && (d.RevisitAt.IsZero() || t.Before(d.RevisitAt)) {
		d.RevisitAt = t
	}
}
