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

package snapshot

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// podIndex spares a command from looking at every Pod for each lease. It only grows, and copies of a Cluster share it, so its entries say
// where to look, and no more.
type podIndex struct {
	byLabel map[podLabel][]string
	// byHost is by protocol.HostKey, of the Pod's own names and of its node's.
	byHost map[string][]types.NamespacedName
}

type podLabel struct{ namespace, key, value string }

func newPodIndex() podIndex {
	return podIndex{map[podLabel][]string{}, map[string][]types.NamespacedName{}}
}

func (index podIndex) add(pod *corev1.Pod) {
	for key, value := range pod.Labels {
		label := podLabel{pod.Namespace, key, value}
		index.byLabel[label] = append(index.byLabel[label], pod.Name)
	}
	for _, host := range slices.Compact(slices.Concat(podinfo.PodHostsOf(pod), podinfo.NodeHosts(pod.Spec.NodeName))) {
		key := protocol.HostKey(host)
		index.byHost[key] = append(index.byHost[key], types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
	}
}

// PodsMatching returns the Pods of a namespace that the selector matches, sorted by name. The caller must not modify them.
func (c *Cluster) PodsMatching(namespace string, selector labels.Selector) (pods []*corev1.Pod) {
	for _, name := range c.namesToTry(namespace, selector) {
		if pod := c.pods[namespace][name]; pod != nil && selector.Matches(labels.Set(pod.Labels)) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// namesToTry returns the sorted names of the Pods that have the rarest of the labels which the selector requires.
func (c *Cluster) namesToTry(namespace string, selector labels.Selector) []string {
	var fewest [][]string
	least := len(c.pods[namespace])
	requirements, _ := selector.Requirements()
	for _, r := range requirements {
		if !slices.Contains([]selection.Operator{selection.Equals, selection.DoubleEquals, selection.In}, r.Operator()) {
			continue
		}
		var names [][]string
		count := 0
		for _, value := range r.ValuesUnsorted() {
			withValue := c.podIndex.byLabel[podLabel{namespace, r.Key(), value}]
			names, count = append(names, withValue), count+len(withValue)
		}
		if count < least {
			fewest, least = names, count
		}
	}
	if fewest == nil {
		return slices.Sorted(maps.Keys(c.pods[namespace]))
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(fewest...))))
}

// PodsNamedBy returns the Pods of a namespace ("" for all) whose own name or whose node's begins the identity, in order. No other Pod can
// match it. The caller must not modify them.
func (c *Cluster) PodsNamedBy(identity, namespace string) (pods []*corev1.Pod) {
	var keys []types.NamespacedName
	for _, host := range protocol.HostKeysIn(identity) {
		keys = append(keys, c.podIndex.byHost[host]...)
	}
	slices.SortFunc(keys, ledger.CompareKeys)
	for _, key := range slices.Compact(keys) {
		if pod := c.pods[key.Namespace][key.Name]; pod != nil && (namespace == "" || key.Namespace == namespace) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// HasPods reports whether any Pod of the namespace was read.
func (c *Cluster) HasPods(namespace string) bool { return len(c.pods[namespace]) > 0 }
