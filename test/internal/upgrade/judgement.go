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

package upgrade

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Change is a change of leader, and what justifies it.
type Change struct {
	framework.Handoff
	// Because is "" if nothing justifies it.
	Because string
}

// Verdict is what is to be said of one component.
type Verdict struct {
	Component *Component
	// Violations are the times in which its leader was newer than any kube-apiserver in service: the strict rule.
	Violations []framework.SkewViolation
	// Local are the parts of those in which that kube-apiserver served the leader: the local rule.
	Local []framework.SkewViolation
	// Overlaps are the times in which it had two leaders.
	Overlaps []framework.Overlap
	// Changes of leader. Each must be justified.
	Changes []Change
}

// Judge judges what has happened so far.
func (s *Script) Judge() []Verdict {
	t := s.Recorder.Timeline()
	s.mu.Lock()
	defer s.mu.Unlock()
	in := func(runs map[processRun]bool) func(framework.ProcessInfo) bool {
		return func(p framework.ProcessInfo) bool { return runs[processRun{p.Name, p.Run}] }
	}
	operator := Operator{RenewDeadline: s.opts.RenewDeadline, Replaced: in(s.replaced), Drained: in(s.drained)}
	var verdicts []Verdict
	for _, c := range s.Components {
		verdicts = append(verdicts, operator.Judge(t, c))
	}
	return verdicts
}

// Operator is who upgrades a cluster, as far as that justifies changes of leader.
type Operator struct {
	// Replaced reports whether the operator ended that run of a process.
	Replaced func(framework.ProcessInfo) bool
	// Drained reports whether the operator had that run yield; may be nil.
	Drained func(framework.ProcessInfo) bool
	// Served returns the part of a violation in which its kube-apiserver served its leader, if there is one. If nil, each leader talks
	// to the kube-apiserver of its own node.
	Served func(framework.SkewViolation) (framework.Interval, bool)
	// RenewDeadline of the components.
	RenewDeadline time.Duration
	// ShutdownDelay is how long before its stop a kube-apiserver has its node's leaders moved; 0 if it does not.
	ShutdownDelay time.Duration
}

func (o Operator) served(x framework.SkewViolation) (framework.Interval, bool) {
	if o.Served != nil {
		return o.Served(x)
	}
	return x.Interval, x.APIServer.Node == x.Leader.Process.Node
}

// Judge judges a component, of which only the lease and the way of its election matter.
func (o Operator) Judge(t framework.Timeline, c *Component) Verdict {
	v := Verdict{Component: c, Violations: t.SkewViolations(c.Lease), Overlaps: t.Overlaps(c.Lease)}
	for _, x := range v.Violations {
		if part, ok := o.served(x); ok {
			x.Interval = part
			v.Local = append(v.Local, x)
		}
	}
	for _, h := range t.Handoffs(c.Lease) {
		v.Changes = append(v.Changes, Change{h, o.because(t, h)})
	}
	return v
}

// because says what justifies a change of leader: that the operator ended the old one, or took its kube-apiserver
// away for too long, or that another one was of a lower version. A leader that gives up for any other reason should
// have gone on.
func (o Operator) because(t framework.Timeline, h framework.Handoff) string {
	if o.Drained != nil && o.Drained(h.From.Process) {
		return "operator drained " + h.From.Process.Node
	}
	if o.Replaced(h.From.Process) {
		return "operator restarted " + h.From.Process.Node
	}
	if o.stopWasAnnounced(t, h.From) {
		return "kube-apiserver of " + h.From.Process.Node + " announced its stop"
	}
	if h.To.Process.Emulation < h.From.Process.Emulation {
		return fmt.Sprintf("older than %s (%s)", h.From.Process.Node, h.From.Process.Emulation)
	}
	if away := o.longestAway(t, h.From); away > o.patience() {
		return fmt.Sprintf("kube-apiserver of %s away for %.1f s", h.From.Process.Node, away.Seconds())
	}
	if older := o.missed(t, h); older != "" {
		return fmt.Sprintf("%s was older, and the operator restarted it before it led", older)
	}
	return ""
}

// stopWasAnnounced reports whether the term ended in the shutdown delay of its node's kube-apiserver.
func (o Operator) stopWasAnnounced(t framework.Timeline, term framework.Term) bool {
	return slices.ContainsFunc(t.Events, func(e framework.Event) bool {
		stops := e.Kind == framework.ProcessExited && e.Process.Kind == framework.APIServerKind && e.Process.Node == term.Process.Node
		return stops && e.Time.After(term.End) && e.Time.Sub(term.End) < o.ShutdownDelay
	})
}

// missed returns the node of an older instance that the leader had to yield to, if the operator ended that one before anybody led;
// otherwise "".
func (o Operator) missed(t framework.Timeline, h framework.Handoff) string {
	// A leader that is told to yield cannot renew any more, and stops one renew deadline after its last renewal.
	earliest, latest := h.From.End.Add(-o.RenewDeadline), h.From.End.Add(-o.patience())
	ran := map[processRun]bool{}
	for _, e := range t.Events {
		p := e.Process
		if p.Kind != h.From.Process.Kind || p.Emulation == "" || p.Emulation >= h.From.Process.Emulation {
			continue
		}
		switch {
		case e.Kind == framework.ProcessStarted && e.Time.Before(latest):
			ran[processRun{p.Name, p.Run}] = true
		case e.Kind == framework.ProcessExited && e.Time.After(earliest) && e.Time.Before(h.To.Start) &&
			ran[processRun{p.Name, p.Run}] && o.Replaced(p):
			return p.Node
		}
	}
	return ""
}

// patience is how long a leader surely does without its kube-apiserver: its renew deadline, less two of its
// retries, for when the last renewal before and the first one after are due.
func (o Operator) patience() time.Duration { return o.RenewDeadline - 2*2400*time.Millisecond }

// Silent is the event of a kube-apiserver that runs and does not answer, until it is ready again.
const Silent framework.EventKind = "process-silent"

// longestAway is the longest time, towards the end of a term, that the leader had no kube-apiserver.
func (o Operator) longestAway(t framework.Timeline, term framework.Term) time.Duration {
	var longest time.Duration
	var gone time.Time
	end := func(at time.Time) {
		// What it survived is no reason.
		if !gone.IsZero() && term.End.Sub(at) < o.patience() {
			longest = max(longest, at.Sub(gone))
		}
		gone = time.Time{}
	}
	for _, e := range t.Events {
		if e.Process.Kind != framework.APIServerKind || e.Process.Node != term.Process.Node || e.Time.After(term.End) {
			continue
		}
		switch e.Kind {
		case framework.ProcessExited, Silent:
			if gone.IsZero() {
				gone = e.Time
			}
		case framework.ProcessReady:
			end(e.Time)
		}
	}
	end(term.End)
	return longest
}

// Skewed is how long the leader was newer than some kube-apiserver.
func (v Verdict) Skewed() time.Duration { return covered(v.Violations) }

// SkewedTimes are the times that Skewed adds up, in order.
func (v Verdict) SkewedTimes() []framework.Interval { return merged(v.Violations) }

// LocallySkewed is how long the leader was newer than a kube-apiserver that served it.
func (v Verdict) LocallySkewed() time.Duration { return covered(v.Local) }

// Leaderless is how long nobody led during the changes of leader.
func (v Verdict) Leaderless() (sum time.Duration) {
	for _, c := range v.Changes {
		sum += max(c.Leaderless, 0)
	}
	return sum
}

// covered is the time that violations take.
func covered(violations []framework.SkewViolation) (sum time.Duration) {
	for _, i := range merged(violations) {
		sum += i.Duration()
	}
	return sum
}

// merged joins violations that touch. Several old kube-apiservers at once are several violations of one moment.
func merged(violations []framework.SkewViolation) (times []framework.Interval) {
	byStart := func(a, b framework.SkewViolation) int { return a.Start.Compare(b.Start) }
	for _, violation := range slices.SortedFunc(slices.Values(violations), byStart) {
		switch last := len(times) - 1; {
		case last < 0 || times[last].End.Before(violation.Start):
			times = append(times, violation.Interval)
		case violation.End.After(times[last].End):
			times[last].End = violation.End
		}
	}
	return times
}

// Err returns all that is wrong, or nil.
func (v Verdict) Err() error {
	var errs []error
	fault := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf(v.Component.String()+": "+format, args...))
	}
	for _, x := range v.Violations {
		fault("%s led for %s while %s was at %s", x.Leader, x.Duration(), x.APIServer.Name, x.APIServer.Emulation)
	}
	for _, o := range v.Overlaps {
		fault("%s and %s led at once for %s", o.A, o.B, o.Duration())
	}
	for _, c := range v.Changes {
		if c.Because == "" {
			fault("leadership moved from %s to %s for no reason (%s)", c.From, c.To, c.From.Ending)
		}
	}
	return errors.Join(errs...)
}
