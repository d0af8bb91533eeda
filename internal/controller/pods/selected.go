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

package pods

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// refusedFor is how long a selector that matches too many Pods is left out, before its Pods are counted again.
const refusedFor = time.Minute

// selected are the Pods of one selector in one namespace, and the leases that share them.
type selected struct {
	text     string
	selector labels.Selector
	leases   []adoption

	// pods is nil until the API server has answered. While there is a problem, it is out of date or empty.
	pods         *podcandidate.PodSet
	problem      string
	refusedUntil time.Time
	// shownCurrent is whether the leases were last told that pods is up to date; nil if one has yet to be told.
	shownCurrent *bool
}

// ended reports whether nothing runs in the Pod any more, or ever will.
func ended(pod *corev1.Pod) bool { return podinfo.Finished(pod) && !podinfo.ReportedRunning(pod) }

// held returns the Pod of that name as the leases were shown it; nil if they were not.
func (s *selected) held(name string) *corev1.Pod {
	if s.pods == nil {
		return nil
	}
	return s.pods.Find(name)
}

// wants reports whether the leases are to be shown the Pod. The last status of a Pod that they know may prove a holder dead. Other Pods
// that have ended tell nothing, and Jobs leave any number of them behind.
func (s *selected) wants(pod *corev1.Pod) bool {
	if !s.selector.Matches(labels.Set(pod.Labels)) {
		return false
	}
	held := s.held(pod.Name)
	return !ended(pod) || held != nil && held.UID == pod.UID
}

// without returns the Pods but the named one, and but those whose end has been shown.
func (s *selected) without(name string) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(s.pods.Pods()), func(pod *corev1.Pod) bool { return pod.Name == name || ended(pod) })
}

func tooMany(pods []*corev1.Pod) bool {
	count := 0
	for _, pod := range pods {
		if !ended(pod) {
			count++
		}
	}
	return count > protocol.MaxAdoptedPods
}

// take replaces the Pods, or refuses them if they are too many. It reports whether the leases would see a difference.
func (s *selected) take(pods []*corev1.Pod) (changed bool) {
	if tooMany(pods) {
		s.refusedUntil = time.Now().Add(refusedFor)
		return s.fail(podcandidate.NewPodSet(nil), ledger.TooManyPods(s.text))
	}
	next := podcandidate.NewPodSet(pods)
	if s.pods != nil && s.problem == "" && slices.Equal(s.pods.Pods(), next.Pods()) {
		return false
	}
	s.pods = next
	s.problem = ""
	return true
}

// fail records a problem, and the Pods that the leases are left with. It reports whether the problem is a new one.
func (s *selected) fail(pods *podcandidate.PodSet, problem string) (changed bool) {
	changed = s.problem != problem
	s.pods = pods
	s.problem = problem
	return changed
}
