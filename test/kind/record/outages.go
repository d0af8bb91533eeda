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

// WithoutConnectedLeader returns for how long a lease had no leader, or one whose own node's kube-apiserver did not answer. It is for
// components that talk to their own node.
func (r Recording) WithoutConnectedLeader(lease string) time.Duration {
	sum := r.Leaderless(lease, framework.Interval{Start: r.Start, End: r.End})
	for _, term := range r.Leaders(lease) {
		for _, outage := range r.Outages(term.Process.Node) {
			if cutOff, ok := outage.Intersect(term.Interval); ok {
				sum += cutOff.Duration()
			}
		}
	}
	return sum
}
