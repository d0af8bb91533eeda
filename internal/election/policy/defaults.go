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

// The strategies of adopted leases for which the operator names none. They differ because a stored policy keeps its meaning, and
// scripts may rely on a command's default.
const (
	// ControlPlaneStrategy and WorkloadStrategy are the recommended ones, which adopt --all writes.
	ControlPlaneStrategy = v1alpha1.OldestMinorVersion
	WorkloadStrategy     = v1alpha1.Rollout
	// NamedLeaseStrategy is what adopt writes for a single lease, and what counts for a lease that is adopted without a LeasePolicy.
	NamedLeaseStrategy = v1alpha1.OldestEmulationVersion
	// staticPodStrategy counts for static Pods whose LeasePolicy names none. For other Pods, WorkloadStrategy does.
	staticPodStrategy = v1alpha1.OldestEmulationVersion
)

// StrategyOfPods returns the strategy for adopted Pods whose LeasePolicy names none. Only the static Pods of a control plane need the
// version rule, which may interrupt a healthy leader.
func StrategyOfPods(pods []*strategy.Candidate) coordinationv1.CoordinatedLeaseStrategy {
	if slices.ContainsFunc(pods, func(c *strategy.Candidate) bool { return c.Pod != nil && c.Pod.Static }) {
		return staticPodStrategy
	}
	return WorkloadStrategy
}
