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
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Advisor lets other commands find out whether, and with which arguments, adopt would accept a lease that uses plain election.
type Advisor struct {
	adopter *adopter
	// installChecked is true once installErr holds the result of checkInstalled.
	installChecked bool
	installErr     error
}

// NewAdvisor returns an Advisor for the objects that a command has read. The Advisor adds any Pods that it fetches to those objects.
func NewAdvisor(reading *cmdbase.Reading, objects *cmdbase.Objects) *Advisor {
	finder := newPodFinder(objects, reading.PluginCommand())
	finder.onlyAdvises = true
	return &Advisor{adopter: &adopter{Operation: &cmdbase.Operation{Reading: reading}, objects: objects, dynamicClient: finder.dynamicClient, finder: finder}}
}

// Command returns the command line that adopts a lease. The error is the refusal that adopt would give, a
// podinfo.Doubt, or the failure that prevented the check.
func (v *Advisor) Command(ctx context.Context, explanation *election.Explanation) (string, error) {
	if !v.installChecked {
		v.installChecked = true
		v.installErr = v.adopter.checkInstalled(ctx)
	}
	if v.installErr != nil {
		return "", v.installErr
	}
	plan, err := v.adopter.planLease(ctx, explanation)
	if err != nil {
		return "", err
	}
	if err := plan.checkEvident(podinfo.LeftBehind); err != nil {
		return "", err
	}
	return v.adopter.finder.adoptCommand(explanation.Lease), nil
}

// printVersionLabelNote warns of a selector that an upgrade will outdate.
func (a *adopter) printVersionLabelNote(prefix string, plan *adoptionPlan) {
	selector, err := protocol.ParseSelector(plan.workload.pods.Selector)
	if err != nil {
		return
	}
	if label := podinfo.PinnedVersionLabel(selector, plan.before.Key.Name); label != "" {
		a.Say("%sThe selector names one version, by label %s. After an upgrade that changes this label, adopt the new workload.", prefix, label)
	}
}

// warnOfSharedSelector warns of a selector that also matches a workload with a Lease of its own.
func (a *adopter) warnOfSharedSelector(plan *adoptionPlan) {
	pods := a.objects.Pods(cmp.Or(plan.workload.pods.Namespace, plan.before.Key.Namespace))
	if shared := stale.FindSharedSelector(plan.after, plan.workload.holderPod, pods, a.objects.Leases(metav1.NamespaceAll)); shared != nil {
		cmdbase.Warn(a.Streams, "%s: %s. %s.", plan.before.Key, shared.Problem(), shared.Remedy(a.PluginCommand()))
	}
}
