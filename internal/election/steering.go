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
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// evictionGrace is how long a cordon or a new Pod is taken to announce that the holder is about to be stopped. An elector that
// has seen a revocation does not release its lease.
const evictionGrace = 20 * time.Second

// steer implements rule 28. The electors choose among the successors that it writes on the Lease; it never names a holder.
func (e *evaluation) steer() (Decision, outcome) {
	if e.Adoption == nil {
		return Decision{}, goOn
	}
	if d, outcome := e.paused(); outcome == decided {
		return d, decided
	}
	switch p := e.Observed.plain; {
	case e.Adoption.Selector == "" && protocol.Steered(e.Lease):
		return Decision{Action: Steer, Reason: ReasonUnadopted}, decided
	case p.misfit != "" && p.misfit == e.Observed.Tracker.Last.Holder:
		return Decision{Action: None, Reason: ReasonUnsteerable, Detail: p.fault}, decided
	case e.Adoption.Selector == "":
		return Decision{}, goOn
	}
	d, notes := e.steerTerm(), e.Lease.Annotations
	d.Successors = e.successors(d)
	marked := protocol.Steered(e.Lease) && notes[v1alpha1.SelectorAnnotation] == e.Adoption.Selector
	if !marked || d.Action == None && notes[v1alpha1.SuccessorsAnnotation] != d.Successors {
		d = Decision{Action: Steer, Reason: ReasonReserved, Successors: d.Successors}
	}
	for i := range e.Candidates {
		if stable := e.Candidates[i].Observed.aliveSince.Add(probationBase); stable.After(e.Now) {
			d.noLaterThan(stable)
		}
	}
	return d, decided
}

func (e *evaluation) steerTerm() Decision {
	l, holder, revoked := protocol.Read(e.Lease), e.candidate(e.holder), e.holder == v1alpha1.RevokedHolder
	_, recorded := protocol.LastChange(e.Lease)
	wait := Decision{Action: None, RevisitAt: e.claim.End()}
	switch {
	case e.Adoption.Problem != "":
		return Decision{Action: None, Reason: ReasonUnsteerable, Detail: e.Adoption.Problem}
	case len(e.Candidates) == 0:
		return Decision{Action: None, Reason: ReasonUnsteerable, Detail: "no Pod matches selector " + e.Adoption.Selector}
	case e.holder == "", !e.Now.Before(e.claim.End()):
		return e.vacate()
	case revoked:
		wait.Reason, wait.Candidate = ReasonEndOfTerm, protocol.PreferredOf(e.Lease)
	case e.ranking.obstacle != nil:
		return *e.ranking.obstacle
	case !l.Renewal():
		wait.Reason = ReasonAcquired
	case !recorded && l.Acquired != 0:
		return Decision{Action: Steer, Reason: ReasonAcquired}
	case holder == nil:
		wait.Reason = ReasonHolderNotCoordinated
	case e.unavailable(holder.Candidate) != "":
		wait.Reason, wait.Detail = ReasonAwaitingExit, "it "+holder.Inadmissible
	default:
		return e.steerHolder(holder)
	}
	return wait
}

func (e *evaluation) steerHolder(holder *Verdict) Decision {
	d, _ := e.first([]rule{{26, (*evaluation).requestOver}, {7, (*evaluation).surpassed}, {6, (*evaluation).unsurpassed}})
	if best := e.candidate(d.Candidate); d.Action == Revoke && !best.Requested && !emulatesOlder(best, holder) {
		if until := latest(best.Observed.aliveSince, holder.Cordoned).Add(evictionGrace); e.Now.Before(until) {
			return Decision{Action: None, Reason: ReasonAwaitingExit, Candidate: best.Name, RevisitAt: earliest(until, e.claim.End()),
				Detail: "it yields to " + best.Name + " at " + protocol.Timestamp(until)}
		}
	}
	return d
}

// vacate decides once no claim is running. Left alone, electors notice that up to two polls apart, which is longer than a
// reservation lasts.
func (e *evaluation) vacate() Decision {
	switch {
	case e.holder == "", e.Observed.Basis == protocol.Unexplained:
	case e.holder == v1alpha1.RevokedHolder:
		return Decision{Action: Vacate, Reason: ReasonTermEnded}
	case e.Lease.Annotations[v1alpha1.SuccessorsAnnotation] != "":
		return Decision{Action: Vacate, Reason: ReasonExpired}
	}
	// A holder that has not been replaced may resume.
	return Decision{Action: None, Reason: ReasonAwaitingAcquisition, RevisitAt: e.Now.Add(e.Settings.ElectionDuration)}
}

// successors returns the hosts of the first Pod that could follow, and of all that are as good; "" if that excludes nobody.
func (e *evaluation) successors(d Decision) string {
	if e.ranking.obstacle != nil {
		return ""
	}
	renewed := e.claim.Seen
	if protocol.HeldBy(e.Lease) == "" {
		renewed = e.Observed.plain.renewed
	}
	groups := e.succession("", e.Now)
	// The last holder's Pod follows itself only once it has restarted.
	next := slices.DeleteFunc(slices.Concat(groups[:]...), func(c *Verdict) bool {
		return c.Absent != "" || c.Name == e.lastHolder() && !c.Observed.aliveSince.After(renewed)
	})
	if len(next) == 0 {
		return ""
	}
	if d.Action == Revoke {
		next[0] = e.candidate(d.Candidate)
	}
	var hosts []string
	// A drained node's Pod is unknown for a moment while it is replaced.
	excludes := len(e.drains()) > 0
	for i := range e.ranking.verdicts {
		if c := &e.ranking.verdicts[i]; c.Inadmissible == "" && merit(c, next[0]) <= 0 {
			hosts = append(hosts, c.Pod.Hosts...)
		} else {
			excludes = true
		}
	}
	if !excludes {
		return ""
	}
	slices.Sort(hosts)
	return strings.Join(slices.Compact(hosts), ",")
}

// writeSteering completes a write to an adopted lease.
func (d Decision) writeSteering(s *Snapshot, l *coordinationv1.Lease) {
	protocol.Notes{v1alpha1.SelectorAnnotation: s.Adoption.Selector, v1alpha1.SuccessorsAnnotation: d.Successors}.Annotate(l)
	metav1.SetMetaDataLabel(&l.ObjectMeta, v1alpha1.SteeredLabel, "true")
	l.Spec.Strategy = new(cmp.Or(d.Strategy, v1alpha1.OldestEmulationVersion))
	switch was := protocol.Read(l); {
	case d.Reason == ReasonUnadopted:
		delete(l.Labels, v1alpha1.SteeredLabel)
		l.Spec.Strategy, l.Spec.PreferredHolder = nil, nil
	case d.Action == Vacate:
		// The reservation counts from this stamp, and must not begin anew if the write is late.
		was.Release(protocol.Stamp(earliest(s.Now, renewTimeOf(l).Add(was.Claim()+s.Observed.NotBefore().Sub(s.Observed.Claim.End()))).UnixMicro())).Apply(l)
	case d.Reason == ReasonAcquired:
		s.recordAcquisition(l)
	}
	if protocol.HolderOf(l) != v1alpha1.RevokedHolder {
		l.Spec.PreferredHolder = nil
		delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
	}
}

// recordAcquisition writes what an appointment would have written along with the holder.
func (s *Snapshot) recordAcquisition(l *coordinationv1.Lease) {
	p, holder := s.Observed.plain, protocol.HolderOf(s.Lease)
	c := protocol.Change{From: p.former, Why: string(cmp.Or(p.why, ReasonAcquired)), When: metav1.Time(*l.Spec.AcquireTime), Estimated: p.why != ReasonReleased}
	if p.former != "" {
		c.Leaderless.Duration = s.Observed.HolderSince.Sub(p.ended)
	}
	r := protocol.RequestOf(l.Annotations)
	r.From = cmp.Or(s.podOf(r.From), s.Observed.releasedBy, holder)
	c.Notes(holder, r).Annotate(l)
	if p.why == ReasonTermEnded && r.From == s.Observed.releasedBy && r.To != "" && !r.FulfilledBy(holder) {
		// A request interrupts a leader only once.
		r.Withdrawn().Annotate(l)
	}
}
