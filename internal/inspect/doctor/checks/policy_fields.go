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

	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var (
	policyStopsNotFollowed = &Outcome{
		ID: "lease-policy-stops-not-followed", Severity: Warning,
		When:   "A LeasePolicy sets followAnnouncedStops, but neither a kube-apiserver's shutdown nor a guard's eviction would move the leader of one of its leases.",
		Impact: "The leader stays on a node that is about to stop, as with plain leader election.",
		Remedy: "Set up a shutdown delay (" + manual + "tasks/upgrade-tools.md#kubeadm) or the guard (" + manual + "tasks/replace-machines.md), and remove the cause that the finding gives for it. Or remove the field.",
	}
	policyNoFastFailover = &Outcome{
		ID: "lease-policy-no-fast-failover", Severity: Note,
		When:   "A LeasePolicy for registered candidates sets fastFailover to true, but the coordinator could not detect a crash of the leader from its Pod's status.",
		Impact: "After a crash, the lease has no leader until it expires.",
		Remedy: "See " + manual + "tasks/adopt.md#registered-candidates.",
	}
)

// checkPolicyFields reports the fields of a policy that have no effect according to its status. The status must be up to date.
func checkPolicyFields(p *v1alpha1.LeasePolicy, f *findings) {
	about := object{"LeasePolicy", p.Namespace, p.Name}
	// A policy with spec.pods is covered by the check of adopted leases.
	wantsFastFailover := ptr.Deref(p.Spec.FastFailover, false) && p.Spec.Pods == nil
	for _, lease := range p.Status.Leases {
		report := func(outcome *Outcome, message string) {
			f.add(outcome, about, fmt.Sprintf("Lease %s: %s", lease.Name, message))
		}
		// With any other reason, the status may describe the lease under another policy.
		inForce := lease.Reason == v1alpha1.PolicyCoordinated
		if lease.AnnouncedStopsMessage != "" {
			report(policyStopsNotFollowed, lease.AnnouncedStopsMessage)
		}
		if inForce && wantsFastFailover && lease.FastFailoverReason != "" && lease.FastFailoverReason != string(protocol.NotRenewed) {
			report(policyNoFastFailover, lease.FastFailoverMessage)
		}
	}
}
