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
	"slices"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Phrases for the reasons whose wording depends on more than names.

func (d Decision) whyForeign() string {
	text := fmt.Sprintf("strategy %q is left to another coordinator", d.Strategy)
	if d.Detail != "" {
		text += " (" + d.Detail + ")"
	}
	return text
}

func (d Decision) whyOptimal() string {
	if d.Unfit != "" && d.Detail != "" {
		return "leader " + d.Holder + " stays: it " + d.Unfit + ", but " + d.Detail
	}
	if d.Unfit != "" {
		return "leader " + d.Holder + " stays: it " + d.Unfit + ", but no other candidate can take over"
	}
	if d.StrategyFailure != "" && d.Candidate != "" {
		return d.whyKept()
	}
	return "leader " + d.Holder + " stays: no live candidate ranks above it"
}

func (d Decision) whyBetter() string {
	switch {
	case d.Request != "":
		return d.Request
	case d.Unfit != "" && d.Action == Ping:
		return "to replace " + d.Holder + ", which " + d.Unfit
	case d.Unfit != "":
		return d.Holder + " is replaced because it " + d.Unfit
	case d.Priority != "":
		return d.although()
	case d.Action == Ping:
		return "ranked above " + d.Holder
	}
	return d.Candidate + " ranks above " + d.Holder
}

func (d Decision) whyPinged() string {
	return d.kept("waiting for " + d.Candidate + " to answer a ping")
}

func (d Decision) whyKept() string { return d.kept(d.Detail) }

func (d Decision) kept(why string) string {
	return "leader " + d.Holder + " stays although " + d.although() + ": " + why
}

// although says what speaks against the holder.
func (d Decision) although() string {
	switch {
	case d.Request != "":
		return d.better() + " was " + d.Request
	case d.Unfit != "":
		return "it " + d.Unfit
	case d.Priority != "":
		return d.better() + " has " + d.Priority
	}
	return d.better() + " ranks above it"
}

// better returns the candidate that is better than the holder.
func (d Decision) better() string {
	if d.Candidate == "" && len(d.Pings) > 0 {
		return d.Pings[0]
	}
	return d.Candidate
}

// comparedWithHolder says why another candidate is better, unless the strategy decides between them. A leader that
// must not lead is not replaced because somebody ranks above it.
func (e *evaluation) comparedWithHolder(d Decision) Decision {
	holder, better := e.candidate(e.holder), e.candidate(d.better())
	switch {
	case holder == nil:
		return d
	case better != nil && better.Requested && !holder.Requested:
		d.Request = e.requestText()
		return d
	case holder.IneligibleAt(e.Now) == protocol.Resigning, holder.IsLeftBehind() && !holder.IsBarredAt(e.Now):
		d.Unfit = "is stepping down"
		return d
	case holder.IneligibleAt(e.Now) != "":
		d.Unfit = "is ineligible (" + holder.Ineligible + ")"
		return d
	case holder.Inadmissible != "":
		d.Unfit = "may not lead (" + holder.Inadmissible + ")"
		return d
	case holder.Drain >= strategy.Drained:
		d.Unfit = holder.WhyDrained()
		return d
	case holder.Drained():
		d.Unfit = holder.WhyDrained()
		couldRelieve := func(v Verdict) bool { return !v.Drained() && e.present(&v) }
		if d.Reason == ReasonOptimal && slices.ContainsFunc(e.ranking.best(), couldRelieve) {
			d.Detail = "the strategy prefers its version to those on other nodes"
		}
		return d
	}
	if better != nil && better.Priority > holder.Priority {
		d.Priority = fmt.Sprintf("priority %d", better.Priority)
		if !better.PriorityUntil.IsZero() {
			d.Priority += " until " + protocol.Timestamp(better.PriorityUntil)
		}
	}
	return d
}

func (d Decision) whyDead() string {
	switch {
	case d.Action == Ping:
		return "it has been silent for the whole candidate TTL"
	case d.Detail != "":
		return "it has been silent for the whole candidate TTL, and " + d.Detail
	}
	return "it has been silent for the whole candidate TTL, and has missed two pings"
}
