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
	"slices"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const (
	// DefaultWindow covers the longest time between two polls of client-go with its default retry period.
	DefaultWindow = 5 * time.Second
	// maxClockSkew is how far the clocks of two electors may differ.
	maxClockSkew = 500 * time.Millisecond
	// secondTurnLead is how long before the first window's end the second turn begins. Each Pod of the first turn has polled by then.
	secondTurnLead = 200 * time.Millisecond
	// ExcludedHost is the prefix of a Successors entry for a host that is refused, although its name begins with that of an admitted host.
	ExcludedHost = "!"
)

// Reservation says which Pods may acquire an adopted lease when it falls vacant. The policy of config/pods enforces it.
type Reservation struct {
	// Successors is a comma-separated list of the hosts that may acquire the lease; "" if every Pod may.
	Successors string
	// SecondTurn is the list that applies for one more Window; "" if every Pod may acquire the lease then.
	SecondTurn string
	// Window is how long other Pods are refused after the lease becomes vacant.
	Window time.Duration
}

// ReservationOf reads the reservation from the Lease's annotations.
func ReservationOf(lease *coordinationv1.Lease) Reservation {
	r := Reservation{Successors: lease.Annotations[v1alpha1.SuccessorsAnnotation], Window: DefaultWindow}
	r.SecondTurn = lease.Annotations[v1alpha1.SecondTurnAnnotation]
	if seconds, err := strconv.ParseUint(lease.Annotations[v1alpha1.ReservationAnnotation], 10, 16); err == nil {
		r.Window = max(time.Duration(seconds)*time.Second, DefaultWindow)
	}
	return r
}

// Notes returns the annotations that state the reservation.
func (r Reservation) Notes() Notes {
	notes := Notes{v1alpha1.SuccessorsAnnotation: r.Successors, v1alpha1.SecondTurnAnnotation: r.SecondTurn, v1alpha1.ReservationAnnotation: ""}
	if r.Window > DefaultWindow {
		notes[v1alpha1.ReservationAnnotation] = strconv.Itoa(int(r.Window / time.Second))
	}
	return notes
}

// Turns returns the list of hosts for each turn.
func (r Reservation) Turns() []string {
	switch {
	case r.Successors == "":
		return nil
	case r.SecondTurn == "":
		return []string{r.Successors}
	}
	return []string{r.Successors, r.SecondTurn}
}

// HostsAt returns the list of hosts for which the admission policy in config/pods reserves the lease at the time of the acquisition; "" if
// it refuses no Pod then. previous is the Lease before the acquisition.
func (r Reservation) HostsAt(previous, acquisition Lease) string {
	vacantFor := time.Duration(acquisition.Renewed-previous.Renewed) * time.Microsecond
	if previous.Holder != "" {
		vacantFor -= previous.Duration
	}
	switch end := time.Duration(len(r.Turns())) * r.Window; {
	case vacantFor < -maxClockSkew, vacantFor >= min(end, max(acquisition.Duration, DefaultWindow)):
		return ""
	case r.SecondTurn != "" && vacantFor >= r.Window-secondTurnLead:
		return r.SecondTurn
	}
	return r.Successors
}

// Refuses reports whether that policy would refuse the acquisition, for a request that carries no Pod-bound token.
func (r Reservation) Refuses(previous, acquisition Lease) bool {
	hosts := r.HostsAt(previous, acquisition)
	return hosts != "" && !listAdmits(hosts, acquisition.Holder)
}

// Admits reports whether the identity belongs to one of the successors.
func (r Reservation) Admits(identity string) bool { return listAdmits(r.Successors, identity) }

func listAdmits(hosts, identity string) bool {
	admittedLength := 0
	excludedLength := 0
	for entry := range strings.SplitSeq(hosts, ",") {
		if host, isExcluded := strings.CutPrefix(entry, ExcludedHost); isExcluded {
			excludedLength = max(excludedLength, HostMatchLength(identity, host))
		} else {
			admittedLength = max(admittedLength, HostMatchLength(identity, host))
		}
	}
	return admittedLength > excludedLength
}

// HostList returns the list that admits the first hosts, and none of the second.
func HostList(admitted, refused []string) string {
	hosts := slices.Clone(admitted)
	for _, host := range refused {
		if matchLength := HostMatchLength(host, admitted...); 0 < matchLength && matchLength < len(host) {
			hosts = append(hosts, ExcludedHost+host)
		}
	}
	slices.Sort(hosts)
	return strings.Join(slices.Compact(hosts), ",")
}

// WindowFor returns a reservation window in which every standby polls once, assuming that standbys have the same timings as the holder. It
// keeps currentWindow if the pace is unknown, is uneven, or has changed only slightly. Each write to the Lease costs the holder two extra
// requests at its next renewal, which the holder cannot afford while the API server is slow.
func WindowFor(pace Pace, currentWindow time.Duration) time.Duration {
	const (
		jitter         = 300 * time.Millisecond
		maxExcess      = 2 * time.Second
		maxRetryPeriod = 10 * time.Minute
	)
	retryPeriod := pace.retryPeriod()
	neededWindow := longestPoll(min(retryPeriod, maxRetryPeriod)) + maxClockSkew
	if retryPeriod == 0 || pace.isUneven() || neededWindow-jitter <= currentWindow && currentWindow <= neededWindow+maxExcess {
		return currentWindow
	}
	return max((neededWindow + time.Second - 1).Truncate(time.Second), DefaultWindow)
}

// isUneven reports whether the last three intervals differ by more than 5%. The intervals then reflect slow requests, not the retry period.
func (pace Pace) isUneven() bool {
	shortest := min(pace.Last, pace.Previous, pace.Earliest)
	return shortest >= minRetryPeriod && pace.longestInterval()-shortest > shortest/20
}

// minRetryPeriod is a lower bound for retry periods. A shorter interval means that one renewal immediately followed another.
const minRetryPeriod = 250 * time.Millisecond

// retryPeriod estimates the holder's retry period; 0 if it is unknown. It takes the shorter of the last two intervals, because a failed
// renewal makes an interval longer. It skips the very short interval between client-go's first two renewals.
func (pace Pace) retryPeriod() time.Duration {
	for _, interval := range []time.Duration{min(pace.Last, pace.Previous), max(pace.Last, pace.Previous)} {
		if interval >= minRetryPeriod {
			return interval
		}
	}
	return 0
}
