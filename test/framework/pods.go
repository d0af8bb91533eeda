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

package framework

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// PodSelector selects the Pods of NewPod.
const PodSelector = "component=l"

// InstallPods applies the permissions and the policy of config/pods.
func (c *Cluster) InstallPods(ctx context.Context) error {
	root, err := RepositoryRoot()
	if err != nil {
		return err
	}
	for _, name := range []string{"rbac.yaml", "policy.yaml"} {
		content, err := os.ReadFile(filepath.Join(root, "config/pods", name))
		if err != nil {
			return err
		}
		objects, err := ReadObjects(bytes.NewReader(content))
		if err != nil {
			return err
		}
		if err := c.Apply(ctx, objects...); err != nil {
			return err
		}
	}
	return nil
}

// NewPod returns a Pod of that version, on a node of its own.
func NewPod(namespace, name, version string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{"component": "l"}},
		Spec: corev1.PodSpec{
			NodeName: "node-" + name, TerminationGracePeriodSeconds: new(int64(0)), Containers: []corev1.Container{{Name: "main", Image: "app:" + version}},
		},
	}
}

// ReportStarted creates the Pod unless it exists, and reports a new container as a kubelet would. These clusters have none.
func (c *Cluster) ReportStarted(ctx context.Context, pod *corev1.Pod) error {
	if pod.UID == "" {
		account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: "default"}}
		if err := cmp.Or(client.IgnoreAlreadyExists(c.Client().Create(ctx, account)), c.Client().Create(ctx, pod)); err != nil {
			return err
		}
	}
	return c.report(ctx, pod, func() {
		pod.Status.Phase = corev1.PodRunning
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: pod.Spec.Containers[0].Name, ContainerID: "test://" + pod.ResourceVersion,
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
		}}
	})
}

// ReportExited reports that the Pod's container was killed.
func (c *Cluster) ReportExited(ctx context.Context, pod *corev1.Pod) error {
	return c.report(ctx, pod, func() {
		s := &pod.Status.ContainerStatuses[0]
		s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			ExitCode: 137, Reason: "Error", ContainerID: s.ContainerID, StartedAt: s.State.Running.StartedAt, FinishedAt: metav1.Now(),
		}}
	})
}

func (c *Cluster) report(ctx context.Context, pod *corev1.Pod, change func()) error {
	before := pod.DeepCopy()
	change()
	return c.Client().Status().Patch(ctx, pod, client.MergeFrom(before))
}

// StartManager runs test/programs/manager under a host name. It competes for the lease "l".
func (n *Node) StartManager(ctx context.Context, namespace, host string, retry time.Duration) (*Candidate, error) {
	binary, err := build(ctx, "test/programs/manager", false)
	if err != nil {
		return nil, err
	}
	kubeconfig, err := n.Kubeconfig(AdminUser)
	if err != nil {
		return nil, err
	}
	c := &Candidate{Process: n.cluster.newProcess(ProcessInfo{Name: host, Kind: CandidateKind, Node: n.Name}, binary), Identity: host}
	c.WorkLog = filepath.Join(n.cluster.dir, namespace+"-"+host+".work")
	c.host, c.args = host, []string{"--kubeconfig=" + kubeconfig, "--namespace=" + namespace, "--work-log=" + c.WorkLog, fmt.Sprint("--retry-period=", retry)}
	return c, c.Start()
}
