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
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Settings holds the coordinator's configuration for elections. It is read-only. Resolve returns the settings that apply to one lease.
type Settings struct {
	// Strategies holds the strategies that are enabled in this coordinator.
	Strategies *strategy.Registry
	// Overrides are the strategies that the operator has set for certain leases. May be nil.
	Overrides *strategy.Overrides
	// Strategy is that of the leases for which nothing else sets one; "" leaves the choice to their candidates.
	Strategy coordinationv1.CoordinatedLeaseStrategy
	// Recorded maps leases to the strategies that the coordinator has recorded for them in the cluster. Only command-line tools set it, when
	// they do not know the coordinator's Overrides.
	Recorded map[types.NamespacedName]coordinationv1.CoordinatedLeaseStrategy
	// Assumed is set if these settings stand in for the coordinator's, which a command-line tool could not read. The coordinator may then
	// have a strategy that Strategies lacks.
	Assumed bool
	// Adopted maps each lease that the configuration file adopts to the selection of its Pods.
	Adopted map[types.NamespacedName]protocol.PodSelection
	// DrainCordoned is set if a cordoned node is treated as drained.
	DrainCordoned bool
	// DrainOnShutdown lists the leases whose leaders leave a node when its kube-apiserver announces its stop. It is empty unless
	// the coordinator follows such stops. A LeasePolicy can then add leases; see StopsFor.
	DrainOnShutdown []types.NamespacedName
	// DrainOnEviction lists the leases whose leaders leave a cordoned node when its guard Pod is evicted. A LeasePolicy can add to it
	// in the same way.
	DrainOnEviction []types.NamespacedName
	// CordonTaints are the keys of the taints that count as a cordon.
	CordonTaints []string
	// Excluded lists the leases that are never coordinated, even if a candidate or a policy names them, such as the coordinator's own lock.
	Excluded []types.NamespacedName
	// ElectionDuration is how long a candidate has to acknowledge a ping. It must be at least one round trip to a candidate. The default is 5
	// s, as in the in-tree coordinator.
	ElectionDuration time.Duration
	// CandidateTTL is how long a LeaseCandidate stays valid without being renewed. The default is 30 min, as in the in-tree coordinator;
	// client-go's candidates renew every 5 min.
	CandidateTTL time.Duration
	// TakeUpTimeout is how long an appointed candidate has to renew the Lease for the first time. If it is 0, the default, protocol.TakeUp
	// derives the timeout from the last holder's timings. It is never below protocol.MinTakeUp.
	TakeUpTimeout time.Duration
	// MinTerm is how long a healthy holder leads before a better candidate may preempt it. The default is 0.
	MinTerm time.Duration
}

// ReadsNodes reports whether a coordinator that watches Pods also needs the Nodes.
func (s *Settings) ReadsNodes() bool { return s.DrainCordoned || len(s.DrainOnShutdown) > 0 }

// Stops says which announced stops a lease follows.
type Stops struct {
	OnShutdown, OnEviction bool
	// ByPolicy is set if the lease follows them only because its LeasePolicy asks for that.
	ByPolicy bool
}

// StopsFor returns the announced stops that a lease follows under a policy, which may be nil. The coordinator's own lists take precedence.
func (s *Settings) StopsFor(key types.NamespacedName, p *Policy) Stops {
	own := Stops{OnShutdown: slices.Contains(s.DrainOnShutdown, key), OnEviction: slices.Contains(s.DrainOnEviction, key)}
	if own != (Stops{}) || !p.AsksForAnnouncedStops() {
		return own
	}
	return Stops{OnShutdown: len(s.DrainOnShutdown) > 0, OnEviction: len(s.DrainOnEviction) > 0, ByPolicy: true}
}

// IfKnown returns name if this coordinator has a strategy of that name, and "" otherwise.
func (s *Settings) IfKnown(name coordinationv1.CoordinatedLeaseStrategy) coordinationv1.CoordinatedLeaseStrategy {
	if s.Strategies.Get(name) == nil {
		return ""
	}
	return name
}
