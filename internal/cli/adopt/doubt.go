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

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// doubt returns the first of the signs that the plan's Lease shows, or nil.
func (p *adoptionPlan) doubt(signs podinfo.Signs) *podinfo.Doubt {
	doubt := podinfo.DoubtAbout(p.before.Lease, p.workload.holderPod, signs)
	if isVacant := p.before.Adoption == nil && p.before.Holder() == ""; doubt == nil && isVacant && signs&podinfo.NoLeader != 0 {
		return &podinfo.Doubt{Sign: podinfo.NoLeader}
	}
	return doubt
}

// skippedByAll keeps --all from choosing a Lease for the user, who may know better.
const skippedByAll = podinfo.NoAcquireTime | podinfo.LeftBehind

// checkEvident returns a podinfo.Doubt if the Lease shows one of the signs.
func (p *adoptionPlan) checkEvident(signs podinfo.Signs) error {
	if doubt := p.doubt(signs); doubt != nil {
		return doubt
	}
	return nil
}

// skipDoubtful reports and removes the plans for the doubtful Leases of a workload, provided that it has others.
func (a *adopter) skipDoubtful(plans []*adoptionPlan) []*adoptionPlan {
	isSkipped := func(plan *adoptionPlan) bool {
		return plan.before.Adoption == nil && plan.doubt(podinfo.LeftBehind) != nil
	}
	kept := slices.DeleteFunc(slices.Clone(plans), isSkipped)
	if len(kept) == 0 {
		return plans
	}
	for _, plan := range plans {
		if isSkipped(plan) {
			a.printSkipped(plan.before.Key.String(), plan.doubt(podinfo.LeftBehind))
		}
	}
	return kept
}

func (a *adopter) printSkipped(lease string, doubt *podinfo.Doubt) {
	a.Say("%s is skipped: %s. To adopt it anyway, name the Lease.", lease, doubt)
}
