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

package policy

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Settings are the operator's choices. They are read-only. Resolve says what holds for one lease.
type Settings struct {
	// Strategies are those that this coordinator knows.
	Strategies *strategy.Registry
	// Overrides are the strategies that the operator has set for certain leases. May be nil.
	Overrides *strategy.Overrides
	// Recorded is set by tools that do not know the coordinator's Overrides. It has the strategies that the coordinator is seen to use.
	Recorded map[types.NamespacedName]coordinationv1.CoordinatedLeaseStrategy
	// Adopted has the Pods of the leases that the configuration adopts.
	Adopted map[types.NamespacedName]protocol.PodSelection
	// DrainCordoned lets a cordoned node count as drained.
	DrainCordoned bool
	// CordonTaints are the keys of the taints that count as a cordon.
	CordonTaints []string
	// Excluded leases, such as the coordinator's own lock, are never coordinated, whoever names them.
	Excluded []types.NamespacedName
	// ElectionDuration is how long a pinged candidate has to ack. It must be at least one candidate's round
	// trip. Default 5 s, as in-tree.
	ElectionDuration time.Duration
	// CandidateTTL is how long a candidate counts without renewing. Default 30 min, as in-tree; client-go's
	// candidates renew every 5 min.
	CandidateTTL time.Duration
	// TakeUpTimeout is how long an appointee has to take up its lease. 0, the default, means protocol.TakeUp of the
	// last holder's timings. Never below protocol.MinTakeUp.
	TakeUpTimeout time.Duration
	// MinTerm is how long a healthy holder stays in office before a better candidate is preferred. Default 0.
	MinTerm time.Duration
}

// IfKnown returns the name if this coordinator has that strategy, and else "".
func (s *Settings) IfKnown(name coordinationv1.CoordinatedLeaseStrategy) coordinationv1.CoordinatedLeaseStrategy {
	if s.Strategies.Get(name) == nil {
		return ""
	}
	return name
}
