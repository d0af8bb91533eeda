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

package ledger

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
)

// nodes is what a coordinator knows if it watches Nodes.
type nodes struct {
	index *podcandidate.Nodes
	// cordoned says since when, by name of the Node. lastCordon is the latest of those times.
	cordoned   map[string]time.Time
	lastCordon time.Time
}

// SeeNodes records all Nodes, and asks for a decision on each lease whose candidates that affects.
func (l *Ledger) SeeNodes(all *podcandidate.Nodes, now time.Time) {
	before := l.nodes.cordoned
	l.nodes = nodes{index: all, cordoned: map[string]time.Time{}}
	for _, node := range all.Cordoned() {
		since := cmp.Or(before[node], now)
		if l.nodes.cordoned[node] = since; since.After(l.nodes.lastCordon) {
			l.nodes.lastCordon = since
		}
	}
	var affected []types.NamespacedName
	for key, of := range l.leases { //ordered: sorted below
		changed := false
		for _, c := range slices.Concat(of.candidates, cmp.Or(of.pods, &selectedPods{}).members) {
			was := c.candidate.Node
			l.place(c)
			changed = changed || c.candidate.Node != was || !before[was].Equal(l.nodes.cordoned[was])
		}
		if changed {
			l.weigh(key, of, now)
			affected = append(affected, key)
		}
	}
	slices.SortFunc(affected, CompareKeys)
	l.enqueue(affected...)
	l.enqueueSpread(types.NamespacedName{})
}

// place gives a candidate the name of its Node, as far as that is known.
func (l *Ledger) place(c *candidate) {
	c.candidate = l.nodes.index.Place(c.candidate, func(name string) string {
		if pod := l.labelled[types.NamespacedName{Namespace: c.candidate.Namespace, Name: name}]; pod != nil {
			return pod.Spec.NodeName
		}
		return ""
	})
}
