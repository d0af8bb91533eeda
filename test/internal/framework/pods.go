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

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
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
		Namespace: namespace, Name: name, Labels: map[string]string{"component": "l"},
		Spec: corev1.PodSpec{
			NodeName: "node-" + name, TerminationGracePeriodSeconds: new(int64(0)), Containers: []corev1.Container{{Name: "main", Image: "app:" + version}},
		},
	}
}

// AssignToDeployment makes the Pod one of a Deployment's revision. A Pod without such an owner may be recreated under its name, so its
// failover is slower.
func AssignToDeployment(pod *corev1.Pod, deployment, hash string) {
	replicaSet := deployment + "-" + hash
	pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = hash
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: replicaSet, UID: types.UID(replicaSet), Controller: new(true)}}
}

// NewStaticPod returns the mirror Pod of a component on a node, as kubeadm has it.
func NewStaticPod(namespace, component, node, version string) *corev1.Pod {
	pod := NewPod(namespace, component+"-"+node, version)
	pod.Labels = map[string]string{"component": component, "tier": "control-plane"}
	pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: version}
	pod.Spec.NodeName, pod.Spec.HostNetwork = node, true
	return pod
}

// Report tells the model of the Pod's kubelet what has happened, writes its report at once, and updates pod. It creates a Pod that has no
// UID. It is for tests that run the processes and choose the moments themselves; Node.RunPod does both as a kubelet does.
func (c *Cluster) Report(ctx context.Context, pod *corev1.Pod, happen func(model *kubelet.Pod, now time.Time)) error {
	r, err := c.reportOf(ctx, pod)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stored, err = r.api.Get(ctx, pod.Name, metav1.GetOptions{}); err != nil {
		return err
	}
	if r.stored.DeletionTimestamp != nil {
		r.model.Delete(time.Now())
	}
	happen(r.model, time.Now())
	if err := r.relist(ctx); err != nil {
		return err
	}
	if r.stored != nil {
		r.stored.DeepCopyInto(pod)
	}
	return nil
}

func (c *Cluster) reportOf(ctx context.Context, pod *corev1.Pod) (*podReport, error) {
	if pod.UID == "" {
		account := &corev1.ServiceAccount{Namespace: pod.Namespace, Name: "default"}
		if err := cmp.Or(client.IgnoreAlreadyExists(c.Client().Create(ctx, account)), c.Client().Create(ctx, pod)); err != nil {
			return nil, err
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reports[pod.UID] == nil {
		r := c.Nodes[0].newPodReport(pod)
		r.written = &corev1.Pod{ObjectMeta: r.model.Known().ObjectMeta}
		c.reports[pod.UID] = r
	}
	return c.reports[pod.UID], nil
}

// ReportStarted reports the start of those of the Pod's containers that do not run, without a back-off.
func (c *Cluster) ReportStarted(ctx context.Context, pod *corev1.Pod) error {
	return c.Report(ctx, pod, func(model *kubelet.Pod, now time.Time) {
		for _, container := range pod.Spec.Containers {
			if _, due := model.StartsAt(container.Name); due {
				model.Start(container.Name, now)
			}
		}
	})
}

// ReportExited reports that the Pod's first container was killed. If the Pod is being deleted, that ends it.
func (c *Cluster) ReportExited(ctx context.Context, pod *corev1.Pod) error {
	return c.Report(ctx, pod, func(model *kubelet.Pod, now time.Time) { model.Exit(pod.Spec.Containers[0].Name, kubelet.Killed, now) })
}

// BuildManager builds test/programs/manager, a controller with plain election.
func BuildManager(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/manager", false)
}

// StartManager runs test/programs/manager under a host name. It competes for the lease "l".
func (n *Node) StartManager(ctx context.Context, namespace, host string, retry time.Duration) (*Candidate, error) {
	binary, err := BuildManager(ctx)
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
