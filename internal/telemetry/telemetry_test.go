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

package telemetry

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestEventsOfDecisions(t *testing.T) {
	for action, want := range map[election.Action]string{
		election.Appoint:        "Normal LeaderAppointed appoint b",
		election.Prefer:         "Normal TermEnded end the term of a in favour of b",
		election.ClearPreferred: "Normal TermContinued let leader a continue",
		election.Revoke:         "Normal LeaseRevoked revoke the lease of a in favour of b",
		election.Restore:        "Normal LeaseRestored restore the lease for a",
		election.Offer:          "Normal LeaseOffered offer the lease to the coordinator that implements strategy",
		election.EndRequest:     "Normal RequestOver conclude the hand-off",
		election.Ping:           "",
		election.None:           "",
	} {
		recorder := events.NewFakeRecorder(1)
		Events{Recorder: recorder}.written(&coordinationv1.Lease{}, election.Decision{
			Action: action, Reason: election.ReasonBetterCandidate, Holder: "a", Candidate: "b",
		})
		select {
		case got := <-recorder.Events:
			if want == "" || !strings.HasPrefix(got, want) {
				t.Errorf("%s: event %q, want %q", action, got, want)
			}
		default:
			if want != "" {
				t.Errorf("%s: no event", action)
			}
		}
	}
	// Without a recorder there are no events, and no panic.
	Events{}.written(&coordinationv1.Lease{}, election.Decision{Action: election.Appoint})
}

// A name with a % must not be taken for a format.
func TestEventNoteIsNoFormat(t *testing.T) {
	recorder := events.NewFakeRecorder(1)
	lease := &coordinationv1.Lease{Name: "l"}
	Events{Recorder: recorder}.blocked(lease, election.Decision{Action: election.None, Reason: election.ReasonHolderNotCoordinated, Holder: "50%s"})
	if got := <-recorder.Events; !strings.Contains(got, "Warning NotCoordinated leader 50%s is not a candidate") {
		t.Errorf("event %q", got)
	}
}

// gather returns the values of all series; of histograms the counts.
func gather(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			var labels []string
			for _, l := range m.GetLabel() {
				labels = append(labels, l.GetName()+"="+l.GetValue())
			}
			name := fmt.Sprintf("%s{%s}", strings.TrimPrefix(family.GetName(), metricsNamespace+"_"), strings.Join(labels, ","))
			switch family.GetType() {
			case dto.MetricType_HISTOGRAM:
				values[name] = float64(m.GetHistogram().GetSampleCount())
			case dto.MetricType_GAUGE:
				values[name] = m.GetGauge().GetValue()
			default:
				values[name] = m.GetCounter().GetValue()
			}
		}
	}
	return values
}

// A counter that appears only with its first event makes the first event invisible to rate().
func TestMetricsStartAtZero(t *testing.T) {
	registry := prometheus.NewRegistry()
	NewMetrics(registry)
	values := gather(t, registry)
	for _, want := range []string{
		"decisions_total{action=Ping}", "decisions_total{action=Appoint}", "decisions_total{action=Prefer}",
		"decisions_total{action=ClearPreferred}", "decisions_total{action=Revoke}", "decisions_total{action=Restore}",
		"failures_total{reason=conflict}", "failures_total{reason=forbidden}", "failures_total{reason=error}",
		"election_duration_seconds{}", "take_up_duration_seconds{}", "lease_fields_kept{}", "active{}",
	} {
		if value, found := values[want]; !found || value != 0 {
			t.Errorf("%s = %v, found %t", want, value, found)
		}
	}
}

func TestMetricsOfDecisions(t *testing.T) {
	registry := prometheus.NewRegistry()
	m := NewMetrics(registry)
	key := types.NamespacedName{Namespace: "ns", Name: "l"}
	m.written(key, election.Decision{Action: election.Appoint, Reason: election.ReasonExpired, Holder: "a", Candidate: "b"})
	// The same candidate once more: no change of leader.
	m.written(key, election.Decision{Action: election.Appoint, Reason: election.ReasonNotTakenUp, Holder: "b", Candidate: "b"})
	m.written(key, election.Decision{Action: election.Prefer, Holder: "b", Candidate: "c"})
	m.written(key, election.Decision{Action: election.Revoke, Holder: "b", Candidate: "c"})
	(&Sink{Metrics: m}).Record(logr.Discard(), ledger.Report{Outcome: ledger.WriteFailed{Err: apierrors.NewForbidden(coordinationv1.Resource("leases"), "l", nil)}}, nil)
	m.election.Observe(1)
	m.began(key, term.Began{Appointed: true, TakeUp: time.Second, Leaderless: 2 * time.Second})
	m.began(key, term.Began{Appointed: true, TakeUp: time.Second, HandOff: 3 * time.Second})
	m.Active(true)
	m.FieldsKept(true)
	m.FieldsKept(false)
	values := gather(t, registry)
	for name, want := range map[string]float64{
		"leader_changes_total{lease=l,namespace=ns,reason=Expired}":    1,
		"missed_take_ups_total{lease=l,namespace=ns}":                  1,
		"decisions_total{action=Appoint}":                              2,
		"leader_preemptions_total{action=Prefer,lease=l,namespace=ns}": 1,
		"leader_preemptions_total{action=Revoke,lease=l,namespace=ns}": 1,
		"failures_total{reason=forbidden}":                             1,
		"election_duration_seconds{}":                                  1,
		"take_up_duration_seconds{}":                                   2,
		"leaderless_duration_seconds{}":                                1,
		"hand_off_duration_seconds{}":                                  1,
		"active{}":                                                     1,
		"lease_fields_kept{}":                                          0,
	} {
		if values[name] != want {
			t.Errorf("%s = %v, want %v", name, values[name], want)
		}
	}
	if _, found := values["leader_changes_total{lease=l,namespace=ns,reason=NotTakenUp}"]; found {
		t.Error("a repeated appointment counts as a change of leader")
	}
}

// TestMetricsOfCandidates: whoever is to be looked after is named, by candidate.
func TestMetricsOfCandidates(t *testing.T) {
	registry := prometheus.NewRegistry()
	now := time.Unix(1_000_000, 0)
	prioritized := election.Candidate{
		Candidate: &strategy.Candidate{Name: "a", Priority: 1}, Observed: election.CandidateObservations{PrioritySince: now.Add(-time.Hour)},
	}
	registry.MustRegister(leaseCollector(slices.Values([]*election.Explanation{{
		Key: types.NamespacedName{Namespace: "ns", Name: "l"}, Now: now,
		Ranking:   []election.Standing{{Candidate: &prioritized, Priority: 1}},
		Strangers: []election.Stranger{{Candidate: &strategy.Candidate{Name: "b", Strategy: "example.com/foo"}}},
	}})))
	values := gather(t, registry)
	for name, want := range map[string]float64{
		"lease_endless_priority_age_seconds{candidate=a,lease=l,namespace=ns}":              3600,
		"lease_unknown_strategy{candidate=b,lease=l,namespace=ns,strategy=example.com/foo}": 1,
	} {
		if values[name] != want {
			t.Errorf("%s = %v, want %v", name, values[name], want)
		}
	}
}
