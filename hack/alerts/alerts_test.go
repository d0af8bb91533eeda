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

package alerts

import (
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/common/promslog"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/promql/promqltest"
	"github.com/prometheus/prometheus/rules"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const (
	ruleFile = "../../config/prometheus/rules/prometheus_rule.yaml"
	page     = "../../docs/reference/alerts.md"
	pageURL  = "https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#"
)

var promQL = parser.NewParser(parser.Options{})

// shipped returns the alerts of config/prometheus, as Prometheus reads them.
func shipped(t *testing.T) []rulefmt.Rule {
	t.Helper()
	content, err := os.ReadFile(ruleFile)
	if err != nil {
		t.Fatal(err)
	}
	var object struct{ Spec map[string]any }
	if err := yaml.Unmarshal(content, &object); err != nil {
		t.Fatal(err)
	}
	// The spec of a PrometheusRule is the file of a Prometheus that no operator runs.
	spec, err := yaml.Marshal(object.Spec)
	if err != nil {
		t.Fatal(err)
	}
	groups, errs := rulefmt.Parse(spec, false, model.LegacyValidation, promQL, promslog.NewNopLogger())
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	var list []rulefmt.Rule
	for _, group := range groups.Groups {
		list = append(list, group.Rules...)
	}
	if len(list) == 0 {
		t.Fatal("there are no alerts")
	}
	return list
}

// targetLabels are put on each sample by the monitors of config/prometheus.
var targetLabels = []string{"job", "instance", "pod"}

// served returns the labels of the metrics that a coordinator serves: all of its own, and those that we use of controller-runtime's.
var served = sync.OnceValue(func() map[string][]string {
	labelsOf := map[string][]string{
		"up":                            targetLabels,
		"process_start_time_seconds":    targetLabels,
		"process_cpu_seconds_total":     targetLabels,
		"process_resident_memory_bytes": targetLabels,
		"rest_client_requests_total":    append([]string{"code", "host", "method"}, targetLabels...),
	}
	for _, d := range telemetry.Definitions() {
		labelsOf[d.Name] = append(slices.Clone(d.Labels), targetLabels...)
		if d.Type == "histogram" {
			for _, suffix := range []string{"_bucket", "_sum", "_count"} {
				labelsOf[d.Name+suffix] = append([]string{"le"}, labelsOf[d.Name]...)
			}
		}
	}
	return labelsOf
})

// checkNames reports the metrics and labels in a query that do not exist.
func checkNames(t *testing.T, query string) {
	t.Helper()
	expr, err := promQL.ParseExpr(query)
	if err != nil {
		t.Fatal(err)
	}
	parser.Inspect(expr, func(node parser.Node, path []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			known, ok := served()[n.Name]
			if !ok {
				t.Errorf("no metric is called %s", n.Name)
			}
			for _, m := range n.LabelMatchers {
				if m.Name != model.MetricNameLabel && !slices.Contains(known, m.Name) {
					t.Errorf("%s has no label %s", n.Name, m.Name)
				}
			}
		case *parser.AggregateExpr:
			for _, name := range sourcesOf(n.Expr) {
				for _, label := range n.Grouping {
					if !slices.Contains(served()[name], label) {
						t.Errorf("%s has no label %s to be grouped by", name, label)
					}
				}
			}
		}
		return nil
	})
}

// sourcesOf returns the metrics whose labels the result of an expression has. The right side of "and" and "unless" only filters.
func sourcesOf(node parser.Node) []string {
	switch n := node.(type) {
	case *parser.VectorSelector:
		return []string{n.Name}
	case *parser.BinaryExpr:
		if n.Op == parser.LAND || n.Op == parser.LUNLESS {
			return sourcesOf(n.LHS)
		}
	}
	var names []string
	for _, child := range parser.Children(node) {
		names = append(names, sourcesOf(child)...)
	}
	return names
}

// printedQuery returns the first block of PromQL after a sentence of a page.
func printedQuery(t *testing.T, path, sentence string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(content), sentence)
	_, rest, _ = strings.Cut(rest, "```promql\n")
	query, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatalf("%s has no query after %q", path, sentence)
	}
	return query
}

// Every metric and label that an alert names is one that the coordinator serves.
func TestAlertsNameWhatExists(t *testing.T) {
	for _, rule := range shipped(t) {
		t.Run(rule.Alert, func(t *testing.T) { checkNames(t, rule.Expr) })
	}
}

// Each alert says how bad it is and what to do, on a page that has a part about it.
func TestAlertsAreExplained(t *testing.T) {
	content, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range shipped(t) {
		if !slices.Contains([]string{"critical", "warning", "info"}, rule.Labels["severity"]) {
			t.Errorf("%s: severity %q", rule.Alert, rule.Labels["severity"])
		}
		if want := pageURL + strings.ToLower(rule.Alert); rule.Annotations["runbook_url"] != want {
			t.Errorf("%s: runbook_url %q, want %q", rule.Alert, rule.Annotations["runbook_url"], want)
		}
		if !strings.Contains(string(content), "\n## "+rule.Alert+"\n") {
			t.Errorf("%s has no part of %s", rule.Alert, page)
		}
		if rule.Annotations["summary"] == "" || rule.Annotations["description"] == "" {
			t.Errorf("%s has no summary or no description", rule.Alert)
		}
	}
}

// healthy is what two coordinators serve for two hours in which nothing happens that anybody has to know of: a take-over at
// 30 min, a leader that is missed for four minutes, an election now and then, conflicts once in a while, a gate that is off.
const healthy = `
load 1m
  coordinated_leader_election_active{job="lc",pod="a"} 1x30 0x90
  coordinated_leader_election_active{job="lc",pod="b"} 0x28 1x92
  coordinated_leader_election_failures_total{job="lc",pod="a",reason="conflict"} 0+1x120
  coordinated_leader_election_failures_total{job="lc",pod="a",reason="error"} 0x50 3x70
  coordinated_leader_election_failures_total{job="lc",pod="a",reason="forbidden"} 0x120
  coordinated_leader_election_configuration_last_reload_successful{job="lc",pod="a"} 1x50 0x3 1x70
  coordinated_leader_election_lease_fields_kept{job="lc",pod="a"} 0x120
  coordinated_leader_election_strategy_failures_total{job="lc",pod="a",strategy="s"} 0x120
  coordinated_leader_election_lease_led{job="lc",pod="a",namespace="n",lease="l"} 1x20 0x3 1x97
  coordinated_leader_election_lease_blocked{job="lc",pod="a",namespace="n",lease="l"} 0x50 1x10 0x60
  coordinated_leader_election_leader_changes_total{job="lc",pod="a",namespace="n",lease="l",reason="Vacant"} 1x40 2x40 3x40
  coordinated_leader_election_lease_candidates{job="lc",pod="a",namespace="n",lease="l",state="Suspect"} 0x40 1x35 0x45
  coordinated_leader_election_lease_candidates{job="lc",pod="a",namespace="n",lease="l",state="Alive"} 3x120
  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="20"} 0x40 1x40 3x40
  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="30"} 0x40 1x40 3x40
  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="60"} 0x40 1x40 3x40
  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="+Inf"} 0x40 1x40 3x40
  coordinated_leader_election_skew_preventions_total{job="lc",pod="a",namespace="n",lease="l"} 0x60 2x60
  coordinated_leader_election_client_certificate_expiration_timestamp_seconds{job="lc",pod="a"} 0x120
`

// minute is the time between two scrapes, and between two evaluations.
const minute = time.Minute

// firing returns, for each alert that ever fired, the first minute in which it did.
func firing(t *testing.T, series string, minutes int) map[string]int {
	t.Helper()
	first := map[string]int{}
	for alert, all := range firingMinutes(t, series, minutes) {
		first[alert] = all[0]
	}
	return first
}

// firingMinutes evaluates the alerts every minute and returns, for each that ever fired, the minutes in which it did.
func firingMinutes(t *testing.T, series string, minutes int) map[string][]int {
	t.Helper()
	data, err := promqltest.NewLazyLoader(series, promqltest.LazyLoaderOpts{EnableAtModifier: true, EnableNegativeOffset: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = data.Close() }()
	query := rules.EngineQueryFunc(data.QueryEngine(), data.Queryable())
	var alerts []*rules.AlertingRule
	for _, rule := range shipped(t) {
		expr, err := promQL.ParseExpr(rule.Expr)
		if err != nil {
			t.Fatal(err)
		}
		alerts = append(alerts, rules.NewAlertingRule(rule.Alert, expr, time.Duration(rule.For), time.Duration(rule.KeepFiringFor),
			labels.FromMap(rule.Labels), labels.FromMap(rule.Annotations), labels.EmptyLabels(), "", true, promslog.NewNopLogger()))
	}
	fired := map[string][]int{}
	for m := range minutes + 1 {
		now := at(m)
		data.WithSamplesTill(now, func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		})
		for _, alert := range alerts {
			if _, err := alert.Eval(data.Context(), 0, now, query, nil, 0); err != nil {
				t.Fatalf("%s: %v", alert.Name(), err)
			}
			for _, a := range alert.ActiveAlerts() {
				for name, text := range a.Annotations.Map() {
					if strings.Contains(text, "<error") || strings.Contains(text, "<no value>") {
						t.Errorf("%s of %s is %q", name, alert.Name(), text)
					}
				}
				if a.State == rules.StateFiring {
					fired[alert.Name()] = slices.Compact(append(fired[alert.Name()], m))
				}
			}
		}
	}
	return fired
}

// What happens in a healthy cluster wakes nobody.
func TestNoAlertWithoutReason(t *testing.T) {
	if fired := firing(t, healthy, 120); len(fired) > 0 {
		t.Errorf("fired at minute: %v", fired)
	}
}

// Each alert fires for what it is about, when it should, and no other does.
func TestAlertsFire(t *testing.T) {
	const active = "\n  coordinated_leader_election_active{job=\"lc\",pod=\"a\"} 1x3000\n"
	tests := map[string]struct {
		series  string
		minutes int
		want    map[string]int
	}{
		"no coordinator": {`coordinated_leader_election_active{job="lc",pod="a"} 1x10 stale`, 30,
			map[string]int{"LeaseCoordinatorDown": 16}},
		"standbys only": {`coordinated_leader_election_active{job="lc",pod="a"} 1x10 0x30
		  coordinated_leader_election_active{job="lc",pod="b"} 0x40`, 30, map[string]int{"LeaseCoordinatorNotActive": 13}},
		"two active": {active + `coordinated_leader_election_active{job="lc",pod="b"} 0x10 1x40`, 30,
			map[string]int{"LeaseCoordinatorSeveralActive": 16}},
		"one active in each of two installations": {active + `coordinated_leader_election_active{job="team",pod="c"} 1x40`, 30, nil},
		"forbidden": {active + `coordinated_leader_election_failures_total{job="lc",pod="a",reason="forbidden"} 0x10 1x40`, 30,
			map[string]int{"LeaseCoordinatorWritesForbidden": 12}},
		"errors": {active + `coordinated_leader_election_failures_total{job="lc",pod="a",reason="error"} 0x10 0+6x40`, 40,
			map[string]int{"LeaseCoordinatorWritesFailing": 27}},
		"conflicts": {active + `coordinated_leader_election_failures_total{job="lc",pod="a",reason="conflict"} 0+120x60`, 40,
			map[string]int{"LeaseCoordinatorWritesConflicting": 21}},
		"configuration": {active + `coordinated_leader_election_configuration_last_reload_successful{job="lc",pod="a"} 1x10 0x40`, 30,
			map[string]int{"LeaseCoordinatorConfigurationRefused": 16}},
		"fields kept no more": {active + `coordinated_leader_election_lease_fields_kept{job="lc",pod="a"} 1x10 0x40`, 30,
			map[string]int{"LeaseCoordinatorFieldsDropped": 21}},
		"the gate is turned on for a standby first": {`coordinated_leader_election_active{job="team",instance="a",pod="a"} 1x40
		  coordinated_leader_election_lease_fields_kept{job="team",instance="a",pod="a"} 0x40
		  coordinated_leader_election_lease_fields_kept{job="team",instance="b",pod="b"} 0x5 1x35`, 30, nil},
		"strategy": {active + `coordinated_leader_election_strategy_failures_total{job="lc",pod="a",strategy="s"} 0+1x40`, 30,
			map[string]int{"LeaseCoordinatorStrategyFailing": 11}},
		"no leader": {active + `coordinated_leader_election_lease_led{job="lc",pod="a",namespace="n",lease="l"} 1x10 0x40
		  coordinated_leader_election_lease_led{job="lc",pod="a",namespace="n",lease="m"} 1x50`, 30,
			map[string]int{"LeaseWithoutLeader": 16}},
		"no leader, over a take-over of the coordinator": {`coordinated_leader_election_active{job="lc",pod="a"} 1x12 0x40
		  coordinated_leader_election_active{job="lc",pod="b"} 0x12 1x40
		  coordinated_leader_election_lease_led{job="lc",pod="a",namespace="n",lease="l"} 1x10 0x2 stale
		  coordinated_leader_election_lease_led{job="lc",pod="b",namespace="n",lease="l"} _x12 0x40`, 30,
			map[string]int{"LeaseWithoutLeader": 16}},
		"blocked": {active + `coordinated_leader_election_lease_blocked{job="lc",pod="a",namespace="n",lease="l"} 0x10 1x40`, 40,
			map[string]int{"LeaseNotCoordinated": 26}},
		"policy not ready, for changing reasons": {active + `coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="LeaseNotFound"} 0x10 stale
		  coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="NoMatchingPods"} _x11 0x20`, 30,
			map[string]int{"LeasePolicyNotReady": 15}},
		"misspelt Lease": {active + `coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="LeaseNotFound"} 1x30`, 30,
			map[string]int{"LeasePolicyNotReady": 15}},
		"policy before its workload": {active + `coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="LeaseNotFound"} 1x13 stale
		  coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="Coordinated"} _x14 1x20`, 30, nil},
		"scaled to zero": {active + `coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="p",reason="NoMatchingPods"} 1x30
		  coordinated_leader_election_policy_ready{job="lc",pod="a",namespace="n",policy="q",reason="NoCandidates"} 1x30`, 30, nil},
		"leader too new": {active + `coordinated_leader_election_lease_version_skew{job="lc",pod="a",namespace="n",lease="l"} 1x20`, 20,
			map[string]int{"LeaseLeaderTooNew": 6}},
		"certificate": {active + `coordinated_leader_election_client_certificate_expiration_timestamp_seconds{job="lc",pod="a"} 605370x20`, 20,
			map[string]int{"LeaseCoordinatorCertificateExpiring": 15}},
		"unstable": {active + `coordinated_leader_election_leader_changes_total{job="lc",pod="a",namespace="n",lease="l",reason="Expired"} 1+1x60`, 40,
			map[string]int{"LeaseLeadershipUnstable": 11}},
		"suspects": {active + `coordinated_leader_election_lease_candidates{job="lc",pod="a",namespace="n",lease="l",state="Suspect"} 0x10 1x80`, 80,
			map[string]int{"LeaseCandidatesSuspect": 56}},
		"slow": {active + `coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="30"} 0x80
		  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="60"} 0x10 1x70
		  coordinated_leader_election_leaderless_duration_seconds_bucket{job="lc",pod="a",le="+Inf"} 0x10 1x70`, 40,
			map[string]int{"LeaseElectionsSlow": 16}},
		"skew for a day": {active + `coordinated_leader_election_lease_mixed_versions{job="lc",pod="a",namespace="n",lease="l"} 1x600 stale _x5 1x900`, 1500,
			map[string]int{"LeaseVersionSkewLasts": 1440}},
		"skew for a day, over a take-over of the coordinator": {active + `coordinated_leader_election_lease_mixed_versions{job="lc",pod="a",namespace="n",lease="l"} 1x600 stale
		  coordinated_leader_election_lease_mixed_versions{job="lc",pod="b",namespace="n",lease="l"} _x605 1x900`, 1440,
			map[string]int{"LeaseVersionSkewLasts": 1440}},
		"skew for an hour": {active + `coordinated_leader_election_lease_mixed_versions{job="lc",pod="a",namespace="n",lease="l"} 1x60 stale`, 1500, nil},
	}
	fired := map[string]bool{}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			series := "load 1m\n"
			for line := range strings.Lines(test.series) {
				if line = strings.TrimSpace(line); line != "" {
					series += "  " + line + "\n"
				}
			}
			got := firing(t, series, test.minutes)
			if !maps.Equal(got, test.want) {
				t.Errorf("fired at minute: %v, want %v", got, test.want)
			}
		})
		for alert := range test.want {
			fired[alert] = true
		}
	}
	for _, rule := range shipped(t) {
		if !fired[rule.Alert] {
			t.Errorf("%s has no test", rule.Alert)
		}
	}
}
