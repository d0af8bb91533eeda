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

package loss

import "time"

const (
	// leastOutage is longer than the time between two renewals of a coordinator's own lock.
	leastOutage = 4 * time.Second
	// slack covers a slow request, and the rounding of the kubelet's stamps.
	slack = 2 * time.Second
)

// Outage is a time in which no Lease changed. The zero value is none.
type Outage struct {
	From, To time.Time
	// Certain is set if the coordinator itself could not reach the API server, and nothing shows that others could.
	Certain bool
}

// Outages follows the API server by the changes of all Leases. The zero value has seen nothing.
type Outages struct {
	// changed is when a Lease last changed, and ownRenewal when the coordinator's own lock did.
	changed, ownRenewal time.Time
	// failed is set if a request has failed since then.
	failed bool
	last   Outage
}

// SeeChange records that a Lease has changed. own is set for the coordinator's renewal of its lock.
func (o *Outages) SeeChange(own bool, now time.Time) {
	o.last, o.changed, o.failed = o.Last(now), now, false
	if own {
		o.ownRenewal = now
	}
}

// SeeFailure records that the API server has not dealt with a request.
func (o *Outages) SeeFailure() { o.failed = true }

// SeeNewTerm records that a term which has begun unseen has lasted so long by its holder's clock. If that is longer than the API server
// has been back, only the coordinator was cut off.
func (o *Outages) SeeNewTerm(lasted time.Duration, now time.Time) {
	if lasted > now.Sub(o.last.To)+slack {
		o.Refute()
	}
}

// Refute records that another client has reached the API server in the last outage.
func (o *Outages) Refute() { o.last.Certain = false }

// Last returns the last outage, which may still last. In a quiet cluster, a silence alone is none.
func (o *Outages) Last(now time.Time) Outage {
	missesOwnRenewal := !o.ownRenewal.IsZero() && o.changed.Sub(o.ownRenewal) < leastOutage
	if o.changed.IsZero() || now.Sub(o.changed) < leastOutage || !o.failed && !missesOwnRenewal {
		return o.last
	}
	return Outage{From: o.changed, To: now, Certain: true}
}
