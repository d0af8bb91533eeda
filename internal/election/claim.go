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
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// maxRestores is how many times in a row a lease is restored for a holder that does not renew it. Whoever overwrites
// the lease may do so every time, as may an admission webhook.
const maxRestores = 3

// certainty says whether Claim.Holder is known to be the only one that may be working. Only then is a Lease restored for it.
type certainty uint8

const (
	certain certainty = iota
	// pendingDeletion: a read found no Lease, and the watch may still show everything up to the deletion.
	pendingDeletion
	uncertain
)

// SeeDeleted records that the lease no longer exists. The claim on it continues. missed says that events may have been
// missed before the deletion.
func (o *Observations) SeeDeleted(now time.Time, missed bool) {
	o.See(protocol.Lease{}, now)
	switch {
	case missed:
		o.Gap(now)
		o.certainty, o.Appointment = max(o.certainty, pendingDeletion), nil
	case o.certainty == pendingDeletion:
		o.certainty = certain
	}
}

// SeeLease records the lease as it is now, whoever wrote it (rule 18).
func (o *Observations) SeeLease(lease *coordinationv1.Lease, now time.Time) {
	o.seePlain(lease, now)
	l := protocol.Read(lease)
	event := o.Classify(l, now)
	if o.Last == nil && l.Holder != "" && (o.Listing || now.Before(o.Since.Add(DefaultElectionDuration))) {
		event = protocol.Found
	}
	if event == protocol.Unexplained && o.mayHaveChangedHands(l, now) {
		o.certainty = uncertain
	}
	before := o.Tracker
	if event == protocol.Released && o.MayBeStale(l) && o.expectsStaleRelease(now) {
		event = protocol.Unexplained
		o.DisputeRelease(l, now)
	} else {
		o.Record(event, l, now)
	}
	o.follow(event, &before, lease, now)
}

// mayHaveChangedHands reports whether an unexplained state may hide a new holder: the last one was only found, and API servers
// may list late; or it was told to yield; or its claim has expired; or a transition was counted.
func (o *Observations) mayHaveChangedHands(l protocol.Lease, now time.Time) bool {
	return o.certainty != certain || o.Basis == protocol.Found || o.preferred != "" && l.Holder != o.Claim.Holder ||
		!now.Before(o.Claim.End()) || l.Renewed != o.Held.Renewed && l.Transitions > o.Held.Transitions
}

// follow updates what depends on an event that the tracker has recorded. before is the tracker as it was until then.
func (o *Observations) follow(event protocol.Event, before *protocol.Tracker, lease *coordinationv1.Lease, now time.Time) {
	l, previous, former := o.Tracker.Last, o.Last, before.Claim.Holder
	o.Last = lease
	o.followDisplaced(event, before.Held, before.Basis, now)
	if event != protocol.Unchanged {
		o.Appointment = nil
	}
	if event != protocol.Unchanged && event != protocol.Unexplained {
		o.certainty, o.restores = certain, 0
	}
	if event == protocol.Appointed {
		o.Appointment = &Appointment{Holder: l.Holder, RenewTime: renewTimeOf(lease), Count: 1, Foreign: true}
	}
	switch {
	case event == protocol.Released:
		o.releasedBy, o.lastReleaser, o.lastRelease = former, former, now
	case o.Claim.Holder != former:
		o.HolderSince, o.releasedBy, o.preferred, o.ignoredUntil = now, "", "", time.Time{}
	case event == protocol.Renewed && o.preferred != "" && protocol.PreferredOf(lease) == "" && protocol.PreferredOf(previous) != "" && l.Token == before.Held.Token:
		// It renewed and removed preferredHolder: this elector knows nothing of the end of a term.
		o.preferred, o.ignoredUntil = "", now.Add(ignoredHoldOff)
	}
	if o.Held == l {
		o.seeRecord(o.held, &l, now)
		o.held = lease
	}
	o.seeEndOfTerm(previous, now)
	o.seeRequest(previous, now)
	o.seeDrains(previous, now)
}
