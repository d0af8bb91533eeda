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
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// leaseSample is what a scrape keeps of an explanation, which is many times as large.
type leaseSample struct {
	namespace, name  string
	leader, strategy string
	verdict          leadership.State
	// isLed is false for a leader whose term is one turn of a crash loop.
	isLed bool
	// version and emulationVersion are the leader's; "" if it states none.
	version, emulationVersion string
	blocked, skewed, mixed    bool
	sinceRenewal              time.Duration
	// slowFailover is why fast failover is off; "" if it is on.
	slowFailover protocol.NoProof
	// candidates counts them in the order of states.
	candidates []int32
	// priorities are the ages of endless priorities, and unknownStrategies the names of strategies, by candidate.
	priorities        map[string]time.Duration
	unknownStrategies map[string]string
}

var states = election.States()

func sampleOf(x *election.Explanation) *leaseSample {
	s := &leaseSample{
		namespace: x.Key.Namespace, name: x.Key.Name, leader: x.Leader(), strategy: string(x.StrategyInForce()),
		blocked: x.Decision.Blocks(), skewed: x.Skew() != "", mixed: x.MixedVersions(),
		slowFailover: x.Failover.Obstacle(), candidates: make([]int32, len(states)),
	}
	verdict := leadership.Of(x, nil)
	s.verdict, s.isLed = verdict.State, verdict.Leader != ""
	leader := x.Leading()
	if leader != nil && leader.Binary != nil && !leader.Binary.Unreleased() {
		s.version, s.emulationVersion = leader.Binary.Text, leader.Emulation.Text
	}
	if !x.Claim.Seen.IsZero() {
		s.sinceRenewal = x.Now.Sub(x.Claim.Seen)
	}
	for i := range x.Ranking {
		standing := &x.Ranking[i]
		if state := slices.Index(states, standing.State); state >= 0 && !standing.IsUnrelatedTo(leader) {
			s.candidates[state]++
		}
		if standing.Priority > 0 && standing.PriorityUntil.IsZero() {
			put(&s.priorities, standing.Name, x.Now.Sub(standing.Observed.PrioritySince))
		}
	}
	for _, stranger := range x.Strangers {
		put(&s.unknownStrategies, stranger.Name, string(stranger.Strategy))
	}
	return s
}

// put creates the map only when it is needed, which is rare. A map keeps one series for candidates of two kinds with one name.
func put[V any](m *map[string]V, candidate string, value V) {
	if *m == nil {
		*m = map[string]V{}
	}
	(*m)[candidate] = value
}

// seriesLabels are the values of a series' labels after namespace and lease. Those that its metric does not have are ignored.
type seriesLabels [2]string

// leaseMetric is a gauge that is computed for each lease when it is scraped. So a renewal costs nothing, and a lease that is
// gone leaves no series behind.
type leaseMetric struct {
	Definition
	series func(s *leaseSample, emit func(float64, seriesLabels))
}

func newLeaseMetric(name, help string, labels []string, series func(*leaseSample, func(float64, seriesLabels))) leaseMetric {
	return leaseMetric{Definition{
		Name: prometheus.BuildFQName(metricsNamespace, "", name), Type: "gauge", Help: help, Labels: append([]string{"namespace", "lease"}, labels...),
	}, series}
}

var leaseMetrics = []leaseMetric{
	newLeaseMetric("lease_led",
		"1 while the lease has a leader, otherwise 0. An appointed candidate counts only after it has renewed the Lease. The series is absent while the lease is idle.",
		nil, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.verdict != leadership.Idle {
				emit(oneIf(s.isLed), seriesLabels{})
			}
		}),
	newLeaseMetric("lease_holder_info",
		"Always 1. The labels name the lease's leader and its election strategy. The series is absent while the lease has no leader.",
		[]string{"holder", "strategy"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.leader != "" {
				emit(1, seriesLabels{s.leader, s.strategy})
			}
		}),
	newLeaseMetric("lease_seconds_since_renewal",
		"Time since the coordinator last saw the holder renew the Lease.",
		nil, func(s *leaseSample, emit func(float64, seriesLabels)) {
			emit(s.sinceRenewal.Seconds(), seriesLabels{})
		}),
	newLeaseMetric("lease_candidates",
		"Number of candidates for the lease in each state. The states are Alive, Registered, Waiting, Suspect and Inadmissible. While the lease has a leader, another operator's Pods that the selector matches are not counted.",
		[]string{"state"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			for i, state := range states {
				emit(float64(s.candidates[i]), seriesLabels{string(state)})
			}
		}),
	newLeaseMetric("lease_blocked",
		"1 while the coordinator is not coordinating the lease and an operator may need to act. The event NotCoordinated says why.",
		nil, func(s *leaseSample, emit func(float64, seriesLabels)) {
			emit(oneIf(s.blocked), seriesLabels{})
		}),
	newLeaseMetric("lease_fast_failover",
		"1 while a crash of the leader would end its term before the Lease expires, otherwise 0. The label reason says why not. The series is absent while the lease has no leader, and if the coordinator does not watch Pods.",
		[]string{"reason"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.leader != "" && s.slowFailover != podinfo.PodsNotWatched {
				emit(oneIf(s.slowFailover == ""), seriesLabels{string(s.slowFailover)})
			}
		}),
	newLeaseMetric("lease_version_skew",
		"1 while the leader runs a newer version than another live candidate, although the strategy prefers the oldest version. Otherwise the series is absent.",
		nil, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.skewed {
				emit(1, seriesLabels{})
			}
		}),
	newLeaseMetric("lease_leader_version_info",
		"Always 1. The labels are the leader's binary version and its emulation version. The series is absent while the lease has no leader, or the leader has no version.",
		[]string{"version", "emulation_version"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.version != "" {
				emit(1, seriesLabels{s.version, s.emulationVersion})
			}
		}),
	newLeaseMetric("lease_mixed_versions",
		"1 while the candidates have different emulation versions, as in an upgrade, and the strategy prefers the oldest version. Otherwise the series is absent.",
		nil, func(s *leaseSample, emit func(float64, seriesLabels)) {
			if s.mixed {
				emit(1, seriesLabels{})
			}
		}),
	newLeaseMetric("lease_endless_priority_age_seconds",
		"How long a candidate has had a priority that never expires, because the annotation priority-until is not set.",
		[]string{"candidate"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			for candidate, age := range s.priorities {
				emit(age.Seconds(), seriesLabels{candidate})
			}
		}),
	newLeaseMetric("lease_unknown_strategy",
		"Always 1. The labels name a candidate that, unlike others, asks for an unknown strategy, probably by a typo.",
		[]string{"candidate", "strategy"}, func(s *leaseSample, emit func(float64, seriesLabels)) {
			for candidate, strategy := range s.unknownStrategies {
				emit(1, seriesLabels{candidate, strategy})
			}
		}),
}

// eachSeries calls emit with the metric's series. labels are in the order of m.Labels, and valid only during the call.
func (m *leaseMetric) eachSeries(samples []*leaseSample, emit func(value float64, labels []string)) {
	var all [2 + len(seriesLabels{})]string
	emitOwn := func(value float64, own seriesLabels) {
		for i, label := range own {
			// Any client may have written it, and one invalid label fails a whole scrape.
			all[2+i] = strings.ToValidUTF8(label, "\uFFFD")
		}
		emit(value, all[:len(m.Labels)])
	}
	for _, s := range samples {
		all[0], all[1] = s.namespace, strings.ToValidUTF8(s.name, "\uFFFD")
		m.series(s, emitOwn)
	}
}

// leaseCollector is a prometheus.Collector of leaseMetrics.
type leaseCollector iter.Seq[*election.Explanation]

func (c leaseCollector) samples() (samples []*leaseSample) {
	for x := range c {
		samples = append(samples, sampleOf(x))
	}
	return samples
}

func (d Definition) desc() *prometheus.Desc { return prometheus.NewDesc(d.Name, d.Help, d.Labels, nil) }

// Describe implements prometheus.Collector.
func (leaseCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, m := range leaseMetrics {
		ch <- m.desc()
	}
}

// Collect implements prometheus.Collector.
func (c leaseCollector) Collect(ch chan<- prometheus.Metric) {
	samples := c.samples()
	for _, m := range leaseMetrics {
		desc := m.desc()
		m.eachSeries(samples, func(value float64, labels []string) {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
		})
	}
}
