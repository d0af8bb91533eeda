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

package record

import (
	"fmt"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// Outages returns the times of the recording in which a node's kube-apiserver could not read a Lease from etcd.
func (r Recording) Outages(node string) (outages []framework.Interval) {
	var silentSince time.Time
	end := func(at time.Time) {
		outage, overlaps := framework.Interval{Start: silentSince, End: at}.Intersect(framework.Interval{Start: r.Start, End: r.End})
		if !silentSince.IsZero() && overlaps {
			outages = append(outages, outage)
		}
		silentSince = time.Time{}
	}
	for _, e := range r.Events {
		switch {
		case e.Process.Node != node || e.Process.Kind != framework.APIServerKind:
		case e.Kind == framework.ProcessReady:
			end(e.Time)
		case silentSince.IsZero() && (e.Kind == upgrade.Silent || e.Kind == framework.ProcessExited):
			silentSince = e.Time
		}
	}
	end(r.End)
	return outages
}

// Downtime is the time in which a lease had no leader, or one whose own node's kube-apiserver did not answer. It is for components that
// talk to their own node.
type Downtime struct {
	Total time.Duration
	// Longest is the longest part of Total without a break.
	Longest time.Duration
	// LongestGap is the longest time with no leader at all.
	LongestGap time.Duration
	// Late is the time in which the leader's kube-apiserver answered slowly. A leader waits for such answers, so Total leaves that out.
	Late time.Duration
}

// Downtime returns that of a lease.
func (r Recording) Downtime(lease string) Downtime {
	spans := intersections(r.Gaps(lease), []framework.Interval{{Start: r.Start, End: r.End}})
	var d Downtime
	for _, gap := range spans {
		d.LongestGap = max(d.LongestGap, gap.Duration())
	}
	for _, term := range r.Leaders(lease) {
		led := []framework.Interval{term.Interval}
		spans = append(spans, intersections(r.Outages(term.Process.Node), led)...)
		d.Late += sum(intersections(r.Late[term.Process.Node], led))
	}
	slices.SortFunc(spans, func(a, b framework.Interval) int { return a.Start.Compare(b.Start) })
	d.Total = sum(spans)
	var unbroken framework.Interval
	for _, span := range spans {
		if span.Start.After(unbroken.End) {
			unbroken.Start = span.Start
		}
		if span.End.After(unbroken.End) {
			unbroken.End = span.End
		}
		d.Longest = max(d.Longest, unbroken.Duration())
	}
	return d
}

// Check returns an error if Total is above the limit, or if the lease may have expired. A leader that stops renewing leads on until
// its renew deadline, so an expiry may cost only the rest of the lease duration.
func (d Downtime) Check(limit, leaseDuration, renewDeadline time.Duration) error {
	switch {
	case d.Longest >= renewDeadline:
		return fmt.Errorf("%s without a connected leader in one piece, as after an expiry", seconds(d.Longest))
	case d.LongestGap >= leaseDuration-renewDeadline:
		return fmt.Errorf("a change of leader took %s, as after an expiry", seconds(d.LongestGap))
	case d.Total > limit:
		return fmt.Errorf("%s without a connected leader, want at most %s", seconds(d.Total), limit)
	}
	return nil
}

// WithoutConnectedLeader returns the Total of a lease's Downtime.
func (r Recording) WithoutConnectedLeader(lease string) time.Duration { return r.Downtime(lease).Total }

// Downtimes is a table with the Downtime of each component, for which the manual's word is leaderless.
func (r Result) Downtimes() string {
	rows := [][]string{{"elected by", "component", "leaderless", "longest", "led, with slow answers", "strict skew"}}
	for _, v := range r.Verdicts {
		d := r.Downtime(v.Component.Lease)
		rows = append(rows, []string{
			r.System, string(v.Component.Kind), seconds(d.Total), seconds(d.Longest), seconds(d.Late), seconds(v.Skewed()),
		})
	}
	return table(rows)
}

func intersections(these, those []framework.Interval) (common []framework.Interval) {
	for _, a := range these {
		for _, b := range those {
			if both, overlaps := a.Intersect(b); overlaps {
				common = append(common, both)
			}
		}
	}
	return common
}

func sum(spans []framework.Interval) (total time.Duration) {
	for _, span := range spans {
		total += span.Duration()
	}
	return total
}
