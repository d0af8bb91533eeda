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

package ledger

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// labelledPodOf returns the Pod of a registered candidate; nil if it is not known.
func (l *Ledger) labelledPodOf(c *strategy.Candidate) *labelledPod {
	if len(l.labelled) == 0 || c.Pod != nil {
		return nil
	}
	return l.labelled[podKeyOf(c)]
}

func podKeyOf(c *strategy.Candidate) types.NamespacedName {
	return types.NamespacedName{Namespace: c.Namespace, Name: c.PodName()}
}

// isUnready reports whether a Pod is known not to be ready. pod may be nil.
func isUnready(pod *corev1.Pod) bool { return pod != nil && !podinfo.UnreadySince(pod).IsZero() }

// enqueueLeasesOf asks for a decision on each lease that has a candidate in the Pod.
func (l *Ledger) enqueueLeasesOf(pod types.NamespacedName) {
	var keys []types.NamespacedName
	for id, c := range l.registered { //ordered: sorted below
		if id.Namespace == pod.Namespace && podKeyOf(c.candidate) == pod {
			keys = append(keys, types.NamespacedName{Namespace: id.Namespace, Name: c.candidate.LeaseName})
		}
	}
	slices.SortFunc(keys, CompareKeys)
	l.enqueue(keys...)
}
