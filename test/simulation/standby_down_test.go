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

package simulation

import (
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// handOff has the first node's leader leave, and returns the node that leads next, and for how long none did.
func (d *day) handOff(t *testing.T, leave func()) (node string, leaderless time.Duration) {
	t.Helper()
	leave()
	for end := d.now + time.Minute; d.now < end && len(d.leaderships[0].tenures) < 2 && d.Violation() == nil; {
		leaderless += d.measure(dayStep)
	}
	if d.Violation() != nil {
		t.Fatal(d.Violation())
	}
	return d.leadingNode(), leaderless
}

// The standby that is upgraded last leads next.
func TestYoungestStandbyKeepsItsPrecedence(t *testing.T) {
	for _, name := range []string{"short", "default"} {
		for n := range uint64(100) {
			d := setup{timing: manualTimings[name], strategy: v1alpha1.OldestMinorVersion}.startDay(n+1, false)
			if node, _ := d.handOff(t, func() { cordon.befall(d.machines[0]) }); node != tools.Nodes[2] {
				t.Errorf("%s timings, seed %d: overtaken by %s", name, n+1, node)
			}
		}
	}
}

// The best standby hangs, and nothing shows that. The other one leads, and never the drained leader after its restart.
func TestDrainedLeaderComesLast(t *testing.T) {
	const newer = "1.35.0"
	short, usual := manualTimings["short"], defaultTiming
	for name, test := range map[string]struct {
		timing timing
		// otherVersion is that of the standby that works.
		otherVersion string
	}{
		"an equal standby, short timings":   {short, dayVersion},
		"an equal standby, default timings": {usual, dayVersion},
		"a newer standby, short timings":    {short, newer},
		"a newer standby, default timings":  {usual, newer},
	} {
		t.Run(name, func(t *testing.T) {
			// The kubelet notices the exit, and the watch delivers its report.
			const exitReport = 2 * time.Second
			for n := range uint64(20) {
				d := setup{timing: test.timing, strategy: v1alpha1.OldestMinorVersion}.startDay(n+1, false)
				if test.otherVersion != dayVersion {
					d.writeManifest(tools.Nodes[1], test.otherVersion)
					d.measure(30 * time.Second)
				}
				node, leaderless := d.handOff(t, func() {
					d.replicas[tools.Nodes[2]].pause()
					if err := d.drain(leaseName, protocol.Drain{Node: tools.Nodes[0], AllowSkew: true}); err != nil {
						t.Fatal(err)
					}
				})
				earliest, latest := protocol.DefaultWindow-500*time.Millisecond, exitReport+protocol.DefaultWindow+test.timing.poll()
				if node != tools.Nodes[1] || leaderless < earliest || leaderless > latest {
					t.Errorf("seed %d: %s leads after %s, want %s after %s to %s", n+1, node, leaderless, tools.Nodes[1], earliest, latest)
				}
			}
		})
	}
}

// The best standby hangs. A hand-off to any other Pod still moves the lease.
func TestHandOffBesideAHungStandby(t *testing.T) {
	for _, name := range []string{"short", "default"} {
		for n := range uint64(20) {
			d := setup{timing: manualTimings[name], strategy: v1alpha1.OldestMinorVersion}.startDay(n+1, false)
			node, _ := d.handOff(t, func() {
				d.replicas[tools.Nodes[2]].pause()
				if err := d.annotateLease(leaseName, protocol.Notes{v1alpha1.HandoffToAnnotation: v1alpha1.HandoffToAnyone}); err != nil {
					t.Fatal(err)
				}
			})
			if node != tools.Nodes[1] {
				t.Errorf("%s timings, seed %d: %q leads", name, n+1, node)
			}
		}
	}
}
