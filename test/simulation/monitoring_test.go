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
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	recorded "github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// scrapeAfter plays a script, and returns what the coordinator then serves as its metrics.
func scrapeAfter(t *testing.T, script string) string {
	t.Helper()
	registry := prometheus.NewRegistry()
	sink := telemetry.Sink{Metrics: telemetry.NewMetrics(registry)}
	sink.Metrics.Active(true)
	w, err := playScript(script, func(o *Options) {
		o.OnReport = func(r ledger.Report) {
			sink.Record(logr.Discard(), r, func(*strategy.Candidate) runtime.Object { return nil })
		}
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, w.Transcript())
	}
	c, response := w.coordinators[0], httptest.NewRecorder()
	explained := []*election.Explanation{c.ledger.Explain(c.leases[0].key, &w.Settings, c.clock())}
	telemetry.Handler(registry, slices.Values(explained)).ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
	return response.Body.String()
}

// Whatever the shipped alerts and panels read about a lease, each kind of replica gives it in a skewed upgrade.
func TestAlertsAndPanelsHaveTheirSeries(t *testing.T) {
	var queries []byte
	for _, file := range []string{"rules/prometheus_rule.yaml", "dashboard/lease-coordinator.json"} {
		text, err := os.ReadFile("../../config/prometheus/" + file)
		if err != nil {
			t.Fatal(err)
		}
		queries = append(queries, text...)
	}
	for _, kind := range []struct{ name, settings, replica, handOff string }{
		{"adopted", "settings adopted; ", "plain identity={pod}_{uuid}", "TermEnded"},
		{"client-go", "", "", "TermEnded"},
		{"library", "", "library", "HandedOver"},
	} {
		t.Run(kind.name, func(t *testing.T) {
			rollback := "watch-pods; " + kind.settings + strings.ReplaceAll(
				"candidate n1 KIND restart=1s; run 1m; candidate n2 KIND restart=1m emulation=1.36.0 binary=1.36.0; run 3m", "KIND", kind.replica)
			crash := rollback + "; annotate lease preemption=never; kill n2; run 2m"
			afterRollback, afterCrash := scrapeAfter(t, rollback), scrapeAfter(t, crash)
			for scraped, patterns := range map[string][]string{
				afterRollback: {
					`leader_changes_total.*"` + kind.handOff + `".* 1`, `hand_off_duration_seconds_count 1`, `leaderless_duration_seconds_count [12]`,
					`skew_preventions_total.* 1`, `lease_mixed_versions.* 1`, `lease_leader_version_info.*[{,]version="1.36.0".* 1`, `lease_led.* 1`,
				},
				afterCrash: {`leader_changes_total.*"(HolderExited|Expired)".* 1`, `hand_off_duration_seconds_count 1`, `lease_version_skew.* 1`},
			} {
				for _, pattern := range patterns {
					if !regexp.MustCompile(`(?m)^coordinated_leader_election_` + pattern + `$`).MatchString(scraped) {
						t.Errorf("no series matches %s", pattern)
					}
				}
			}
			for _, d := range telemetry.Definitions() {
				if isRead := strings.Contains(string(queries), d.Name); isRead && slices.Contains(d.Labels, "lease") && !strings.Contains(afterCrash, d.Name+"{") {
					t.Errorf("%s has no series", d.Name)
				}
			}
		})
	}
}

// The gap that history shows for a revocation is the one that the processes had.
func TestRecordedGapAfterARevocation(t *testing.T) {
	for _, retry := range []string{"500ms", "2s", "3s"} {
		replica := " plain identity={pod}_{uuid} timing=15s/10s/" + retry
		w, err := playScript("watch-pods; settings adopted; candidate n1" + replica + "; run 1m; candidate n2 emulation=1.36.0" + replica)
		if err != nil {
			t.Fatal(err)
		}
		const step = 10 * time.Millisecond
		var gap time.Duration
		for range time.Minute / step {
			if w.Run(step); w.Leader() == "" {
				gap += step
			}
		}
		if change, _ := protocol.LastChange(w.server.leases[leaseName]); gap == 0 || (change.Leaderless.Duration-gap).Abs() > 100*time.Millisecond {
			t.Errorf("retry period %s: a gap of %s is recorded as %s", retry, gap, change.Leaderless.Duration)
		}
	}
}

// With other timings than the default ones, the renew deadline is unknown. A reported exit shows the gap, and otherwise it has a bound.
func TestRecordedGapWithAnUnknownRenewDeadline(t *testing.T) {
	const adopted, identity = "watch-pods; settings adopted; ", " plain identity={pod}_{uuid}"
	for _, test := range []struct {
		setUp, replica string
		isBound        bool
	}{
		{adopted, identity + " timing=60s/50s/2s", false},
		{adopted, identity + " timing=60s/20s/2s", false},
		{"", " timing=60s/50s/2s", true},
		{"", " timing=60s/20s/2s", true},
	} {
		w, err := playScript(test.setUp + "candidate n1" + test.replica + "; run 2m; candidate n2 emulation=1.36.0" + test.replica)
		if err != nil {
			t.Fatal(err)
		}
		const step = 10 * time.Millisecond
		var gap time.Duration
		for range 2 * time.Minute / step {
			if w.Run(step); w.Leader() == "" {
				gap += step
			}
		}
		c := w.coordinators[0]
		unchanged := func(t v1alpha1.LeaseTerm, _ recorded.Choice) v1alpha1.LeaseTerm { return t }
		got := c.ledger.Terms(types.NamespacedName{Namespace: namespace, Name: leaseName}, c.clock()).Merge(nil, time.Time{}, unchanged)[0]
		switch {
		case gap == 0 || got.Leaderless == nil || (got.LeaderlessAtMost != nil) != test.isBound:
			t.Errorf("%s: a gap of %s is recorded as %v, at most %v", test.replica, gap, got.Leaderless, got.LeaderlessAtMost)
		case test.isBound && got.LeaderlessAtMost.Duration < gap:
			t.Errorf("%s: a gap of %s has the bound %s", test.replica, gap, got.LeaderlessAtMost.Duration)
		case !test.isBound && (got.Leaderless.Duration-gap).Abs() > 2*time.Second:
			t.Errorf("%s: a gap of %s is recorded as %s", test.replica, gap, got.Leaderless.Duration)
		}
	}
}
