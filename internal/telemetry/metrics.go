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
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
)

// Metrics are the coordinator's own. Their names follow KEP-4355 where it gives them. Labels that name a lease have as
// many values as there are leases with candidates: see Forget.
type Metrics struct {
	leaderChanges     *prometheus.CounterVec
	preemptions       *prometheus.CounterVec
	skewPreventions   *prometheus.CounterVec
	missedTakeUps     *prometheus.CounterVec
	leaderlessSeconds *prometheus.CounterVec
	decisions         *prometheus.CounterVec
	failures          *prometheus.CounterVec
	election          prometheus.Histogram
	takeUp            prometheus.Histogram
	leaderless        prometheus.Histogram
	handOff           prometheus.Histogram
	fieldsKept        prometheus.Gauge
	active            atomic.Bool
	activeWhile       atomic.Pointer[func() bool]
	certificateExpiry atomic.Pointer[func() time.Time]
	configuration     configurationMetrics
	policies          *policyCollector
	strategies        *prometheus.CounterVec
}

const metricsNamespace = "coordinated_leader_election"

// Why a write failed: the label values of coordinated_leader_election_failures_total.
const (
	// FailureConflict: somebody else wrote first. The coordinator read the object again.
	FailureConflict = "conflict"
	// FailureForbidden: a right is missing.
	FailureForbidden = "forbidden"
	// FailureError: anything else.
	FailureError = "error"
)

// NewMetrics registers the metrics. Counters with a closed set of labels start at zero.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m, _ := newMetrics(r)
	return m
}

func newMetrics(r prometheus.Registerer) (*Metrics, []Definition) {
	d := definer{registerer: r}
	m := &Metrics{
		leaderChanges: d.counters("leader_changes_total",
			"Changes of a lease's holder while this coordinator was active. For an appointment or an adopted lease, the reason says how the last term ended: TermEnded, HolderExited, Released or Expired. Otherwise it is HandedOver (the old leader named its successor), Requested (an operator asked for the change), SelfClaimed (a candidate took the lease because no coordinator acted) or Acquired (plain leader election).",
			"namespace", "lease", "reason"),
		preemptions: d.counters("leader_preemptions_total",
			"Leaders that were made to give way to a better candidate. The action is Prefer if the coordinator asked the leader to step down, or Revoke if it took the Lease away.",
			"namespace", "lease", "action"),
		skewPreventions: d.counters("skew_preventions_total",
			"Leaders that the coordinator chose while a candidate with a newer emulation version was available.",
			"namespace", "lease"),
		missedTakeUps: d.counters("missed_take_ups_total",
			"Appointed leaders that never renewed the Lease, counted at the next appointment.",
			"namespace", "lease"),
		leaderlessSeconds: d.counters("leaderless_seconds_total",
			"Time from when one leader of a lease stopped until the next one began, added when that happens. A gap that the active coordinator did not see from its start is left out. A dry run counts too.",
			"namespace", "lease"),
		decisions: d.counters("decisions_total",
			"Decisions that the coordinator carried out, or in a dry run would have, by action.",
			"action"),
		failures: d.counters("failures_total",
			"The coordinator's failed writes. The reason is forbidden, error, or conflict if another client changed the object first.",
			"reason"),
		election: d.seconds("election_duration_seconds",
			"Time from when the coordinator noticed that a lease had no leader until it appointed a new leader."),
		takeUp: d.seconds("take_up_duration_seconds",
			"Time from when the coordinator appointed a leader until that leader first renewed the Lease."),
		leaderless: d.seconds("leaderless_duration_seconds",
			"How long a lease had no leader: from when the coordinator noticed the vacancy until the new leader first renewed the Lease. For an adopted controller, which uses plain leader election, the time starts when the old leader released or last renewed the Lease."),
		handOff: d.seconds("hand_off_duration_seconds",
			"Time from when the coordinator tells a leader to step down, or revokes its Lease, until the next leader's first renewal."),
		fieldsKept: d.gauge("lease_fields_kept",
			"1 if the API server stores the Lease fields spec.strategy and spec.preferredHolder. 0 if it drops them."),
		strategies: d.counters("strategy_failures_total",
			"Failures of a strategy to rank a candidate, because a CEL expression used a missing key or exceeded its cost limit. That candidate cannot lead, unless the whole strategy counts as failing.",
			"strategy"),
		policies:      newPolicyCollector(&d),
		configuration: newConfigurationMetrics(&d),
	}
	d.computed("active", "1 while this coordinator is the active one, 0 while it is a standby.", func() float64 { return oneIf(m.isActive()) })
	d.computed("client_certificate_expiration_timestamp_seconds",
		"When the client certificate in the coordinator's kubeconfig expires, in Unix time. 0 if the kubeconfig has no client certificate.", func() float64 {
			if expiry := m.certificateExpiry.Load(); expiry != nil {
				return float64(max(0, (*expiry)().Unix()))
			}
			return 0
		})
	for _, a := range election.Actions() {
		m.decisions.WithLabelValues(string(a))
	}
	for _, reason := range []string{FailureConflict, FailureForbidden, FailureError} {
		m.failures.WithLabelValues(reason)
	}
	return m, d.definitions
}

// written counts a decision that was carried out.
func (m *Metrics) written(key types.NamespacedName, d election.Decision) {
	m.decisions.WithLabelValues(string(d.Action)).Inc()
	switch d.Action {
	case election.Appoint:
		if d.MissedTakeUp() {
			m.missedTakeUps.WithLabelValues(key.Namespace, key.Name).Inc()
		}
		if d.Holder != d.Candidate {
			m.leaderChanged(key, string(d.Reason), d.SkewPrevented)
		}
	case election.Prefer, election.Revoke:
		m.preemptions.WithLabelValues(key.Namespace, key.Name, string(d.Action)).Inc()
	}
}

func (m *Metrics) leaderChanged(key types.NamespacedName, reason string, skewPrevented bool) {
	m.leaderChanges.WithLabelValues(key.Namespace, key.Name, reason).Inc()
	if skewPrevented {
		m.skewPreventions.WithLabelValues(key.Namespace, key.Name).Inc()
	}
}

// Forget drops the series of a lease that is gone, so that labels stay bounded.
func (m *Metrics) Forget(key types.NamespacedName) {
	labels := prometheus.Labels{"namespace": key.Namespace, "lease": key.Name}
	for _, v := range []*prometheus.CounterVec{m.leaderChanges, m.preemptions, m.skewPreventions, m.missedTakeUps, m.leaderlessSeconds} {
		v.DeletePartialMatch(labels)
	}
}

func (m *Metrics) began(key types.NamespacedName, o term.Began) {
	if o.Gap > 0 && m.active.Load() {
		m.leaderlessSeconds.WithLabelValues(key.Namespace, key.Name).Add(o.Gap.Seconds())
	}
	if o.Appointed {
		m.takeUp.Observe(o.TakeUp.Seconds())
	}
	// Standbys see the terms of adopted leases, too.
	if o.Leaderless > 0 && (o.Appointed || m.active.Load()) {
		m.leaderless.Observe(o.Leaderless.Seconds())
	}
	if o.HandOff > 0 {
		m.handOff.Observe(o.HandOff.Seconds())
	}
}

// FieldsKept records whether the API server was found to keep the fields of a Lease.
func (m *Metrics) FieldsKept(kept bool) { set(m.fieldsKept, kept) }

// CertificateExpiry sets what says when the client certificate expires; zero for none.
func (m *Metrics) CertificateExpiry(expiry func() time.Time) { m.certificateExpiry.Store(&expiry) }

// Active records whether this coordinator is the active one.
func (m *Metrics) Active(active bool) { m.active.Store(active) }

// ActiveWhile restricts that to the times when holds returns true: a process that was frozen may no longer be active
// before it notices.
func (m *Metrics) ActiveWhile(holds func() bool) { m.activeWhile.Store(&holds) }

func (m *Metrics) isActive() bool {
	holds := m.activeWhile.Load()
	return m.active.Load() && (holds == nil || (*holds)())
}

func set(gauge prometheus.Gauge, on bool) { gauge.Set(oneIf(on)) }

func oneIf(on bool) float64 {
	if on {
		return 1
	}
	return 0
}
