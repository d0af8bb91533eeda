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
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// leftToInTree implements rule 25. The in-tree coordinator knows no overrides and sees only candidates of its own kind,
// so it may coordinate this lease even if other candidates ask for something else.
func (e *evaluation) leftToInTree() bool {
	if !e.InTreeActive {
		return false
	}
	asked, conflict := e.consensus(func(c *Candidate) bool { return c.Kind == strategy.Native })
	if conflict != "" || asked != v1alpha1.OldestEmulationVersion {
		return false
	}
	atALoss := e.inTreeAtALoss()
	return atALoss.IsZero() || e.Now.Before(atALoss)
}

func (e *evaluation) leaveToInTree() Decision {
	d := settled(ReasonInTree)
	d.RevisitAt, d.Detail = e.inTreeAtALoss(), e.ignoredStrategy()
	return d
}

// ignoredStrategy gives the cause and the remedy if the operator has set a strategy that the in-tree coordinator does not use; else "".
func (e *evaluation) ignoredStrategy() string {
	set := e.resolved.Strategy
	if set.Value == "" || set.Value == v1alpha1.OldestEmulationVersion {
		return ""
	}
	var policyName string
	if p := e.resolved.Policy; p != nil {
		policyName = p.Key.Name
	}
	return fmt.Sprintf("strategy %s (%s) is ignored; to apply it, run lease-coordinator with --in-tree=replace (Helm value config.inTree=replace)",
		set.Value, policy.Origin(set.Source, policyName))
}

// inTreeAtALoss returns from when on the in-tree coordinator appoints nobody because all the candidates that it sees
// are silent, while there are others; zero if that is not the case. It pings its candidates when the lease is vacant.
// The others must not wait until it deletes the dead.
func (e *evaluation) inTreeAtALoss() (from time.Time) {
	var others bool
	for i := range e.ranking.verdicts {
		c := &e.ranking.verdicts[i]
		switch {
		case c.Inadmissible != "":
		case c.Kind == strategy.Ours:
			others = true
		case c.Observed.asked.IsZero():
			return time.Time{}
		default:
			from = latest(from, c.Observed.asked.Add(e.Settings.ElectionDuration))
			if c.Name == e.holder {
				from = latest(from, e.status.NotBefore)
			}
		}
	}
	if !others {
		return time.Time{}
	}
	return from
}

// IgnoresStrategy reports whether the lease is left to the in-tree coordinator although an operator has set another strategy.
func (d Decision) IgnoresStrategy() bool { return d.Reason == ReasonInTree && d.Detail != "" }

// StrategyInForce returns the strategy that chooses the leader. It differs from Strategy if the in-tree coordinator ignores that.
func (x *Explanation) StrategyInForce() coordinationv1.CoordinatedLeaseStrategy {
	if x.Decision.IgnoresStrategy() {
		return v1alpha1.OldestEmulationVersion
	}
	return x.Strategy
}
