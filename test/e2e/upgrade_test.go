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

package e2e

import (
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// Three nodes are upgraded one by one and rolled back one by one, and at no moment does a component lead that is
// newer than a running kube-apiserver. On the same nodes, through the same steps, go components that elect plainly,
// for contrast.
func TestSkewedUpgrade(t *testing.T) {
	t.Parallel()
	skewedUpgrade(t, nil)
}

// The same with the binaries of both releases, so that nothing rests on how one emulates the other.
func TestSkewedUpgradeOfBinaries(t *testing.T) {
	t.Parallel()
	current, err := framework.FindBinaries(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	skewedUpgrade(t, binariesOf(t, current.Previous()))
}

// clusterToUpgrade starts three nodes of the previous release, which is emulated if there are no binaries.
func clusterToUpgrade(t *testing.T, previous *framework.Binaries) *framework.Cluster {
	t.Helper()
	opts, err := upgrade.ClusterOptions(t.Context(), previous)
	if err != nil {
		t.Fatal(err)
	}
	return framework.New(t, opts)
}

func skewedUpgrade(t *testing.T, previous *framework.Binaries) {
	cluster := clusterToUpgrade(t, previous)
	_, deadline := cluster.Endurance()
	begun := time.Now()
	script, err := upgrade.New(t.Context(), cluster, upgrade.Options{
		Elections: []upgrade.Election{upgrade.Coordinated, upgrade.Plain},
		// If a leader gives up while its kube-apiserver restarts, no candidate of its version is left in the middle of the
		// rollback.
		RenewDeadline: deadline,
		OnStep: func(s upgrade.Step) {
			if s.Done {
				t.Logf("%5.1fs  step %d of %d, %v of %s from %s to %s: %.1fs", time.Since(begun).Seconds(),
					s.Number, upgrade.Steps, s.Programs, s.Node, s.From, s.To, s.After.Seconds())
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("timeline:\n%s", script.Recorder.Timeline())
		}
	})
	t.Logf("%5.1fs  everything has a leader", time.Since(begun).Seconds())
	if err := script.Upgrade(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if err := script.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}

	for _, v := range script.Judge() {
		for _, c := range v.Changes {
			t.Logf("%s: %s -> %s, %.1fs leaderless: %q", v.Component, c.From, c.To, c.Leaderless.Seconds(), c.Because)
		}
		if v.Component.Election == upgrade.Plain {
			// It is luck whether plain leader election violates the policy, so that is only told. That it was
			// measured, for a component that did change hands, is what can be asserted.
			t.Logf("%s: %d skew violations, %s", v.Component, len(v.Violations), v.Skewed())
			if len(v.Changes) == 0 {
				t.Errorf("%s: no change of leader was seen, although every node was restarted", v.Component)
			}
			continue
		}
		if err := v.Err(); err != nil {
			t.Error(err)
		}
		if len(v.Changes) == 0 {
			t.Errorf("%s: no change of leader was seen, although every node was restarted", v.Component)
		}
	}
	for _, blind := range script.Recorder.Timeline().BlindWrites() {
		if blind.WriterKind == framework.CoordinatorKind {
			t.Errorf("a coordinator wrote without compare-and-swap: %v", blind)
		}
	}
}
