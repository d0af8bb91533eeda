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

// Package stale recognizes an adoption whose selector misses the Lease's holder, as after an upgrade that has replaced the workload, and
// says how to mend it. It reads and changes nothing itself.
//
// Judge is the only answer for all commands. The coordinator does not see a Pod that the selector misses. It only notes that it cannot match
// a holder, in election.Explanation.MissesHolder and in the policy's status, and Judge takes both as evidence.
package stale

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// Adoption is an adoption that no longer fits. Its lease is as good as a plain one.
type Adoption struct {
	Lease types.NamespacedName
	// Selector is the one that misses the holder, whose holderIdentity is Identity.
	Selector, Identity string
	// Holder is the holder's Pod; nil if it is not known.
	Holder *corev1.Pod
	// Policy adopts the lease. It is nil if an annotation or the coordinator's configuration does, or if the policy could not be read.
	Policy *v1alpha1.LeasePolicy
	// namesakes are the selected Pods that could be the holder, if those are several. The selector may then be right.
	namesakes []string
}

// Problem says what is wrong, as a clause without a full stop.
func (a *Adoption) Problem() string {
	subject := fmt.Sprintf("%s is adopted, but not coordinated", a.Lease)
	if a.Policy != nil {
		subject = fmt.Sprintf("LeasePolicy %s/%s is not ready", a.Policy.Namespace, a.Policy.Name)
	}
	if a.Holder == nil {
		return fmt.Sprintf("%s: holder %q of Lease %s cannot be matched to one Pod of selector %s", subject, a.Identity, a.Lease.Name, a.Selector)
	}
	return fmt.Sprintf("%s: selector %s misses Pod %s/%s, which holds Lease %s", subject, a.Selector, a.Holder.Namespace, a.Holder.Name, a.Lease.Name)
}

// Remedy says how to mend the adoption, as sentences without the last full stop. plugin is the command by which the user runs the plugin.
func (a *Adoption) Remedy(plugin string) string {
	if len(a.namesakes) > 1 {
		return fmt.Sprintf("Pods %s could all be that holder. If they share that identity, several can lead at once, under any election. Keep the replicas apart with podAntiAffinity",
			strings.Join(a.namesakes, ", "))
	}
	command := fmt.Sprintf("%s adopt %s --selector SELECTOR", plugin, a.Lease)
	if a.Holder != nil && a.Holder.Namespace != a.Lease.Namespace {
		command += " --pods-namespace " + a.Holder.Namespace
	}
	if a.Holder != nil && podinfo.WorkloadArgument(a.Holder) != "" {
		command = fmt.Sprintf("%s adopt -n %s %s", plugin, a.Holder.Namespace, podinfo.WorkloadArgument(a.Holder))
	}
	if manager := ManagerOf(a.Policy); manager != "" {
		return fmt.Sprintf("Change spec.pods of the policy in %s. `%s --dry-run -o yaml` prints the new value", manager, command)
	}
	return fmt.Sprintf("To mend it, run `%s`", command)
}
