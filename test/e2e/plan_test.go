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
	"encoding/json"
	"slices"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// What plan predicts for each step is what happens when real processes take it.
func TestPlanComesTrue(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	a.allowWorkers()
	workers := map[string]*framework.Candidate{}
	start := func(name, version string) {
		workers[name] = a.worker(name, version)
		a.waitCandidate(name)
	}
	stop := func(name string) { a.must(workers[name].Terminate(a.ctx)) }
	start("a", "1.34")
	a.waitLeader("a", patience)
	start("b", "1.36")
	start("c", "1.35")

	var predicted plan.Plan
	code, said := a.leasectlAsAdmin("plan", "-o", "json", "--release", "a-", "+d=1.33.0", "c-", "d-")
	if err := json.Unmarshal([]byte(said), &predicted); code != 0 || err != nil {
		t.Fatalf("exit code %d, %v: %s", code, err, said)
	}
	want := []string{"a"}
	for i, step := range []func(){func() { stop("a") }, func() { start("d", "1.33") }, func() { stop("c") }, func() { stop("d") }} {
		step()
		for _, change := range predicted.Steps[i+1].Changes {
			want = append(want, change.To)
			a.waitLeader(change.To, patience)
		}
	}
	if got := a.leaders(); !slices.Equal(got, want) || predicted.Total != 3 {
		t.Errorf("%q have led; plan predicted %q", got, want)
	}
	a.safe()
}
