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

package snapshot

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// coordinatorMayKnowNodes reports whether the coordinator watches Nodes, and true if that is unknown.
func (v *View) coordinatorMayKnowNodes() bool {
	return v.cluster.mayWatchPods() && v.Settings.ReadsNodes()
}

// MissingTopologyWarning returns a message if the lease's strategy would rank a candidate differently given its node and zone. The message says
// why the coordinator does not know them. It is "" if the objects that were read show no such candidate.
func (v *View) MissingTopologyWarning(key types.NamespacedName) string {
	s := v.Snapshot(key)
	_, name, _ := election.Rank(s)
	rule := v.Settings.Strategies.Get(name)
	if rule == nil || s.Lease == nil {
		return ""
	}
	lease := &strategy.Election{Namespace: key.Namespace, Lease: key.Name, Labels: s.Lease.Labels, Annotations: s.Lease.Annotations}
	slices.SortFunc(s.Candidates, func(a, b election.Candidate) int { return cmp.Compare(a.Name, b.Name) })
	for _, c := range s.Candidates {
		placed := v.Place(c.Candidate)
		if placed == c.Candidate {
			continue
		}
		knownKeys, knownErr := rule.Keys(nil, c.Candidate, lease)
		placedKeys, placedErr := rule.Keys(nil, placed, lease)
		bothRefused := knownErr != nil && placedErr != nil
		if bothRefused || knownErr == nil && placedErr == nil && strategy.Compare(knownKeys, placedKeys) == 0 {
			continue
		}
		where := "on node " + placed.Node
		if placed.Zone != "" {
			where += " in zone " + placed.Zone
		}
		return fmt.Sprintf("strategy %s cannot see that %s runs %s, since %s", name, c.Name, where, v.whyUnplaced())
	}
	return ""
}

func (v *View) whyUnplaced() string {
	switch {
	case !v.cluster.mayWatchPods():
		return "the coordinator does not watch Pods and Nodes"
	case !v.Settings.ReadsNodes():
		return "the coordinator ignores cordons, and so does not watch Nodes"
	}
	return "its Pod has no label " + v1alpha1.CandidateLabel
}

// Place returns the candidate with its Node's name and zone filled in, based on all Pods and Nodes that were read.
func (v *View) Place(c *strategy.Candidate) *strategy.Candidate {
	return v.Nodes.Place(c, func(name string) string {
		if pod := v.pods[c.Namespace][name]; pod != nil {
			return pod.Spec.NodeName
		}
		return ""
	})
}

// Located reports whether a candidate's node is certain, because a Pod or a Node that was read confirms it.
func (v *View) Located(c *strategy.Candidate) bool {
	return c.Pod != nil || c.Node != c.Host() || v.Nodes.Find(c.Node) != ""
}
