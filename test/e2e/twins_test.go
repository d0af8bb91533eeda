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
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// TestTwins installs each kind of workload as its page prints it, beside a twin without this project, and does the same to both. A team
// must lose nothing that Kubernetes gave it. Each pair goes through the columns in turn, and all pairs run side by side.
//
// It compares timings, so it does not run in parallel with other tests.
func TestTwins(t *testing.T) {
	if why := framework.NoPodSandboxes(t.Context()); why != nil {
		prerequisite.Missing(t, fmt.Errorf("only root can give each Pod a network of its own: %w", why))
	}
	rows, programs := twinRows(t)
	site := newTwinSite(t, programs)
	startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)
	var pairs []*twinPair
	var all together
	for _, row := range rows {
		for _, replicas := range []int32{1, 2} {
			pair := &twinPair{row: row, replicas: replicas}
			pairs = append(pairs, pair)
			all.run(t, fmt.Sprint(row.name, "/", replicas), func(t *testing.T) { pair.run(t, site) })
		}
	}
	all.Wait()
	t.Log(twinTable(pairs))
}

// twinColumn is something that befalls a workload. play returns when it is over.
type twinColumn struct {
	name string
	play func(*twin, context.Context) (rolloutResult, error)
	want rolloutResult
	// kills says that a replica ends before its successor has started.
	kills bool
	// hangs says that the column deploys, or undoes, the release that hangs.
	hangs bool
	// crashes says that the leader ends without a release of its lease.
	crashes bool
}

var twinColumns = []twinColumn{
	{name: "good rollout", play: func(w *twin, ctx context.Context) (rolloutResult, error) { return w.rollOut(ctx, nextRelease) }, want: rolloutComplete},
	{name: "rollback", play: func(w *twin, ctx context.Context) (rolloutResult, error) { return w.rollOut(ctx, firstRelease) }, want: rolloutComplete},
	{name: "broken rollout", play: (*twin).rollOutBroken, want: rolloutStopped},
	{name: "its rollback", play: (*twin).undoBroken, want: rolloutComplete},
	{name: "hung rollout", play: (*twin).rollOutHung, want: rolloutStopped, hangs: true},
	{name: "rollback of that", play: (*twin).undoBroken, want: rolloutComplete, hangs: true},
	{name: "crash", play: (*twin).crash, want: rolloutComplete, kills: true, crashes: true},
	{name: "drain", play: func(w *twin, ctx context.Context) (rolloutResult, error) { return w.drain(ctx, 0) }, want: rolloutComplete, kills: true},
	{name: "early cordon", play: func(w *twin, ctx context.Context) (rolloutResult, error) { return w.drain(ctx, 20*time.Second) }, want: rolloutComplete, kills: true},
	{name: "scaled rollout", play: (*twin).rollOutAndScale, want: rolloutComplete},
}

// twinPair is a row with a number of replicas, and the cells that it has completed.
type twinPair struct {
	row      twinRow
	replicas int32
	cells    []twinCell
}

// twinCell is what the users of both twins saw during one column.
type twinCell struct {
	*twinPair
	column      twinColumn
	ours, plain twinOutcome
	// verdict is about ours, at the end of the column, and duringOutage is from its first long outage.
	verdict, duringOutage twinVerdict
}

// twinChecks judge every cell. To compare something else, observe it in twin.sample, and add its check here.
var twinChecks = []func(*testing.T, twinCell){
	sameRolloutResult, noSlower, noMoreRefusals, noMoreIdleness, noMoreRestarts, noOverlap, failoverIsFast, oldReleaseStaysAway,
	policyStaysReady, doctorFailsExactlyWhenDown, doctorExplainsAnOutage,
}

func (p *twinPair) run(t *testing.T, site *twinSite) {
	for _, cost := range []twinCost{p.row.cost, p.row.trialCost, p.row.missesHang} {
		cost.isDocumented(t)
	}
	ours, plain := site.newTwin(t, p.row.ours, p.replicas), site.newTwin(t, p.row.plain, p.replicas)
	t.Logf("ours is in the namespace %s, and its twin in %s", ours.namespace, plain.namespace)
	// Both are watched until both are done, so that their counts cover the same time.
	play := func(column twinColumn) twinCell {
		c := twinCell{twinPair: p, column: column}
		var results [2]rolloutResult
		var took [2]time.Duration
		began := time.Now()
		both, ctx := errgroup.WithContext(t.Context())
		for i, w := range []*twin{ours, plain} {
			both.Go(func() (err error) {
				results[i], err = column.play(w, ctx)
				took[i] = time.Since(began)
				return err
			})
		}
		var examination errgroup.Group
		examination.Go(func() (err error) {
			c.duringOutage, err = ours.examineOutage(ctx)
			return err
		})
		if err := errors.Join(both.Wait(), examination.Wait()); err != nil {
			t.Fatalf("%s: %v", column.name, err)
		}
		var err error
		if c.verdict, err = ours.examine(t.Context()); err != nil {
			t.Fatalf("%s: %v", column.name, err)
		}
		c.ours = ours.takeOutcome(results[0], took[0])
		c.plain = plain.takeOutcome(results[1], took[1])
		return c
	}
	play(twinColumn{name: "installation", play: (*twin).install})
	for _, column := range twinColumns {
		if column.hangs && p.row.missesHang != (twinCost{}) {
			continue
		}
		c := play(column)
		p.cells = append(p.cells, c)
		t.Run(column.name, func(t *testing.T) {
			for _, check := range twinChecks {
				check(t, c)
			}
		})
	}
}

func sameRolloutResult(t *testing.T, c twinCell) {
	if c.ours.result != c.column.want || c.plain.result != c.column.want {
		t.Errorf("our rollout is %s, and the twin's is %s, want %s", c.ours.result, c.plain.result, c.column.want)
	}
	if c.ours.goodPods < c.plain.goodPods {
		t.Errorf("%d Pods of a good release are left, and the twin has %d", c.ours.goodPods, c.plain.goodPods)
	}
}

func noSlower(t *testing.T, c twinCell) {
	if limit := c.durationLimit(); c.column.want == rolloutComplete && c.ours.took > limit {
		t.Errorf("it took %s, and %s for the twin, want at most %s", c.ours.took, c.plain.took, limit)
	}
}

func noOverlap(t *testing.T, c twinCell) {
	if c.ours.overlaps > 0 {
		t.Errorf("two replicas worked at once in %d samples", c.ours.overlaps)
	}
}

func failoverIsFast(t *testing.T, c twinCell) {
	limit := kubelet.RelistPeriod + slack
	if c.row.polls {
		limit += poll
	}
	if idle := time.Duration(c.ours.idle) * samplePeriod; c.column.crashes && c.replicas > 1 && idle > limit {
		t.Errorf("no replica worked for %s, want at most %s", idle, limit)
	}
}

func oldReleaseStaysAway(t *testing.T, c twinCell) {
	// Any plain elector may take a vacant lease.
	if !c.row.polls && len(c.ours.releases) > 2 {
		t.Errorf("the releases %v worked, in this order", c.ours.releases)
	}
}

func noMoreRefusals(t *testing.T, c twinCell) {
	if limit := c.refusalLimit(); c.ours.refused > limit {
		t.Errorf("%d requests were refused, and %d of the twin's, want at most %d", c.ours.refused, c.plain.refused, limit)
	}
}

func noMoreIdleness(t *testing.T, c twinCell) {
	if limit := c.idleLimit(); c.ours.idle > limit {
		t.Errorf("no replica worked in %d samples, and in %d of the twin's, want at most %d", c.ours.idle, c.plain.idle, limit)
	}
}

func noMoreRestarts(t *testing.T, c twinCell) {
	if c.ours.restarts > c.plain.restarts {
		t.Errorf("good containers restarted %d times, and the twin's %d times", c.ours.restarts, c.plain.restarts)
	}
}

func policyStaysReady(t *testing.T, c twinCell) {
	if !slices.Equal(c.ours.policy, []string{policyIsReady}) {
		t.Errorf("the policy was %q, want it ready all the time", c.ours.policy)
	}
}

// tolerance is by how much two equal workloads may differ, together with the row's documented cost.
func (c twinCell) tolerance() time.Duration {
	// A kubelet notices an exit at its next relist.
	d := kubelet.RelistPeriod + slack
	if c.replicas == 1 && (c.column.kills || c.row.ours.statefulSet) {
		// Nothing serves until a new container is ready, and that may just miss a probe.
		d += c.row.plain.readinessPeriod()
	}
	if c.column.hangs && c.column.want == rolloutStopped {
		d += c.row.trialCost.perChange
	}
	return d + c.row.cost.in(c)
}

func (c twinCell) durationLimit() time.Duration {
	// Each new Pod may just miss a probe that its twin meets.
	d := c.tolerance() + time.Duration(c.replicas)*c.row.plain.readinessPeriod()
	if c.row.polls {
		d += poll
	}
	return c.plain.took + d
}

func (c twinCell) refusalLimit() int { return c.plain.refused + int(c.tolerance()/samplePeriod) }

func (c twinCell) idleLimit() int {
	d := c.tolerance()
	if c.row.polls {
		d += poll
	}
	return c.plain.idle + int(d/samplePeriod)
}

// twinCost is a time without service that is the price of having one leader. The zero value is no cost.
type twinCost struct {
	// page gives the reason in sentence.
	page, sentence string
	// perChange bounds the time for each change of the leader.
	perChange time.Duration
}

func (cost twinCost) in(c twinCell) time.Duration {
	if c.column.want == rolloutStopped {
		// A broken release takes the lease for one trial, and gives it back.
		return 2 * cost.perChange
	}
	// Each replica may lead once.
	return time.Duration(c.replicas) * cost.perChange
}

func (cost twinCost) isDocumented(t *testing.T) {
	if cost == (twinCost{}) {
		return
	}
	text, err := os.ReadFile(filepath.Join("../..", cost.page))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.Join(strings.Fields(string(text)), " "), cost.sentence) {
		t.Errorf("%s no longer says %q", cost.page, cost.sentence)
	}
}

func twinTable(pairs []*twinPair) string {
	var text strings.Builder
	fmt.Fprintf(&text, "ours / the twin's (our limit), with a sample every %s:\n", samplePeriod)
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "WORKLOAD\tREPLICAS\tEVENT\tSECONDS\tREFUSED\tIDLE\tRESTARTS\tROLLOUT\tGOOD PODS\tPOLICY\tDOWN\tDOCTOR FAILS")
	for _, p := range pairs {
		for _, c := range p.cells {
			fmt.Fprintf(table, "%s\t%d\t%s\t%.0f / %.0f (%.0f)\t%d / %d (%d)\t%d / %d (%d)\t%d / %d\t%s / %s\t%d / %d\t%s\t%t\t%t\n", p.row.name, p.replicas, c.column.name,
				c.ours.took.Seconds(), c.plain.took.Seconds(), c.durationLimit().Seconds(), c.ours.refused, c.plain.refused, c.refusalLimit(), c.ours.idle, c.plain.idle, c.idleLimit(), c.ours.restarts, c.plain.restarts,
				c.ours.result, c.plain.result, c.ours.goodPods, c.plain.goodPods, strings.Join(c.ours.policy, ", "), c.verdict.down, c.verdict.fails())
		}
	}
	// A strings.Builder takes every write.
	_ = table.Flush()
	return text.String()
}
