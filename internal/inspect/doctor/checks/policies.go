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
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

// maxStatusDelay is how long a coordinator may take to write the status of a new LeasePolicy. The coordinator may have to list Pods first.
const maxStatusDelay = 15 * time.Second

var (
	policyUnready = &Outcome{
		ID: "lease-policy-not-ready", Severity: Warning,
		When:   "The condition Ready of a LeasePolicy is false.",
		Impact: "The policy does not work for at least one of its leases.",
		Remedy: "Read the status of each lease: `kubectl -n NAMESPACE describe leasepolicy NAME`.",
	}
	policyLeaseNotFound = &Outcome{
		ID: "lease-policy-lease-not-found", Severity: Warning,
		When:   "A LeasePolicy names a Lease that does not exist, or has a pattern that matches no Lease. The policy is ready nevertheless, because its controller may not have started yet.",
		Impact: "If the name is misspelt, the policy never applies to the lease that was meant.",
		Remedy: "Compare spec.leases with the output of `kubectl -n NAMESPACE get leases`. If the names are right, start the controller. If it holds no election any more, remove that name from the policy. If it is the only name, run `kubectl -n NAMESPACE delete leasepolicy NAME`, since `unadopt` needs the Lease.",
	}
	adopterFailing = &Outcome{
		ID: "standing-adoption-failing", Severity: Error,
		When:   "Standing adoption is on, but its Pod has not been ready for a minute. It is ready while its looks at the cluster succeed.",
		Impact: "New controllers are not adopted, and outdated LeasePolicies stay. Leases that are adopted already are not affected.",
		Remedy: "Read the cause: `kubectl -n NAMESPACE logs deployment/NAME`. If it has no Pod, describe that Deployment.",
	}
	policyWithoutStatus = &Outcome{
		ID: "lease-policy-not-seen", Severity: Warning,
		When:   "No coordinator has updated a LeasePolicy's status since the policy was last changed.",
		Impact: "The policy may have no effect.",
		Remedy: "Check that a coordinator of this release is active and handles the policy's namespace. The check `rights` says whether it lacks a permission.",
	}
)

// checkLeasePolicies reports the Ready condition that the coordinator wrote to each LeasePolicy, so that doctor and kubectl never disagree.
func checkLeasePolicies(exam *examination, f *findings) {
	for _, adopter := range exam.Adopters {
		if adopter.StateAt(exam.Now) == standing.Failing {
			f.add(adopterFailing, object{"Deployment", adopter.Key.Namespace, adopter.Key.Name}, "standing adoption has not worked since "+protocol.Timestamp(adopter.Since))
		}
	}
	if exam.LeasePolicies.Unknown != "" {
		f.unchecked(cluster, exam.LeasePolicies.Unknown)
		return
	}
	for _, p := range exam.LeasePolicies.List {
		policyObject := object{"LeasePolicy", p.Namespace, p.Name}
		ready := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.LeasePolicyReady)
		changedAt := p.CreationTimestamp.Time
		if _, specWrittenAt := writer(p.ManagedFields, "spec"); specWrittenAt.After(changedAt) {
			changedAt = specWrittenAt
		}
		isCurrent := ready != nil && ready.ObservedGeneration == p.Generation
		if isCurrent {
			checkPolicyFields(p, f)
		}
		switch {
		case isCurrent && ready.Status == metav1.ConditionUnknown && exam.Now.Sub(ready.LastTransitionTime.Time) <= maxStatusDelay:
			f.unchecked(policyObject, ready.Message)
		case isCurrent && ready.Status != metav1.ConditionTrue:
			f.add(withRemedyFor(exam.staleAdoptionBy(p), policyUnready), policyObject, ready.Reason+": "+ready.Message)
		case isCurrent && ready.Reason == v1alpha1.PolicyLeaseNotFound:
			f.add(policyLeaseNotFound, policyObject, ready.Message)
		case isCurrent && ready.Reason == v1alpha1.PolicyOverridden:
			f.add(policyOverridden, policyObject, ready.Message)
		case isCurrent:
		case exam.Now.Sub(changedAt) > maxStatusDelay:
			f.add(policyWithoutStatus, policyObject, fmt.Sprintf("was changed %s ago, and has no status for generation %d", seconds(exam.Now.Sub(changedAt)), p.Generation))
		default:
			f.unchecked(policyObject, "it was changed just now, and has no status yet")
		}
	}
	if len(f.list) == 0 {
		f.fine(fmt.Sprintf("%d of %[1]d ready", len(exam.LeasePolicies.List)))
	}
}

// staleAdoptionBy returns the first of the policy's adoptions that no longer fits, or nil.
func (x *examination) staleAdoptionBy(p *v1alpha1.LeasePolicy) *stale.Adoption {
	for i := range x.contests {
		if a := x.contests[i].fit.Stale; a != nil && a.Policy != nil && a.Policy.Namespace == p.Namespace && a.Policy.Name == p.Name {
			return a
		}
	}
	return nil
}
