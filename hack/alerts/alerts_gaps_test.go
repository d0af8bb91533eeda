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
	"slices"
	"strings"
	"testing"
	"time"
)

// onset is the minute by which each lasting problem has made its alert fire.
const onset = 60

// lastingProblems has a problem for each alert that is not about the number of active coordinators, but one: TestAlertsFire takes
// LeaseVersionSkewLasts, which waits for a day, through a gap.
func lastingProblems() map[string]history {
	const lease = `{namespace="n",lease="l"`
	ofActive := func(s series) history { return history{ofActive: []series{s}} }
	ofEach := func(s series) history { return history{ofEach: []series{s}} }
	var slow, frequent history
	for m := 1; m < onset; m++ {
		frequent.changes = append(frequent.changes, change{m, "a", 40 * time.Second})
	}
	slow.changes = []change{{onset - 10, "a", 102 * time.Second}}
	return map[string]history{
		"LeaseCoordinatorWritesForbidden":      ofEach(counter(metricPrefix+`failures_total{reason="forbidden"}`, 1)),
		"LeaseCoordinatorWritesFailing":        ofEach(counter(metricPrefix+`failures_total{reason="error"}`, 60)),
		"LeaseCoordinatorWritesConflicting":    ofEach(counter(metricPrefix+`failures_total{reason="conflict"}`, 600)),
		"LeaseCoordinatorStrategyFailing":      ofEach(counter(metricPrefix+`strategy_failures_total{strategy="s"}`, 1)),
		"LeaseCoordinatorConfigurationRefused": ofEach(gauge(metricPrefix+"configuration_last_reload_successful", 0)),
		"LeaseCoordinatorFieldsDropped":        ofEach(stepAt(5, metricPrefix+"lease_fields_kept", 1, 0)),
		"LeaseCoordinatorCertificateExpiring":  ofEach(gauge(metricPrefix+"client_certificate_expiration_timestamp_seconds", 86400)),
		"LeaseWithoutLeader":                   ofActive(gauge(metricPrefix+"lease_led"+lease+"}", 0)),
		"LeaseNotCoordinated":                  ofActive(gauge(metricPrefix+"lease_blocked"+lease+"}", 1)),
		"LeaseCandidatesSuspect":               ofActive(gauge(metricPrefix+"lease_candidates"+lease+`,state="Suspect"}`, 1)),
		"LeaseLeaderTooNew":                    ofActive(gauge(metricPrefix+"lease_version_skew"+lease+"}", 1)),
		"LeasePolicyNotReady":                  ofActive(gauge(metricPrefix+`policy_ready{namespace="n",policy="p",reason="Invalid"}`, 0)),
		"LeaseLeadershipUnstable":              frequent,
		"LeaseElectionsSlow":                   slow,
	}
}

// An alert that fires keeps firing through what befalls the coordinators, unless another alert says that none is active.
func TestAlertsOutlastGaps(t *testing.T) {
	problems := lastingProblems()
	elsewhere := []string{"LeaseCoordinatorDown", "LeaseCoordinatorNotActive", "LeaseCoordinatorSeveralActive", "LeaseVersionSkewLasts"}
	for _, rule := range shipped(t) {
		if _, has := problems[rule.Alert]; !has && !slices.Contains(elsewhere, rule.Alert) {
			t.Errorf("%s has no lasting problem", rule.Alert)
		}
	}
	events := map[string]struct {
		// a was active, and b a standby, until the onset.
		a, b string
		// blind is the alert that fires in the end, from the minute after the onset in which the other one may resolve.
		blind     string
		blindFrom int
	}{
		"one scrape fails":           {a: "xAAAAAAA", b: "xsssssss"},
		"four scrapes fail":          {a: "xxxxAAAA", b: "xxxxssss"},
		"every other scrape fails":   {a: "xAxAxAxA", b: "xsxsxsxs"},
		"Prometheus restarts":        {a: "___AAAAA", b: "___sssss"},
		"the standby takes over":     {a: "........", b: "sAAAAAAA"},
		"both are scraped as active": {a: "Asssssss", b: "AAAAAAAA"},
		"the active one is lost":     {a: "xxxxxxxx", b: "ssssssss", blind: "LeaseCoordinatorNotActive", blindFrom: 2},
		"no coordinator is left":     {a: "cccccccc", b: "cccccccc", blind: "LeaseCoordinatorDown", blindFrom: 4},
	}
	for name, event := range events {
		t.Run(name, func(t *testing.T) {
			h := history{pods: timelines{"a": strings.Repeat("A", onset) + event.a, "b": strings.Repeat("s", onset) + event.b}}
			for _, p := range problems {
				h.ofActive, h.ofEach = slices.Concat(h.ofActive, p.ofActive), slices.Concat(h.ofEach, p.ofEach)
				h.changes = slices.Concat(h.changes, p.changes)
			}
			last := h.lastMinute(t)
			fired := firingMinutes(t, h.load(t), last)
			until := last
			if event.blind != "" {
				until = onset + event.blindFrom - 1
				if !slices.Contains(fired[event.blind], last) {
					t.Errorf("%s does not fire in the end", event.blind)
				}
				delete(fired, event.blind)
			}
			for alert := range problems {
				for m := onset - 1; m <= until; m++ {
					if !slices.Contains(fired[alert], m) {
						t.Errorf("%s does not fire in minute %d", alert, m)
					}
				}
				delete(fired, alert)
			}
			if len(fired) > 0 {
				t.Errorf("these fire too, in these minutes: %v", fired)
			}
		})
	}
}

// What holds an alert through a gap neither invents a problem nor prolongs one.
func TestAlertsAroundGaps(t *testing.T) {
	const led = metricPrefix + `lease_led{namespace="n",lease="l"}`
	tests := map[string]struct {
		history history
		want    map[string][]int
	}{
		"a failover is the last that was seen": {
			history{pods: timelines{"a": "AAAAAAAAxxxxxxx"}, ofActive: []series{stepAt(6, led, 1, 0)}},
			map[string][]int{"LeaseCoordinatorDown": {13, 14}},
		},
		"a short skew is the last that was seen": {
			history{pods: timelines{"a": "AAAxxxxxx"}, ofActive: []series{gauge(metricPrefix+`lease_version_skew{namespace="n",lease="l"}`, 1)}},
			map[string][]int{"LeaseCoordinatorDown": {8}},
		},
		"the next coordinator finds a leader": {
			history{pods: timelines{"a": "AAAAAAA....", "b": "ssssssssAAA"}, ofActive: []series{stepAt(8, led, 0, 1)}},
			map[string][]int{"LeaseWithoutLeader": {5, 6, 7}},
		},
		"no leader, while every other scrape fails": {
			history{pods: timelines{"a": "AxAxAxAxAxAx"}, ofActive: []series{stepAt(2, led, 1, 0)}},
			map[string][]int{"LeaseWithoutLeader": {9, 10, 11}},
		},
		"a standby keeps crashing": {
			history{pods: timelines{"a": "sccsccs"}},
			map[string][]int{"LeaseCoordinatorNotActive": {2, 3, 4, 5, 6}},
		},
		"the coordinators crash in turns": {history{pods: timelines{"a": "AAccAAccAAcc", "b": "ccAAccAAccAA"}}, nil},
		"two are active, and a scrape fails": {
			history{pods: timelines{"a": "AAAAAAAAAAAAAA", "b": "AAAAAAAxAAAAAA"}},
			map[string][]int{"LeaseCoordinatorSeveralActive": {5, 6, 13}},
		},
		"a Pod that refused its configuration is replaced": {
			history{pods: timelines{"a": "AAAAAAA....", "b": ".......AAAA"}, ofEach: []series{stepAt(7, metricPrefix+"configuration_last_reload_successful", 0, 1)}},
			map[string][]int{"LeaseCoordinatorConfigurationRefused": {5, 6}},
		},
		"a new Pod never saw the fields kept": {
			history{pods: timelines{"a": "AA............", "b": "..AAAAAAAAAAAA"}, ofEach: []series{stepAt(2, metricPrefix+"lease_fields_kept", 1, 0)}},
			nil,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			if got := firingMinutes(t, test.history.load(t), test.history.lastMinute(t)); !maps.EqualFunc(got, test.want, slices.Equal) {
				t.Errorf("fired in minutes %v, want %v", got, test.want)
			}
		})
	}
}

// The page's rule for one of several installations notices what LeaseCoordinatorDown does not.
func TestRuleForOneInstallation(t *testing.T) {
	db := newDatabase(t, `load 1m
  coordinated_leader_election_active{job="lc",pod="a"} 1 1
  coordinated_leader_election_active{job="team-a",pod="b"} 1 stale`)
	query := printedQuery(t, page, "Add a rule for each job")
	if before, after := db.ask(t, query, 0), db.ask(t, query, 1); len(before) != 0 || len(after) != 1 {
		t.Errorf("it returns %v with that installation, and %v without", before, after)
	}
}
