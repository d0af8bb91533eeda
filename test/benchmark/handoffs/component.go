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
	"sync"
	"time"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade/tools"
)

// component is a tools.Cluster of client-go processes that elect as kube-controller-manager does: with the default timings, and without
// releasing the lease. After the first error, its steps do nothing.
type component struct {
	*site
	*replay
	ctx             context.Context
	name, namespace string
	err             error
	// due is the time that the steps have reached, so that slow requests do not add up.
	due      time.Duration
	replicas map[string]*replica

	// mu guards what the kubelets add to.
	mu       sync.Mutex
	started  []*framework.Candidate
	versions map[string]string
}

// replica is a static Pod. Its proxy stands for the kube-apiserver of its node.
type replica struct {
	proxy *framework.Proxy
	pod   *framework.RunningPod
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
		c.do(func() error { return leads(c.ctx, c.first()) })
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

func (c *component) node(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: c.name + "-" + name}}
}

func (c *component) Now() time.Duration { return framework.Monotonic() }

func (c *component) Wait(d time.Duration) {
	c.due += d
	c.do(func() error { return framework.Pause(c.ctx, c.due-c.Now()) })
}

func (c *component) Cordon(node string, cordoned bool) {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, cordoned))
	c.do(func() error { return c.cluster.Client().Patch(c.ctx, c.node(node), patch) })
}

func (c *component) Connect(node string, connected bool) {
	c.do(func() error {
		r := c.replicas[node]
		if connected {
			r.proxy.Restore()
		} else {
			r.proxy.Cut()
		}
		return nil
	})
}

// Replace returns when the new container has started.
func (c *component) Replace(node, version string) {
	if r := c.replicas[node]; r != nil {
		c.do(func() error { return r.pod.Replace(c.ctx, c.manifest(r.proxy, node, version)) })
		c.due = c.Now()
		return
	}
	r := &replica{}
	c.create(c.node(node))
	c.do(func() (err error) { r.proxy, err = framework.StartProxy(c.cluster.Nodes[0], nil); return err })
	c.do(func() (err error) {
		r.pod, err = r.proxy.Node().RunPod(c.ctx, c.manifest(r.proxy, node, version))
		return err
	})
	if c.err == nil {
		c.replicas[node] = r
	}
}

func (c *component) Remove(node string) {
	c.do(func() error {
		r := c.replicas[node]
		delete(c.replicas, node)
		defer r.proxy.Close()
		return cmp.Or(r.pod.Abandon(), r.pod.Process().Kill(c.ctx), c.cluster.Client().Delete(c.ctx, c.pod(node, "")), c.cluster.Client().Delete(c.ctx, c.node(node)))
	})
}

func (c *component) first() *framework.Candidate {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.started[0]
}

func (c *component) Terms() (terms []tools.Span) {
	c.mu.Lock()
	defer c.mu.Unlock()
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

func (c *component) pod(node, version string) *corev1.Pod {
	pod := framework.NewStaticPod(c.namespace, "l", c.node(node).Name, "v"+version+c.tool.TagSuffix)
	pod.Labels = c.labels()
	return pod
}

func (c *component) manifest(proxy *framework.Proxy, node, version string) framework.Manifest {
	return framework.Manifest{Pod: c.pod(node, version), Start: func(ctx context.Context, _ *corev1.Pod) (*framework.Process, error) {
		identity := c.node(node).Name + "_" + uuid.NewString()
		candidate, err := proxy.Node().StartCandidate(ctx, framework.CandidateOptions{
			Namespace: c.namespace, Lease: "l", Name: identity, BinaryVersion: version, EmulationVersion: version, Plain: !c.election.gates,
		})
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.started, c.versions[identity] = append(c.started, candidate), version
		return candidate.Process, nil
	}}
}
