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

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// StrategyRequestedByPods is the strategy that adopted Pods request as candidates. It applies if their lease has no LeasePolicy.
const StrategyRequestedByPods = v1alpha1.OldestEmulationVersion

// DefaultStrategies returns the strategies that adopt tries for control plane Pods or for other Pods, best first, without those that the
// coordinator lacks.
func DefaultStrategies(controlPlane bool, settings *Settings) []coordinationv1.CoordinatedLeaseStrategy {
	names := []coordinationv1.CoordinatedLeaseStrategy{v1alpha1.Rollout, v1alpha1.Sticky, v1alpha1.OldestEmulationVersion, v1alpha1.OldestMinorVersion}
	if controlPlane {
		names = []coordinationv1.CoordinatedLeaseStrategy{v1alpha1.OldestMinorVersion, v1alpha1.OldestEmulationVersion}
	}
	return slices.DeleteFunc(names, func(name coordinationv1.CoordinatedLeaseStrategy) bool { return settings.IfKnown(name) == "" })
}

// StrategyOfPods returns the strategy for adopted Pods whose LeasePolicy names none. This default must never change, because stored
// policies rely on it. Only the static Pods of a control plane need the oldest version to lead, which may preempt a healthy leader.
func StrategyOfPods(pods []*strategy.Candidate) coordinationv1.CoordinatedLeaseStrategy {
	if slices.ContainsFunc(pods, func(c *strategy.Candidate) bool { return c.Pod != nil && c.Pod.Static }) {
		return v1alpha1.OldestEmulationVersion
	}
	return v1alpha1.Rollout
}
