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
	// latencyMargin covers an ordinary request, and the rounding of the kubelet's stamps. A request that takes longer is slow.
	latencyMargin = 2 * time.Second
	// maxPromptInterval is more than the usual retry periods, and less than one of them and a request that times out.
	maxPromptInterval = 6 * time.Second
	// windowSeconds is for how many seconds a Server remembers.
	windowSeconds = 512
)

// Server is what the coordinator's own requests, and the renewals of all Leases, have shown of the API server lately. The zero value
// has seen nothing.
type Server struct {
	buckets [windowSeconds]secondBucket
	// outages are in order. ongoing is set until the last one has ended.
	outages  []outage
	inOutage bool
	// lastPromptWrite is when a write was last known to be dealt with promptly.
	lastPromptWrite time.Time
}

// secondBucket counts Leases, so that one loss is compared with all others at a constant cost.
type secondBucket struct {
	unixSecond int64
	// renewingLeases is how many were between two prompt renewals, and stoppedLeases how many had the last of a series of them.
	renewingLeases, stoppedLeases int32
}

// outage lasts from one prompt write to the next, and has a slow or failed request of the coordinator in between. The zero value is none.
type outage struct {
	from, to time.Time
	// coordinatorOnly is set if another client has reached the API server meanwhile.
	coordinatorOnly bool
}

// SeeFailure records that the API server has not dealt with a request of the coordinator.
func (s *Server) SeeFailure(now time.Time) { s.extendOutage(now, now) }

// SeeWrite records a successful write of the coordinator, and how long it took.
func (s *Server) SeeWrite(latency time.Duration, now time.Time) {
	if latency < latencyMargin {
		s.recordPromptWrites(now.Add(-latency), now)
	} else {
		s.extendOutage(now.Add(-latency), now)
	}
}

func (s *Server) extendOutage(from, now time.Time) {
	if !s.lastPromptWrite.IsZero() && s.lastPromptWrite.Before(from) {
		from = s.lastPromptWrite
	}
	if !s.hasOutageAfter(from) {
		s.outages = slices.DeleteFunc(s.outages, func(o outage) bool { return !withinWindow(o.to, now) })
		s.outages = append(s.outages, outage{from: from})
	}
	s.outages[len(s.outages)-1].to = now
	s.inOutage = true
}

func (s *Server) hasOutageAfter(t time.Time) bool {
	return len(s.outages) > 0 && (s.inOutage || s.outages[len(s.outages)-1].to.After(t))
}

// recordPromptWrites records that the API server has dealt with writes promptly during that time.
func (s *Server) recordPromptWrites(from, to time.Time) {
	if to.After(s.lastPromptWrite) {
		s.lastPromptWrite = to
	}
	if !s.inOutage {
		return
	}
	if last := &s.outages[len(s.outages)-1]; !to.Before(last.to) {
		if s.inOutage = false; from.After(last.to) {
			last.to = from
		}
	}
}

// recordUnwatchedTerm records that a term which has begun unseen has lasted so long by its holder's clock. If that is longer than the API
// server has been back, only the coordinator was cut off.
func (s *Server) recordUnwatchedTerm(termAge time.Duration, now time.Time) {
	if last := len(s.outages) - 1; last >= 0 && termAge > now.Sub(s.outageAsOf(last, now).to)+latencyMargin {
		s.outages[last].coordinatorOnly = true
	}
}

func (s *Server) outageAsOf(i int, now time.Time) outage {
	o := s.outages[i]
	if s.inOutage && i == len(s.outages)-1 {
		o.to = now
	}
	return o
}

func withinWindow(t, now time.Time) bool {
	return now.Sub(t) < windowSeconds*time.Second-maxPromptInterval
}

// bucketAt returns the counts of a second, to be changed.
func (s *Server) bucketAt(unixSecond int64) *secondBucket {
	counts := &s.buckets[(unixSecond%windowSeconds+windowSeconds)%windowSeconds]
	switch {
	case counts.unixSecond == unixSecond:
	case counts.unixSecond > unixSecond:
		// It is forgotten.
		return &secondBucket{}
	default:
		*counts = secondBucket{unixSecond: unixSecond}
	}
	return counts
}

// heartbeat is when a Lease was last written by its holder.
type heartbeat struct {
	stamp protocol.Stamp
	// seenAt is when the coordinator saw that, and sentAt when the holder sentAt it. They differ after a stall, and when a watch catches up.
	seenAt, sentAt time.Time
	// promptInterval is how soon a prompt renewal follows.
	promptInterval time.Duration
	// countedStoppedAt is the second in which the Lease counts as stopped; zero if it does not.
	countedStoppedAt time.Time
}

// recordHeartbeat counts a new renewTime, and moves the pulse on. It returns the second in which the Lease goes on counting as stopped because
// this came late; zero if there is none.
func (s *Server) recordHeartbeat(previous *heartbeat, lease protocol.Lease, now time.Time) (stoppedAt time.Time) {
	gap := lease.Renewed.Time().Sub(previous.stamp.Time())
	arrivalGap := now.Sub(previous.seenAt)
	next := heartbeat{stamp: lease.Renewed, seenAt: now, sentAt: now, promptInterval: min(maxPromptInterval, lease.Claim()/2)}
	arrivedOnTime := gap/2 <= arrivalGap && arrivalGap <= gap+latencyMargin
	if estimatedSentAt := previous.sentAt.Add(gap); previous.stamp != 0 && gap > 0 && !arrivedOnTime && estimatedSentAt.Before(now) {
		next.sentAt = estimatedSentAt
	}
	if stoppedAt = previous.countedStoppedAt; 0 < gap && gap <= previous.promptInterval {
		s.uncountStopped(&stoppedAt)
		if lease.Renewal() {
			for unixSecond := max(previous.sentAt.Unix(), next.sentAt.Add(-maxPromptInterval).Unix()) + 1; unixSecond <= next.sentAt.Unix(); unixSecond++ {
				s.bucketAt(unixSecond).renewingLeases++
			}
			s.recordPromptWrites(previous.sentAt, next.sentAt)
			s.bucketAt(next.sentAt.Unix()).stoppedLeases++
			next.countedStoppedAt = next.sentAt
		}
	}
	*previous = next
	return stoppedAt
}

// uncountStopped no longer counts a Lease as having stopped at that time, since it has not, or has for a reason of its own.
func (s *Server) uncountStopped(stoppedAt *time.Time) {
	if !stoppedAt.IsZero() {
		s.bucketAt(stoppedAt.Unix()).stoppedLeases--
		*stoppedAt = time.Time{}
	}
}

// surroundings is what else happened while a holder did not renew. The zero value is no evidence.
type surroundings struct {
	// outage is the one into which its next renewal fell.
	outage outage
	// renewingLeases is how many other Leases were renewed promptly meanwhile, and stoppedLeases how many stoppedLeases along with it for no known reason.
	renewingLeases, stoppedLeases int
}

// surroundingsOf returns the surroundings of a term that has not been renewed for so long.
func (s *Server) surroundingsOf(t *Term, silence time.Duration, now time.Time) (result surroundings) {
	dueAt := t.Renewed.Add(t.maxRenewalInterval())
	midpoint := t.Renewed.Add(min(silence, t.Duration) / 2)
	for i := range s.outages {
		if o := s.outageAsOf(i, now); o.from.Before(dueAt) && o.to.After(dueAt) {
			result.outage = o
		}
	}
	result.renewingLeases = int(s.bucketAt(midpoint.Unix()).renewingLeases)
	// Later renewals may yet be followed by prompt ones.
	first := t.Renewed.Add(-maxPromptInterval).Unix()
	last := min(midpoint.Unix(), now.Add(-maxPromptInterval).Unix()-1)
	for unixSecond := first; unixSecond <= last; unixSecond++ {
		result.stoppedLeases += int(s.bucketAt(unixSecond).stoppedLeases)
	}
	if ownStop := t.countedStoppedAt; !ownStop.IsZero() && first <= ownStop.Unix() && ownStop.Unix() <= last {
		result.stoppedLeases--
	}
	return result
}
