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
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"sync"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// podNetwork has the addresses of Pods. Each exists only in its Pod's sandbox.
var podNetwork = netip.MustParsePrefix("10.244.0.0/16")

// Images stands for the images of Pods.
type Images struct {
	// Entrypoints has the binary of each image whose containers have no command, by the last element of its name, without the tag.
	Entrypoints map[string]string
	// Files has the file on this machine for each path that is a word of a command.
	Files map[string]string
}

// Kubelets runs every Pod that is bound to a Node, as processes under the model in test/support/kubelet. It runs containers, init containers
// and sidecars, with their service account, variables, HTTP and TCP probes, and a sleep before they stop. It mounts no volumes, except
// ConfigMaps below /var/run, and applies no securityContext or limits. A Pod that needs anything else is a fault.
type Kubelets struct {
	node   *Node
	images Images
	cancel context.CancelFunc
	all    sync.WaitGroup

	mu     sync.Mutex
	pods   map[types.UID]*scheduledPod
	lastIP netip.Addr
	faults []error
}

// StartKubelets starts the kubelets of all Nodes, which talk to this node's kube-apiserver. See NoPodSandboxes. Whoever calls it must call
// Stop, before the cluster stops.
func (n *Node) StartKubelets(ctx context.Context, images Images) (*Kubelets, error) {
	k := &Kubelets{node: n, images: images, pods: map[types.UID]*scheduledPod{}, lastIP: podNetwork.Addr()}
	ctx, k.cancel = context.WithCancel(context.WithoutCancel(ctx))
	pods := informers.NewSharedInformerFactory(n.Clientset(), 0).Core().V1().Pods().Informer()
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(pod any) { k.update(ctx, pod.(*corev1.Pod)) },
		UpdateFunc: func(_, pod any) { k.update(ctx, pod.(*corev1.Pod)) },
		DeleteFunc: func(pod any) {
			if missed, ok := pod.(cache.DeletedFinalStateUnknown); ok {
				pod = missed.Obj
			}
			if p := k.find(pod.(*corev1.Pod).UID); p != nil {
				p.remove()
			}
		},
	})
	if err != nil {
		k.cancel()
		return nil, fmt.Errorf("watching Pods: %w", err)
	}
	k.all.Go(func() { pods.RunWithContext(ctx) })
	return k, nil
}

// Stop kills all containers without a report. It returns the faults for which Pods were given up.
func (k *Kubelets) Stop() error {
	k.cancel()
	k.all.Wait()
	return errors.Join(k.faults...)
}

// AddNode creates a Node on which kube-scheduler places Pods.
func (k *Kubelets) AddNode(ctx context.Context, name string, labels map[string]string) error {
	room := corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("8Gi")}
	node := &corev1.Node{
		Name: name, Labels: map[string]string{corev1.LabelHostname: name},
		Status: corev1.NodeStatus{Capacity: room, Allocatable: room, Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
	}
	maps.Copy(node.Labels, labels)
	if err := k.node.Client().Create(ctx, node); err != nil {
		return fmt.Errorf("creating Node %s: %w", name, err)
	}
	// Admission taints a new Node as not ready, and no node controller runs that would remove the taint.
	node.Spec.Taints = nil
	if err := k.node.Client().Update(ctx, node); err != nil {
		return fmt.Errorf("removing the taints of Node %s: %w", name, err)
	}
	return nil
}

// DialContext connects to a Pod's IP address and port, as net.Dialer does. It reaches nothing else.
func (k *Kubelets) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	var sandbox *podSandbox
	k.mu.Lock()
	for _, p := range k.pods {
		if p.ip == to.Addr() {
			sandbox = p.sandbox.Load()
		}
	}
	k.mu.Unlock()
	if sandbox == nil {
		return nil, fmt.Errorf("no Pod has the address %s", to.Addr())
	}
	return sandbox.dial(ctx, to.Port())
}

// Crash kills the process of a container. Its kubelet starts it again.
func (k *Kubelets) Crash(pod *corev1.Pod, container string) error {
	p := k.find(pod.UID)
	if p == nil {
		return fmt.Errorf("no kubelet runs Pod %s", pod.Name)
	}
	for _, c := range p.containers {
		if c.spec.Name == container {
			return c.process.Signal(syscall.SIGKILL)
		}
	}
	return fmt.Errorf("no container %s is in Pod %s", container, pod.Name)
}

// find returns nil for a Pod that was never bound to a Node.
func (k *Kubelets) find(uid types.UID) *scheduledPod {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.pods[uid]
}

func (k *Kubelets) update(ctx context.Context, pod *corev1.Pod) {
	if pod.Spec.NodeName == "" {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	p := k.pods[pod.UID]
	if p == nil {
		k.lastIP = k.lastIP.Next()
		p = k.node.newScheduledPod(pod, k.lastIP)
		ctx, p.remove = context.WithCancel(ctx)
		k.pods[pod.UID] = p
		k.all.Go(func() {
			defer p.remove()
			if err := p.run(ctx, k.images); err != nil && ctx.Err() == nil {
				k.mu.Lock()
				defer k.mu.Unlock()
				k.faults = append(k.faults, fmt.Errorf("running Pod %s/%s: %w", pod.Namespace, pod.Name, err))
			}
		})
	}
	if pod.DeletionTimestamp != nil {
		select {
		case p.deleted <- pod:
		default:
		}
	}
}
