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
	"cmp"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// DoubtError says why a Lease is adopted only if the user asks for it by name.
type DoubtError struct{ Cause string }

// Error implements error.
func (e *DoubtError) Error() string { return e.Cause }

// leftBehindHint explains why the Pods may no longer be holding an election on the Lease; "" if nothing suggests that. It only keeps a Lease
// from being chosen for the user, who may know better.
func (p *adoptionPlan) leftBehindHint() string {
	if cause := podinfo.InitContainerHint(p.before.Lease, p.workload.holderPod); cause != "" {
		return cause
	}
	if p.before.Adoption == nil && p.before.Holder() == "" {
		return "it has no leader now, so it may have been left behind"
	}
	return ""
}

// doubt says why --all skips the Lease; "" if it does not. A missing acquireTime has no other effect, since some real elections have none.
func (p *adoptionPlan) doubt() string {
	return cmp.Or(podinfo.SignOfLifeHint(p.before.Lease, p.workload.holderPod), p.leftBehindHint())
}

// checkEvident returns a DoubtError if the lease is to be adopted only by its name.
func (p *adoptionPlan) checkEvident() error {
	if cause := p.doubt(); cause != "" {
		return &DoubtError{Cause: cause}
	}
	return nil
}

// skipDoubtful reports and removes the plans for the doubtful Leases of a workload, provided that it has others.
func (a *adopter) skipDoubtful(plans []*adoptionPlan) []*adoptionPlan {
	isSkipped := func(plan *adoptionPlan) bool { return plan.before.Adoption == nil && plan.leftBehindHint() != "" }
	kept := slices.DeleteFunc(slices.Clone(plans), isSkipped)
	if len(kept) == 0 {
		return plans
	}
	for _, plan := range plans {
		if isSkipped(plan) {
			a.printSkipped(plan.before.Key.String(), plan.leftBehindHint())
		}
	}
	return kept
}

func (a *adopter) printSkipped(lease, cause string) {
	a.Say("%s is skipped: %s. To adopt it anyway, name the Lease.", lease, cause)
}
