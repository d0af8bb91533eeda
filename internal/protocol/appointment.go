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
	"math"
	"strconv"
	"time"
)

// MinTakeUp is the minimum time in which an appointee has to take up. client-go's electors poll every 2 to 4.4 s (retry
// period 2 s, jitter factor 1.2).
const MinTakeUp = 5 * time.Second

// TakeUp returns how long an appointee has to take up a lease whose holders have that duration and retry period (rule 10). Either may
// be 0 if it is unknown.
func TakeUp(claim, retryPeriod time.Duration) time.Duration {
	return max(claim/3, longestPoll(retryPeriod), MinTakeUp)
}

// Appoint returns the lease as rule 10 writes it when a holder is named: its term begins now, with a fencing token that
// no earlier term had. highest is the highest leaseTransitions ever seen of the lease.
func (l Lease) Appoint(holder string, now Stamp, takeUp time.Duration, highest int32) Lease {
	next := l
	next.Transitions = max(l.Transitions, highest)
	if l.Holder != holder {
		next.Transitions = NextTransitions(next.Transitions)
	}
	next.Exists, next.Holder, next.Preferred, next.Token = true, holder, "", l.NextToken()
	next.Acquired, next.Renewed, next.HandedOver, next.Taken = now, now, false, false
	// A Lease states whole seconds.
	next.Duration = (takeUp + time.Second - 1).Truncate(time.Second)
	return next
}

// Release returns the lease as its holder leaves it: without a holder, and with the marks by which Releases recognises
// that.
func (l Lease) Release(now Stamp) Lease {
	l.Holder, l.Preferred, l.Renewed, l.Duration = "", "", now, releaseMark
	return l
}

// NextTransitions returns the leaseTransitions of a new holder, given the highest so far.
func NextTransitions(highest int32) int32 {
	if highest == math.MaxInt32 {
		return highest
	}
	return highest + 1
}

// NextToken returns the fencing token of a term that begins with a write based on this lease: the version that the
// write is based on, which no earlier term can have had. Only if the server's versions went back to those of a backup, and have just
// caught up, that may be the present term's token.
func (l Lease) NextToken() string { return strconv.FormatUint(max(l.Version, l.TokenNumber()+1), 10) }

// TokenNumber returns the fencing token as a number; 0 for none. It is the version that the term began with, so a token
// above the lease's own version was made up.
func (l Lease) TokenNumber() uint64 {
	if n := Number(l.Token); n <= l.Version {
		return n
	}
	return 0
}
