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

package plan

import (
	"math/rand/v2"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// mostOrdered is up to how many steps are played in every order. Control planes have 3 or 5 nodes.
const mostOrdered = 5

// sampleSize is on how many leases the orders are compared, since there are up to 120 of them.
const sampleSize = 100

// Order is an order of the steps of a plan.
type Order struct {
	Steps []string `json:"steps"`
	// Total counts its leadership changes.
	Total int `json:"total"`
}

// Improve plays an upgrade of up to 5 nodes in every other order. It adds the best to the plan, if that has fewer leadership changes,
// and leaders are not newer than other candidates for longer. Each call of view returns the same view anew.
func (p *Plan) Improve(view func() *snapshot.View, keys []types.NamespacedName, steps []Step, o Options) {
	nodes := map[string]bool{}
	for _, s := range steps {
		nodes[s.Node] = true
		if s.Kind != Replace {
			return
		}
	}
	if len(steps) < 2 || len(steps) > mostOrdered || len(nodes) < len(steps) {
		return
	}
	order := bestOrder(view, sample(keys), steps, o)
	if slices.Equal(order, steps) {
		return
	}
	if other, err := Make(view(), keys, order, o); err == nil && other.Total < p.Total && other.skew() <= p.skew() {
		p.Better = &Order{Total: other.Total}
		for _, s := range order {
			p.Better.Steps = append(p.Better.Steps, s.String())
		}
	}
}

// sample chooses by a fixed seed, since a stride could meet the same lease of every namespace.
func sample(keys []types.NamespacedName) []types.NamespacedName {
	keys = slices.Clone(keys)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	return slices.SortedFunc(slices.Values(keys[:min(len(keys), sampleSize)]), ledger.CompareKeys)
}

func bestOrder(view func() *snapshot.View, keys []types.NamespacedName, steps []Step, o Options) []Step {
	given, err := Make(view(), keys, steps, o)
	if err != nil {
		return steps
	}
	best, total := steps, given.Total
	for order := range orders(steps) {
		if other, err := Make(view(), keys, order, o); err == nil && other.Total < total && other.skew() <= given.skew() {
			best, total = order, other.Total
		}
	}
	return best
}

// skew returns for how many seconds leaders were newer than other candidates.
func (p *Plan) skew() (seconds float64) {
	for _, s := range p.Skews {
		seconds += s.Seconds
	}
	return seconds
}

// orders returns every order of the steps, beginning with the given one.
func orders(steps []Step) func(yield func([]Step) bool) {
	return func(yield func([]Step) bool) {
		var from func(first, rest []Step) bool
		from = func(first, rest []Step) bool {
			if len(rest) == 0 {
				return yield(first)
			}
			for i, step := range rest {
				if !from(append(slices.Clone(first), step), slices.Delete(slices.Clone(rest), i, i+1)) {
					return false
				}
			}
			return true
		}
		from(nil, steps)
	}
}
