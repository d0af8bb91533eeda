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

package explain

import (
	"math"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

func TestHeadOfACustomStrategy(t *testing.T) {
	const (
		oldest = "semver(candidate.emulationVersion)"
		keeps  = "Versions:  the strategy keeps the version rule"
		loses  = "Versions:  the strategy is not known to keep the version rule"
	)
	for _, test := range []struct {
		name, prefer string
		dryRun       bool
		want         []string
	}{
		{"it keeps the rule", oldest, false, []string{"Strategy:  x.y/S (set by --lease-strategy)\n", keeps}},
		{"it does not", "candidate.zone", false, []string{"Strategy:  x.y/S (set by --lease-strategy)\n", loses}},
		{"a dry run", oldest, true, []string{"Strategy:  x.y/S in a dry run (set by --lease-strategy), not in effect\n"}},
		{"a fallback", "candidate.labels['rack']", false, []string{
			"Strategy:  x.y/S is failing (set by --lease-strategy), so OldestEmulationVersion fills a vacancy\n", loses,
			"ranks above n2; n2 stays: a fallback for a failing strategy replaces no healthy leader\n",
			"leader n2 stays although n1 ranks above it: a fallback",
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld(t, "1.36.0", "1.37.0")
			w.hold("n2")
			custom, err := cel.Compile(cel.Definition{Name: "x.y/S", Prefer: []string{test.prefer}}, field.NewPath("s"))
			if err != nil {
				t.Fatal(err)
			}
			if w.Settings.Strategies, err = strategy.NewRegistry(append(strategy.BuiltIn(), custom)...); err != nil {
				t.Fatal(err)
			}
			if w.Settings.Overrides, err = strategy.NewOverrides([]strategy.Override{{Lease: key.Name, Strategy: custom.Name()}}, nil); err != nil {
				t.Fatal(err)
			}
			w.act()
			x := w.explain()
			x.DryRun = test.dryRun
			for _, want := range test.want {
				if got := string(x.text(math.MaxInt)); !strings.Contains(got, want) {
					t.Errorf("no %q in:\n%s", want, got)
				}
			}
		})
	}
}
