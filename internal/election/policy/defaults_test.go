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

package policy

import (
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestDefaultsAreStrategiesThatTheCoordinatorHas(t *testing.T) {
	const emulation, minor, rollout, sticky = v1alpha1.OldestEmulationVersion, v1alpha1.OldestMinorVersion, v1alpha1.Rollout, v1alpha1.Sticky
	// For a control plane and for a workload.
	type defaults [2]coordinationv1.CoordinatedLeaseStrategy
	for name, test := range map[string]struct {
		enabled []string
		want    defaults
	}{
		"all":                     {nil, defaults{minor, rollout}},
		"an earlier list":         {[]string{"OldestEmulationVersion", "Rollout"}, defaults{emulation, rollout}},
		"all but Rollout":         {[]string{"*", "-Rollout"}, defaults{minor, sticky}},
		"only the version rule":   {[]string{"OldestEmulationVersion"}, defaults{emulation, emulation}},
		"all but that":            {[]string{"*", "-OldestEmulationVersion"}, defaults{minor, rollout}},
		"none for control planes": {[]string{"Rollout"}, defaults{"", rollout}},
	} {
		enabled, err := strategy.Select(strategy.BuiltIn(), test.enabled)
		if err != nil {
			t.Fatal(err)
		}
		registry, err := strategy.NewRegistry(enabled...)
		if err != nil {
			t.Fatal(err)
		}
		first := func(controlPlane bool) coordinationv1.CoordinatedLeaseStrategy {
			return append(DefaultStrategies(controlPlane, &Settings{Strategies: registry}), "")[0]
		}
		if got := (defaults{first(true), first(false)}); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
