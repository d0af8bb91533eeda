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
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// A leader that was suspended writes when its successor already has. Receivers refuse that if leaders present their fencing tokens, and
// the write gate does not send it. With neither, it takes effect, so these tests can fail. make fencing does the same a thousand times.
func TestLateWrites(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	receivers, err := latewrites.Open(a.ctx, a.node, a.ns, postgresql.ForTest(t, latewrites.DatabaseSetting))
	a.must(err)
	t.Cleanup(receivers.Close)
	// They mostly wait, and so share the place that one test has among those that run at once.
	var stories sync.WaitGroup
	defer stories.Wait()
	for _, story := range []struct {
		name  string
		flags []string
		// late are the receivers that accept what a former leader writes.
		late []string
	}{
		{"fenced", []string{"--fenced"}, nil},
		// It writes at the beginning of its term and at the end: a process can be suspended between a look at the clock and the system call.
		{"gated", []string{"--gated", "--write-every=1h"}, []string{write.Ledger}},
		{"neither", nil, latewrites.All},
	} {
		stories.Go(func() {
			t.Run(story.name, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
				defer cancel()
				leaders, err := receivers.Lead(ctx, "", story.name, []string{story.name + "-ann", story.name + "-ben"}, story.flags...)
				defer func() {
					if err := leaders.End(context.WithoutCancel(ctx)); err != nil {
						t.Error(err)
					}
				}()
				if err != nil {
					t.Fatal(err)
				}
				report, err := leaders.Change(ctx, 3)
				if err != nil {
					t.Fatal(err)
				}
				for _, receiver := range latewrites.All {
					tally := report[receiver]
					t.Logf("%s: %+v", receiver, tally)
					if late := slices.Contains(story.late, receiver); late != (tally.Late > 0) || late != (tally.Refused == 0) {
						t.Errorf("the %s has accepted %d late writes, and refused %d former leaders", receiver, tally.Late, tally.Refused)
					}
				}
			})
		})
	}
}
