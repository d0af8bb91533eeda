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
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Rollout never interrupts a healthy leader, and gives a vacant lease to the revision that is being rolled out, which is the revision with
// the youngest Pod. So leadership changes once in a rollout or a rollback, regardless of image tags. Each LeaseCandidate counts as a
// separate revision.
type Rollout struct{}

var _ Strategy = Rollout{}

// Name implements Strategy.
func (Rollout) Name() coordinationv1.CoordinatedLeaseStrategy { return v1alpha1.Rollout }

// Traits implements Strategy.
func (Rollout) Traits() Traits { return Traits{IgnoresVersions: true, KeepsHolder: true} }

// Keys implements Strategy. Every candidate can be ranked.
func (Rollout) Keys(keys []Key, c *Candidate, e *Election) ([]Key, error) {
	rolledOut := c.Created
	if c.Pod != nil {
		rolledOut = c.Pod.Revision.RolledOut
	}
	return append(keys,
		Key{Name: IsHolder, Value: Bool(c.Name == e.Holder), Descending: true},
		Key{Name: "rolledOut", Value: Time(rolledOut), Descending: true}), nil
}
