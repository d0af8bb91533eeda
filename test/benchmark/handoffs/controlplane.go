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
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/kubelet"
	"github.com/lease-coordinator/coordinator/test/upgrade/tools"
)

// controlPlane is a tools.ControlPlane with many components, which share its nodes and so undergo the same steps. Its first error ends
// its context, and then its steps do nothing.
type controlPlane struct {
	cluster    *framework.Cluster
	ctx        context.Context
	fail       context.CancelCauseFunc
	name       string
	tool       tools.Tool
	components []*component
	machines   map[string]*machine
	// due is the time that the steps have reached, so that slow requests do not add up.
	due time.Duration
}

// machine is a node, with a static Pod for each component. Its proxy stands for its kube-apiserver.
type machine struct {
	proxy    *framework.Proxy
	pods     map[*component]*framework.LightPod
	kubelets errgroup.Group
	powerOff context.CancelFunc
}

// spread is the time over which the Pods of a new machine start, so that their electors' periods are unrelated.
const spread = 2 * retryPeriod

func (p *controlPlane) do(step func() error) {
	if p.ctx.Err() != nil {
		return
	}
	if err := step(); err != nil {
		p.fail(fmt.Errorf("%s: %w", p.tool.Name, err))
	}
}

// setUp starts the replicas, the leaders first.
func (p *controlPlane) setUp(version string) {
	for _, c := range p.components {
		prefix := "tools"
		if c.election.gates {
			prefix = gatesPrefix
		}
		p.do(func() (err error) { c.namespace, err = p.cluster.CreateNamespace(p.ctx, prefix); return err })
		// With gates, the policy only names the Pods. The coordinator finds them by itself only for the two leases in kube-system.
		if c.election.hasPolicy() {
			p.do(func() error {
				return createPolicy(p.ctx, p.cluster, c.namespace, string(c.election.strategy), p.labels())
			})
		}
	}
	for _, node := range tools.Nodes {
		p.Replace(node, version)
		p.do(func() error {
			ctx, cancel := context.WithTimeout(p.ctx, patience)
			defer cancel()
			return waitFor(ctx, "the first leaders", func() bool {
				return !slices.ContainsFunc(p.components, func(c *component) bool { return len(c.termsUntilNow()) == 0 })
			})
		})
		// Control-plane nodes join one after another, so no replica is older than one of an earlier node.
		p.do(func() error { return framework.Pause(p.ctx, 2*spread) })
	}
}

func (p *controlPlane) tearDown() {
	for node := range p.machines {
		p.powerOff(node)
	}
}

func (p *controlPlane) Now() time.Duration { return framework.Monotonic() }

func (p *controlPlane) Wait(d time.Duration) {
	p.due += d
	p.do(func() error { return framework.Pause(p.ctx, p.due-p.Now()) })
}

func (p *controlPlane) Cordon(node string, cordoned bool) {
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, cordoned))
	p.do(func() error { return p.cluster.Client().Patch(p.ctx, p.node(node), patch) })
}

func (p *controlPlane) Connect(node string, connected bool) {
	switch {
	case p.ctx.Err() != nil:
	case connected:
		p.machines[node].proxy.Restore()
	default:
		p.machines[node].proxy.Cut()
	}
}

// Replace waits for the slowest kubelet, as a tool waits for the new mirror Pod.
func (p *controlPlane) Replace(node, version string) {
	m := p.machines[node]
	if m == nil {
		p.do(func() error { return p.boot(node, version) })
		return
	}
	for c, pod := range m.pods {
		pod.Replace(p.manifest(c, m, node, version))
	}
	p.Wait(kubelet.MaxReplaceAfter)
}

func (p *controlPlane) boot(node, version string) error {
	if err := p.cluster.Client().Create(p.ctx, p.node(node)); err != nil {
		return err
	}
	proxy, err := framework.StartProxy(p.cluster.Nodes[0], nil)
	if err != nil {
		return err
	}
	powered, powerOff := context.WithCancel(p.ctx)
	m := &machine{proxy: proxy, pods: map[*component]*framework.LightPod{}, powerOff: powerOff}
	p.machines[node] = m
	for _, c := range p.components {
		pod := proxy.Node().NewLightPod(p.manifest(c, m, node, version))
		m.pods[c] = pod
		m.kubelets.Go(func() error {
			if err := framework.Pause(powered, rand.N(spread)); err != nil {
				return err
			}
			return pod.Run(powered)
		})
	}
	return nil
}

func (p *controlPlane) powerOff(node string) {
	m := p.machines[node]
	delete(p.machines, node)
	m.powerOff()
	p.do(m.kubelets.Wait)
	m.proxy.Close()
}

func (p *controlPlane) Remove(node string) {
	if p.ctx.Err() != nil {
		return
	}
	p.powerOff(node)
	p.do(func() error { return p.cluster.Client().Delete(p.ctx, p.node(node)) })
	for _, c := range p.components {
		p.do(func() error { return p.cluster.Client().Delete(p.ctx, p.pod(c, node, "")) })
	}
}

func (p *controlPlane) labels() map[string]string { return map[string]string{p.tool.Label: "l"} }

func (p *controlPlane) node(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: p.name + "-" + name}}
}

func (p *controlPlane) pod(c *component, node, version string) *corev1.Pod {
	pod := framework.NewStaticPod(c.namespace, "l", p.node(node).Name, "v"+version+p.tool.TagSuffix)
	pod.Labels = p.labels()
	return pod
}

func (p *controlPlane) manifest(c *component, m *machine, node, version string) framework.LightManifest {
	r := replica{node: node, host: p.node(node).Name, version: version, api: m.proxy.Node().Config()}
	return framework.LightManifest{Pod: p.pod(c, node, version), Main: func(ctx context.Context) {
		p.do(func() error { return c.compete(ctx, r) })
	}}
}
