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

package protocol

import (
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const (
	// DefaultClaim is how long a claim without a duration or renewTime is honoured after it is first seen. It is also
	// how long somebody who has just begun to watch must expect a claim to be running that the Lease does not show.
	DefaultClaim = DefaultLeaseDuration

	// DefaultRetryPeriod is how often client-go renews by default.
	DefaultRetryPeriod = 2 * time.Second

	// MistypedClaim is longer than any claim is meant to be. A longer one is a mistake and can be shortened. Whatever
	// else a holder wrote is what it relies on, whoever shortens it (rule 18).
	MistypedClaim = time.Hour

	// InTreeTakeUp is the duration of the in-tree coordinator's appointments.
	InTreeTakeUp = 5 * time.Second

	// releaseMark is the duration that client-go and this project's library leave when they release a lease.
	releaseMark = time.Second
)

// Claim returns how long the holder's claim lasts after it is first seen, by the clock of whoever saw it.
func (l Lease) Claim() time.Duration {
	if l.Renewed == 0 || l.Duration <= 0 {
		return DefaultClaim
	}
	return l.Duration
}

// Expires reports whether the Lease states a duration and a renewTime, as an election's does. Programs also use Leases as plain locks.
func (l Lease) Expires() bool { return l.Renewed != 0 && l.Duration > 0 }

// Appointment reports whether the holder was named and has not renewed since. A Lease without a holder or renewTime is
// neither an appointment nor a renewal (rule 22).
//
// Whoever names a holder or takes a lease writes equal stamps, and a renewal moves only one of them. The in-tree
// coordinator removes acquireTime, and client-go's electors leave it as it is. So only the duration distinguishes its
// appointments from their renewals.
func (l Lease) Appointment() bool {
	return l.Holder != "" && l.Renewed != 0 && (l.Acquired == l.Renewed || l.InTree())
}

// Renewal reports whether the holder wrote last. A revocation moves renewTime too, but a coordinator writes it.
func (l Lease) Renewal() bool {
	namesProcess := l.Holder != "" && l.Holder != v1alpha1.RevokedHolder
	return namesProcess && l.Renewed != 0 && !l.Appointment()
}

// IsRenewedAt reports whether the holder has renewed within half a lease duration before now. It compares a stamp with a clock, so it is
// for diagnosis only. The holder field cannot tell, because a holder whose Pod is gone stays in the Lease until that expires.
func (l Lease) IsRenewedAt(now time.Time) bool {
	return l.Renewal() && now.Sub(l.Renewed.Time()) <= l.Duration/2
}

// InTree reports whether the in-tree coordinator has named the holder.
func (l Lease) InTree() bool { return l.Holder != "" && l.Acquired == 0 && l.Duration == InTreeTakeUp }

// Releases reports whether this is the lease of before after an elector has released it: no other client empties it in this way
// (rule 18). A lease that already had a release's duration was shortened by hand, so its end shows nothing.
func (l Lease) Releases(before Lease) bool {
	return l.Exists && l.Holder == "" && before.Exists && before.Holder != "" && l.UID == before.UID &&
		l.Renewed > before.Renewed && l.Transitions == before.Transitions && l.Duration == releaseMark && before.Duration != releaseMark
}

// ReleasedByLibrary reports whether the lease is as the library leaves it, which keeps its term's token and acquireTime.
func (l Lease) ReleasedByLibrary() bool {
	return l.Holder == "" && l.Duration == releaseMark && l.Token != "" && l.Acquired != l.Renewed
}
