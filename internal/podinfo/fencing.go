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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// FencedByName reports whether the policy fencing-pods recognizes the Lease's holder by name, since a plain elector records no Pod.
func FencedByName(l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	return lease.Pod() == protocol.Pod{} && (protocol.Steered(l) || lease.Token == "")
}

// PassesByName reports whether fencing-pods takes the Pod on that node for the holder's. It repeats the policy's expression for
// doctor; a test keeps the two equal.
func PassesByName(l *coordinationv1.Lease, pod, node string) bool {
	identity := protocol.HolderOf(l)
	switch identity {
	case "":
		return false
	case v1alpha1.RevokedHolder:
		return pod == l.Annotations[v1alpha1.RevokedHolderAnnotation]
	}
	// A token has the two names, and nothing of the Pod's spec.
	hosts := append(OwnHostsOf(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: pod}}), NodeHosts(node)...)
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return protocol.Fit(identity, host) == 0 })
	if slices.ContainsFunc(hosts, func(host string) bool { return len(host) == len(identity) || identity[len(host)] == '_' }) {
		return true
	}
	if matchedPod, ok := strings.CutPrefix(l.Annotations[v1alpha1.MatchedPodAnnotation], identity+" "); ok {
		return matchedPod == pod
	}
	return slices.ContainsFunc(hosts, func(host string) bool { return !namesLongerHost(identity, len(host)) })
}
