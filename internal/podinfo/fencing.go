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

package podinfo

import (
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// FencedByName reports whether the admission policy fencing-pods identifies the holder's Pod by name. The policy does so for plain
// electors, which do not record their Pod on the Lease.
func FencedByName(l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	return lease.Pod() == protocol.Pod{} && (protocol.Steered(l) || lease.Token == "")
}

// PassesFencingByName reports whether the admission policy fencing-pods accepts the named Pod on the named node as the holder. It repeats the
// policy's CEL expression for doctor; a test checks that both agree.
func PassesFencingByName(l *coordinationv1.Lease, pod, node string) bool {
	identity := protocol.HolderOf(l)
	switch identity {
	case "":
		return false
	case v1alpha1.RevokedHolder:
		return pod == l.Annotations[v1alpha1.RevokedHolderAnnotation]
	}
	// A service account token contains the Pod name and the node name, but not the Pod's spec.
	hosts := append(PodHostsOf(&corev1.Pod{Name: pod}), NodeHosts(node)...)
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return protocol.HostMatchLength(identity, host) == 0 })
	if slices.ContainsFunc(hosts, func(host string) bool { return len(host) == len(identity) || identity[len(host)] == '_' }) {
		return true
	}
	if matchedPod, ok := strings.CutPrefix(l.Annotations[v1alpha1.MatchedPodAnnotation], identity+" "); ok {
		return matchedPod == pod
	}
	return slices.ContainsFunc(hosts, func(host string) bool { return !namesLongerHost(identity, len(host)) })
}
