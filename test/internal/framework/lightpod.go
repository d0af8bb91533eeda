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
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// LightManifest is a Pod of one container, which is a function in this process. A thousand processes would not fit a small machine.
type LightManifest struct {
	Pod *corev1.Pod
	// Main is the container. It must return once its context ends. If it returns before, it has exited with code 1.
	Main func(context.Context)
}

// LightPod is a RunningPod for a LightManifest.
type LightPod struct {
	*podReport
	manifest LightManifest
	// stopContainer is nil while no container runs.
	stopContainer context.CancelFunc
}

// NewLightPod returns a Pod whose kubelet will talk to the node's kube-apiserver.
func (n *Node) NewLightPod(m LightManifest) *LightPod {
	return &LightPod{podReport: n.newPodReport(m.Pod), manifest: m}
}

// Run is the Pod's kubelet, until the context ends. That ends the container too, without a report.
func (p *LightPod) Run(ctx context.Context) error { return p.keep(ctx, p) }

// Replace gives a static Pod a new manifest, and stops the old container. The next one starts within kubelet.MaxReplaceAfter.
func (p *LightPod) Replace(next LightManifest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopContainer != nil {
		p.stopContainer()
	}
	p.manifest, p.stopContainer = next, nil
	p.replaceManifest(next.Pod)
}

func (p *LightPod) container() string { return p.manifest.Pod.Spec.Containers[0].Name }

// observe has nothing to do: runContainer tells the model of an exit.
func (*LightPod) observe() {}

func (*LightPod) reported() {}

func (p *LightPod) start(ctx context.Context) (time.Time, error) {
	running, stop := context.WithCancel(ctx)
	p.stopContainer = stop
	go p.runContainer(running, p.container(), p.manifest.Main)
	return time.Now(), nil
}

func (p *LightPod) runContainer(ctx context.Context, name string, main func(context.Context)) {
	main(ctx)
	exited := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if ctx.Err() == nil {
		p.model.Exit(name, kubelet.Failed, exited)
		p.stopContainer()
		p.stopContainer = nil
	}
}
