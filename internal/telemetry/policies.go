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
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// policyCollector computes a series for each LeasePolicy at scrape time, so that a deleted policy leaves no stale series.
type policyCollector struct {
	desc       *prometheus.Desc
	conditions atomic.Pointer[iter.Seq2[types.NamespacedName, metav1.Condition]]
}

func newPolicyCollector(d *definer) *policyCollector {
	const help = "1 while the condition Ready of a LeasePolicy is true, otherwise 0. The label reason is the condition's reason. Only the active coordinator serves this metric."
	labels := []string{"namespace", "policy", "reason"}
	c := &policyCollector{desc: prometheus.NewDesc(d.define("gauge", "policy_ready", help, labels...), help, labels, nil)}
	d.registerer.MustRegister(c)
	return c
}

// ShowPolicies sets the source of the Ready condition of each LeasePolicy. The source is read at each scrape.
func (m *Metrics) ShowPolicies(conditions iter.Seq2[types.NamespacedName, metav1.Condition]) {
	m.policies.conditions.Store(&conditions)
}

// Describe implements prometheus.Collector.
func (c *policyCollector) Describe(ch chan<- *prometheus.Desc) { ch <- c.desc }

// Collect implements prometheus.Collector.
func (c *policyCollector) Collect(ch chan<- prometheus.Metric) {
	if conditions := c.conditions.Load(); conditions != nil {
		for key, ready := range *conditions {
			ch <- prometheus.MustNewConstMetric(c.desc, prometheus.GaugeValue, oneIf(ready.Status == metav1.ConditionTrue), key.Namespace, key.Name, ready.Reason)
		}
	}
}
