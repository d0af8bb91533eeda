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

// Package report adds up what the changes of leader in a history have cost, and what plain election would have cost. It is pure.
package report

import (
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/downtime"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Report is the wire form. Programs read it, so a removal needs an upgrade step.
type Report struct {
	Now    metav1.Time `json:"now"`
	Leases []Lease     `json:"leases"`
	// Total is absent if the histories could not be read. Unknown then says why.
	Total   *Figures `json:"total,omitempty"`
	Unknown string   `json:"unknown,omitempty"`
}

// Lease is one row of a Report.
type Lease struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Figures is nil if the history could not be read.
	*Figures
}

// Figures are those of one lease, or of all.
type Figures struct {
	// CoveredSince is when the period begins that the history covers; null if it covers none. A total has the earliest of its leases'.
	CoveredSince *metav1.Time `json:"coveredSince"`
	// Changes counts the changes of leader, and Causes counts them by the former term's end reason.
	Changes int            `json:"changes"`
	Causes  map[string]int `json:"causes"`
	// UnknownGaps counts the changes and interruptions that no coordinator saw. The times below leave them out.
	UnknownGaps int `json:"unknownGaps"`
	// Leaderless is the sum of the gaps, and Plain estimates that sum under plain election.
	Leaderless Seconds `json:"leaderlessSeconds"`
	LongestGap Seconds `json:"longestGapSeconds"`
	Plain      Seconds `json:"plainSeconds"`
	// Idle is the time in which no replica wanted the lease. Neither sum has it.
	Idle Seconds `json:"idleSeconds,omitzero"`
	// Adopted estimates the sum with adoption in force. It is absent unless the coordinator is in a dry run.
	Adopted *Seconds `json:"adoptedSeconds,omitempty"`
}

// Seconds is a duration that JSON has as a number of seconds.
type Seconds time.Duration

// MarshalJSON implements json.Marshaler.
func (s Seconds) MarshalJSON() ([]byte, error) {
	return strconv.AppendFloat(nil, float64(time.Duration(s).Milliseconds())/1000, 'f', -1, 64), nil
}

// History is what is known of one lease.
type History struct {
	Key types.NamespacedName
	// Terms are newest first.
	Terms []v1alpha1.LeaseTerm
	// LeaseDuration is the present holder's, for terms that do not state their own; 0 if it is not known.
	LeaseDuration time.Duration
	// VacantSince is zero unless the lease is known to have no leader now, although it should.
	VacantSince time.Time
	// HasUnknownVacancy is set if the lease has no leader now, and may have been idle.
	HasUnknownVacancy bool
	// Adoption is how the lease would recover from a crash if the coordinator were not in a dry run; nil if it is not.
	Adoption *downtime.Recovery
}

// HistoryOf returns the history of a lease that has these terms.
func HistoryOf(x *election.Explanation, verdict leadership.Verdict, terms []v1alpha1.LeaseTerm, isDryRun bool) History {
	h := History{Key: x.Key, Terms: terms, LeaseDuration: x.HolderDuration}
	if protocol.HolderLeads(x.Lease) {
		h.LeaseDuration = protocol.Read(x.Lease).Duration
	}
	switch {
	case x.Leader() != "", verdict.State == leadership.Idle, leadership.IsPlain(x) && x.Replicas.Unread == "":
	case verdict.State == leadership.Unknown && x.Replicas.Unread == "", verdict.State == leadership.Moving && x.Now.Sub(x.VacantSince()) > podinfo.LongestStart:
		// The history will say how much of that time was idle.
		h.HasUnknownVacancy = true
	case len(terms) > 0 && !terms[0].Ended.IsZero():
		// The Lease shows only when it was last cleared or named.
		h.VacantSince = terms[0].Ended.Time
	default:
		h.VacantSince = x.VacantSince()
	}
	if isDryRun {
		h.Adoption = new(downtime.ByExpiry)
		if x.IsAdopted() && x.ObservedOnly == "" && x.Failover.HasNoLastingObstacle() {
			*h.Adoption = downtime.RecoveryWith(x.Failover)
		}
	}
	return h
}

// Of reports on the time from from until now. A zero from stands for all that the histories cover.
func Of(histories []History, from, now time.Time) *Report {
	r := &Report{Now: metav1.NewTime(now), Leases: []Lease{}, Total: &Figures{Causes: map[string]int{}}}
	for _, h := range histories {
		figures := h.figures(from, now)
		r.Leases = append(r.Leases, Lease{h.Key.Namespace, h.Key.Name, figures})
		r.Total.add(figures)
	}
	return r
}

// Unread returns the report on leases whose histories could not be read.
func Unread(keys []types.NamespacedName, why string, now time.Time) *Report {
	r := &Report{Now: metav1.NewTime(now), Leases: []Lease{}, Unknown: why}
	for _, key := range keys {
		r.Leases = append(r.Leases, Lease{Namespace: key.Namespace, Name: key.Name})
	}
	return r
}

func (h History) figures(from, now time.Time) *Figures {
	f := &Figures{Causes: map[string]int{}}
	if h.Adoption != nil {
		f.Adopted = new(Seconds)
	}
	var covered time.Time
	for _, t := range h.Terms {
		if !t.Acquired.IsZero() {
			covered = t.Acquired.Time
		}
	}
	for _, g := range h.gaps(now) {
		if began := g.end.Add(-g.length); began.Before(covered) || covered.IsZero() && g.cause == "" && !g.isUnknown {
			covered = began
		}
		if g.end.Before(from) {
			continue
		}
		if g.cause != "" {
			f.Changes++
			f.Causes[g.cause]++
		}
		if g.isUnknown {
			f.UnknownGaps++
			continue
		}
		// What lies before the period is left out of both sums.
		before := max(0, g.length-g.end.Sub(from))
		f.Leaderless += Seconds(g.length - before)
		f.LongestGap = max(f.LongestGap, Seconds(g.length-before))
		f.Plain += Seconds(max(0, g.plain-before))
		f.Idle += Seconds(max(0, min(g.idle, g.end.Sub(from)-g.length)))
		if f.Adopted != nil {
			*f.Adopted += Seconds(max(0, g.length-g.saving-before))
		}
	}
	if !covered.IsZero() {
		f.CoveredSince = &metav1.Time{Time: slices.MaxFunc([]time.Time{covered, from}, time.Time.Compare)}
	}
	return f
}

func (f *Figures) add(other *Figures) {
	if f.CoveredSince == nil || other.CoveredSince.Before(f.CoveredSince) {
		f.CoveredSince = other.CoveredSince
	}
	f.Changes += other.Changes
	f.UnknownGaps += other.UnknownGaps
	f.Leaderless += other.Leaderless
	f.LongestGap = max(f.LongestGap, other.LongestGap)
	f.Plain += other.Plain
	f.Idle += other.Idle
	if other.Adopted != nil {
		f.Adopted = new(ptr.Deref(f.Adopted, 0) + *other.Adopted)
	}
	for cause, n := range other.Causes { //ordered: only adds up
		f.Causes[cause] += n
	}
}
