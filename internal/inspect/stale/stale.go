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
// says how to mend it. It also recognizes the Pods of other workloads that a selector matches. It reads and changes nothing itself.
//
// Judge is the only answer for all commands. The coordinator does not see a Pod that the selector misses. It only notes that it cannot match
// a holder, in election.Explanation.MissesHolder and in the policy's status, and Judge takes both as evidence.
package stale

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/shell"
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
	arguments := []string{"adopt", a.Lease.String(), "--selector", "SELECTOR"}
	switch {
	case a.Holder == nil:
	case podinfo.WorkloadArgument(a.Holder) != "":
		arguments = []string{"adopt", "-n", a.Holder.Namespace, podinfo.WorkloadArgument(a.Holder)}
	case a.Holder.Namespace != a.Lease.Namespace:
		arguments = append(arguments, "--pods-namespace", a.Holder.Namespace)
	}
	command := shell.Command(plugin, arguments...)
	if manager := ManagerOf(a.Policy); manager != "" {
		return fmt.Sprintf("Change spec.pods of the policy in %s. `%s --dry-run -o yaml` prints the new value", manager, command)
	}
	return fmt.Sprintf("To mend it, run `%s`", command)
}

// ManagerOf names the source from which Helm, Flux or Argo CD applies the policy, such as "the chart or values of Helm release web". That
// tool would undo a change in the cluster. The result is "" if the policy is nil, or shows no such tool.
func ManagerOf(policy *v1alpha1.LeasePolicy) string {
	if policy == nil {
		return ""
	}
	ofFlux := func(group string) string {
		return policy.Labels[group+"/namespace"] + "/" + policy.Labels[group+"/name"]
	}
	application, _, _ := strings.Cut(policy.Annotations["argocd.argoproj.io/tracking-id"], ":")
	// Before 3.0, Argo CD tracks objects by a label that charts set too.
	isAppliedByArgoCD := slices.ContainsFunc(policy.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return strings.HasPrefix(e.Manager, "argocd-") })
	// Flux and Argo CD come first, because they may use Helm.
	switch release := policy.Annotations["meta.helm.sh/release-name"]; {
	case policy.Labels["helm.toolkit.fluxcd.io/name"] != "":
		return "the chart or values of Flux HelmRelease " + ofFlux("helm.toolkit.fluxcd.io")
	case policy.Labels["kustomize.toolkit.fluxcd.io/name"] != "":
		return "the source of Flux Kustomization " + ofFlux("kustomize.toolkit.fluxcd.io")
	case application != "":
		return "the source of Argo CD application " + application
	case policy.Labels["argocd.argoproj.io/instance"] != "":
		return "the source of Argo CD application " + policy.Labels["argocd.argoproj.io/instance"]
	case isAppliedByArgoCD:
		return "the source of its Argo CD application"
	case release != "":
		return "the chart or values of Helm release " + release
	case policy.Labels["app.kubernetes.io/managed-by"] == "Helm":
		return "its Helm chart or values"
	}
	return ""
}
