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

package adopt

import (
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// strategyChoice holds the fallbacks that remain when adopt, rather than the user, picks the strategy.
type strategyChoice struct {
	// untriedDefaults lists the remaining default strategies that the coordinator is expected to support, best first.
	untriedDefaults []coordinationv1.CoordinatedLeaseStrategy
	// mustKeepLeader is true if a default strategy must not preempt a healthy leader.
	mustKeepLeader bool
}

// chooseStrategy sets the strategy of the planned policy. It prefers --strategy, then the lease's current strategy, and then the first
// default that the coordinator supports.
func (a *adopter) chooseStrategy(plan *adoptionPlan) error {
	explanation := plan.before
	currentStrategy := explanation.Resolved.Strategy.Value
	if explanation.Source == strategy.SourcePolicyDefault {
		currentStrategy = a.objects.Settings.IfKnown(explanation.Strategy)
	}
	switch {
	case a.strategy != "":
		plan.policy.Spec.Strategy = shortName(strategy.FullName(a.strategy))
	case explanation.Resolved.Strategy.Source == strategy.SourceCoordinator:
		// Without a strategy of its own, the lease follows later changes of the coordinator's.
	case currentStrategy != "":
		plan.policy.Spec.Strategy = shortName(currentStrategy)
	default:
		plan.strategyChoice = &strategyChoice{untriedDefaults: plan.workload.defaultStrategies(a.objects.Settings), mustKeepLeader: !plan.workload.isControlPlane}
		if !plan.useNextDefault() {
			return cmdbase.Refused("the coordinator has none of the default strategies; pass one of %q as --strategy", a.objects.Settings.Strategies.Names())
		}
	}
	return nil
}

// defaultStrategies returns the strategies to try for the workload, best first. cloud-controller-manager may be an ordinary Deployment or
// DaemonSet, so a coordinator without any strategy for a control plane adopts it as one.
func (w *workload) defaultStrategies(settings *policy.Settings) []coordinationv1.CoordinatedLeaseStrategy {
	names := policy.DefaultStrategies(w.isControlPlane, settings)
	if w.isControlPlane && podinfo.ControlPlaneComponent(w.holderPod) == "" {
		for _, name := range policy.DefaultStrategies(false, settings) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// useNextDefault switches the planned policy to the next default strategy. It returns false if no default is left.
func (p *adoptionPlan) useNextDefault() bool {
	if len(p.strategyChoice.untriedDefaults) == 0 {
		return false
	}
	name := p.strategyChoice.untriedDefaults[0]
	spec := &p.policy.Spec
	spec.Strategy = shortName(name)
	p.strategyChoice.untriedDefaults = p.strategyChoice.untriedDefaults[1:]
	if p.strategyChoice.mustKeepLeader && !strategy.TraitsOf(strategy.BuiltInNamed(name)).KeepsHolder && spec.Preemption == "" {
		spec.Preemption = v1alpha1.LeasePreemptionNever
	}
	return true
}

// reviseStrategy replaces a default strategy if the policy's status shows that the coordinator does not use it, and reports whether the
// strategy changed. The status is the only source for a coordinator whose settings are unreadable, or that is too old to record them.
func (p *adoptionPlan) reviseStrategy(status v1alpha1.LeasePolicyStatus) bool {
	i := slices.IndexFunc(status.Leases, func(l v1alpha1.LeaseStatus) bool { return l.Name == p.before.Key.Name })
	if p.strategyChoice == nil || i < 0 {
		return false
	}
	switch lease := status.Leases[i]; lease.Reason {
	case v1alpha1.PolicyUnknownStrategy:
		return p.useNextDefault()
	case v1alpha1.PolicyOverridden:
		if usedStrategy := shortName(strategy.FullName(lease.Strategy)); usedStrategy != "" && usedStrategy != p.policy.Spec.Strategy {
			p.policy.Spec.Strategy = usedStrategy
			p.strategyChoice = nil
			return true
		}
	}
	return false
}
