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
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	verdicts "github.com/lease-coordinator/coordinator/internal/election/leadership"
	recorded "github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/inspect/report"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const (
	// reportTolerance is how far report's sum may be from the truth.
	reportTolerance = 0.15
	// longestElection is how long after the end of a claim a lease without a leader may still count as Moving.
	longestElection = 37 * time.Second
	// longestRecovery is how long a leader may work until it counts, as after a crash loop.
	longestRecovery = podinfo.BriefRun + 3*time.Second
)

// witness compares what a coordinator says of the lease with what the processes do.
type witness struct {
	*World
	t *testing.T
	// isWanted says whether any replica is meant to run. since is when that, or whether a leader works, has last changed.
	isWanted, works bool
	since           time.Duration
	// leaderless is the time in which a replica was wanted, and no leader worked. outages counts its periods. cutOff is the time in which
	// a leader worked without its API server, which a Lease cannot tell from a crash.
	leaderless, cutOff time.Duration
	outages            int
	terms              []v1alpha1.LeaseTerm
	began              time.Time
}

var judgedLease = types.NamespacedName{Namespace: namespace, Name: leaseName}

// reporter returns the coordinator whose metrics and histories count; nil if none is active.
func (w *witness) reporter() *Coordinator {
	for _, c := range w.coordinators {
		if c.ledger != nil && (c.active || !w.Locking) && c.connected() && c.leasesListed && c.candidatesListed {
			return c
		}
	}
	return nil
}

// workloads returns the replicas' Deployment. Its command names the lease.
func (w *witness) workloads() *verdicts.Workloads {
	deployment := verdicts.Workload{Kind: "Deployment", Name: "app"}
	deployment.Template.Spec.Containers = []corev1.Container{{Args: []string{"--election", leaseName}}}
	if w.isWanted {
		deployment.Replicas = 2
	}
	return &verdicts.Workloads{List: []verdicts.Workload{deployment}}
}

// observe accounts for a step that has just passed.
func (w *witness) observe(step time.Duration) {
	working := w.leaderships[0].working
	if len(working) > 0 && !working[0].connected() {
		w.cutOff += step
	}
	if works := len(working) > 0; works != w.works {
		if w.works, w.since = works, w.now; !works {
			w.outages++
		}
	}
	if w.isWanted && !w.works {
		w.leaderless += step
	}
	c := w.reporter()
	if c == nil || w.now%time.Second >= step {
		return
	}
	// A coordinator's writes of its own lock show whether the API server is available.
	if w.now < w.server.awayUntil {
		c.ledger.SeeFailure(context.DeadlineExceeded, c.clock())
	} else {
		c.ledger.SeeLockWritten(time.Millisecond, c.clock())
	}
	for _, namespace := range c.ledger.WorkloadsToRead(c.clock()) {
		c.ledger.SeeWorkloads(namespace, w.workloads(), &w.Settings, c.clock())
	}
	x := c.ledger.Explain(judgedLease, &w.Settings, c.clock())
	unchanged := func(t v1alpha1.LeaseTerm, _ recorded.Choice) v1alpha1.LeaseTerm { return t }
	w.terms = c.ledger.Terms(judgedLease, c.clock()).Merge(w.terms, x.VacantSince(), unchanged)
	verdict := verdicts.Of(x, nil)
	state, lasted := verdict.State, w.now-w.since
	var allowed []verdicts.State
	switch settled := cmp.Or(x.HolderDuration, defaultTiming.lease) + longestElection; {
	case w.server.awayUntil > 0 && w.now < w.server.awayUntil+time.Minute, w.works && !working[0].connected():
		// The Lease that the coordinator knows is out of date.
		return
	case w.works && lasted > longestRecovery:
		allowed = []verdicts.State{verdicts.Led, verdicts.Moving}
	case !w.works && w.isWanted && lasted > settled:
		allowed = []verdicts.State{verdicts.Vacant}
	case !w.works && !w.isWanted && lasted > settled:
		allowed = []verdicts.State{verdicts.Idle}
	case !w.works && w.isWanted && lasted > 2*time.Second:
		allowed = []verdicts.State{verdicts.Led, verdicts.Moving, verdicts.Vacant}
	default:
		return
	}
	if !slices.Contains(allowed, state) {
		w.t.Fatalf("at %s the lease is %s (%s), not one of %s; a leader works: %t, for %s\n%s", w.now, state, verdict.Why, allowed, w.works, lasted, w.Transcript())
	}
}

// figures returns what report says about the time since the witness began.
func (w *witness) figures() *report.Figures {
	c := w.reporter()
	x := c.ledger.Explain(judgedLease, &w.Settings, c.clock())
	return report.Of([]report.History{report.HistoryOf(x, verdicts.Of(x, nil), w.terms, false)}, w.began, c.clock()).Total
}

// checkReport allows for a retry period in each outage besides, since a Lease shows no moment between two renewals.
func (w *witness) checkReport(retry time.Duration) {
	figures := w.figures()
	said, allowance := time.Duration(figures.Leaderless), time.Duration(reportTolerance*float64(w.leaderless))
	excess := said - w.leaderless - w.cutOff
	if w.server.hangs {
		// The watch then breaks silently, and shows the next leader late. report errs against us.
		excess = 0
	}
	if figures.UnknownGaps == 0 && max(w.leaderless-said, excess) > max(allowance, time.Duration(max(w.outages, 1))*retry*11/10) {
		terms, _ := yaml.Marshal(w.terms)
		w.t.Errorf("report says %s, and no leader worked for %s in %d outages\n%s%s", said, w.leaderless, w.outages, terms, w.Transcript())
	}
	w.t.Logf("report says %s with %d unknown gaps, and the truth is %s", said, figures.UnknownGaps, w.leaderless)
}

func TestVerdictAndReportAreTrue(t *testing.T) {
	const crash = "kill n1; kill n2; run 25s; start n1; start n2; run 3s; "
	// "idle" and "wanted" tell the witness what the workload wants.
	stories := map[string]string{
		"a crash":                "kill n1",
		"a stop":                 "stop n1",
		"a lost node":            "lose n1",
		"a cordon":               "cordoned n1",
		"a drain":                "drain n1",
		"a partition":            "partition n1; run 40s; heal n1; start n1",
		"all replicas are down":  "kill n1; kill n2; run 3m; start n1; start n2",
		"a crash loop":           strings.Repeat(crash, 5) + "start n1",
		"all are unhealthy":      "sicken n1; sicken n2; run 3m; recover n1",
		"a night at zero":        "idle; pod n2 terminated; pod n1 terminated; run 20m; wanted; candidate n3 KIND",
		"no Pod can be created":  "pod n2 terminated; pod n1 terminated; run 4m; candidate n3 KIND",
		"finished work":          "idle; pod n2 terminated; pod n1 terminated; run 2m",
		"a short stall":          "outage 6s",
		"a stall near the limit": "outage 13s; run 14s; start n1",
		"a long stall":           "outage 40s hangs; run 41s; start n1",
		"an outage":              "outage 70s; run 71s; start n1",
	}
	for kind, replica := range map[string]string{
		"adopted": "plain identity={pod}_{uuid}", "adopted, releases": "plain releases identity={pod}_{uuid}",
		"client-go": "", "client-go, releases": "releases", "library": "library", "wrapper": "library wrapper",
	} {
		for name, story := range stories {
			// Only the library has a health check. A client-go candidate that is stopped without a release looks like one that has crashed.
			if strings.Contains(story, "sicken") && !strings.Contains(replica, "library") || strings.Contains(story, "idle") && replica == "" {
				continue
			}
			t.Run(kind+"/"+name, func(t *testing.T) {
				t.Parallel()
				setUp := "watch-pods; candidate n1 KIND; run 40s; candidate n2 KIND; run 2m"
				if strings.Contains(replica, "plain") {
					setUp = "settings adopted; " + setUp
				}
				for seed := range uint64(8) {
					playWitnessed(t, strings.ReplaceAll(setUp, "KIND", replica), strings.ReplaceAll(story, "KIND", replica)+"; run 2m", seed+1)
				}
			})
		}
	}
}

func playWitnessed(t *testing.T, setUp, story string, seed uint64) {
	t.Helper()
	const step = 50 * time.Millisecond
	s := NewScenario()
	s.options.Phases = seed
	do := func(words []string) {
		if err := s.do(words[0], words[1:]); err != nil {
			t.Fatal(err)
		}
	}
	for command := range strings.SplitSeq(setUp, ";") {
		do(strings.Fields(command))
	}
	s.start().Run(between(s.start().phase("event"), 0, defaultTiming.retry))
	w := &witness{World: s.start(), t: t, isWanted: true, works: true, began: s.start().coordinators[0].clock()}
	pass := func(d time.Duration) {
		for range d / step {
			w.Run(step)
			w.observe(step)
		}
	}
	pass(time.Second)
	for command := range strings.SplitSeq(story, ";") {
		switch words := strings.Fields(command); words[0] {
		case "run":
			d, _ := time.ParseDuration(words[1])
			pass(d)
		case "start":
			// Some kinds of replica exit when they lose the lease, and others stay.
			if !w.named(words[1]).running {
				do(words)
			}
		case "candidate":
			// A new replica gets the time for an election.
			w.since = w.now
			do(words)
		case "idle", "wanted":
			w.isWanted, w.since = words[0] == "wanted", w.now
		default:
			do(words)
		}
	}
	w.checkReport(defaultTiming.retry)
}

func TestVerdictAndReportAreTrueOnAControlPlane(t *testing.T) {
	for _, event := range ordinaryEvents {
		for _, gates := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/gates=%t", event.name, gates), func(t *testing.T) {
				t.Parallel()
				for seed := range uint64(8) {
					d := setup{timing: defaultTiming, strategy: v1alpha1.OldestMinorVersion, gates: gates}.startDay(seed+1, false)
					w := &witness{World: d.World, t: t, isWanted: true, works: true}
					w.began = w.reporter().clock()
					for passed := time.Duration(0); passed < 3*time.Minute; passed += dayStep {
						if passed == time.Second {
							event.befall(d.machines[0])
						}
						d.measure(dayStep)
						w.observe(dayStep)
					}
					w.checkReport(defaultTiming.retry)
					if f := w.figures(); event == serverRestart && f.UnknownGaps == 0 && f.Plain <= 2*f.Leaderless {
						t.Errorf("a hand-off at an announced stop counts as %s, against %s under plain election", f.Leaderless, f.Plain)
					}
				}
			})
		}
	}
}
