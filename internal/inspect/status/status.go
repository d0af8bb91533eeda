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

// Package status sums up a cluster's coordinators and leases for one screen. It is pure.
package status

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

// Status is the wire form. Programs read it, so a removal needs an upgrade step.
type Status struct {
	Health Health `json:"health"`
	// Reasons say why Health is not Healthy, those that make it Unhealthy first.
	Reasons []Reason `json:"reasons"`
	// Coordinators are the active ones. If there is none, CoordinatorsUnknown may say why none could be seen.
	Coordinators        []Coordinator `json:"coordinators"`
	CoordinatorsUnknown string        `json:"coordinatorsUnknown,omitempty"`
	// Pods are the coordinator's, unless PodsUnknown says why they were not read.
	Pods        []Pod  `json:"pods"`
	PodsUnknown string `json:"podsUnknown,omitempty"`
	API         API    `json:"api"`
	Leases      Leases `json:"leases"`
	// Adoption has an entry if standing adoption is on, and you may list Deployments.
	Adoption []Adoption `json:"adoption,omitempty"`
	// Drains has one entry for each drained node.
	Drains []Drain `json:"drains"`
	// Requests are the hand-offs that have not been carried out yet.
	Requests []Request `json:"requests"`
}

// Health is the verdict.
type Health string

// The values of Health.
const (
	// Healthy says that a coordinator is active, that doctor has no error about the leases, and that every setting is in force.
	Healthy   Health = "Healthy"
	Unhealthy Health = "Unhealthy"
	// Unknown says that nothing is known to be wrong, but that something could not be read.
	Unknown Health = "Unknown"
)

// Reason is one thing that is wrong, or could not be found out.
type Reason struct {
	// Health is Unhealthy or Unknown.
	Health Health `json:"health"`
	// Finding is doctor's name for it; "" if it has none. Object is "Kind namespace/name", or "" for the cluster.
	Finding string `json:"finding,omitempty"`
	Object  string `json:"object,omitempty"`
	Found   string `json:"found"`
	// Next is the command that tells more, or mends it.
	Next string `json:"next"`
}

// Coordinator is the holder of a coordinators' lock.
type Coordinator struct {
	Identity string `json:"identity"`
	// Lock is "namespace/name".
	Lock string `json:"lock"`
	// Version is "" if the coordinator has not recorded it.
	Version string `json:"version"`
	// Mode is absent if the coordinator has not recorded its settings.
	Mode *Mode `json:"mode,omitempty"`
}

// Mode has the settings that decide most about what a coordinator does.
type Mode struct {
	DryRun      bool     `json:"dryRun"`
	InTree      string   `json:"inTree"`
	WatchesPods bool     `json:"watchPods"`
	Strategy    string   `json:"strategy,omitempty"`
	Namespaces  []string `json:"namespaces,omitempty"`
	Shard       string   `json:"shard,omitempty"`
}

// Pod is one of the coordinator's.
type Pod struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Ready     bool   `json:"ready"`
	// Failure says how its container keeps exiting, or why it cannot start.
	Failure string `json:"failure,omitempty"`
}

// API says what the API server offers.
type API struct {
	// Candidates are the API versions of LeaseCandidates.
	Candidates []string `json:"candidates"`
	// FieldsKept says whether Leases keep spec.strategy and spec.preferredHolder; null if that is not known.
	FieldsKept *bool `json:"fieldsKept"`
}

// Leases counts the coordinated leases.
type Leases struct {
	// Namespace is the only one that was looked at; "" for all.
	Namespace string `json:"namespace,omitempty"`
	// Unknown says why some leases may be missing.
	Unknown string                   `json:"unknown,omitempty"`
	Count   int                      `json:"count"`
	States  map[leadership.State]int `json:"states"`
	// Strategies counts them by the strategy that applies, or under "unknown".
	Strategies map[string]int `json:"strategies"`
	// Leaderless names the vacant leases, and Paused the paused ones, as "namespace/name".
	Leaderless []string `json:"leaderless"`
	Paused     []string `json:"paused"`
	// Unhandled names the namespaces that have coordinated leases, and that no active coordinator handles.
	Unhandled []string `json:"unhandledNamespaces,omitempty"`
}

// Adoption is an installation of standing adoption.
type Adoption struct {
	// Deployment is "namespace/name".
	Deployment string         `json:"deployment"`
	State      standing.State `json:"state"`
	// It last looked at the cluster after LookedAfter if it is working, and otherwise before LookedBefore, or never.
	LookedAfter  time.Time `json:"lookedAfter,omitzero"`
	LookedBefore time.Time `json:"lookedBefore,omitzero"`
	// Skipped counts the Leases that still use plain election.
	Skipped int `json:"skipped"`
}

func adoptionOf(i standing.Installation, f Facts) Adoption {
	a := Adoption{Deployment: i.Key.String(), State: i.StateAt(f.Now), Skipped: f.PlainLeases}
	if a.State == standing.Working {
		a.LookedAfter = f.Now.Add(-standing.ReportedWithin).UTC().Truncate(time.Second)
	} else {
		a.LookedBefore = i.Since.UTC()
	}
	return a
}

// Drain is the drain of a node, on all leases that have it.
type Drain struct {
	Node string `json:"node"`
	// Until is when it ends on the last of them; absent if it never does.
	Until  time.Time `json:"until,omitzero"`
	Leases int       `json:"leases"`
}

// Request is an operator's request for a hand-off.
type Request struct {
	Lease string `json:"lease"`
	To    string `json:"to"`
	By    string `json:"by,omitempty"`
}

// Facts are what has been read. Their fields are those of a Status.
type Facts struct {
	Now                              time.Time
	Coordinators                     []Coordinator
	Pods                             []*corev1.Pod
	CoordinatorsUnknown, PodsUnknown string
	API                              API
	Namespace, LeasesUnknown         string
	Leases                           []checks.JudgedLease
	Findings                         []checks.Finding
	// NamespaceIsMissing is set if Namespace is known not to exist.
	NamespaceIsMissing bool
	// AwaitsLeaders is set if the user waits, so that an election which has not ended counts against the result.
	AwaitsLeaders bool
	Unhandled     []string
	// PlainLeases is counted only if there are Adopters.
	Adopters    []standing.Installation
	PlainLeases int
}

// Of sums the facts up.
func Of(f Facts) *Status {
	s := &Status{
		Coordinators: append([]Coordinator{}, f.Coordinators...), Pods: []Pod{}, PodsUnknown: f.PodsUnknown, API: f.API, Drains: drainsOf(f.Leases), Requests: []Request{},
		Leases: Leases{
			Namespace: f.Namespace, Unknown: f.LeasesUnknown, Count: len(f.Leases), Unhandled: f.Unhandled,
			States: map[leadership.State]int{}, Strategies: map[string]int{}, Leaderless: []string{}, Paused: []string{},
		},
	}
	if len(f.Coordinators) == 0 {
		s.CoordinatorsUnknown = f.CoordinatorsUnknown
	}
	for _, pod := range f.Pods {
		if !podinfo.HasLeft(pod) {
			s.Pods = append(s.Pods, Pod{pod.Namespace, pod.Name, podinfo.IsReady(pod), podinfo.Failure(pod, f.Now)})
		}
	}
	for _, x := range f.Leases {
		s.count(x)
	}
	for _, adopter := range f.Adopters {
		s.Adoption = append(s.Adoption, adoptionOf(adopter, f))
	}
	if s.Health, s.Reasons = Healthy, s.reasons(f); len(s.Reasons) > 0 {
		s.Health = s.Reasons[0].Health
	}
	return s
}

func (s *Status) count(x checks.JudgedLease) {
	leases, state := &s.Leases, StateOf(x.Explanation, x.Verdict)
	leases.States[state]++
	leases.Strategies[string(cmp.Or(x.StrategyInForce(), x.Resolved.Strategy.Value, "unknown"))]++
	if state == leadership.Vacant {
		leases.Leaderless = append(leases.Leaderless, x.Key.String())
	}
	if x.Decision.Reason == election.ReasonPaused {
		leases.Paused = append(leases.Paused, x.Key.String())
	}
	if x.Lease == nil {
		return
	}
	if r := protocol.RequestOf(x.Lease.Annotations); r.To != "" && (r.Until.IsZero() || r.Until.After(x.Now)) {
		s.Requests = append(s.Requests, Request{x.Key.String(), r.To, r.By})
	}
}

func drainsOf(leases []checks.JudgedLease) []Drain {
	byNode := map[string]Drain{}
	for _, x := range leases {
		for _, d := range x.Drains {
			drain, isKnown := byNode[d.Node]
			if !isKnown || d.Until.IsZero() || !drain.Until.IsZero() && d.Until.After(drain.Until) {
				drain.Until = d.Until
			}
			byNode[d.Node] = Drain{d.Node, drain.Until, drain.Leases + 1}
		}
	}
	drains := []Drain{}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		drains = append(drains, byNode[node])
	}
	return drains
}

// missingShards counts the shards without a coordinator. A single namespace needs only its own.
func (s *Status) missingShards() int {
	if s.Leases.Namespace != "" {
		return 0
	}
	total := 0
	for _, c := range s.Coordinators {
		_, shard := sharding.OfLock(c.Lock)
		total = max(total, shard.Of)
	}
	return max(0, total-len(s.Coordinators))
}

// Paused is shown in place of the state of a paused lease, unless that is an outage.
const Paused leadership.State = "Paused"

// StateOf returns the word for a lease's state.
func StateOf(x *election.Explanation, v leadership.Verdict) leadership.State {
	if x.Decision.Reason == election.ReasonPaused && v.State != leadership.Vacant {
		return Paused
	}
	return v.State
}
