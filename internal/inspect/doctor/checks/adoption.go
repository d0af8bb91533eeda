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

package checks

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var (
	adoptedOnlyObserved = &Outcome{
		ID: "adopted-only-observed", Severity: Warning,
		When:   "The coordinator cannot influence which Pod leads.",
		Impact: "The Pods elect their leader by plain election. No strategy, drain or fast failover applies.",
		Remedy: "Remove the cause that the finding gives. `kubectl lease-coordinator explain NAMESPACE/NAME` has the details. To stop coordinating this lease instead, run `kubectl lease-coordinator unadopt NAMESPACE/NAME`.",
	}
	adoptedDoubtful = &Outcome{
		ID: "adopted-doubtful", Severity: Warning,
		When:   "An adopted Lease may be bound to the wrong Pods, or may be no election. Its holder names only a node, its owner is not the holder's workload, or it is named after the holder's Pod or node. The check is skipped if the policy names a container.",
		Impact: "If the holder does not run in that Pod, the Pod's exit just as the holder is cut off can cause two leaders. If no other Pod competes, the coordinator may stop the holder in vain.",
		Remedy: "If the selected Pods do compete for the Lease, confirm that by naming the container that holds it in the LeasePolicy's spec.pods.container. Otherwise run `kubectl lease-coordinator unadopt NAMESPACE/NAME`.",
	}
	adoptedWithoutAcquireTime = &Outcome{
		ID: "adopted-without-acquire-time", Severity: Note,
		When:   "An adopted Lease has no acquireTime. A sign of life that each replica overwrites has none, but neither have some real elections. The check is skipped if the policy names a container.",
		Impact: "If the Pods hold no election on it, the adoption gains nothing, and can make `drain` refuse their node.",
		Remedy: "If they do, nothing is needed. Otherwise run `kubectl lease-coordinator unadopt NAMESPACE/NAME`.",
	}
	adoptedSelectorShared = &Outcome{
		ID: "adopted-selector-shared", Severity: Note,
		When:   "The selector of an adopted lease also matches a Pod of another workload, and that Pod holds a Lease of its own. A canary that competes for both Leases looks the same, and is no reason to narrow the selector.",
		Impact: "A free Lease may be reserved for a Pod that does not want it, which delays a failover. If both workloads run one image, a drain or a hand-off may also stop the leader for that Pod.",
		Remedy: "The policy's other settings stay.",
	}
	adoptedNotSteered = &Outcome{
		ID: "adopted-not-steered", Severity: Warning,
		When:   "A Lease is configured for adoption, but no coordinator has started to manage it: the Lease lacks the label lease-coordinator.dev/steered.",
		Impact: "The Pods elect their leader by plain election. No strategy, drain or fast failover applies.",
		Remedy: "Let the coordinator watch Pods: set the Helm value `pods.enabled=true`.",
	}
	adoptedNoFastFailover = &Outcome{
		ID: "adopted-no-fast-failover", Severity: Note,
		When:   "The Pod's status would not prove a crash of an adopted leader.",
		Impact: "After a crash, the lease has no leader until it expires, as with plain election.",
		Remedy: "See " + manual + "tasks/adopt.md#fast-failover.",
	}
)

var adoptionChecks = []Check{
	{ID: "adoptions", Question: "Can the coordinator influence who leads each adopted lease?", Outcomes: []*Outcome{adoptedOnlyObserved, adoptedDoubtful, adoptedWithoutAcquireTime, adoptedSelectorShared, adoptedNotSteered, adoptedNoFastFailover, adoptedVersionsNeeded, adoptedVersionsMissing, adoptionLeaseNotFound, adoptionUnused}, needs: electionsAnd(PartWorkloads), run: checkAdoptions},
	{ID: "lease-policies", Question: "Is every LeasePolicy ready, and do its fields take effect? If standing adoption is on, does it work?", Outcomes: []*Outcome{policyUnready, policyLeaseNotFound, policyWithoutStatus, policyOverridden, policyStopsNotFollowed, policyNoFastFailover, adopterFailing}, needs: electionsAnd(PartWorkloads, PartAdopters), run: checkLeasePolicies},
}

func checkAdoptions(exam *examination, f *findings) {
	if cause := exam.unread(); cause != "" {
		f.unchecked(cluster, cause)
		return
	}
	adoptedCount := 0
	for i := range exam.contests {
		if c := &exam.contests[i]; c.explanation.IsAdopted() {
			adoptedCount++
			exam.checkAdoption(c, f)
			checkAdoptionEvidence(c, f)
			if shared := stale.FindSharedSelector(c.explanation, c.holderPod, c.pods, exam.Leases.List); shared != nil {
				f.add(withRemedy(shared.Remedy(plugin), adoptedSelectorShared), c.about(), shared.Problem())
			}
			checkPodVersions(c, f)
		}
	}
	for _, adoption := range exam.adoptionsWithoutLease() {
		exam.checkAdoptionWithoutLease(adoption, f)
	}
	if len(f.list) == 0 {
		f.fine(plural(adoptedCount, "adopted lease"))
	}
}

func (x *examination) checkAdoption(c *contest, f *findings) {
	switch failover := c.explanation.Failover; {
	case c.podsUnknown != "":
		f.unchecked(c.about(), c.podsUnknown)
	case c.fit.Mismatch == stale.HeldByOtherWorkload:
		// The check for shared leases reports this case, with its remedy.
	case c.fit.Mismatch == stale.HolderLeft:
		// Its claim will expire, and says nothing about the selector.
	case c.fit.Mismatch == stale.HolderUnmatched:
		f.add(withRemedyFor(c.fit.Stale, adoptedOnlyObserved), c.about(), c.explanation.ObservedOnly+"; check the selector in the LeasePolicy or in the Lease's annotation")
	case c.explanation.CannotGain:
		// Nothing is wrong, and list says that the lease is only observed.
	case c.explanation.ObservedOnly != "":
		f.add(adoptedOnlyObserved, c.about(), c.explanation.ObservedOnly)
	case protocol.Read(c.lease).Paused || !c.verdict.HasCandidate:
	case x.DryRun:
		// A dry run steers no lease.
	case !protocol.Steered(c.lease):
		f.add(adoptedNotSteered, c.about(), "has no label "+v1alpha1.SteeredLabel)
	case c.leader == nil, failover.NoProof == protocol.NotRenewed, failover.NoProof == podinfo.DisabledByPolicy:
	case !failover.HasFastFailover():
		f.add(adoptedNoFastFailover, c.about(), failover.Sentence())
	}
}

// withRemedyFor returns the outcome with the remedy for a stale adoption before its own. If adoption is nil, it returns the outcome as it is.
func withRemedyFor(adoption *stale.Adoption, outcome *Outcome) *Outcome {
	if adoption == nil {
		return outcome
	}
	return withRemedy(adoption.Remedy(plugin), outcome)
}

// plugin is the command that remedies print.
const plugin = "kubectl lease-coordinator"

// withRemedy returns the outcome with a sentence before its own remedy.
func withRemedy(sentence string, outcome *Outcome) *Outcome {
	specific := *outcome
	specific.Remedy = sentence + ". " + outcome.Remedy
	return &specific
}

// checkAdoptionEvidence reports an adoption that the adopt command would now refuse. An earlier release chose Pods by similar names, and
// never named a container.
func checkAdoptionEvidence(c *contest, f *findings) {
	pod := c.holderPod
	explanation := c.explanation
	// During a hand-off, the Lease names no Pod.
	if pod == nil || explanation.Adoption.Container != "" || explanation.Identity == v1alpha1.RevokedHolder {
		return
	}
	if holderPods, _ := podinfo.EvidentHolders(c.lease, explanation.Identity, []*corev1.Pod{pod}); len(holderPods) == 0 {
		f.add(adoptedDoubtful, c.about(), fmt.Sprintf("holder %q is taken to run in Pod %s, but does not name that Pod itself", explanation.Identity, pod.Name))
	} else if doubt := podinfo.DoubtAbout(c.lease, pod, podinfo.NotContested); doubt != nil {
		f.add(adoptedDoubtful, c.about(), doubt.Error())
	} else if doubt := podinfo.DoubtAbout(c.lease, pod, podinfo.NoAcquireTime); doubt != nil {
		f.add(adoptedWithoutAcquireTime, c.about(), doubt.Error())
	}
}
