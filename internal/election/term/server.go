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

package term

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// slack covers an ordinary request, and the rounding of the kubelet's stamps. A request that takes longer is slow.
	slack = 2 * time.Second
	// longestPromptGap is more than the usual retry periods, and less than one of them and a request that times out.
	longestPromptGap = 6 * time.Second
	// serverMemory is for how many seconds a Server remembers.
	serverMemory = 512
)

// Server is what the coordinator's own requests, and the renewals of all Leases, have shown of the API server lately. The zero value
// has seen nothing.
type Server struct {
	seconds [serverMemory]second
	// outages are in order. ongoing is set until the last one has ended.
	outages []outage
	ongoing bool
	// answered is when a write was last known to be dealt with promptly.
	answered time.Time
}

// second counts Leases, so that one loss is compared with all others at a constant cost.
type second struct {
	unix int64
	// renewing is how many were between two prompt renewals, and stopped how many had the last of a series of them.
	renewing, stopped int32
}

// outage lasts from one prompt write to the next, and has a slow or failed request of the coordinator in between. The zero value is none.
type outage struct {
	from, to time.Time
	// ownOnly is set if another client has reached the API server meanwhile.
	ownOnly bool
}

// SeeFailure records that the API server has not dealt with a request of the coordinator.
func (s *Server) SeeFailure(now time.Time) { s.troubled(now, now) }

// SeeWrite records a successful write of the coordinator, and how long it took.
func (s *Server) SeeWrite(took time.Duration, now time.Time) {
	if took < slack {
		s.prompt(now.Add(-took), now)
	} else {
		s.troubled(now.Add(-took), now)
	}
}

func (s *Server) troubled(from, now time.Time) {
	if !s.answered.IsZero() && s.answered.Before(from) {
		from = s.answered
	}
	if !s.troubledSince(from) {
		s.outages = slices.DeleteFunc(s.outages, func(o outage) bool { return !remembered(o.to, now) })
		s.outages = append(s.outages, outage{from: from})
	}
	s.outages[len(s.outages)-1].to = now
	s.ongoing = true
}

func (s *Server) troubledSince(t time.Time) bool {
	return len(s.outages) > 0 && (s.ongoing || s.outages[len(s.outages)-1].to.After(t))
}

// prompt records that the API server has dealt with writes promptly during that time.
func (s *Server) prompt(from, to time.Time) {
	if to.After(s.answered) {
		s.answered = to
	}
	if !s.ongoing {
		return
	}
	if last := &s.outages[len(s.outages)-1]; !to.Before(last.to) {
		if s.ongoing = false; from.After(last.to) {
			last.to = from
		}
	}
}

// seeUnwatchedTerm records that a term which has begun unseen has lasted so long by its holder's clock. If that is longer than the API
// server has been back, only the coordinator was cut off.
func (s *Server) seeUnwatchedTerm(lasted time.Duration, now time.Time) {
	if last := len(s.outages) - 1; last >= 0 && lasted > now.Sub(s.outage(last, now).to)+slack {
		s.outages[last].ownOnly = true
	}
}

func (s *Server) outage(i int, now time.Time) outage {
	o := s.outages[i]
	if s.ongoing && i == len(s.outages)-1 {
		o.to = now
	}
	return o
}

func remembered(t, now time.Time) bool { return now.Sub(t) < serverMemory*time.Second-longestPromptGap }

// at returns the counts of a second, to be changed.
func (s *Server) at(unix int64) *second {
	counts := &s.seconds[(unix%serverMemory+serverMemory)%serverMemory]
	switch {
	case counts.unix == unix:
	case counts.unix > unix:
		// It is forgotten.
		return &second{}
	default:
		*counts = second{unix: unix}
	}
	return counts
}

// pulse is when a Lease was last written by its holder.
type pulse struct {
	stamp protocol.Stamp
	// seen is when the coordinator saw that, and sent when the holder sent it. They differ after a stall, and when a watch catches up.
	seen, sent time.Time
	// promptWithin is how soon a prompt renewal follows.
	promptWithin time.Duration
	// lastPrompt is the second in which the Lease counts as stopped; zero if it does not.
	lastPrompt time.Time
}

// seeLease counts a new renewTime, and moves the pulse on. It returns the second in which the Lease goes on counting as stopped because
// this came late; zero if there is none.
func (s *Server) seeLease(p *pulse, l protocol.Lease, now time.Time) (stopped time.Time) {
	gap := l.Renewed.Time().Sub(p.stamp.Time())
	waited := now.Sub(p.seen)
	next := pulse{stamp: l.Renewed, seen: now, sent: now, promptWithin: min(longestPromptGap, l.Claim()/2)}
	arrivedAsSent := gap/2 <= waited && waited <= gap+slack
	if byStamps := p.sent.Add(gap); p.stamp != 0 && gap > 0 && !arrivedAsSent && byStamps.Before(now) {
		next.sent = byStamps
	}
	if stopped = p.lastPrompt; 0 < gap && gap <= p.promptWithin {
		s.excuse(&stopped)
		if l.Renewal() {
			for unix := max(p.sent.Unix(), next.sent.Add(-longestPromptGap).Unix()) + 1; unix <= next.sent.Unix(); unix++ {
				s.at(unix).renewing++
			}
			s.prompt(p.sent, next.sent)
			s.at(next.sent.Unix()).stopped++
			next.lastPrompt = next.sent
		}
	}
	*p = next
	return stopped
}

// excuse no longer counts a Lease as having stopped at that time, since it has not, or has for a reason of its own.
func (s *Server) excuse(stopped *time.Time) {
	if !stopped.IsZero() {
		s.at(stopped.Unix()).stopped--
		*stopped = time.Time{}
	}
}

// surroundings is what else happened while a holder did not renew. The zero value is no evidence.
type surroundings struct {
	// outage is the one into which its next renewal fell.
	outage outage
	// renewing is how many other Leases were renewed promptly meanwhile, and stopped how many stopped along with it for no known reason.
	renewing, stopped int
}

// around returns the surroundings of a term that has not been renewed for so long.
func (s *Server) around(t *Term, silence time.Duration, now time.Time) (found surroundings) {
	due := t.Renewed.Add(t.due())
	middle := t.Renewed.Add(min(silence, t.Duration) / 2)
	for i := range s.outages {
		if o := s.outage(i, now); o.from.Before(due) && o.to.After(due) {
			found.outage = o
		}
	}
	found.renewing = int(s.at(middle.Unix()).renewing)
	// Later renewals may yet be followed by prompt ones.
	first := t.Renewed.Add(-longestPromptGap).Unix()
	last := min(middle.Unix(), now.Add(-longestPromptGap).Unix()-1)
	for unix := first; unix <= last; unix++ {
		found.stopped += int(s.at(unix).stopped)
	}
	if own := t.countedStopped; !own.IsZero() && first <= own.Unix() && own.Unix() <= last {
		found.stopped--
	}
	return found
}
