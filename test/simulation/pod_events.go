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
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// podChange is given a Pod, the status of the candidate's container in it, and the node's time.
type podChange func(*corev1.Pod, *corev1.ContainerStatus, time.Time)

// change edits the Pod, whatever its processes do.
func (k *kubelet) change(f podChange) {
	k.pod.Edit(func(p *corev1.Pod) { f(p, &p.Status.ContainerStatuses[0], k.c.clock()) })
}

func containerExited(_ *corev1.Pod, s *corev1.ContainerStatus, now time.Time) {
	model.MarkExited(s, model.Failed, now)
}

// runtimeUnreachable is what CRI-O makes up for a live container whenever it cannot ask its runtime.
func runtimeUnreachable(_ *corev1.Pod, s *corev1.ContainerStatus, now time.Time) {
	model.MarkExited(s, model.Exit{Code: 255, Reason: "Error"}, now)
}

// runtimeReachable takes that report back.
func runtimeReachable(_ *corev1.Pod, s *corev1.ContainerStatus, _ time.Time) {
	if exit := s.State.Terminated; exit != nil {
		s.State, s.Ready = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: exit.StartedAt}}, true
	}
}

// podEvents are what can be said of a Pod whose work goes on.
var podEvents = map[string]podChange{
	"exited":              containerExited,
	"restarted":           model.MarkStarted,
	"failed":              func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) { p.Status.Phase = corev1.PodFailed },
	"node-not-ready":      func(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) { model.MarkNodeNotReady(p, now) },
	"runtime-unreachable": runtimeUnreachable,
	"runtime-reachable":   runtimeReachable,
	// The runtime has lost track of an earlier container, which may still run.
	"has-lost-container": func(_ *corev1.Pod, s *corev1.ContainerStatus, _ time.Time) {
		s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "Unknown", ExitCode: 255, ContainerID: "model://lost"}
	},
	"status-unknown": func(_ *corev1.Pod, s *corev1.ContainerStatus, _ time.Time) {
		s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown", ExitCode: 137}}
	},
	"unready": func(p *corev1.Pod, s *corev1.ContainerStatus, now time.Time) {
		s.Ready = false
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.ContainersReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(now)}}
	},
	"ready": func(p *corev1.Pod, s *corev1.ContainerStatus, _ time.Time) {
		s.Ready = true
		p.Status.Conditions = nil
	},
	"is-sidecar": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
		p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "program"})
	},
	// The neighbour is a container that holds another lease, for which the Pod's annotation names it.
	"has-neighbour": func(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.ContainerAnnotation, "neighbour")
		addNeighbour(p, nil, now)
	},
	"has-sidecar": addNeighbour,
	"has-proxy": func(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) {
		addNeighbour(p, nil, now)
		p.Spec.Containers[1].Image = "envoy"
	},
	"neighbour-exited": func(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) {
		containerExited(p, &p.Status.ContainerStatuses[1], now)
	},
	"neighbour-restarted": func(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) {
		model.MarkStarted(p, &p.Status.ContainerStatuses[1], now)
	},
	"shares-processes": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
		p.Spec.ShareProcessNamespace = new(true)
	},
	"has-host-pid": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) { p.Spec.HostPID = true },
	"is-one-off": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
		p.Spec.RestartPolicy = corev1.RestartPolicyNever
	},
	"must-not-be-disrupted": func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
		metav1.SetMetaDataAnnotation(&p.ObjectMeta, "karpenter.sh/do-not-disrupt", "true")
	},
}

func addNeighbour(p *corev1.Pod, _ *corev1.ContainerStatus, now time.Time) {
	p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "neighbour"})
	p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, corev1.ContainerStatus{Name: "neighbour"})
	model.MarkStarted(p, &p.Status.ContainerStatuses[1], now)
}

// longLag is longer than an election takes, and rebootTime is how long a node is down in a scenario.
const longLag, rebootTime = 40 * time.Second, 5 * time.Second

func (k *kubelet) befall(event string) error {
	switch event {
	case "kubelet-stops", "kubelet-starts":
		k.stopped = event == "kubelet-stops"
	case "kubelet-lags":
		k.lag = longLag
	case "terminated":
		k.terminate()
	case "deleted":
		k.pod.Delete(k.c.clock())
	case "force-deleted":
		k.pod.ForceDelete()
	case "reboots":
		k.reboot(model.Containerd, rebootTime)
	case "reboots-with-cri-o":
		k.reboot(model.CRIO, rebootTime)
	default:
		if podEvents[event] == nil {
			return fmt.Errorf("unknown event %q", event)
		}
		k.change(podEvents[event])
	}
	return nil
}
