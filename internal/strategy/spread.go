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

package strategy

import (
	"cmp"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Spread distributes leases over nodes and, where that makes no difference, over zones: the candidate on the node with
// the fewest other leaders leads. The version rule of OldestEmulationVersion takes precedence, so that spreading never
// makes too new a candidate the leader. A candidate that states no emulation version emulates its own.
//
// The counts leave out the lease that is being decided on. So a lease leaves its node only for one that leads at least
// two fewer. Each move brings the two nodes closer, and nothing moves once any two nodes differ by one at most. While
// another lease is changing hands, the holder stays, since the counts are about to change. So leases move one at a
// time, and no more of them than necessary. A move that does not finish is not waited for (election.MovingUntil).
type Spread struct{}

var _ Strategy = Spread{}

// Name implements Strategy.
func (Spread) Name() coordinationv1.CoordinatedLeaseStrategy { return v1alpha1.Spread }

// Traits implements Strategy.
func (Spread) Traits() Traits { return Traits{DependsOnLoad: true, KeepsVersionRule: true} }

// Keys implements Strategy: the binary version must parse, and the emulation version if there is one.
func (Spread) Keys(keys []Key, c *Candidate, e *Election) ([]Key, error) {
	if err := c.Binary.valid("binaryVersion"); err != nil {
		return keys, err
	}
	emulation := c.Emulation
	if emulation.Text == "" {
		emulation = c.Binary
	} else if err := emulation.valid("emulationVersion"); err != nil {
		return keys, err
	}
	return append(keys,
		Key{Name: EmulationVersion, Value: Semver{&emulation.Semver}},
		Key{Name: "binaryVersion", Value: Semver{&c.Binary.Semver}},
		Key{Name: "staysWhileOthersMove", Value: Bool(e.Load.Moving && c.Name == e.Holder), Descending: true},
		Key{Name: "leasesOnNode", Value: Int(e.Load.ByNode[cmp.Or(c.Node, c.Name)])},
		Key{Name: "leasesInZone", Value: Int(e.Load.ByZone[c.Zone])}), nil
}
