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

package announced

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// GuardNamespace is the only namespace whose Pods can be guards, so that a tenant's Pod cannot move the control plane's leaders.
const GuardNamespace = metav1.NamespaceSystem

// evictedByAPI is the reason that the Eviction API, which kubectl drain uses, sets on a Pod's DisruptionTarget condition.
const evictedByAPI = "EvictionByEvictionAPI"

// Guards tracks the guard Pods and their evictions. An eviction is forgotten when its Pod is gone. The zero value is ready to use.
type Guards struct {
	evictions []eviction
	// possibleStops lists, for each scheduled guard Pod, the stop that its eviction would announce.
	possibleStops []stop
}

type eviction struct {
	pod types.UID
	stop
}

// See records all Pods that have v1alpha1.GuardLabel, in any order. It reports whether a decision may change.
func (g *Guards) See(pods []*corev1.Pod, now time.Time) (decideAgain bool) {
	var evictions []eviction
	g.possibleStops = nil
	for _, pod := range pods {
		if pod.Namespace == GuardNamespace && pod.Spec.NodeName != "" && !podinfo.Finished(pod) {
			g.possibleStops = append(g.possibleStops, stop{node: pod.Spec.NodeName, delay: GracePeriod(pod), byGuard: true})
		}
		delay := evictionGracePeriod(pod)
		if pod.Namespace != GuardNamespace || delay <= 0 {
			continue
		}
		e := eviction{pod.UID, stop{node: pod.Spec.NodeName, seenAt: now, delay: delay, byGuard: true}}
		if i := slices.IndexFunc(g.evictions, func(known eviction) bool { return known.pod == pod.UID }); i >= 0 {
			e.seenAt = g.evictions[i].seenAt
		}
		evictions = append(evictions, e)
	}
	slices.SortFunc(evictions, func(a, b eviction) int { return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.pod, b.pod)) })
	decideAgain = !slices.Equal(evictions, g.evictions)
	g.evictions = evictions
	return decideAgain
}

// evictionGracePeriod returns the grace period of a Pod that is terminating because it was evicted, and 0 for any other. A rollout or an
// uninstallation deletes Pods without evicting them.
func evictionGracePeriod(pod *corev1.Pod) time.Duration {
	evicted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue && c.Reason == evictedByAPI
	})
	if !evicted || podinfo.Finished(pod) {
		return 0
	}
	// An eviction may override the grace period. Only a shorter one counts, because a longer one does not delay the guard's exit.
	return min(GracePeriod(pod), time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, 0))*time.Second)
}

// AddTo returns the survey with a stop added for each recently evicted guard whose node is cordoned.
func (g *Guards) AddTo(survey Survey, plane ControlPlane, now time.Time) Survey {
	survey.plane = plane
	for _, e := range g.evictions {
		if node, _ := plane.Nodes.Get(e.node); node.Cordoned && !e.forgotten(now) {
			survey.stopping = append(slices.Clip(survey.stopping), e.stop)
		}
	}
	return survey
}

// NextDecisionAt returns when to evaluate the lease again, or zero. A guard's eviction needs this polling: a hand-off may be waiting for
// the holder's next renewal, which triggers no evaluation. A kube-apiserver's shutdown needs no polling, because its probes trigger evaluations.
func (s Survey) NextDecisionAt(now time.Time) time.Time {
	if slices.ContainsFunc(s.stopping, func(stop stop) bool { return stop.byGuard }) {
		return now.Add(AskPeriod)
	}
	return time.Time{}
}
