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

package kubelet

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Each string has one character for each second since the container's start.
func TestProbes(t *testing.T) {
	everyTwo := &corev1.Probe{PeriodSeconds: 2, FailureThreshold: 2}
	for _, c := range []struct {
		name      string
		container corev1.Container
		newPod    func(*corev1.Pod) *Pod
		// happens: the container would pass (+) or fail (-) a probe, is restarted and would fail (r), or is deleted and would fail (d).
		happens string
		// want: the Pod is ready (R) or not (.), or its container is to be killed (K).
		want string
	}{
		{"without probes, a running container is ready", corev1.Container{}, NewProbed, "---", "RRR"},
		{"New ignores probes", corev1.Container{ReadinessProbe: everyTwo, LivenessProbe: everyTwo}, New, "-----", "RRRRR"},
		{"readiness begins with a success, and ends at the threshold", corev1.Container{ReadinessProbe: everyTwo}, NewProbed, "-++-----++", "..RRRR..RR"},
		{"a success ends a streak of failures", corev1.Container{ReadinessProbe: everyTwo}, NewProbed, "++--++--+", "RRRRRRRRR"},
		{"the first tick after the delay counts", corev1.Container{ReadinessProbe: &corev1.Probe{InitialDelaySeconds: 2, PeriodSeconds: 3}}, NewProbed, "++++", "...R"},
		{"readiness may need several successes", corev1.Container{ReadinessProbe: &corev1.Probe{PeriodSeconds: 1, SuccessThreshold: 2}}, NewProbed, "+-++", "...R"},
		{"a restarted container is probed at once", corev1.Container{ReadinessProbe: &corev1.Probe{PeriodSeconds: 3}}, NewProbed, "+r+++", "R...R"},
		{"liveness kills at the threshold, and spares the next container", corev1.Container{LivenessProbe: everyTwo}, NewProbed, "---+r+", "RRKKRR"},
		{"a deleted Pod has no liveness probe", corev1.Container{LivenessProbe: everyTwo}, NewProbed, "-d---", "RRRRR"},
		{"a startup probe kills at the threshold", corev1.Container{StartupProbe: everyTwo}, NewProbed, "---", "..K"},
		{
			"a startup probe holds the others back, and then ends",
			corev1.Container{StartupProbe: &corev1.Probe{PeriodSeconds: 1, FailureThreshold: 9}, LivenessProbe: everyTwo}, NewProbed, "-----+---", ".....RRRK",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.container.Name = "main"
			p := c.newPod(&corev1.Pod{UID: "u", Spec: corev1.PodSpec{Containers: []corev1.Container{c.container}}})
			now := time.Unix(1000, 0)
			p.Start("main", now)
			got := ""
			for _, event := range c.happens {
				switch event {
				case 'r':
					p.Exit("main", Killed, now)
					p.Start("main", now)
				case 'd':
					p.Delete(now)
				}
				for _, probe := range p.BeginProbes(now) {
					p.Probed(probe, event == '+', now)
				}
				switch reported := p.Relist(true, now); {
				case p.Unhealthy("main"):
					got += "K"
				case hasCondition(reported, corev1.PodReady, corev1.ConditionTrue, ""):
					got += "R"
				default:
					got += "."
				}
				now = now.Add(time.Second)
			}
			if got != c.want {
				t.Errorf("after %s, the Pod was %s, want %s", c.happens, got, c.want)
			}
		})
	}
}
