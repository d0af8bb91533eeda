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
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Explain decides on the lease as it is known now, changes nothing, and returns what led to the decision.
func (l *Ledger) Explain(key types.NamespacedName, settings *policy.Settings, now time.Time) *election.Explanation {
	return l.ExplainIn(new(Scratch), key, settings, now)
}

// Scratch is the memory of an explanation, several KiB. A scrape explains every lease, and would otherwise cause half of all garbage.
type Scratch struct {
	snapshot  election.Snapshot
	explainer election.Explainer
}

// ExplainIn is like Explain, but its result is valid only until the scratch is used again.
func (l *Ledger) ExplainIn(scratch *Scratch, key types.NamespacedName, settings *policy.Settings, now time.Time) (x *election.Explanation) {
	s := &scratch.snapshot
	l.fillSnapshot(s, key, settings, now)
	l.loads.Without(key, func(load strategy.Load) {
		s.Load = load
		x = scratch.explainer.Explain(s)
	})
	l.awaitInTree(&x.Decision)
	x.Failover = l.failover(x)
	x.Stops = l.stopCoverage(s)
	x.Replicas = l.replicasOf(s)
	return x
}
