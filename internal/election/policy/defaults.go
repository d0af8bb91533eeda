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

// Defaults are the strategies of adopted leases for which the operator names none. Each list is in order of preference, since a
// coordinator may have only some strategies.
type Defaults struct {
	controlPlane, workload []coordinationv1.CoordinatedLeaseStrategy
	// SparesWorkloads is set if no strategy of the list is meant to end a healthy leader outside the control plane.
	SparesWorkloads bool
}

// The defaults of each way to adopt a lease. They differ because scripts may rely on a command's default.
var (
	// Recommended is what adopt writes with --all or for a workload, and what every hint names.
	Recommended = Defaults{
		controlPlane:    []coordinationv1.CoordinatedLeaseStrategy{v1alpha1.OldestMinorVersion, v1alpha1.OldestEmulationVersion},
		workload:        []coordinationv1.CoordinatedLeaseStrategy{v1alpha1.Rollout, v1alpha1.Sticky, v1alpha1.OldestEmulationVersion, v1alpha1.OldestMinorVersion},
		SparesWorkloads: true,
	}
	// ForNamedLease is what adopt writes for a lease that it is given by name.
	ForNamedLease = Defaults{
		controlPlane: []coordinationv1.CoordinatedLeaseStrategy{AskedByPods, v1alpha1.OldestMinorVersion},
		workload:     []coordinationv1.CoordinatedLeaseStrategy{AskedByPods, v1alpha1.Rollout, v1alpha1.Sticky, v1alpha1.OldestMinorVersion},
	}
)

// AskedByPods is the strategy of adopted Pods without a LeasePolicy.
const AskedByPods = v1alpha1.OldestEmulationVersion

// For returns the strategies for the Pods of a control plane, or for any others, that the coordinator has. The first is the default.
func (d Defaults) For(controlPlane bool, settings *Settings) []coordinationv1.CoordinatedLeaseStrategy {
	names := d.workload
	if controlPlane {
		names = d.controlPlane
	}
	return slices.DeleteFunc(slices.Clone(names), func(name coordinationv1.CoordinatedLeaseStrategy) bool { return settings.IfKnown(name) == "" })
}

// StrategyOfPods returns the strategy for adopted Pods whose LeasePolicy names none. It is fixed, because a stored policy keeps its
// meaning. Only the static Pods of a control plane need the version rule, which may interrupt a healthy leader.
func StrategyOfPods(pods []*strategy.Candidate) coordinationv1.CoordinatedLeaseStrategy {
	if slices.ContainsFunc(pods, func(c *strategy.Candidate) bool { return c.Pod != nil && c.Pod.Static }) {
		return v1alpha1.OldestEmulationVersion
	}
	return v1alpha1.Rollout
}
