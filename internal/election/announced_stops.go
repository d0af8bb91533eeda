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
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// followAnnouncedStops decides to change the drains for nodes whose stop is announced, if they are out of date (rule 27). That
// comes first, because the drains decide who leads next. It never holds up an election that could go on without it.
func (e *evaluation) followAnnouncedStops() (d Decision, outdated bool) {
	inDoubt := e.Lease == nil || e.status.Phase == protocol.PhaseOverwritten || e.status.Phase == protocol.PhaseUnknown
	harmsHolder := e.status.Phase == protocol.PhaseHeld && e.Observed.CannotAffordWrite()
	if inDoubt || harmsHolder || e.Refused || e.Unread != "" {
		return d, false
	}
	added, ended := e.Servers.Changes(e.Lease, candidatesOf(e.members), e.Now)
	var news []string
	for _, drain := range added {
		news = append(news, drain.Reason)
	}
	for _, drain := range ended {
		news = append(news, announced.WhyOver(drain))
	}
	d = Decision{Action: UpdateDrains, Reason: ReasonAnnouncedStop, vacant: e.status.Phase == protocol.PhaseVacant}
	return d.because(strings.Join(news, ", and ")), len(news) > 0
}

func (e *evaluation) writeAnnouncedDrains(l *coordinationv1.Lease) {
	added, ended := e.Servers.Changes(e.Lease, candidatesOf(e.members), e.Now)
	notes := protocol.Notes{}
	for _, drain := range ended {
		notes[protocol.DrainAnnotation(drain.Node)] = ""
	}
	for _, drain := range added {
		// Text fails only for a year outside 0 to 9999.
		notes[protocol.DrainAnnotation(drain.Node)], _ = drain.Text()
	}
	notes.Annotate(l)
}

// exemptHolderFromAnnouncement returns the drains that count for c. An announcement keeps standbys from becoming the leader, but ends a term
// only where that helps. Otherwise the holder ranks as if there were none, so that every other reason to replace it still applies.
func (e *evaluation) exemptHolderFromAnnouncement(c *Candidate, drains []protocol.Drain) []protocol.Drain {
	i := slices.IndexFunc(drains, func(d protocol.Drain) bool { return d.Announced && d.Covers(c.Name, c.Host(), c.Node) })
	if i < 0 || !e.leadsUndisturbed(c) {
		return drains
	}
	why := e.Servers.ReasonToStay(drains[i], &e.Observed.Tracker, e.Now)
	if why == "" {
		return drains
	}
	e.exemption = exemption{from: protocol.IsDrained(drains[i].Reason), why: why}
	return slices.Delete(slices.Clone(drains), i, i+1)
}

// leavesForAnnouncedStop reports whether an announced stop of the holder's node calls for ending its term now.
func (e *evaluation) leavesForAnnouncedStop(holder *Candidate) bool {
	return slices.ContainsFunc(e.drains(), func(d protocol.Drain) bool {
		return d.Announced && d.Covers(holder.Name, holder.Host(), holder.Node) && e.Servers.ReasonToStay(d, &e.Observed.Tracker, e.Now) == ""
	})
}

// leadsUndisturbed reports whether c has a running claim by its own renewal, and was not told to yield.
func (e *evaluation) leadsUndisturbed(c *Candidate) bool {
	return c.Name == e.named && e.Observed.Appointment == nil && e.lease.Preferred == "" && e.Now.Before(e.Observed.NotBefore())
}
