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
	"iter"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// maxDisplaced bounds how many displaced holders are remembered.
const maxDisplaced = 8

// displaced is a holder that lost the lease without releasing it. If it uses client-go and was only paused, it releases its
// successor's lease when it wakes, however late that is (rule 18).
type displaced struct {
	name string
	// at is when it lost the lease, and woke when it first gave a sign of life after it had to have stopped; zero if it has not.
	at, woke time.Time
	// silentAgain is set while it leaves a ping unanswered that came after it woke, and before it had to give up.
	silentAgain bool
	// renewed is its last renewTime, by its own clock, and renewalSeen when that was seen. Both are zero if unknown.
	renewed     protocol.Stamp
	renewalSeen time.Time
	// yieldBy is when it had to have stopped, if it was told to yield. yielded is set if it was awake just before, so that it was not paused.
	yieldBy time.Time
	yielded bool
	// lingers is set while it has a LeaseCandidate of client-go's.
	lingers bool
	// succeeded is when a newer process was seen to register on its host; zero if none has.
	succeeded time.Time
}

// displace records that the holder has lost the lease without releasing it.
func (o *Observations) displace(d displaced) {
	if d.name == "" || d.name == v1alpha1.RevokedHolder || d.name == o.Punctual {
		return
	}
	o.reinstate(d.name)
	o.displaced = append(o.displaced[max(0, len(o.displaced)+1-maxDisplaced):], d)
}

// reinstate forgets that the holder was displaced.
func (o *Observations) reinstate(holder string) {
	o.displaced = slices.DeleteFunc(o.displaced, func(d displaced) bool { return d.name == holder })
}

// seeDisplaced records who has lost the lease by the event. before is the tracker as it was until then.
func (o *Observations) seeDisplaced(event protocol.Event, before *protocol.Tracker, now time.Time) {
	switch event {
	case protocol.Renewed:
		o.reinstate(o.Claim.Holder)
	case protocol.Found, protocol.Acquired:
		o.displaceNoted(event, before, now)
	case protocol.Appointed:
	default:
		return
	}
	// A holder that is appointed again counts until it renews: it may never take up.
	replaced := before.Held.Holder != o.Claim.Holder || event == protocol.Appointed
	neverLed := before.Basis == protocol.Appointed
	knownToHaveStopped := before.Basis == protocol.Exited || o.Held.HandedOver
	if replaced && !neverLed && !knownToHaveStopped {
		o.displace(displaced{
			name: before.Held.Holder, at: now, renewed: before.Held.Renewed, renewalSeen: before.Claim.Seen, yieldBy: o.yieldBy(before),
		})
	}
}

// displaceNoted records the former holders that the Lease's annotations name, since the watch may not have shown their terms.
func (o *Observations) displaceNoted(event protocol.Event, before *protocol.Tracker, now time.Time) {
	missedTerm := event == protocol.Found || o.Transitions-before.Transitions > 1
	last, noted := protocol.LastChange(o.Last)
	lostByForce := noted && last.Estimated && last.Why != string(ReasonHolderExited)
	if missedTerm && lostByForce {
		o.displace(displaced{name: last.From, at: now})
	}
	if o.Claim.Holder == v1alpha1.RevokedHolder {
		o.displace(displaced{name: o.Last.Annotations[v1alpha1.RevokedHolderAnnotation], at: now, yieldBy: o.NotBefore()})
	}
}

// yieldBy returns when the holder that was just replaced had to have stopped; zero if it was not told to yield.
func (o *Observations) yieldBy(before *protocol.Tracker) time.Time {
	switch {
	case o.Claim.Holder == v1alpha1.RevokedHolder:
		return o.NotBefore()
	case before.ToldToYield:
		return before.NotBefore()
	}
	return time.Time{}
}

// SeeCandidates records what the LeaseCandidates of the lease say about its holder and about displaced ones. Call it whenever they or the
// holder have changed.
func (o *Observations) SeeCandidates(all iter.Seq[Candidate]) {
	for i := range o.displaced {
		o.displaced[i].lingers = false
	}
	for c := range all {
		switch {
		case c.Name == o.Claim.Holder && c.ObeysAnnotations:
			o.Punctual = c.Name
		case c.Name == o.Punctual && !c.ObeysAnnotations:
			o.Punctual = ""
		}
		if i := slices.IndexFunc(o.displaced, func(d displaced) bool { return d.name == c.Name }); i >= 0 {
			o.displaced[i].see(c, o.Wait())
		}
	}
}

func (d *displaced) see(c Candidate, wait time.Duration) {
	answered := d.answeredNoLaterThan(c)
	// It is pinged along with its successor, shortly before its claim ends.
	if ahead := d.yieldBy.Sub(answered); !d.yieldBy.IsZero() && 0 <= ahead && ahead <= DefaultElectionDuration {
		d.yielded = true
	}
	d.lingers, d.succeeded = !c.ObeysAnnotations && !d.yielded, c.Observed.succeeded
	if d.woke.IsZero() && answered.After(latest(d.at, d.yieldBy)) {
		d.woke = c.Observed.Moved
	}
	if d.silentAgain {
		// With a late answer, it wakes anew.
		d.woke = latest(d.woke, c.Observed.aliveSince)
	}
	asked := c.Observed.asked
	d.silentAgain = !d.woke.IsZero() && !asked.IsZero() && asked.Before(d.givesUpBy(wait))
}

// answeredNoLaterThan dates the last answer by the coordinator's clock. The watch may have shown it late, but the holder's own stamps say
// how long after its last renewal it came.
func (d *displaced) answeredNoLaterThan(c Candidate) time.Time {
	if d.renewed == 0 {
		return c.Observed.Moved
	}
	return earliest(c.Observed.Moved, d.renewalSeen.Add(c.Renewed.Sub(time.UnixMicro(int64(d.renewed)))))
}

// givesUpBy returns when a holder that has woken, and stays awake, can no longer release. It stops within one wait, and tries to release
// for at most another.
func (d *displaced) givesUpBy(wait time.Duration) time.Time { return d.woke.Add(2 * wait) }

// expectsStaleRelease reports whether a displaced holder may still release the lease.
func (o *Observations) expectsStaleRelease(now time.Time) bool {
	return slices.ContainsFunc(o.displaced, func(d displaced) bool {
		gaveUp := !d.woke.IsZero() && !d.silentAgain && !now.Before(d.givesUpBy(o.Wait()))
		// It releases, exits and restarts within a second, and the watch of Leases may be the slower one.
		restarted := !d.succeeded.IsZero() && !now.Before(d.succeeded.Add(DefaultElectionDuration))
		return d.lingers && !gaveUp && !restarted
	})
}
