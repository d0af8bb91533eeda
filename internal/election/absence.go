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
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// absence is a Pod that let its own claim expire, or a reservation lapse. It lasts until the Pod acquires the lease or its container
// starts again: a revocation ends a healthy process, so it is tried only once (rule 28).
type absence struct {
	Pod string `json:"pod"`
	// Started is when its container had started, by the kubelet's clock.
	Started time.Time `json:"started"`
	At      time.Time `json:"at"`
}

func absenceOf(c *Candidate, now time.Time) absence {
	return absence{Pod: c.Name, Started: c.Renewed.UTC(), At: second(now)}
}

func (a absence) of(c *Candidate) bool { return a.Pod == c.Name && a.Started.Equal(c.Renewed) }

// markAbsent enters that the Pod's present container does not compete.
func (r *record) markAbsent(c *Candidate, now time.Time) {
	if !c.Renewed.IsZero() {
		r.Absences = append(withoutPod(r.Absences, c.Name), absenceOf(c, now))
	}
}

func withoutPod(absences []absence, pod string) []absence {
	return slices.DeleteFunc(slices.Clone(absences), func(a absence) bool { return a.Pod == pod })
}

// absent returns why a Pod must be taken not to compete; "" if nothing suggests that, or the candidate is no Pod.
func (e *evaluation) absent(v *Verdict) string {
	holder := e.candidate(e.lastHolder())
	if v.Pod == nil || v.Name == e.holder {
		return ""
	}
	i := slices.IndexFunc(e.Observed.Absences, func(a absence) bool { return a.of(v.Candidate) })
	switch {
	case v.Pod.NodeLost:
		return "is on a node that is not ready"
	case i >= 0 && !precedes(e.Observed.Absences[i].At, latest(e.drainedSince(holder), e.Observed.requestedSince)):
		return "did not compete for the lease at " + protocol.Timestamp(e.Observed.Absences[i].At) + ", and has not restarted since"
	case holder != nil && v.Pod.Program != holder.Pod.Program && e.request.To != v.Name:
		return "runs another program than " + holder.Name
	}
	return ""
}
