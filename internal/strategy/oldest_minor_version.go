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
	"time"

	"github.com/blang/semver/v4"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// OldestMinorVersion is for control planes that a tool upgrades unattended. The Kubernetes version skew policy concerns minor releases, so
// only a replica of an older minor release replaces a healthy leader. A vacant lease goes to a replica that already has the newest patch
// release, and so will not be restarted again. Among those replicas, the youngest one outside the holder's node wins: tools upgrade the
// oldest node first, and a replica that restarted on the holder's node is on the node that is being upgraded.
type OldestMinorVersion struct{}

var _ Strategy = OldestMinorVersion{}

// Name implements Strategy.
func (OldestMinorVersion) Name() coordinationv1.CoordinatedLeaseStrategy {
	return v1alpha1.OldestMinorVersion
}

// Traits implements Strategy. A replica that loses the lease in an upgrade is usually about to be replaced, and kubeadm allows five
// minutes for a step.
func (OldestMinorVersion) Traits() Traits {
	return Traits{KeepsVersionRule: true, ReturnAfter: 5 * time.Minute, YieldsTo: "of an older minor release"}
}

// Keys implements Strategy: both versions must parse.
func (OldestMinorVersion) Keys(keys []Key, c *Candidate, e *Election) ([]Key, error) {
	if err := c.Emulation.valid("emulationVersion"); err != nil {
		return keys, err
	}
	if err := c.Binary.valid("binaryVersion"); err != nil {
		return keys, err
	}
	minor := &c.Emulation.Semver
	if !c.Emulation.Unreleased() {
		minor = &semver.Version{Major: minor.Major, Minor: minor.Minor}
	}
	return append(keys,
		Key{Name: EmulationVersion, Value: Semver{minor}},
		Key{Name: IsHolder, Value: Bool(c.Name == e.Holder), Descending: true},
		Key{Name: "binaryVersion", Value: Semver{&c.Binary.Semver}, Descending: true, Guess: true},
		Key{Name: "onHoldersNode", Value: Bool(c.IsOn(e.HolderNode))},
		Key{Name: "created", Value: Time(c.Created), Descending: true, Guess: true}), nil
}
