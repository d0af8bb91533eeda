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
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// scheduledPod is a Pod of Kubelets. Only the goroutine of run uses its model.
type scheduledPod struct {
	*podReport
	node   *Node
	object *corev1.Pod
	ip     netip.Addr
	// sandbox is nil until run has made it.
	sandbox atomic.Pointer[podSandbox]
	// containers are in the order of their start: init containers first.
	containers []*scheduledContainer
	// deleted receives the Pod once it is terminating.
	deleted chan *corev1.Pod
	probed  chan probeResult
	// remove ends run, and kills what still runs.
	remove context.CancelFunc
}

type scheduledContainer struct {
	spec corev1.Container
	// init is true of sidecars too.
	init    bool
	process *Process
	// run is nil before the first start, and once the kubelet has seen the exit.
	run *processRun
	// stoppingSince is when the kubelet began to stop that run; zero before. sent is the last signal that it has sent.
	stoppingSince time.Time
	sent          syscall.Signal
}

type probeResult struct {
	probe  kubelet.Probe
	passed bool
}

func (n *Node) newScheduledPod(object *corev1.Pod, ip netip.Addr) *scheduledPod {
	p := &scheduledPod{
		podReport: &podReport{
			api: n.Clientset().CoreV1().Pods(object.Namespace), name: object.Name, model: kubelet.NewProbed(object),
			written: &corev1.Pod{ObjectMeta: object.ObjectMeta}, stored: object,
		},
		node: n, object: object, ip: ip, deleted: make(chan *corev1.Pod, 1), probed: make(chan probeResult),
	}
	p.model.Edit(func(pod *corev1.Pod) {
		pod.Status.PodIP = ip.String()
		pod.Status.PodIPs = []corev1.PodIP{{IP: ip.String()}}
	})
	for i, spec := range slices.Concat(object.Spec.InitContainers, object.Spec.Containers) {
		info := ProcessInfo{Name: object.Namespace + "/" + object.Name + "/" + spec.Name, Kind: CandidateKind, Node: object.Spec.NodeName}
		p.containers = append(p.containers, &scheduledContainer{spec: spec, init: i < len(object.Spec.InitContainers), process: n.cluster.newProcess(info, "")})
	}
	return p
}

// run is the Pod's kubelet, until the Pod is gone or the context ends.
func (p *scheduledPod) run(ctx context.Context, images Images) error {
	if err := p.prepare(ctx); err != nil {
		return err
	}
	if err := Pause(ctx, kubelet.MountTime); err != nil {
		return err
	}
	relist := time.NewTicker(kubelet.RelistPeriod)
	defer relist.Stop()
	for {
		p.stopContainers()
		// A kubelet outlasts its kube-apiserver. A report that is refused for what it says is a mistake of ours.
		if err := p.relist(ctx); apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
			return err
		}
		if p.stored == nil {
			return nil
		}
		if err := p.mountConfigMaps(ctx); err != nil {
			return err
		}
		if err := p.startContainers(ctx, images); err != nil {
			return err
		}
		p.beginProbes(ctx)
		select {
		case <-ctx.Done():
			return nil
		case <-relist.C:
			p.observeExits()
		case result := <-p.probed:
			p.model.Probed(result.probe, result.passed, time.Now())
		case p.stored = <-p.deleted:
			p.model.Delete(time.Now())
		}
	}
}

// prepare makes the sandbox.
func (p *scheduledPod) prepare(ctx context.Context) error {
	account := cmp.Or(p.object.Spec.ServiceAccountName, "default")
	token, err := p.node.Clientset().CoreV1().ServiceAccounts(p.object.Namespace).CreateToken(ctx, account, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("asking for the token of service account %s: %w", account, err)
	}
	sandbox, err := newPodSandbox(ctx, p.name, p.ip, serviceAccountFiles{
		"token": []byte(token.Status.Token), "ca.crt": p.node.cluster.pki.caPEM, "namespace": []byte(p.object.Namespace),
	})
	if err != nil {
		return err
	}
	p.sandbox.Store(sandbox)
	port := strconv.Itoa(p.node.APIServer.port)
	if err := sandbox.admit(ctx, net.JoinHostPort(loopback, port)); err != nil {
		return fmt.Errorf("connecting the Pod to kube-apiserver: %w", err)
	}
	for _, c := range p.containers {
		if err := c.checkSupported(); err != nil {
			return fmt.Errorf("container %s: %w", c.spec.Name, err)
		}
		c.process.pod = sandbox
	}
	return nil
}

func (p *scheduledPod) observeExits() {
	for _, c := range p.containers {
		if c.run != nil && !c.run.alive() {
			p.model.Exit(c.spec.Name, exitOf(c.run), c.run.ended)
			c.run = nil
		}
	}
}

func (p *scheduledPod) startContainers(ctx context.Context, images Images) error {
	initialized := p.containers[len(p.containers)-1].process.Info().Run > 0
	for _, c := range p.containers {
		if at, due := p.model.StartsAt(c.spec.Name); due && !time.Now().Before(at) {
			if err := p.start(ctx, c, images); err != nil {
				return fmt.Errorf("container %s: %w", c.spec.Name, err)
			}
			p.model.StartLag = rand.N(kubelet.MaxStartLag)
			p.model.Start(c.spec.Name, c.run.started)
			if c.init && !initialized {
				// The next container waits until a relist has seen this one.
				break
			}
		}
		if c.init && !initialized && !p.model.Initialized(c.spec.Name) {
			break
		}
	}
	return nil
}

// start reads the container's variables anew each time, as a kubelet does.
func (p *scheduledPod) start(ctx context.Context, c *scheduledContainer, images Images) error {
	fromSecrets, err := p.envFrom(ctx, c.spec)
	if err != nil {
		return err
	}
	command, env, err := images.commandOf(p.model.Known(), c.spec, fromSecrets)
	if err != nil {
		return err
	}
	// This only waits until the supervision of the last run has ended.
	if err := c.process.Kill(context.Background()); err != nil {
		return err
	}
	port := strconv.Itoa(p.node.APIServer.port)
	c.process.mu.Lock()
	c.process.path = command[0]
	c.process.args = command[1:]
	c.process.env = append([]string{"KUBECONFIG=", "HOSTNAME=" + p.name, "KUBERNETES_SERVICE_HOST=" + loopback, "KUBERNETES_SERVICE_PORT=" + port}, env...)
	c.process.mu.Unlock()
	if err := c.process.Start(); err != nil {
		return err
	}
	c.process.mu.Lock()
	defer c.process.mu.Unlock()
	c.run = c.process.run
	c.stoppingSince = time.Time{}
	c.sent = 0
	return nil
}

// stopContainers signals unhealthy containers, and those of a terminating Pod. There, a sidecar waits for the containers after it.
func (p *scheduledPod) stopContainers() {
	grace := time.Duration(*p.object.Spec.TerminationGracePeriodSeconds) * time.Second
	laterOneRuns := false
	for _, c := range slices.Backward(p.containers) {
		if c.run == nil || !c.run.alive() {
			continue
		}
		if p.model.Stopping() || p.model.Unhealthy(c.spec.Name) {
			c.stoppingSince = cmp.Or(c.stoppingSince, time.Now())
			waits := c.init && p.model.Stopping() && laterOneRuns
			switch stopping := time.Since(c.stoppingSince); {
			case stopping >= grace:
				c.signalOnce(syscall.SIGKILL)
			case stopping >= c.preStopSleep() && !waits:
				c.signalOnce(syscall.SIGTERM)
			}
		}
		laterOneRuns = true
	}
}

func (c *scheduledContainer) signalOnce(signal syscall.Signal) {
	if c.sent != signal {
		c.sent = signal
		// It fails only if the process has just exited.
		_ = c.process.Signal(signal)
	}
}

func (p *scheduledPod) beginProbes(ctx context.Context) {
	for _, probe := range p.model.BeginProbes(time.Now()) {
		c := p.containers[slices.IndexFunc(p.containers, func(c *scheduledContainer) bool { return c.spec.Name == probe.Container })]
		go func() {
			select {
			case p.probed <- probeResult{probe, p.sandbox.Load().passes(ctx, c.spec, probe)}:
			case <-ctx.Done():
			}
		}()
	}
}
