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

package simulation

import (
	"fmt"
	"reflect"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// invariants is what the World asserts about everything that happens. leadership has what it knows about who leads.
type invariants struct {
	violation error

	// writer, basis and decision describe the write by a coordinator that the server is about to carry out.
	writer   *coordination
	basis    *election.Snapshot
	decision election.Decision

	// These count since the World began.
	Appointments, LeaseWrites, Pings, Collections int
	// cost is that until accountedAt.
	cost        Cost
	accountedAt time.Duration
	// Interruptions are the terms of healthy leaders that coordinators have ended.
	Interruptions int
	// Leaderless is the largest share of its bound that a time without a leader has used.
	Leaderless float64
	// concluded are those of LeaseWrites that come when an operator's time is up, however long nothing has happened.
	concluded int
	// reservations are those that change for whom an adopted lease is reserved, as the end of a probation does.
	reservations int
	// lapsedAt is when a reservation last lapsed, or an appointment that was too short for its candidate's polls. The leader that this
	// has let in may then be replaced.
	lapsedAt time.Duration
	// Reasons count the coordinators' decisions.
	Reasons map[election.Reason]int
	// Faults count those that have had an effect.
	Faults map[FaultKind]int
}

// Violation returns the first invariant that broke, or nil.
func (w *World) Violation() error { return w.violation }

func (w *World) violated(format string, args ...any) {
	if w.violation == nil {
		w.violation = fmt.Errorf("at %.3fs: %s", w.now.Seconds(), fmt.Sprintf(format, args...))
		w.logf("VIOLATION %s", w.violation)
	}
}

func (w *World) expectWrite(c *coordination, s *election.Snapshot, d election.Decision) {
	w.writer, w.basis, w.decision = c, s, d
}

// leaseWritten is called for each write that the server accepts; old is nil for a creation and equal to l for a
// write that changes nothing. by is nil for a hand.
func (w *World) leaseWritten(by *process, old, l *coordinationv1.Lease) {
	of := w.leadership(l.Name)
	switch {
	case of == nil, by == nil:
	case w.writer == nil:
		of.writtenByCandidate(by, old, l)
	default:
		of.writtenByCoordinator(by, old, l)
	}
	if of != nil && protocol.HolderOf(old) == protocol.HolderOf(l) {
		of.stamped(old, l)
	}
}

// decided asserts what must hold for a decision itself. known is what was known about the candidates.
func (w *World) decided(c *coordination, s *election.Snapshot, known []election.Candidate, d election.Decision) {
	if d.Action == election.None && !d.RevisitAt.IsZero() && !d.RevisitAt.After(s.Now) {
		w.violated("%s decides again at once: %s", c.name, d.Sentence())
	}
	for i := range known {
		if known[i].Observed.Unanswered == 0 {
			delete(c.lastWords, known[i].Name)
		}
	}
	view := func(name string) *election.Candidate {
		for i := range known {
			if known[i].Name == name {
				return &known[i]
			}
		}
		return nil
	}
	if d.Request != "" && d.Candidate != "" {
		w.keepsVersionRule(c, s, known, d)
	}
	switch d.Action {
	case election.Appoint, election.Prefer, election.Revoke:
		v := view(d.Candidate)
		if v == nil {
			w.violated("%s chose %s, which is not a candidate", c.name, d.Candidate)
		} else if v.Pod != nil {
			if v.Pod.Unavailable != "" {
				w.violated("I2: %s chose %s, which %s", c.name, d.Candidate, v.Pod.Unavailable)
			} else if !isReady(c.shownPods[d.Candidate]) && d.Request == "" {
				w.violated("rule 28: %s revokes for %s, which is not ready", c.name, d.Candidate)
			}
		} else if o := v.Observed; o.Moved.IsZero() || !o.Pinged.IsZero() || s.Now.Sub(o.Moved) > s.Settings.ElectionDuration && !s.Observed.Answered(o) {
			w.violated("I2: %s chose %s, which has not acked", c.name, d.Candidate)
		}
	case election.Ping:
		for _, name := range d.Pings {
			v := view(name)
			again := v.Observed.Unanswered > 0 && !v.Observed.Undelivered()
			switch d.Reason {
			case election.ReasonNobodyAlive:
				continue
			case election.ReasonCandidateDead, election.ReasonCandidateSucceeded:
				again = c.lastWords[name].count >= 2 && !v.Observed.Undelivered()
				if s.InTreeActive {
					// Not ours to delete: pinged ever more rarely, as long as nobody could lead.
					again = s.Now.Sub(v.Observed.Pinged) < s.Settings.ElectionDuration
				}
			}
			if again {
				w.violated("I8: %s pings %s again: %s", c.name, name, d.Sentence())
			}
		}
	}
	if w.Random == nil && w.Phases == 0 || w.seq%8 == 0 {
		// I6: the order of the candidates does not matter.
		shuffled := *s
		shuffled.Candidates = slices.Clone(s.Candidates)
		slices.Reverse(shuffled.Candidates)
		if other := election.Decide(&shuffled); !reflect.DeepEqual(d, other) {
			w.violated("I6: the order of candidates made a difference: %q or %q", d.Sentence(), other.Sentence())
		}
	}
}

// answerTime is the longest time that a healthy candidate takes to answer a ping: the watch may be late, a previous
// request may have to time out, and the answer may be slow.
func (p *process) answerTime() time.Duration {
	if slices.ContainsFunc(p.watches, func(s *watch) bool { return s.waiting && !s.closed }) {
		// It cannot see a ping before a list that was lost has timed out, and been repeated.
		return max(informerListing.timeout, p.listing.timeout) + p.listing.longestPause + time.Second
	}
	return 30 * time.Second
}

// couldHaveAnswered reports whether the process has reached the API server for long enough to answer a ping.
func (p *process) couldHaveAnswered() bool {
	reaches := p.running && !p.paused && p.connected() && !slices.ContainsFunc(p.watches, (*watch).isLate)
	// A slow network loses requests too, and the next one waits for the timeout.
	justLostRequest := p.w.now < p.waitsUntil+electionDuration
	return reaches && !justLostRequest && p.w.now-max(p.well, p.w.server.awayUntil) > p.answerTime()
}

// collected asserts I9 when a coordinator deletes a registration: there is no process behind it that could have
// answered, and it has not renewed since it was found to be dead.
func (w *World) collected(c *coordination, dead *strategy.Candidate, lc *coordinationv1beta1.LeaseCandidate) {
	w.Collections++
	if p := w.candidate(lc.Name); p != nil && !w.Outside && p.couldHaveAnswered() {
		w.violated("I9: %s deletes the registration of %s, which has been well for %s", c.name, lc.Name, w.now-p.well)
	}
	if renewed := lc.Spec.RenewTime; renewed != nil && !renewed.Time.Equal(dead.Renewed) {
		w.violated("I9: %s deletes the registration of %s, which has renewed meanwhile", c.name, lc.Name)
	}
}

func (w *World) pinged(c *coordination, after *coordinationv1beta1.LeaseCandidate) {
	w.Pings++
	if renewed := after.Spec.RenewTime; renewed != nil && !after.Spec.PingTime.After(renewed.Time) {
		w.violated("%s pinged %s with a pingTime that it does not answer", c.name, after.Name)
	}
}

// keepsVersionRule asserts that no request makes a candidate the leader that is newer than another live one, unless it says
// so.
func (w *World) keepsVersionRule(c *coordination, s *election.Snapshot, known []election.Candidate, d election.Decision) {
	lease := c.ledger.Known(c.key).Lease
	if lease == nil || lease.Annotations[v1alpha1.HandoffAllowSkewAnnotation] == v1alpha1.HandoffAllowSkewTrue {
		return
	}
	emulation := ""
	drains, _ := protocol.Drains(lease)
	var recorded history
	recorded.read(lease, w.now)
	for _, v := range known {
		if v.Name == d.Candidate {
			emulation = v.Emulation.Text
		}
	}
	for _, v := range known {
		alive := v.Observed.Pinged.IsZero() && s.Now.Sub(v.Observed.Moved) <= s.Settings.CandidateTTL
		if v.Pod != nil {
			alive = v.Pod.Unavailable == "" && !v.Pod.Flapping && isReady(c.shownPods[v.Name]) && !recorded.absent(v.Name)
		}
		if slices.ContainsFunc(drains, func(d protocol.Drain) bool { return d.AllowSkew && d.Node == v.Node }) {
			continue
		}
		hasResigned := v.Renewed.IsZero() && v.Annotations[v1alpha1.ResignationAnnotation] != ""
		if alive && !hasResigned && v.Ineligible == "" && v.Emulation.Text < emulation {
			w.violated("%s is asked for, though %s is older: %s", d.Candidate, v.Name, d.Sentence())
		}
	}
}
