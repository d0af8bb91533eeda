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
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const (
	// DefaultWindow covers the longest time between two polls of client-go with its default retry period.
	DefaultWindow = 5 * time.Second
	// clockSlack is how far the clocks of two electors may differ.
	clockSlack = 500 * time.Millisecond
	// ExcludedHost marks a host among the successors that is refused, although it begins with one that is not.
	ExcludedHost = "!"
)

// Reservation says which Pods may acquire an adopted lease when it falls vacant. The policy of config/pods enforces it.
type Reservation struct {
	// Successors are hosts, with commas; "" if the lease is open to every Pod.
	Successors string
	// Window is for how long other Pods are refused.
	Window time.Duration
}

// ReservationOf returns what the Lease states.
func ReservationOf(l *coordinationv1.Lease) Reservation {
	r := Reservation{Successors: l.Annotations[v1alpha1.SuccessorsAnnotation], Window: DefaultWindow}
	if seconds, err := strconv.ParseUint(l.Annotations[v1alpha1.ReservationAnnotation], 10, 16); err == nil {
		r.Window = max(time.Duration(seconds)*time.Second, DefaultWindow)
	}
	return r
}

// Notes returns the annotations that state the reservation.
func (r Reservation) Notes() Notes {
	notes := Notes{v1alpha1.SuccessorsAnnotation: r.Successors, v1alpha1.ReservationAnnotation: ""}
	if r.Window > DefaultWindow {
		notes[v1alpha1.ReservationAnnotation] = strconv.Itoa(int(r.Window / time.Second))
	}
	return notes
}

// Refuses is the policy of config/pods for a request without a Pod's token. next is the acquisition, and old the Lease before it.
func (r Reservation) Refuses(old, next Lease) bool {
	vacantFor := time.Duration(next.Renewed-old.Renewed) * time.Microsecond
	if old.Holder != "" {
		vacantFor -= old.Duration
	}
	inWindow := -clockSlack <= vacantFor && vacantFor < min(r.Window, max(next.Duration, DefaultWindow))
	return r.Successors != "" && inWindow && !r.Admits(next.Holder)
}

// Admits reports whether the identity belongs to one of the successors.
func (r Reservation) Admits(identity string) bool {
	admitted := 0
	excluded := 0
	for entry := range strings.SplitSeq(r.Successors, ",") {
		if host, isExcluded := strings.CutPrefix(entry, ExcludedHost); isExcluded {
			excluded = max(excluded, Fit(identity, host))
		} else {
			admitted = max(admitted, Fit(identity, host))
		}
	}
	return admitted > excluded
}

// WindowFor returns a window in which every standby polls once, if they have the timings of a holder that renews at this pace. It
// keeps the present one if the pace is unknown, uneven or only jitters: a write costs the holder two more requests for its next renewal,
// which it cannot afford while the API server is slow.
func WindowFor(p Pace, present time.Duration) time.Duration {
	const jitter, tooLong, longest = 300 * time.Millisecond, 2 * time.Second, 10 * time.Minute
	retryPeriod := p.retryPeriod()
	needed := longestPoll(min(retryPeriod, longest)) + clockSlack
	if retryPeriod == 0 || p.uneven() || needed-jitter <= present && present <= needed+tooLong {
		return present
	}
	return max((needed + time.Second - 1).Truncate(time.Second), DefaultWindow)
}

// uneven reports whether the last three intervals differ by more than a twentieth. Slow requests then set the pace, not the retry period.
func (p Pace) uneven() bool {
	shortest := min(p.Last, p.Previous, p.Earliest)
	return shortest >= atOnce && p.interval()-shortest > shortest/20
}

// atOnce is less than any retry period.
const atOnce = 250 * time.Millisecond

// retryPeriod estimates the holder's; 0 if it is unknown. A failed renewal makes one interval longer, and client-go's second renewal
// follows its first at once.
func (p Pace) retryPeriod() time.Duration {
	for _, interval := range []time.Duration{min(p.Last, p.Previous), max(p.Last, p.Previous)} {
		if interval >= atOnce {
			return interval
		}
	}
	return 0
}
