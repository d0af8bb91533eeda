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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Adoption says which Pods compete for a lease by plain election (rule 28).
type Adoption struct {
	// Selector is "" if the lease is no longer adopted.
	Selector string
	// Problem says why the Pods are not known; "" if they are.
	Problem string
}

// byPod returns an adopted lease as the other rules expect one: the holder has its candidate's name, can only be revoked, and every
// candidate has just given a sign of life.
func (s *Snapshot) byPod() *Snapshot {
	if s.Adoption == nil {
		return s
	}
	view, observed := *s, *s.Observed
	view.Observed, view.FieldsKept, view.Candidates = &observed, false, slices.Clone(s.Candidates)
	for i := range view.Candidates {
		o := &view.Candidates[i].Observed
		o.aliveSince, o.Moved = latest(o.aliveSince, o.Moved), s.Now
	}
	rename := func(l *coordinationv1.Lease) *coordinationv1.Lease {
		if l == nil || protocol.HolderOf(l) == v1alpha1.RevokedHolder {
			return l
		}
		renamed := *l
		renamed.Spec.HolderIdentity, renamed.Spec.PreferredHolder = new(s.podOf(protocol.HolderOf(l))), nil
		return &renamed
	}
	view.Lease, observed.Last = rename(s.Lease), rename(observed.Last)
	observed.Claim.Holder, observed.Appointment, observed.plain = s.podOf(observed.Claim.Holder), nil, cmp.Or(observed.plain, &plainTerms{})
	observed.releasedBy, _, _ = strings.Cut(s.podOf(observed.plain.former), "_")
	return &view
}

// podOf returns the name of the one Pod that has a holderIdentity, or else the identity.
func (s *Snapshot) podOf(identity string) string {
	var names []string
	for _, c := range s.Candidates {
		if s.Adoption != nil && c.Pod.Holds(identity) {
			names = append(names, c.Name)
		}
	}
	if len(names) != 1 {
		return identity
	}
	return names[0]
}

// unavailable returns why a Pod cannot be chosen; "" if it can, or the candidate is none.
func (s *Snapshot) unavailable(c *Candidate) string {
	switch {
	case c.Pod == nil:
		return ""
	case c.Pod.Flapping && s.Now.Before(c.Observed.aliveSince.Add(probationBase)):
		return "is crash-looping"
	}
	return c.Pod.Unavailable
}

// plainTerms is what was observed of plain electors, which write nothing about how terms end.
type plainTerms struct {
	// former is the identity whose term ended last, and why how.
	former string
	why    Reason
	// began, renewed and ended are when it was first and last seen to lead, and when it has probably stopped working.
	began, renewed, ended time.Time
	// stamp is its last renewTime, by the clock of its node.
	stamp time.Time
	// misfit is an identity that cannot be steered, and fault says why.
	misfit, fault string
}

// seePlain follows the terms of a steered lease. Call it before the tracker sees the change.
func (o *Observations) seePlain(lease *coordinationv1.Lease, now time.Time) {
	if !protocol.Steered(o.Last) {
		return
	}
	o.plain = cmp.Or(o.plain, &plainTerms{})
	p, was, is := o.plain, o.Tracker.Last, protocol.Read(lease)
	switch {
	case was.Holder == v1alpha1.RevokedHolder && is.Holder == p.former && now.Before(p.ended):
		p.misfit, p.fault = is.Holder, "its elector ignores revocation"
	case is.Renewed != was.Renewed && lease.Annotations[v1alpha1.SelectorAnnotation] == "":
		p.misfit, p.fault = is.Holder, "its elector drops annotations"
	}
	if protocol.HeldBy(o.Last) == "" || is.Holder == was.Holder {
		return
	}
	p.former, p.why, p.began, p.renewed, p.ended = was.Holder, ReasonExpired, o.HolderSince, o.Claim.Seen, o.Claim.Seen
	p.stamp = renewTimeOf(o.Last)
	if is.Holder == v1alpha1.RevokedHolder {
		p.why, p.ended = ReasonTermEnded, p.renewed.Add(worksOn(was.Claim()))
	} else if is.Holder == "" && now.Before(o.Claim.End()) {
		p.why, p.ended = ReasonReleased, now
	}
}

// worksOn is how long client-go works after its last renewal: by default 12 s of its 15 s, one retry period and the renew deadline.
func worksOn(claim time.Duration) time.Duration { return claim * 4 / 5 }

// judgeAcquisition enters how the last term of an adopted lease has ended, and who did not compete for the next (rules 23 and 28).
func (s *Snapshot) judgeAcquisition(r *record) {
	p, former, holder, t := s.Observed.plain, s.Observed.releasedBy, protocol.HolderOf(s.Lease), r.Trial
	reserved := strings.Split(s.Lease.Annotations[v1alpha1.SuccessorsAnnotation], ",")
	// An outage makes a claim expire and a reservation lapse, through no fault of a Pod.
	undisturbed := former != "" && !s.Observed.Interrupted.After(p.renewed)
	lapsed := !slices.Contains(reserved, holder)
	revokedFor := r.RevokedFor
	r.Trial, r.RevokedFor = trial{}, absence{}
	r.Absences = slices.DeleteFunc(withoutPod(r.Absences, holder), func(a absence) bool {
		return !slices.ContainsFunc(s.Candidates, func(c Candidate) bool { return a.of(&c) })
	})
	for i := range s.Candidates {
		switch c := &s.Candidates[i]; {
		case c.Name == holder:
		case c.Name == former && p.why == ReasonExpired && c.Renewed.Before(p.stamp),
			lapsed && revokedFor.of(c),
			c.Name != former && undisturbed && lapsed && slices.Contains(reserved, c.Name) && !c.Observed.aliveSince.After(p.ended):
			r.markAbsent(c, s.Now)
		}
	}
	if !undisturbed {
		return
	}
	served := p.ended.Sub(p.began)
	if served >= longTerm || served >= fullTerm && p.why != ReasonExpired {
		r.clear(s.originOf(former))
	}
	if p.why == ReasonExpired {
		r.fail(s.originOf(former), expired, s.Now)
	} else if t.Candidate == former && served < fullTerm {
		r.fail(t.origin, stoppedEarly, s.Now)
	}
	if !lapsed {
		if p.why == ReasonTermEnded && t.Candidate != "" {
			r.Trial = trial{s.originOf(holder), t.At, t.From}
		}
		return
	}
	for _, name := range reserved {
		if name != former && slices.ContainsFunc(s.Candidates, func(c Candidate) bool { return c.Name == name }) {
			r.fail(s.originOf(name), notTakenUp, s.Now)
		}
	}
	if p.why == ReasonTermEnded && t.Candidate != "" && t.Candidate != holder && !slices.Contains(reserved, t.Candidate) {
		r.fail(t.origin, stoppedEarly, s.Now)
	}
}
