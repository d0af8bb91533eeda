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
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// choice is what adopt may still do about a strategy that the user has not named.
type choice struct {
	// untried are the defaults that the coordinator is thought to have, best first.
	untried []coordinationv1.CoordinatedLeaseStrategy
	// sparesLeader is set if no default may end a healthy leader.
	sparesLeader bool
}

// chooseStrategy gives the policy the user's strategy, or else the one that the lease has, or else a default that the coordinator has.
func (a *adopter) chooseStrategy(p *adoption, defaults policy.Defaults) error {
	x := p.before
	kept := x.Resolved.Strategy.Value
	if x.Source == strategy.SourcePolicyDefault {
		kept = a.on.Settings.IfKnown(x.Strategy)
	}
	switch {
	case a.strategy != "":
		p.policy.Spec.Strategy = shortName(strategy.FullName(a.strategy))
	case kept != "":
		p.policy.Spec.Strategy = shortName(kept)
	default:
		p.choice = &choice{untried: defaults.For(p.workload.controlPlane, a.on.Settings), sparesLeader: defaults.SparesWorkloads && !p.workload.controlPlane}
		if !p.useNextDefault() {
			return cmdbase.Refused("the coordinator has none of the default strategies; pass one of %q as --strategy", a.on.Settings.Strategies.Names())
		}
	}
	return nil
}

// useNextDefault reports whether there was one.
func (p *adoption) useNextDefault() bool {
	if len(p.choice.untried) == 0 {
		return false
	}
	name := p.choice.untried[0]
	spec := &p.policy.Spec
	spec.Strategy = shortName(name)
	p.choice.untried = p.choice.untried[1:]
	if p.choice.sparesLeader && !strategy.TraitsOf(strategy.BuiltInNamed(name)).KeepsHolder && spec.Preemption == "" {
		spec.Preemption = v1alpha1.LeasePreemptionNever
	}
	return true
}

// chooseAgain changes a default strategy that the coordinator turns out not to use, and reports whether it did. The status is the only
// word of a coordinator whose settings cannot be read, or that is too old to record them.
func (p *adoption) chooseAgain(status v1alpha1.LeasePolicyStatus) bool {
	i := slices.IndexFunc(status.Leases, func(l v1alpha1.LeaseStatus) bool { return l.Name == p.before.Key.Name })
	if p.choice == nil || i < 0 {
		return false
	}
	switch lease := status.Leases[i]; lease.Reason {
	case v1alpha1.PolicyUnknownStrategy:
		return p.useNextDefault()
	case v1alpha1.PolicyOverridden:
		if used := shortName(strategy.FullName(lease.Strategy)); used != "" && used != p.policy.Spec.Strategy {
			p.policy.Spec.Strategy = used
			p.choice = nil
			return true
		}
	}
	return false
}
