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

package sidecar

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// metrics are what a sidecar counts. Who leads is computed at each scrape.
type metrics struct {
	registry        *prometheus.Registry
	terms, overruns prometheus.Counter
	clients         *prometheus.GaugeVec
	// streams is the number of requests that are held open.
	streams atomic.Int64
}

const metricsNamespace = "coordinated_leader_election"

func newMetrics(s *sidecar) *metrics {
	of := prometheus.Labels{"namespace": s.lease.Namespace, "lease": s.lease.Name}
	m := &metrics{
		registry: prometheus.NewRegistry(),
		terms: prometheus.NewCounter(prometheus.CounterOpts{Namespace: metricsNamespace, Name: "sidecar_terms_total", ConstLabels: of,
			Help: "Terms in which this Pod has led."}),
		overruns: prometheus.NewCounter(prometheus.CounterOpts{Namespace: metricsNamespace, Name: "sidecar_overruns_total", ConstLabels: of,
			Help: "Terms whose client had not stopped when another Pod could lead."}),
		clients: prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: metricsNamespace, Name: "sidecar_clients", ConstLabels: of,
			Help: "Requests that are held open, by path: events, lead, resign."}, []string{"path"}),
	}
	m.registry.MustRegister(m.terms, m.overruns, m.clients, leaderCollector{s, of},
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// leaderCollector tells who leads at the moment of a scrape.
type leaderCollector struct {
	*sidecar
	of prometheus.Labels
}

func (c leaderCollector) descriptions() (leading, leader *prometheus.Desc) {
	return prometheus.NewDesc(metricsNamespace+"_sidecar_leading", "1 if this Pod leads, otherwise 0.", nil, c.of),
		prometheus.NewDesc(metricsNamespace+"_sidecar_leader_info",
			"1, labelled with the Pod that leads, or its identity if it has not said where it runs. Absent if nobody is known to lead.", []string{"name"}, c.of)
}

// Describe implements prometheus.Collector.
func (c leaderCollector) Describe(to chan<- *prometheus.Desc) {
	leading, leader := c.descriptions()
	to <- leading
	to <- leader
}

// Collect implements prometheus.Collector.
func (c leaderCollector) Collect(to chan<- prometheus.Metric) {
	leading, leader := c.descriptions()
	now := c.current()
	value := 0.0
	if now.Leader {
		value = 1
	}
	to <- prometheus.MustNewConstMetric(leading, prometheus.GaugeValue, value)
	if now.Name != "" {
		to <- prometheus.MustNewConstMetric(leader, prometheus.GaugeValue, 1, now.Name)
	}
}
