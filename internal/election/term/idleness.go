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
	"cmp"
	"time"
)

// shortestIdleness is more than a rollout takes between the deletion of its last Pod and the creation of the next. That time is part of
// what the rollout costs.
const shortestIdleness = 10 * time.Second

// idleness is the time since the last renewal in which no replica wanted the lease.
type idleness struct {
	// since is when the present idle period began; zero while a replica wants the lease.
	since time.Time
	// total is the sum of the periods that have ended, the last of them at endedAt.
	total   time.Duration
	endedAt time.Time
	// wasWanted is set once a replica was seen to want the lease.
	wasWanted bool
}

// SeeDemand records whether, from that time on, any replica or workload wants the lease.
func (r *Record) SeeDemand(isWanted bool, now time.Time) {
	if !isWanted {
		r.idleness.since = cmp.Or(r.idleness.since, now)
		return
	}
	since, wasWanted := r.idleness.since, r.idleness.wasWanted
	r.idleness.since, r.idleness.wasWanted = time.Time{}, true
	last := cmp.Or(r.current, r.lastEndedTerm(), &Term{})
	if since.IsZero() || now.Sub(since) < shortestIdleness {
		return
	}
	switch {
	case last.Renewed.IsZero() && !wasWanted:
		// The period began before the coordinator watched. A history cuts it to the length of the gap.
		since = now.AddDate(-100, 0, 0)
	case last.Renewed.After(since):
		// A leader may work on while its Pod terminates.
		since = last.Renewed
	}
	r.idleness.total += now.Sub(since)
	r.idleness.endedAt = now
}
