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
	"cmp"
	"context"
	"errors"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// Manifest is a Pod of one container, and how to run that.
type Manifest struct {
	Pod *corev1.Pod
	// Start starts the container's process, which must not restart by itself. It is given the Pod as the API server last had it, and
	// must not call the methods of RunningPod.
	Start func(context.Context, *corev1.Pod) (*Process, error)
	// Once has the Pod deleted when its container has exited. The default is to start the container again.
	Once bool
}

// RunningPod is a Pod under the model of a kubelet, in real time: its container is started, restarted and reported when test/support/kubelet says so.
type RunningPod struct {
	*podReport
	cancel context.CancelFunc
	// done is closed when the kubelet has stopped, and err then says what has stopped it, if that was a fault.
	done chan struct{}
	err  error

	manifest Manifest
	// process is that of the latest container, and run is nil once the kubelet no longer looks at that.
	process *Process
	run     *processRun
	// started is closed when the manifest's first container has started.
	started chan struct{}
}

// RunPod creates a Pod and starts its container. Its kubelet talks to the node's kube-apiserver, until Abandon or the cluster's end.
func (n *Node) RunPod(ctx context.Context, m Manifest) (*RunningPod, error) {
	p := &RunningPod{podReport: n.newPodReport(m.Pod), manifest: m, done: make(chan struct{}), started: make(chan struct{})}
	if err := p.relist(ctx); err != nil {
		return nil, err
	}
	if err := p.startIfDue(ctx, p); err != nil {
		return nil, err
	}
	ctx, p.cancel = context.WithCancel(context.WithoutCancel(ctx))
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.cluster.pods = append(n.cluster.pods, p)
	go func() {
		defer close(p.done)
		if err := p.keep(ctx, p); ctx.Err() == nil {
			p.err = err
		}
	}()
	return p, nil
}

// Process returns that of the latest container.
func (p *RunningPod) Process() *Process {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.process
}

// Replace gives a static Pod a new manifest, and returns when its container has started, which takes 10 to 17 s. The old container is
// stopped at once, and its exit is never reported.
func (p *RunningPod) Replace(ctx context.Context, next Manifest) error {
	started := make(chan struct{})
	p.mu.Lock()
	old := p.process
	p.manifest, p.run, p.started = next, nil, started
	p.replaceManifest(next.Pod)
	err := old.Stop(ctx)
	p.mu.Unlock()
	if err != nil {
		return err
	}
	select {
	case <-started:
		return nil
	case <-p.done:
		return cmp.Or(p.err, errors.New("the kubelet of Pod "+p.name+" has stopped"))
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Abandon stops the kubelet, and leaves the Pod and its process as they are. It returns the fault that had stopped the kubelet before, if any.
func (p *RunningPod) Abandon() error {
	p.cancel()
	<-p.done
	return p.err
}

func (p *RunningPod) container() string { return p.manifest.Pod.Spec.Containers[0].Name }

func (p *RunningPod) observe() {
	if p.run != nil && !p.run.alive() {
		p.model.Exit(p.container(), exitOf(p.run), p.run.ended)
		p.run = nil
	}
}

func (p *RunningPod) reported() {
	if p.manifest.Once && !p.process.Running() {
		p.model.Delete(time.Now())
	}
}

func (p *RunningPod) start(ctx context.Context) (time.Time, error) {
	process, err := p.manifest.Start(ctx, p.stored)
	if err != nil {
		return time.Time{}, err
	}
	process.mu.Lock()
	p.process, p.run = process, process.run
	process.mu.Unlock()
	if p.started != nil {
		close(p.started)
		p.started = nil
	}
	return p.run.started, nil
}

// exitOf says how a run has ended, in a container runtime's words.
func exitOf(r *processRun) kubelet.Exit {
	if r.cmd.ProcessState.Success() {
		return kubelet.Completed
	}
	exit := kubelet.Failed
	exit.Code = int32(r.cmd.ProcessState.ExitCode())
	if status, ok := r.cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		exit.Code = 128 + int32(status.Signal())
	}
	return exit
}
