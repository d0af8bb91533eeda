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

package election

import (
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// n1 leads at 1.36, from a node whose name is too long for that of an annotation.
func TestDrains(t *testing.T) {
	node := strings.Repeat("long.", 20) + "example"
	for _, tt := range []struct {
		name, other string
		drains      []protocol.Drain
		change      func(*Snapshot)
		yields      bool
	}{
		{name: "an equal takes over", other: "1.36.0", drains: []protocol.Drain{{Node: node}}, yields: true},
		{name: "also if the candidate is drained by its name", other: "1.36.0", drains: []protocol.Drain{{Node: "n1"}}, yields: true},
		{name: "a newer one does not", other: "1.37.0", drains: []protocol.Drain{{Node: node}}},
		{name: "unless skew is allowed", other: "1.37.0", drains: []protocol.Drain{{Node: node, AllowSkew: true}}, yields: true},
		{name: "the version rule comes before a drain", other: "1.35.0", drains: []protocol.Drain{{Node: "n2"}}, yields: true},
		{name: "but not before one that allows skew", other: "1.35.0", drains: []protocol.Drain{{Node: "n2", AllowSkew: true}}},
		{name: "all are drained", other: "1.36.0", drains: []protocol.Drain{{Node: node}, {Node: "n2"}}},
		{name: "the drain is about to expire", other: "1.36.0", drains: []protocol.Drain{{Node: node, Until: at(2)}}, yields: true},
		{name: "the drain has expired", other: "1.36.0", drains: []protocol.Drain{{Node: node, Until: at(1)}}},
		{name: "neither priority nor forbidden preemption keeps a drained leader", other: "1.36.0", drains: []protocol.Drain{{Node: node}}, yields: true,
			change: func(s *Snapshot) {
				s.Candidates[0].Priority, s.Lease.Annotations[v1alpha1.PreemptionAnnotation] = 9, v1alpha1.PreemptionNever
			}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := steady(t, 1)
			s.Now, s.Candidates = at(1), []Candidate{candidateOf("n1", "1.36.0", 1), candidateOf("n2", tt.other, 1)}
			s.Candidates[0].Node, s.Lease.Annotations = node, map[string]string{}
			for _, d := range tt.drains {
				s.Lease.Annotations[protocol.DrainAnnotation(d.Node)], _ = d.Text()
			}
			if tt.change != nil {
				tt.change(s)
			}
			x := Explain(s)
			if (x.Decision.Action == Prefer) != tt.yields || len(x.Warnings) > 0 {
				t.Errorf("%s; warnings %v", x.Decision.Sentence(), x.Warnings)
			}
			if (x.Skew() != "") != (tt.other == "1.35.0") {
				t.Errorf("skew: %q", x.Skew())
			}
		})
	}
}

func TestInvalidDrainsAreReported(t *testing.T) {
	for _, text := range []string{"", "true", "null", `{"node":"n2"}`, `{"node":"n1","until":"soon"}`} {
		s := steady(t, 2)
		s.Lease.Annotations = map[string]string{protocol.DrainAnnotation("n1"): text}
		if x := Explain(s); len(x.Drains) > 0 || len(x.Warnings) != 1 {
			t.Errorf("%s: drains %v, warnings %v", text, x.Drains, x.Warnings)
		}
	}
}
