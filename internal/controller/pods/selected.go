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

// tooManyPodsBackoff is how long a selector that matches too many Pods stays unwatched before its Pods are counted again.
const tooManyPodsBackoff = time.Minute

// selectorGroup holds the adopted leases that use the same selector in one namespace, and the Pods that the selector matches.
type selectorGroup struct {
	selectorText string
	selector     labels.Selector
	leases       []adoption

	// pods is nil until the API server has responded. While problem is set, pods is stale or empty.
	pods         *podcandidate.PodSet
	problem      string
	backoffUntil time.Time
	// reportedUpToDate is the value last passed to reportUpToDate for these leases. It is nil if a lease has not been notified yet.
	reportedUpToDate *bool
}

// hasTerminated reports whether all containers of the Pod have stopped for good.
func hasTerminated(pod *corev1.Pod) bool {
	return podinfo.Finished(pod) && !podinfo.ReportedRunning(pod)
}

// cachedPod returns the named Pod as it was last reported to the leases, or nil if the group has no such Pod.
func (g *selectorGroup) cachedPod(name string) *corev1.Pod {
	if g.pods == nil {
		return nil
	}
	return g.pods.Find(name)
}

// shouldKeep reports whether the Pod belongs in the group. A terminated Pod is kept only if it is already cached, because its final status
// may prove that a holder is dead. Other terminated Pods are irrelevant, and Jobs can leave any number of them behind.
func (g *selectorGroup) shouldKeep(pod *corev1.Pod) bool {
	if !g.selector.Matches(labels.Set(pod.Labels)) {
		return false
	}
	cached := g.cachedPod(pod.Name)
	return !hasTerminated(pod) || cached != nil && cached.UID == pod.UID
}

// livePodsExcept returns the cached Pods, without the named Pod and without Pods whose termination has already been reported.
func (g *selectorGroup) livePodsExcept(name string) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(g.pods.Pods()), func(pod *corev1.Pod) bool { return pod.Name == name || hasTerminated(pod) })
}

func tooManyPods(pods []*corev1.Pod) bool {
	count := 0
	for _, pod := range pods {
		if !hasTerminated(pod) {
			count++
		}
	}
	return count > protocol.MaxAdoptedPods
}

// setPods replaces the group's Pods. If there are too many, it records a problem and backs off. It reports whether anything changed.
func (g *selectorGroup) setPods(pods []*corev1.Pod) (changed bool) {
	if tooManyPods(pods) {
		g.backoffUntil = time.Now().Add(tooManyPodsBackoff)
		return g.setProblem(podcandidate.NewPodSet(nil), ledger.TooManyPods(g.selectorText))
	}
	podSet := podcandidate.NewPodSet(pods)
	if g.pods != nil && g.problem == "" && slices.Equal(g.pods.Pods(), podSet.Pods()) {
		return false
	}
	g.pods = podSet
	g.problem = ""
	return true
}

// setProblem records a problem, and the Pods that the leases keep meanwhile. It reports whether the problem has changed.
func (g *selectorGroup) setProblem(pods *podcandidate.PodSet, problem string) (changed bool) {
	changed = g.problem != problem
	g.pods = pods
	g.problem = problem
	return changed
}
