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
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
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
	// announcers is nil unless a coordinator follows the stops of the nodes' kube-apiservers.
	announcers *announcers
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
		p.fail(fmt.Errorf("%s: %w", p.tool, err))
	}
}

// setUp starts the replicas, the leaders first.
func (p *controlPlane) setUp(version string) {
	for _, c := range p.components {
		p.do(func() error { return p.createLease(c) })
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

// createLease gives a component its namespace and its policy, as far as it needs them.
func (p *controlPlane) createLease(c *component) error {
	if c.lease.Name == "" {
		prefix := "tools"
		if c.election.gates {
			prefix = gatesPrefix
		}
		namespace, err := p.cluster.CreateNamespace(p.ctx, prefix)
		if err != nil {
			return err
		}
		c.lease = types.NamespacedName{Namespace: namespace, Name: "l"}
	}
	// With gates, the policy only names the Pods. The coordinator finds them by itself only for the two leases in kube-system.
	podsAreKnown := c.election.gates && c.lease.Namespace == metav1.NamespaceSystem
	if !c.election.isOurs() || podsAreKnown {
		return nil
	}
	return createPolicy(p.ctx, p.cluster, c.lease, string(c.election.strategy), p.labels(c))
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

// EvictGuard also is the kubelet that deletes the Pod in the end.
func (p *controlPlane) EvictGuard(node string) {
	if p.ctx.Err() != nil {
		return
	}
	guard := p.guard(node)
	p.do(func() error {
		return p.cluster.Client().SubResource("eviction").Create(p.ctx, guard, &policyv1.Eviction{})
	})
	p.machines[node].kubelets.Go(func() error {
		if err := framework.Pause(p.ctx, tools.GuardTermination); err != nil {
			return err
		}
		return p.cluster.Client().Delete(p.ctx, guard, client.GracePeriodSeconds(0))
	})
}

// Announce implements tools.Announcer.
func (p *controlPlane) Announce(node string) {
	if p.announcers != nil {
		p.do(func() error { return p.announcers.set(p.ctx, node, serverState{stopping: true}) })
	}
}

// Serve implements tools.Announcer.
func (p *controlPlane) Serve(node, version string) {
	if p.announcers != nil {
		p.do(func() error { return p.announcers.set(p.ctx, node, serverState{version: version}) })
	}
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
	object := p.node(node)
	if p.announcers != nil {
		object.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: announcerIP(node)}}
	}
	if err := p.cluster.Client().Create(p.ctx, object); err != nil {
		return err
	}
	if p.tool.Guard {
		if err := p.cluster.ReportStarted(p.ctx, p.guard(node)); err != nil {
			return err
		}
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

func (p *controlPlane) labels(c *component) map[string]string {
	return map[string]string{p.tool.Label: c.lease.Name}
}

func (p *controlPlane) retryPeriod() time.Duration { return cmp.Or(p.tool.RetryPeriod, retryPeriod) }

func (p *controlPlane) node(name string) *corev1.Node {
	return &corev1.Node{Name: p.name + "-" + name}
}

func (p *controlPlane) pod(c *component, node, version string) *corev1.Pod {
	pod := framework.NewStaticPod(c.lease.Namespace, c.lease.Name, p.node(node).Name, "v"+version+p.tool.TagSuffix)
	pod.Labels = p.labels(c)
	pod.Spec.Containers[0].Command = []string{c.lease.Name, "--leader-elect-retry-period=" + p.retryPeriod().String()}
	return pod
}

// guard returns what a coordinator reads of the node's Pod of config/guard.
func (p *controlPlane) guard(node string) *corev1.Pod {
	pod := framework.NewPod(metav1.NamespaceSystem, "guard-"+node, "1")
	pod.Labels = map[string]string{v1alpha1.GuardLabel: "true"}
	pod.Spec.NodeName = p.node(node).Name
	pod.Spec.TerminationGracePeriodSeconds = new(int64(20))
	return pod
}

func (p *controlPlane) manifest(c *component, m *machine, node, version string) framework.LightManifest {
	r := replica{node: node, host: p.node(node).Name, version: version, retryPeriod: p.retryPeriod(), api: m.proxy.Node().Config()}
	return framework.LightManifest{Pod: p.pod(c, node, version), Main: func(ctx context.Context) {
		p.do(func() error { return c.compete(ctx, r) })
	}}
}
