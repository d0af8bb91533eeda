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

package e2e

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// The demo and the benchmarks rest on this: a crash is reported, and the end of a replaced static Pod is not.
func TestRunningPodReportsAsAKubelet(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.Shared(t, framework.GateOff))
	ctx, cancel := context.WithTimeout(a.ctx, 2*time.Minute)
	defer cancel()
	changes, err := a.cluster.Clientset().CoreV1().Pods(a.ns).Watch(ctx, metav1.ListOptions{ResourceVersion: framework.AnyVersion})
	a.must(err)
	defer changes.Stop()
	// next returns the next version of the Pod in which its container has a status.
	next := func() (watch.EventType, *corev1.Pod, corev1.ContainerStatus) {
		for e := range changes.ResultChan() {
			if pod, ok := e.Object.(*corev1.Pod); ok && len(pod.Status.ContainerStatuses) > 0 {
				return e.Type, pod, pod.Status.ContainerStatuses[0]
			}
		}
		t.Fatal("the Pod's reports have ended")
		return "", nil, corev1.ContainerStatus{}
	}
	awaitRunning := func() (pod *corev1.Pod) {
		for s := (corev1.ContainerStatus{}); s.State.Running == nil; {
			_, pod, s = next()
		}
		return pod
	}
	manifest := func(version string) framework.Manifest {
		return framework.Manifest{
			Pod: framework.NewStaticPod(a.ns, "l", "n1", version),
			Start: func(ctx context.Context, _ *corev1.Pod) (*framework.Process, error) {
				c, err := a.node.StartCandidate(ctx, framework.CandidateOptions{Namespace: a.ns, Lease: "l", Name: "static", Plain: true})
				if err != nil {
					return nil, err
				}
				return c.Process, nil
			},
		}
	}
	running, err := a.node.RunPod(ctx, manifest("1.0.0"))
	a.must(err)
	defer func() { a.must(running.Abandon()); a.must(running.Process().Kill(ctx)) }()
	awaitRunning()

	a.must(running.Process().Kill(ctx))
	if _, pod, s := next(); s.State.Terminated == nil || s.State.Terminated.ExitCode != kubelet.Killed.Code || containersReady(pod) {
		t.Errorf("after a kill, the status is %+v", pod.Status)
	}
	old := awaitRunning()
	if !containersReady(old) {
		t.Errorf("after the restart, the status is %+v", old.Status)
	}

	began := time.Now()
	a.must(running.Replace(ctx, manifest("1.1.0")))
	if took := time.Since(began); took < kubelet.MinReplaceAfter || !running.Process().Running() {
		t.Errorf("the replacement took %s, and its process runs: %t", took, running.Process().Running())
	}
	for kind := watch.Modified; kind != watch.Deleted; {
		var s corev1.ContainerStatus
		if kind, _, s = next(); s.State.Running == nil {
			t.Fatalf("the replaced container is reported as %+v", s.State)
		}
	}
	if pod := awaitRunning(); pod.UID == old.UID || pod.Spec.Containers[0].Image != "app:1.1.0" {
		t.Errorf("the next mirror Pod is %s with %s, and the old one was %s", pod.UID, pod.Spec.Containers[0].Image, old.UID)
	}
}

func containersReady(pod *corev1.Pod) bool {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.ContainersReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}
