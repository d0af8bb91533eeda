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

package simulation

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
)

const (
	// guardGracePeriod is that of config/guard.
	guardGracePeriod = 20 * time.Second
	// guardTermination is how long after its deletion a guard Pod is gone: its sleep, and the kubelet's report.
	guardTermination = 16 * time.Second
)

// followGuards lets the first lease follow the evictions of guard Pods, as the control plane's do. Call it before a coordinator starts.
func (o *Options) followGuards() {
	o.Settings.DrainOnEviction = []types.NamespacedName{{Namespace: namespace, Name: leaseName}}
}

// evictGuard is what a drain does to the node's guard Pod. It does not cordon the node.
func (w *World) evictGuard(node string) {
	w.terminateGuard(node, corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "EvictionByEvictionAPI"})
}

func (w *World) terminateGuard(node string, conditions ...corev1.PodCondition) {
	// Coordinators are shown a Node that is not cordoned only if it has a kube-apiserver.
	w.serverOn(node)
	seconds := int64(guardGracePeriod.Seconds())
	pod := &corev1.Pod{
		Namespace: announced.GuardNamespace, UID: types.UID(fmt.Sprint(node, "-", w.now)), DeletionGracePeriodSeconds: &seconds,
		Spec:   corev1.PodSpec{NodeName: node, TerminationGracePeriodSeconds: &seconds},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: conditions},
	}
	w.terminatingGuards = append(w.terminatingGuards, pod)
	w.after(guardTermination, func() {
		w.terminatingGuards = slices.DeleteFunc(w.terminatingGuards, func(other *corev1.Pod) bool { return other == pod })
	})
}

func (w *World) befallGuard(node, event string) error {
	switch event {
	case "evicted":
		w.evictGuard(node)
	case "deleted":
		w.terminateGuard(node)
	default:
		return fmt.Errorf("unknown event %q", event)
	}
	return nil
}

// watchGuards is the watch of guard Pods in internal/controller/pods. The guards that just run are left out, since they change nothing.
func (c *Coordinator) watchGuards(shown []*corev1.Pod) {
	if guards := c.w.terminatingGuards; c.connected() && !c.w.server.away() && !slices.Equal(shown, guards) {
		shown = slices.Clone(guards)
		c.ledger.SeeGuards(shown, &c.w.Settings, c.clock())
		c.advance()
	}
	c.after(c.w.between(100*time.Millisecond, podLag), func() { c.watchGuards(shown) })
}
