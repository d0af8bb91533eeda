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

package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Rows returns labels with their texts. A list names at most that many items.
func (s *Status) Rows(most int) (rows [][]string) {
	add := func(label string, items ...string) {
		if len(items) > 0 {
			rows = append(rows, []string{label + ":", protocol.JoinFirst(items, "; ", most)})
		}
	}
	add("Coordinator", s.coordinatorTexts()...)
	var modes, failures, drains, requests []string
	for _, c := range s.Coordinators {
		modes = append(modes, c.Mode.text())
	}
	add("Mode", slices.Compact(modes)...)
	add("Pods", s.podsText())
	for _, pod := range s.Pods {
		if pod.Failure != "" {
			failures = append(failures, pod.Namespace+"/"+pod.Name+": "+pod.Failure)
		}
	}
	add("Failing", failures...)
	add("API", s.API.text())
	add("Leases", s.Leases.text())
	add("Strategies", protocol.Counted(s.Leases.Strategies)...)
	for _, a := range s.Adoption {
		add("Adoption", a.text())
	}
	add("No leader", s.Leases.Leaderless...)
	add("Paused", s.Leases.Paused...)
	for _, d := range s.Drains {
		until := "until undrain"
		if !d.Until.IsZero() {
			until = "until " + protocol.Timestamp(d.Until)
		}
		drains = append(drains, d.Node+" "+until)
	}
	add("Drained", drains...)
	for _, r := range s.Requests {
		to := r.To
		if to == v1alpha1.HandoffToAnyone {
			to = "any other candidate"
		}
		requests = append(requests, r.Lease+" to "+to)
	}
	add("Hand-offs", requests...)
	add("Health", string(s.Health))
	for _, r := range s.Reasons[:min(len(s.Reasons), most)] {
		add("Reason", strings.TrimPrefix(r.Object+": ", ": ")+r.Found)
		add("Next", r.Next)
	}
	if more := len(s.Reasons) - most; more > 0 {
		add("More", protocol.Plural(more, "further reason")+"; -o wide shows all")
	}
	return rows
}

func (s *Status) coordinatorTexts() (texts []string) {
	switch {
	case s.CoordinatorsUnknown != "":
		return []string{"unknown, since " + s.CoordinatorsUnknown}
	case len(s.Coordinators) == 0:
		return []string{"none is active"}
	case s.missingShards() > 0:
		texts = append(texts, "none for "+protocol.Plural(s.missingShards(), "shard"))
	}
	for _, c := range s.Coordinators {
		name := strings.TrimPrefix(c.Identity, v1alpha1.CoordinatorIdentityPrefix)
		texts = append(texts, fmt.Sprintf("%s is active, version %s", cmp.Or(strategy.HostOf(name), name), cmp.Or(c.Version, "unknown")))
	}
	return texts
}

func (a Adoption) text() string {
	looked := fmt.Sprintf("last looked less than %.0f min ago", standing.ReportedWithin.Minutes())
	switch a.State {
	case standing.Starting:
		looked = "starting"
	case standing.Failing:
		looked = "has not looked since " + protocol.Timestamp(a.LookedBefore)
	case standing.Working:
	}
	text := fmt.Sprintf("standing adoption is on, %s; %s skipped", looked, protocol.Plural(a.Skipped, "Lease"))
	if a.Skipped > 0 {
		text += " ('adopt --all -A --dry-run' says why)"
	}
	return text
}

func (m *Mode) text() string {
	if m == nil {
		return "unknown"
	}
	parts := []string{"coordinates"}
	if m.DryRun {
		parts = []string{"dry run (changes no Lease)"}
	}
	if m.WatchesPods {
		parts = append(parts, "watches Pods")
	} else {
		parts = append(parts, "does not watch Pods")
	}
	parts = append(parts, "in-tree="+m.InTree)
	if m.Strategy != "" {
		parts = append(parts, "strategy="+m.Strategy)
	}
	if len(m.Namespaces) > 0 {
		parts = append(parts, "only in "+protocol.Plural(len(m.Namespaces), "namespace"))
	}
	return strings.Join(parts, ", ")
}

func (s *Status) podsText() string {
	ready := 0
	for _, pod := range s.Pods {
		if pod.Ready {
			ready++
		}
	}
	switch {
	case s.PodsUnknown != "":
		return "unknown, since " + s.PodsUnknown
	case len(s.Pods) == 0:
		return "none found"
	}
	return fmt.Sprintf("%d of %d ready", ready, len(s.Pods))
}

func (a API) text() string {
	text := "no LeaseCandidates"
	if len(a.Candidates) > 0 {
		text = "LeaseCandidates of " + strings.Join(a.Candidates, " and ")
	}
	switch {
	case a.FieldsKept == nil:
		return text
	case *a.FieldsKept:
		return text + "; Leases have spec.strategy"
	}
	return text + "; annotations stand in for spec.strategy"
}

func (l Leases) text() string {
	text := fmt.Sprintf("%d coordinated", l.Count)
	if l.Namespace != "" {
		text += " in namespace " + l.Namespace
	}
	if l.Count > 0 {
		text += ": " + strings.Join(protocol.Counted(l.States), ", ")
	}
	if l.Unknown != "" {
		text += "; others are unknown, since " + l.Unknown
	}
	return text
}
