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

package strategy

import (
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// The placeholders are stored in LeaseCandidates, where released coordinators read them.
func TestUnreleasedVersion(t *testing.T) {
	const lowest, highest = "0.0.1-0.unreleased", "999999999.0.0-unreleased"
	for name, want := range map[coordinationv1.CoordinatedLeaseStrategy]string{
		v1alpha1.NewestBinaryVersion: lowest, v1alpha1.OldestEmulationVersion: highest, v1alpha1.Sticky: highest, "example.com/Custom": highest, "": highest,
	} {
		if got := UnreleasedVersion(name); got != want {
			t.Errorf("%q: got %s, want %s", name, got, want)
		}
	}
}

func TestPrefersNewestMatchesKeys(t *testing.T) {
	withVersion := func(version string) *Candidate {
		return NewCandidate(&metav1.ObjectMeta{Name: "n1"}, Spec{BinaryVersion: version, EmulationVersion: version})
	}
	for _, s := range BuiltIn() {
		if newerWins := compare(s, withVersion("2.0.0"), withVersion("1.0.0"), &Election{}) < 0; newerWins != s.Traits().PrefersNewest {
			t.Errorf("%s: the newer version wins: %v, but PrefersNewest is %v", s.Name(), newerWins, !newerWins)
		}
	}
}

// Other tests derive their lists from BuiltIn, so this test notices if a released strategy is dropped or renamed.
func TestReleasedStrategiesStayBuiltIn(t *testing.T) {
	const prefix = "lease-coordinator.dev/"
	for _, name := range []coordinationv1.CoordinatedLeaseStrategy{
		"OldestEmulationVersion", prefix + "OldestMinorVersion", prefix + "NewestBinaryVersion", prefix + "Rollout", prefix + "Spread", prefix + "Sticky",
	} {
		if BuiltInNamed(name) == nil {
			t.Errorf("%s is not built in", name)
		}
	}
}
