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
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// kubeVIPAdvice replaces selectorAdvice for a Lease of kube-vip.
const kubeVIPAdvice = "kube-vip needs a LeasePolicy with fastFailover: false, or two nodes can have its address after a crash. " +
	"The one for the API's address is at https://github.com/lease-coordinator/coordinator/blob/main/docs/tasks/kube-vip.md"

// isKubeVIPLease reports whether the Lease has one of kube-vip's default names, or a name that one of the Pods configures for kube-vip.
func isKubeVIPLease(name string, pods ...*corev1.Pod) bool {
	namesLease := func(v corev1.EnvVar) bool {
		return v.Value == name && (v.Name == "vip_leasename" || v.Name == "svc_leasename")
	}
	for _, pod := range pods {
		if pod == nil {
			continue
		}
		for _, container := range pod.Spec.Containers {
			if slices.ContainsFunc(container.Env, namesLease) {
				return true
			}
		}
	}
	return strings.HasPrefix(name, "plndr-") || strings.HasPrefix(name, "kubevip-")
}
