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

package handoffs

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade/tools"
)

// component is a tools.Cluster of client-go processes that elect as kube-controller-manager does: with the default timings, and without
// releasing the lease. It imitates their kubelets. After the first error, its steps do nothing.
type component struct {
	*site
	*replay
	ctx             context.Context
	name, namespace string
	err             error
	// due is the time that the steps have reached, so that slow requests do not add up.
	due      time.Duration
	replicas map[string]*replica
	started  []*framework.Candidate
	versions map[string]string
}

// replica is a static Pod. Its proxy stands for the kube-apiserver of its node.
type replica struct {
	node, version string
	proxy         *framework.Proxy
	pod           *corev1.Pod
	process       *framework.Candidate
	// reported is the status that the API server has.
	status, reported corev1.ContainerStatus
	cutOff           bool
}

func (c *component) do(step func() error) {
	if c.err == nil {
		c.err = step()
	}
}

// setUp starts the replicas, the leader first, and returns at that time.
func (c *component) setUp(until time.Duration) {
	c.versions, c.due = map[string]string{}, framework.Monotonic()
	c.Wait(rand.N(20 * time.Second))
	c.do(func() (err error) { c.namespace, err = c.cluster.CreateNamespace(c.ctx, "tools"); return err })
	if c.election.strategy != "" {
		c.do(func() error {
			return createPolicy(c.ctx, c.cluster, c.namespace, string(c.election.strategy), c.labels())
		})
	}
	for _, node := range tools.Nodes {
		c.Replace(node, c.change.From)
		c.do(func() error { return leads(c.ctx, c.started[0]) })
	}
	c.Wait(until - c.due)
}

func (c *component) tearDown() {
	for node := range c.replicas {
		c.Remove(node)
	}
}

func (c *component) labels() map[string]string { return map[string]string{c.tool.Label: "l"} }

func (c *component) create(object client.Object) {
	c.do(func() error { return c.cluster.Client().Create(c.ctx, object) })
}

func (c *component) delete(object client.Object) {
	c.do(func() error { return c.cluster.Client().Delete(c.ctx, object) })
}

func (c *component) node(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: c.name + "-" + name}}
}

func (c *component) Now() time.Duration { return framework.Monotonic() }

// Wait lets the kubelets restart what has exited, and report that if they can.
func (c *component) Wait(d time.Duration) {
	for c.due += d; c.err == nil && c.Now() < c.due; {
		c.do(func() error { return framework.Pause(c.ctx, min(relistPeriod, c.due-c.Now())) })
		for _, r := range c.replicas {
			if c.err == nil && !r.process.Running() {
				r.exited()
				c.run(r)
			}
			c.report(r)
		}
	}
}

func (c *component) Cordon(node string, cordoned bool) {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, cordoned))
	c.do(func() error { return c.cluster.Client().Patch(c.ctx, c.node(node), patch) })
}

func (c *component) Connect(node string, connected bool) {
	c.do(func() error {
		r := c.replicas[node]
		if r.cutOff = !connected; connected {
			r.proxy.Restore()
		} else {
			r.proxy.Cut()
		}
		return nil
	})
}

// Replace replaces the mirror Pod before it starts the process, as a kubelet does.
func (c *component) Replace(node, version string) {
	r := c.replicas[node]
	if r == nil {
		r = &replica{node: c.node(node).Name}
		c.create(c.node(node))
		c.do(func() (err error) { r.proxy, err = framework.StartProxy(c.cluster.Nodes[0], nil); return err })
	} else if c.do(func() error { return r.process.Stop(c.ctx) }); c.err == nil {
		r.exited()
		c.report(r)
		c.delete(r.pod)
	}
	r.version, r.status = version, corev1.ContainerStatus{Name: "main"}
	r.pod = framework.NewPod(c.namespace, "l-"+r.node, "v"+version+c.tool.TagSuffix)
	r.pod.Labels, r.pod.Annotations = c.labels(), map[string]string{corev1.MirrorPodAnnotationKey: version}
	r.pod.Spec.NodeName, r.pod.Spec.HostNetwork = r.node, true
	c.create(r.pod)
	if c.run(r); c.err == nil {
		c.replicas[node] = r
	}
}

func (c *component) Remove(node string) {
	c.do(func() error {
		r := c.replicas[node]
		delete(c.replicas, node)
		defer r.proxy.Close()
		return cmp.Or(r.process.Kill(c.ctx), c.cluster.Client().Delete(c.ctx, r.pod), c.cluster.Client().Delete(c.ctx, c.node(node)))
	})
}

func (c *component) Terms() (terms []tools.Span) {
	c.do(func() error {
		work, err := framework.Work(c.started...)
		once := map[string]int{}
		for identity := range c.versions {
			once[identity] = 1
		}
		for _, w := range unstalled(work, once) {
			terms = append(terms, tools.Span{Version: c.versions[w.Identity], Start: w.Start, End: w.End})
		}
		return err
	})
	return terms
}

// run starts the replica's next container.
func (c *component) run(r *replica) {
	c.do(func() (err error) {
		identity := r.node + "_" + uuid.NewString()
		r.status.ContainerID, r.status.State = "test://"+identity, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}}
		r.process, err = r.proxy.Node().StartCandidate(c.ctx, framework.CandidateOptions{
			Namespace: c.namespace, Lease: "l", Name: identity, BinaryVersion: r.version, EmulationVersion: r.version, Plain: !c.election.gates,
		})
		c.started, c.versions[identity] = append(c.started, r.process), r.version
		return err
	})
}

// exited records the end of the replica's container, as its last state.
func (r *replica) exited() {
	s := &r.status
	s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		ExitCode: 1, Reason: "Error", ContainerID: s.ContainerID, StartedAt: s.State.Running.StartedAt, FinishedAt: metav1.Now(),
	}
	s.RestartCount++
	s.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
}

func (c *component) report(r *replica) {
	if r.cutOff || equality.Semantic.DeepEqual(r.status, r.reported) {
		return
	}
	c.do(func() error {
		before := r.pod.DeepCopy()
		r.pod.Status.Phase, r.pod.Status.ContainerStatuses, r.reported = corev1.PodRunning, []corev1.ContainerStatus{*r.status.DeepCopy()}, r.status
		return c.cluster.Client().Status().Patch(c.ctx, r.pod, client.MergeFrom(before))
	})
}
