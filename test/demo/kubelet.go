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

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/test/framework"
)

// relistPeriod is how often a kubelet asks the runtime for its containers.
const relistPeriod = time.Second

// imitateKubelet reports the processes of a node as containers of Pods, to that node's kube-apiserver, until ctx ends.
func imitateKubelet(ctx context.Context, node *framework.Node, recorder *framework.Recorder) {
	api := node.Clientset().CoreV1()
	every(ctx, relistPeriod, func() {
		for _, containers := range containersOn(node.Name, recorder.Timeline()) {
			// An upgrade takes the kube-apiserver away. The next round makes up for what fails.
			_ = report(ctx, api, containers)
		}
	})
}

// container is one run of a process.
type container struct {
	pod     *corev1.Pod
	process framework.ProcessInfo
	// finished is zero while it runs.
	started, finished metav1.Time
}

// containersOn returns the containers that have run on a node, in order, by the name of their Pod.
func containersOn(node string, t framework.Timeline) map[string][]container {
	all := map[string][]container{}
	for _, e := range t.Events {
		if e.Process.Node != node || e.Kind != framework.ProcessStarted && e.Kind != framework.ProcessExited {
			continue
		}
		pod := podOf(e.Process)
		if pod == nil {
			continue
		}
		stamp := metav1.NewTime(e.Time).Rfc3339Copy()
		if e.Kind == framework.ProcessStarted {
			all[pod.Name] = append(all[pod.Name], container{pod: pod, process: e.Process, started: stamp})
		} else if i := slices.IndexFunc(all[pod.Name], func(c container) bool { return c.process == e.Process }); i >= 0 {
			all[pod.Name][i].finished = stamp
		}
	}
	return all
}

// podOf returns the Pod of a coordinated component, as kubeadm has it, or that of a controller's replica. Other processes have none.
func podOf(p framework.ProcessInfo) *corev1.Pod {
	var pod *corev1.Pod
	switch namespace, lease, _ := strings.Cut(p.Lease, "/"); {
	case lease == string(p.Kind):
		pod = framework.NewPod(namespace, lease+"-"+p.Node, "v"+p.Emulation+".0")
		pod.Labels = map[string]string{"component": lease, "tier": "control-plane"}
		pod.Annotations, pod.Spec.HostNetwork = map[string]string{corev1.MirrorPodAnnotationKey: p.Emulation}, true
	case p.Kind == framework.CandidateKind:
		pod = framework.NewPod(namespace, lease+"-"+p.Node, controllerVersion)
		pod.Labels = map[string]string{"app": lease}
	default:
		return nil
	}
	pod.Spec.NodeName = p.Node
	return pod
}

func image(pod *corev1.Pod) string { return pod.Spec.Containers[0].Image }

// report brings a Pod up to date. If its image has changed, the old Pod ends and is replaced.
func report(ctx context.Context, api corev1client.PodsGetter, containers []container) error {
	want := containers[len(containers)-1].pod
	pods := api.Pods(want.Namespace)
	pod, err := pods.Get(ctx, want.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		pod, err = pods.Create(ctx, want, metav1.CreateOptions{})
	}
	if err != nil {
		return err
	}
	phase, replaced := corev1.PodRunning, image(pod) != image(want)
	if replaced {
		phase = corev1.PodSucceeded
	}
	if statuses := statusOf(image(pod), containers); pod.Status.Phase != phase || !equality.Semantic.DeepEqual(pod.Status.ContainerStatuses, statuses) {
		pod.Status.Phase, pod.Status.ContainerStatuses = phase, statuses
		if _, err := pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	if !replaced {
		return nil
	}
	if err := pods.Delete(ctx, pod.Name, metav1.DeleteOptions{}); err != nil {
		return err
	}
	return report(ctx, api, containers)
}

// statusOf returns the status of the latest Pod that had that image.
func statusOf(of string, containers []container) []corev1.ContainerStatus {
	var status corev1.ContainerStatus
	for i, c := range containers {
		if image(c.pod) != of {
			continue
		}
		if i > 0 && image(containers[i-1].pod) == of {
			status.LastTerminationState = status.State
			status.RestartCount++
		} else {
			status = corev1.ContainerStatus{Name: c.pod.Spec.Containers[0].Name, Image: of}
		}
		status.ContainerID = fmt.Sprint("demo://", c.process.PID)
		status.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: c.started}}
		if !c.finished.IsZero() {
			status.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				ExitCode: 1, Reason: "Error", ContainerID: status.ContainerID, StartedAt: c.started, FinishedAt: c.finished,
			}}
		}
	}
	return []corev1.ContainerStatus{status}
}
