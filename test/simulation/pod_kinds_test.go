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
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"
)

// meanLeaderless plays an event on three replicas at 40 moments, and returns the mean seconds without a leader.
func meanLeaderless(t *testing.T, replica, adoption, event string) float64 {
	t.Helper()
	const moments, step = 40, 50 * time.Millisecond
	var total time.Duration
	for moment := range moments {
		script := "watch-pods; "
		for _, name := range []string{"n1", "n2", "n3"} {
			script += strings.ReplaceAll(replica, "NAME", name) + "; run 1300ms; "
		}
		withJitter := func(o *Options) { o.Random = rand.New(rand.NewPCG(uint64(moment), 0)) }
		w, err := playScript(fmt.Sprintf("%s%srun %dms; %s", script, adoption, 60000+370*moment, event), withJitter)
		if err != nil {
			t.Fatal(err)
		}
		for range time.Minute / step {
			if w.Run(step); w.Leader() == "" {
				total += step
			}
		}
	}
	return total.Seconds() / moments
}

// The manual's table of the kinds of Pod is what the simulation measures. -v prints the rows.
func TestKindsOfPod(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/performance.md")
	if err != nil {
		t.Fatal(err)
	}
	const replica, adopt = "candidate NAME plain identity={pod}_{uuid}", "annotate lease adopt=app=x; "
	for _, kind := range []struct{ name, replica string }{
		{"A Deployment's", replica},
		{"A StatefulSet's", replica + " stateful"},
		{"With a sidecar", replica + "; pod NAME has-sidecar"},
	} {
		row := fmt.Sprintf("| %s | %.0f | %.0f | %.0f |", kind.name,
			meanLeaderless(t, kind.replica, "", "kill n1"), meanLeaderless(t, kind.replica, adopt, "kill n1"), meanLeaderless(t, kind.replica, adopt, "drain n1"))
		t.Log(row)
		if !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row %s", row)
		}
	}
}
