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
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/lease-coordinator/coordinator/internal/election"
)

// leaseDescriptions describe the metrics that are computed from explanations.
type leaseDescriptions struct {
	led, holder, sinceRenewal, candidates, blocked, priority, stranger, skew *prometheus.Desc
}

func newLeaseDescriptions(d *definer) leaseDescriptions {
	return leaseDescriptions{
		led: d.described("lease_led",
			"1 while somebody leads the lease, 0 while nobody does: it is vacant, or its appointee has not taken up.",
			"namespace", "lease"),
		holder: d.described("lease_holder_info",
			"Always 1; its labels say who leads the lease, and by which strategy it is coordinated. Absent while nobody leads.",
			"namespace", "lease", "holder", "strategy"),
		sinceRenewal: d.described("lease_seconds_since_renewal",
			"How long ago the holder of the lease was last seen to renew, by the coordinator's clock.",
			"namespace", "lease"),
		candidates: d.described("lease_candidates",
			"Candidates for the lease by state: Alive (sign of life within the election duration), Registered (not pinged for a while), Waiting (pinged, may still answer), Suspect (pinged, did not answer), Inadmissible (does not count).",
			"namespace", "lease", "state"),
		blocked: d.described("lease_blocked",
			"1 while the lease is left alone for a reason that an operator may want to change; see the events of reason NotCoordinated.",
			"namespace", "lease"),
		skew: d.described("lease_version_skew",
			"1 while the leader is newer than a live candidate although the strategy prefers the oldest version. Absent otherwise.",
			"namespace", "lease"),
		priority: d.described("lease_endless_priority_age_seconds",
			"How long ago a candidate for the lease was first seen with its current priority, if that has no end (annotation priority-until). It overrides the strategy until somebody removes it.",
			"namespace", "lease", "candidate"),
		stranger: d.described("lease_unknown_strategy",
			"Always 1; its labels name a candidate for the lease that asks for a strategy that this coordinator does not have, while others ask for one that it has: most likely a typo.",
			"namespace", "lease", "candidate", "strategy"),
	}
}

// leaseCollector computes metrics when they are scraped. So a renewal costs nothing, and a lease that is gone leaves no
// series behind.
type leaseCollector struct {
	leaseDescriptions
	explanations iter.Seq[*election.Explanation]
}

// CollectLeases registers the metrics of single leases. explanations is read at each scrape; it is empty on a
// coordinator that is not the active one, so that sums over all coordinators count each lease once.
func CollectLeases(r prometheus.Registerer, explanations iter.Seq[*election.Explanation]) {
	r.MustRegister(&leaseCollector{leaseDescriptions: newLeaseDescriptions(&definer{}), explanations: explanations})
}

// Describe implements prometheus.Collector.
func (c *leaseCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.led, c.holder, c.sinceRenewal, c.candidates, c.blocked, c.priority, c.stranger, c.skew} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (c *leaseCollector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	for x := range c.explanations {
		namespace, lease := x.Key.Namespace, x.Key.Name
		led, blocked, sinceRenewal := 0., 0., 0.
		if leader := x.Leader(); leader != "" {
			led = 1
			gauge(c.holder, 1, namespace, lease, leader, string(x.Strategy))
		}
		if x.Decision.Blocks() {
			blocked = 1
		}
		if !x.Claim.Seen.IsZero() {
			sinceRenewal = x.Now.Sub(x.Claim.Seen).Seconds()
		}
		gauge(c.led, led, namespace, lease)
		gauge(c.blocked, blocked, namespace, lease)
		gauge(c.sinceRenewal, sinceRenewal, namespace, lease)
		if x.Skew() != "" {
			gauge(c.skew, 1, namespace, lease)
		}
		for _, stranger := range x.Strangers {
			gauge(c.stranger, 1, namespace, lease, stranger.Name, string(stranger.Strategy))
		}
		candidates, priorities := map[election.State]int{}, map[string]time.Duration{}
		for _, standing := range x.Ranking {
			candidates[standing.State]++
			if standing.Priority > 0 && standing.PriorityUntil.IsZero() {
				// There may be one of each kind with that name.
				priorities[standing.Name] = x.Now.Sub(standing.Observed.PrioritySince)
			}
		}
		for candidate, age := range priorities {
			gauge(c.priority, age.Seconds(), namespace, lease, candidate)
		}
		for _, state := range election.States() {
			gauge(c.candidates, float64(candidates[state]), namespace, lease, string(state))
		}
	}
}
