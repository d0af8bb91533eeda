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

package podcandidate

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// PodSet holds the Pods that one selector matches at one time. All leases with that selector share the Pods and the candidates parsed from
// them. A PodSet is not safe for concurrent use.
type PodSet struct {
	pods []*corev1.Pod
	// ambiguousPods are the Pods whose electing container depends on the name of the lease.
	ambiguousPods []*corev1.Pod
	parsed        []parsedPods
}

// parsedPods caches the result of FromPods for all leases that have the same electing containers.
type parsedPods struct {
	containers string
	candidates []*strategy.Candidate
}

// NewPodSet returns a set of the Pods, which must not change afterwards.
func NewPodSet(pods []*corev1.Pod) *PodSet {
	s := &PodSet{pods: slices.Clip(slices.SortedFunc(slices.Values(pods), func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) }))}
	for _, pod := range s.pods {
		containers := pod.Spec.Containers
		if first := slices.IndexFunc(containers, podinfo.HasElectionFlag); first >= 0 && slices.ContainsFunc(containers[first+1:], podinfo.HasElectionFlag) {
			s.ambiguousPods = append(s.ambiguousPods, pod)
		}
	}
	return s
}

// Pods returns the Pods, sorted by name. Callers may append to the slice, but must not change its elements.
func (s *PodSet) Pods() []*corev1.Pod { return s.pods }

// Find returns the Pod of that name; nil if there is none.
func (s *PodSet) Find(name string) *corev1.Pod {
	if i, found := slices.BinarySearchFunc(s.pods, name, func(p *corev1.Pod, name string) int { return cmp.Compare(p.Name, name) }); found {
		return s.pods[i]
	}
	return nil
}

// Candidates is FromPods with a cache. Callers must not change the result.
func (s *PodSet) Candidates(lease, container string) []*strategy.Candidate {
	names := []string{container}
	for _, pod := range s.ambiguousPods {
		names = append(names, electingContainer(pod, lease, container).Name)
	}
	containers := strings.Join(names, " ")
	i := slices.IndexFunc(s.parsed, func(p parsedPods) bool { return p.containers == containers })
	if i < 0 {
		candidates := FromPods(s.pods, lease, container)
		s.parsed = append(s.parsed, parsedPods{containers, candidates})
		return candidates
	}
	candidates := make([]*strategy.Candidate, len(s.parsed[i].candidates))
	for j, shared := range s.parsed[i].candidates {
		copied := *shared
		copied.LeaseName = lease
		candidates[j] = &copied
	}
	return candidates
}
