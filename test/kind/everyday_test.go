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

package kind

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// calmTime passes before each event, so that all replicas compete again and the leader has renewed several times.
const calmTime = 12 * time.Second

// everydayEvent is something that happens to the node on which kube-controller-manager leads.
type everydayEvent struct {
	name string
	// script runs on that node, with its name in $node. undo runs there once the lease has a leader again.
	script, undo string
	// harmless is set if the leader can work on, unless a coordinator moves it.
	harmless bool
}

var everydayEvents = []everydayEvent{
	{name: "is killed", script: "pkill -KILL -f '^kube-controller-manager'"},
	{name: "gets a new manifest", script: editManifest("kube-controller-manager", "")},
	{name: "is on a node that is cordoned", script: "kubectl cordon $node", undo: "kubectl uncordon $node", harmless: true},
}

// editManifest returns a script that gives a static Pod a new manifest, with a further command of sed, which may be empty.
func editManifest(program, edit string) string {
	return `cd /etc/kubernetes
sed -e '/^    edited: /d' -e "s/^    tier: control-plane$/&\n    edited: at-$(date +%s)/" -e '` + edit + `' manifests/` + program + `.yaml >edited.yaml
mv edited.yaml manifests/` + program + `.yaml`
}

// medianAndRange formats times in seconds.
func medianAndRange(times []time.Duration) string {
	return fmt.Sprintf("%.1f (%.1f to %.1f)", median(times).Seconds(), slices.Min(times).Seconds(), slices.Max(times).Seconds())
}

// awaitCalm waits until every replica runs and competes.
func (h *hosts) awaitCalm(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*settleLimit)
	defer cancel()
	// A container that has exited several times waits for minutes in its back-off.
	must(t, h.recorder.WaitFor(ctx, "every replica to run", time.Now(), h.settled))
	must(t, framework.Pause(t.Context(), calmTime))
}

// playTrials plays each event TRIALS times. -run selects among them.
func (h *hosts) playTrials(t *testing.T) {
	if everydayTrials(t) == 0 {
		return
	}
	t.Run("everyday events", h.playEverydayEvents)
	t.Run("servers", h.playServerEvents)
}

// everydayTrials returns TRIALS, which is how often each everyday event is played. The default is none.
func everydayTrials(t *testing.T) int {
	t.Helper()
	trials, err := strconv.Atoi(cmp.Or(os.Getenv("TRIALS"), "0"))
	if err != nil || trials < 0 {
		t.Fatalf("TRIALS=%s must be a number of at least 0", os.Getenv("TRIALS"))
	}
	return trials
}

// playEverydayEvents plays the events in turn, and logs for how long each left kube-controller-manager without a connected leader.
func (h *hosts) playEverydayEvents(t *testing.T) {
	leaderless := make([][]time.Duration, len(everydayEvents))
	for trial := range everydayTrials(t) {
		for i, event := range everydayEvents {
			leaderless[i] = append(leaderless[i], h.playEverydayEvent(t, event))
			t.Logf("trial %d: the leader %s: %.1f s", trial+1, event.name, leaderless[i][trial].Seconds())
		}
	}
	var table strings.Builder
	for i, event := range everydayEvents {
		fmt.Fprintf(&table, "| %s | %s |\n", event.name, medianAndRange(leaderless[i]))
	}
	t.Logf("%s: the median and range of the seconds without a connected leader, if the leader\n%s", h.name, &table)
	if afterKill := median(leaderless[0]); h.ours && afterKill > renewDeadline {
		t.Errorf("a killed leader was replaced after %s, as if its Lease had to expire", afterKill)
	}
}

func (h *hosts) playEverydayEvent(t *testing.T, event everydayEvent) time.Duration {
	t.Helper()
	lease := h.components[0].Lease
	h.awaitCalm(t)
	node := h.leadingNode(t)
	onNode := func(script string) { h.do(t, node, "", guide.Script{Text: "node=" + node + "\n" + script}) }
	began := time.Now()
	onNode(event.script)
	if event.harmless && !h.ours {
		must(t, framework.Pause(t.Context(), absence))
	} else {
		h.await(t, "the next leader", began, func(r record.Recording) bool {
			next, ok := r.Leader(lease)
			return ok && next.Start.After(began)
		})
	}
	recording := h.recorder.Since(began)
	for _, o := range recording.Overlaps(lease) {
		t.Errorf("the leader %s: %s and %s led at once for %s", event.name, o.A, o.B, o.Duration())
	}
	onNode(event.undo)
	return recording.WithoutConnectedLeader(lease)
}
