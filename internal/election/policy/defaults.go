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

// Defaults are the strategies of adopted leases for which the operator names none.
type Defaults struct {
	controlPlane, workload coordinationv1.CoordinatedLeaseStrategy
}

// The defaults of each way to adopt a lease. They differ because a stored policy keeps its meaning, and scripts may rely on a command's
// default.
var (
	// Recommended is what adopt writes with --all or for a workload, and what every hint names.
	Recommended = Defaults{controlPlane: v1alpha1.OldestMinorVersion, workload: v1alpha1.Rollout}
	// ForNamedLease is what adopt writes for a lease that it is given by name. It equals what Pods ask for without a LeasePolicy.
	ForNamedLease = Defaults{controlPlane: v1alpha1.OldestEmulationVersion, workload: v1alpha1.OldestEmulationVersion}
	// forPolicy counts for a LeasePolicy that names no strategy.
	forPolicy = Defaults{controlPlane: v1alpha1.OldestEmulationVersion, workload: v1alpha1.Rollout}
)

// For returns the strategy for the Pods of a control plane, or for any others.
func (d Defaults) For(controlPlane bool) coordinationv1.CoordinatedLeaseStrategy {
	if controlPlane {
		return d.controlPlane
	}
	return d.workload
}

// StrategyOfPods returns the strategy for adopted Pods whose LeasePolicy names none. Only the static Pods of a control plane need the
// version rule, which may interrupt a healthy leader.
func StrategyOfPods(pods []*strategy.Candidate) coordinationv1.CoordinatedLeaseStrategy {
	return forPolicy.For(slices.ContainsFunc(pods, func(c *strategy.Candidate) bool { return c.Pod != nil && c.Pod.Static }))
}
