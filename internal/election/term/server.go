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
	// latencyMargin allows for an ordinary request, and for the rounding of the kubelet's timestamps. A longer request counts as slow.
	latencyMargin = 2 * time.Second
	// maxPromptInterval is the longest time between two renewals that counts as prompt, that is, not delayed. It is longer than the usual
	// retry periods, and shorter than a retry period plus a request that times out.
	maxPromptInterval = 6 * time.Second
	// maxBriskInterval is the longest time between two renewals that leaves no room for a slow request beside the usual retry period.
	maxBriskInterval = protocol.DefaultRetryPeriod + latencyMargin/2
	// windowSeconds is how many seconds of observations a Server keeps.
	windowSeconds = 512
)

// Server tracks the recent availability of the API server, from the coordinator's own requests and the renewals of all Leases. The zero
// value is ready to use.
type Server struct {
	buckets [windowSeconds]secondBucket
	// outages are ordered oldest first. inOutage is set until the last outage has ended.
	outages  []outage
	inOutage bool
	// lastPromptWrite is the last time at which the API server is known to have processed a write without delay.
	lastPromptWrite time.Time
}

// secondBucket counts Leases for one second, so that a loss can be compared with all other Leases in constant time.
type secondBucket struct {
	unixSecond int64
	// renewingLeases counts the Leases that were between two prompt renewals in this second. stoppedLeases counts the Leases whose series of
	// prompt renewals ended in this second.
	renewingLeases, stoppedLeases int32
	// renewedBriskly is set if one of the renewing Leases took at most maxBriskInterval.
	renewedBriskly bool
}

// outage is the period between two prompt writes in which a request of the coordinator was slow or failed. The zero value means no outage.
type outage struct {
	from, to time.Time
	// coordinatorOnly is set if another client reached the API server during the outage, so only the coordinator was cut off.
	coordinatorOnly bool
}

// RecordFailure records that the API server failed to process a request of the coordinator.
func (s *Server) RecordFailure(now time.Time) { s.extendOutage(now, now) }

// RecordWrite records a successful write of the coordinator, and how long it took.
func (s *Server) RecordWrite(latency time.Duration, now time.Time) {
	if latency < latencyMargin {
		s.recordPromptWrites(now.Add(-latency), now)
	} else {
		s.extendOutage(now.Add(-latency), now)
	}
}

// extendOutage records a slow or failed request that was sent at from. It extends the last outage, or else starts a new outage.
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

// recordPromptWrites records that the API server processed writes without delay between from and to, which may end an outage.
func (s *Server) recordPromptWrites(from, to time.Time) {
	if to.After(s.lastPromptWrite) {
		s.lastPromptWrite = to
	}
	if !s.inOutage {
		return
	}
	if last := &s.outages[len(s.outages)-1]; !to.Before(last.to) {
		s.inOutage = false
		if from.After(last.to) {
			last.to = from
		}
	}
}

// recordUnwatchedTerm records the age, by its holder's clock, of a term whose start the watch missed. If the term began before the last
// outage ended, its holder could write during the outage, so only the coordinator was cut off.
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

// bucketAt returns the bucket for a second, which the caller may modify.
func (s *Server) bucketAt(unixSecond int64) *secondBucket {
	counts := &s.buckets[(unixSecond%windowSeconds+windowSeconds)%windowSeconds]
	switch {
	case counts.unixSecond == unixSecond:
	case counts.unixSecond > unixSecond:
		// The second is older than the window, so changes to its bucket are discarded.
		return &secondBucket{}
	default:
		*counts = secondBucket{unixSecond: unixSecond}
	}
	return counts
}

// heartbeat describes the latest change of a Lease's renewTime.
type heartbeat struct {
	stamp protocol.Stamp
	// seenAt is when the coordinator observed the write, and sentAt is an estimate of when the holder sent it. They differ after a stall of
	// the API server, and when a watch catches up.
	seenAt, sentAt time.Time
	// promptInterval is the longest time until the next renewal for that renewal to count as prompt.
	promptInterval time.Duration
	// countedStoppedAt is the second in which the Lease is counted as stopped; zero if it is not counted.
	countedStoppedAt time.Time
}

// recordHeartbeat counts a new renewTime, and overwrites previous with the new heartbeat. If the write came late, the Lease stays counted
// as stopped at its last prompt renewal, and the result is that time. Otherwise the result is zero.
func (s *Server) recordHeartbeat(previous *heartbeat, lease protocol.Lease, now time.Time) (stoppedAt time.Time) {
	gap := lease.Renewed.Time().Sub(previous.stamp.Time())
	arrivalGap := now.Sub(previous.seenAt)
	next := heartbeat{stamp: lease.Renewed, seenAt: now, sentAt: now, promptInterval: min(maxPromptInterval, lease.Claim()/2)}
	arrivedOnTime := gap/2 <= arrivalGap && arrivalGap <= gap+latencyMargin
	if estimatedSentAt := previous.sentAt.Add(gap); previous.stamp != 0 && gap > 0 && !arrivedOnTime && estimatedSentAt.Before(now) {
		next.sentAt = estimatedSentAt
	}
	stoppedAt = previous.countedStoppedAt
	if 0 < gap && gap <= previous.promptInterval {
		s.uncountStopped(&stoppedAt)
		if lease.Renewal() {
			firstSecond := max(previous.sentAt.Unix(), next.sentAt.Add(-maxPromptInterval).Unix()) + 1
			for unixSecond := firstSecond; unixSecond <= next.sentAt.Unix(); unixSecond++ {
				bucket := s.bucketAt(unixSecond)
				bucket.renewingLeases++
				bucket.renewedBriskly = bucket.renewedBriskly || next.sentAt.Sub(previous.sentAt) <= maxBriskInterval
			}
			s.recordPromptWrites(previous.sentAt, next.sentAt)
			s.bucketAt(next.sentAt.Unix()).stoppedLeases++
			next.countedStoppedAt = next.sentAt
		}
	}
	*previous = next
	return stoppedAt
}

// uncountStopped removes a Lease from the count of stopped Leases at *stoppedAt, and clears *stoppedAt. Call it when the Lease has renewed
// after all, or has stopped for a cause that concerns only its holder.
func (s *Server) uncountStopped(stoppedAt *time.Time) {
	if !stoppedAt.IsZero() {
		s.bucketAt(stoppedAt.Unix()).stoppedLeases--
		*stoppedAt = time.Time{}
	}
}

// surroundings describes the API server and the other Leases while a holder did not renew. The zero value means no evidence.
type surroundings struct {
	// outage is the outage during which the holder's next renewal was due.
	outage outage
	// renewingLeases counts the other Leases that were renewed promptly meanwhile. stoppedLeases counts the other Leases that stopped at about
	// the same time for no known reason.
	renewingLeases, stoppedLeases int
	// writesWereSlow is set if a request of the coordinator was slow meanwhile, and the other Leases were all renewed late enough to agree.
	writesWereSlow bool
}

// surroundingsOf returns the surroundings of a term whose holder did not renew for the duration silence.
func (s *Server) surroundingsOf(t *Term, silence time.Duration, now time.Time) (result surroundings) {
	dueAt := t.Renewed.Add(t.maxRenewalInterval())
	midpoint := t.Renewed.Add(min(silence, t.Duration) / 2)
	for i := range s.outages {
		o := s.outageAsOf(i, now)
		if o.from.Before(dueAt) && o.to.After(dueAt) {
			result.outage = o
		}
		if overlaps := o.from.Before(t.Renewed.Add(silence)) && o.to.After(t.Renewed); overlaps && !o.coordinatorOnly {
			result.writesWereSlow = !s.bucketAt(midpoint.Unix()).renewedBriskly
		}
	}
	result.renewingLeases = int(s.bucketAt(midpoint.Unix()).renewingLeases)
	// Leave out the most recent seconds: a Lease that was renewed in them may still be renewed again promptly.
	first := t.Renewed.Add(-maxPromptInterval).Unix()
	last := min(midpoint.Unix(), now.Add(-maxPromptInterval).Unix()-1)
	for unixSecond := first; unixSecond <= last; unixSecond++ {
		result.stoppedLeases += int(s.bucketAt(unixSecond).stoppedLeases)
	}
	if ownStoppedAt := t.countedStoppedAt; !ownStoppedAt.IsZero() && first <= ownStoppedAt.Unix() && ownStoppedAt.Unix() <= last {
		result.stoppedLeases--
	}
	return result
}
