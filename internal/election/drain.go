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
	"cmp"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// drains returns those that have not expired (rule 27).
func (s *Snapshot) drains() []protocol.Drain {
	all, _ := protocol.Drains(s.Lease)
	return slices.DeleteFunc(all, func(d protocol.Drain) bool { return d.Expired(s.Now) })
}

const (
	// cordonQuiet is how long no further node must have been cordoned before a leader yields to a cordon. Node pools are cordoned
	// one node after the other, and the successor's may be next.
	cordonQuiet = 2 * time.Second
	// cordonPatience bounds that wait, for a cluster in which cordons never cease.
	cordonPatience = 15 * time.Second
)

// cordonsSettle returns when the holder may yield to a cordon; zero if it is not cordoned, or if an operator wants it replaced.
func (e *evaluation) cordonsSettle(holder, better *Verdict) time.Time {
	if holder.Cordoned.IsZero() || holder.Drain >= strategy.Drained || holder.Inadmissible != "" || better.Requested {
		return time.Time{}
	}
	return earliest(e.LastCordon.Add(cordonQuiet), holder.Cordoned.Add(cordonPatience))
}

// seeDrains records when a drain was added or changed. One that is there when the Lease is first seen counts from when it says it began, so
// that a coordinator's restart is not taken for a new drain.
func (o *Observations) seeDrains(previous *coordinationv1.Lease, now time.Time) {
	if previous == nil {
		found, _ := protocol.Drains(o.Last)
		for _, d := range found {
			o.drainedSince = latest(o.drainedSince, earliest(cmp.Or(d.Since, now), now))
		}
		return
	}
	for name, drain := range o.Last.Annotations { //ordered: each sets the same
		if strings.HasPrefix(name, v1alpha1.DrainAnnotationPrefix) && previous.Annotations[name] != drain {
			o.drainedSince = now
		}
	}
}

// drainedSince returns when the operator last asked to keep leadership off the candidate; zero if it is not drained.
func (e *evaluation) drainedSince(v *Verdict) time.Time {
	switch {
	case v == nil || !v.Drained():
		return time.Time{}
	case len(e.drains()) == 0:
		return v.Cordoned
	}
	return latest(v.Cordoned, e.Observed.drainedSince)
}

// drainOverridesProbation reports whether c may take over from the drained v although it is on probation. That is so until c fails
// again, or a candidate that keeps crashing would interrupt v for as long as the drain lasts.
func (e *evaluation) drainOverridesProbation(c, v *Verdict) bool {
	return !c.Drained() && precedes(e.Observed.probationOf(c.Candidate).At, e.drainedSince(v))
}

// precedes reports whether a time of the record, which is rounded up to seconds, is before that of an operator's action, if there is one.
func precedes(recorded, action time.Time) bool {
	return !action.IsZero() && recorded.Add(-time.Second).Before(action)
}

// operatorPrefers reports whether a request or a drain asks for c, which may be nil, instead of the holder. Neither a minimum term nor
// "preemption: never" keeps the holder then.
func operatorPrefers(c, holder *Verdict) bool {
	if c == nil {
		return false
	}
	return c.Requested || holder.Drained() && !c.Drained()
}

// removeExpiredDrains tidies a Lease that is written anyway.
func (s *Snapshot) removeExpiredDrains(l *coordinationv1.Lease) {
	all, _ := protocol.Drains(l)
	for _, d := range all {
		if d.Expired(s.Now) {
			delete(l.Annotations, protocol.DrainAnnotation(d.Node))
		}
	}
}
