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
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PodHostsOf returns the host names of the Pod itself, without those of its node. The first entry is the Pod's name.
func PodHostsOf(pod *corev1.Pod) []string {
	if pod.Spec.HostNetwork {
		return []string{pod.Name}
	}
	// The kubelet shortens a host name like this.
	truncatedName := strings.TrimRight(pod.Name[:min(len(pod.Name), validation.DNS1123LabelMaxLength)], "-.")
	return []string{pod.Name, cmp.Or(pod.Spec.Hostname, truncatedName)}
}

// NodeHosts returns the node name with and without its domain; nil if node is "".
func NodeHosts(node string) []string {
	if node == "" {
		return nil
	}
	unqualified, _, _ := strings.Cut(node, ".")
	return []string{node, unqualified}
}

// HostsOf returns the host names with which the holderIdentity of a plain elector in the Pod may begin. The first entry is the Pod's name.
func HostsOf(pod *corev1.Pod) []string {
	hosts := PodHostsOf(pod)
	knowsNode := pod.Spec.HostNetwork || slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Env, IsNodeName)
	})
	if knowsNode {
		hosts = append(hosts, NodeHosts(pod.Spec.NodeName)...)
	}
	return slices.Compact(hosts)
}

// IsNodeName reports whether the environment variable is set from spec.nodeName.
func IsNodeName(v corev1.EnvVar) bool {
	return v.ValueFrom != nil && v.ValueFrom.FieldRef != nil && v.ValueFrom.FieldRef.FieldPath == "spec.nodeName"
}

// HostPart returns HOST from an identity in client-go's usual form, HOST_SUFFIX. It returns the whole identity if there is no underscore.
func HostPart(identity string) string {
	host, _, _ := strings.Cut(identity, "_")
	return host
}

// HasHostAndSuffix reports whether the identity has the form HOST_SUFFIX with exactly this host.
func HasHostAndSuffix(identity, host string) bool {
	return identity != host && HostPart(identity) == host
}

// NamesOnlyNode reports whether the identity begins with the name of the Pod's node, and no better with the Pod's own.
func NamesOnlyNode(identity string, pod *corev1.Pod) bool {
	length := protocol.HostMatchLength(identity, NodeHosts(pod.Spec.NodeName)...)
	isWholeHost := length > 0 && (length == len(HostPart(identity)) || identity[length] == '.')
	return isWholeHost && length >= protocol.HostMatchLength(identity, PodHostsOf(pod)...)
}

// generatedEnd matches what a workload's controller appends to the names of its Pods: an ordinal, or five random characters.
var generatedEnd = regexp.MustCompile(`-(\d+|[bcdfghjklmnpqrstvwxz2456789]{5})$`)

// MayNameSibling reports whether an identity that begins with a Pod's name could as well be another Pod's, as web-2 could beside web. It
// is for those who do not know the other Pods.
func MayNameSibling(identity, podName string) bool {
	suffix, isLonger := strings.CutPrefix(identity, podName+"-")
	return isLonger && !generatedEnd.MatchString(podName) && !protocol.IsUUID(suffix)
}

// NamesHost reports whether the name of a LeaseCandidate is the host, alone or followed by an underscore or a dash.
func NamesHost(name, host string) bool {
	return HostPart(name) == host || strings.HasPrefix(name, host+"-")
}

// BestFits returns the Pods whose host names match the longest prefix of the identity, and the length of that prefix; see protocol.HostMatchLength. It
// returns several Pods if they match equally well.
func BestFits[P any](identity string, pods []P, hostsOf func(P) []string) (bestPods []P, matchLength int) {
	for _, pod := range pods {
		switch podMatchLength := protocol.HostMatchLength(identity, hostsOf(pod)...); {
		case podMatchLength > matchLength:
			bestPods = []P{pod}
			matchLength = podMatchLength
		case podMatchLength == matchLength && podMatchLength > 0:
			bestPods = append(bestPods, pod)
		}
	}
	return bestPods, matchLength
}

// namesLongerHost reports whether the identity has the form HOST_SUFFIX, and HOST is longer than the matched prefix by something other than
// a domain. Such an identity may belong to an unknown Pod.
func namesLongerHost(identity string, matchLength int) bool {
	rest := identity[matchLength:]
	return strings.Index(rest, "_") > 0 && rest[0] != '.'
}

var uuidPattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// IsPerProcessIdentity reports whether the identity has a random part after its host, so that a restarted process gets a new identity. Otherwise the
// next process in the Pod may continue the same term.
func IsPerProcessIdentity(identity string, hosts []string, podUID string) bool {
	foundUUID := uuidPattern.FindString(identity[protocol.HostMatchLength(identity, hosts...):])
	return foundUUID != "" && foundUUID != podUID
}
