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

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// controller is an unmodified client-go program with a replica on each node, in the default namespace.
type controller struct {
	// name is that of its Lease, and begins those of its Pods.
	name     string
	election upgrade.Election
	// replicas are by the name of their Pod.
	replicas map[string]*framework.RunningPod
}

func (c *controller) lease() string { return metav1.NamespaceDefault + "/" + c.name }

// start runs the Pod of the named Node, whose kubelet talks to the kube-apiserver of controlPlane. Each of the Pod's containers has
// an identity like controller-runtime's.
func (c *controller) start(ctx context.Context, controlPlane *framework.Node, nodeName string) (err error) {
	pod := framework.NewPod(metav1.NamespaceDefault, c.name+"-"+nodeName, "1.0.0")
	pod.Labels = map[string]string{"app": c.name}
	framework.AssignToDeployment(pod, c.name, "5d7f")
	pod.Spec.NodeName = nodeName
	c.replicas[pod.Name], err = controlPlane.RunPod(ctx, framework.Manifest{Pod: pod, Start: func(ctx context.Context, _ *corev1.Pod) (*framework.Process, error) {
		candidate, err := controlPlane.StartCandidate(ctx, framework.CandidateOptions{
			Namespace: pod.Namespace, Lease: c.name, Name: pod.Name + "_" + uuid.New().String(), Plain: true, ReleaseOnCancel: true,
		})
		if err != nil {
			return nil, err
		}
		return candidate.Process, nil
	}})
	return err
}

// process returns that of a leader.
func (c *controller) process(leader framework.Term) *framework.Process {
	return c.replicas[podName(leader)].Process()
}

// podName is that of the Pod in which a controller's leader runs.
func podName(term framework.Term) string {
	name, _, _ := strings.Cut(term.Identity, "_")
	return name
}

// controllers plays the first and second act with two copies of one controller.
type controllers struct {
	*stage
	adopted, plain *controller
	// recorder sees every process, and the Leases of the default namespace.
	recorder *framework.Recorder
}

// playControllers plays the first and second act, on a cluster with one kube-apiserver and no feature gate.
func (s *stage) playControllers(ctx context.Context) error {
	c := &controllers{
		stage:   s,
		adopted: &controller{"orders", upgrade.Coordinated, map[string]*framework.RunningPod{}},
		plain:   &controller{"billing", upgrade.Plain, map[string]*framework.RunningPod{}},
	}
	return s.play(ctx, "demo", framework.Options{}, c.startCoordinator, c.crash, c.move)
}

// startCoordinator begins to record, and returns when a coordinator is active.
func (c *controllers) startCoordinator(ctx context.Context) (err error) {
	if c.recorder, err = c.cluster.Record(ctx, framework.RecorderOptions{Namespaces: []string{metav1.NamespaceDefault}}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	c.sayIn(dim, 0, "starting the coordinator, with --watch-pods")
	return c.cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}, Restart: true})
}

// crash is the first act: both leaders are killed.
func (c *controllers) crash(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	c.act("Act 1: a leader crashes",
		"orders and billing are the same unmodified client-go controller, with three",
		"replicas and the default lease of 15 s. The coordinator adopts only orders.")
	if err := c.deploy(ctx); err != nil {
		return err
	}
	if err := c.plugin(ctx, "adopt", c.adopted.name, "--selector=app="+c.adopted.name, "--strategy=Rollout", "--yes"); err != nil {
		return err
	}
	// Proof of death needs a renewal that the coordinator has seen while it knew the leader's Pod.
	if err := c.awaitRenewals(ctx, 2); err != nil {
		return err
	}
	without, with := c.leader(c.plain), c.leader(c.adopted)
	c.sayIn(bold, 0, "kill -KILL the leaders, %s and %s", podName(without), podName(with))
	if err := errors.Join(c.plain.process(without).Kill(ctx), c.adopted.process(with).Kill(ctx)); err != nil {
		return err
	}
	fast, err := c.awaitChange(ctx, c.adopted, with)
	if err != nil {
		return err
	}
	slow, err := c.awaitChange(ctx, c.plain, without)
	c.add(figure{what: "Crash of an unmodified controller"}, figure{"  without a leader", seconds(slow.Leaderless), seconds(fast.Leaderless)})
	return err
}

// move is the second act: an operator wants another leader.
func (c *controllers) move(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	c.act("Act 2: see who leads, and move the leader",
		"With plain election, you can only stop the leader, and the replica that polls",
		"first takes over. With the coordinator, you name the next leader.")
	if err := c.awaitRunning(ctx); err != nil {
		return err
	}
	if err := c.plugin(ctx, "list"); err != nil {
		return err
	}
	without, with := c.leader(c.plain), c.leader(c.adopted)
	c.sayIn(bold, 0, "kill -TERM %s, which releases its lease", podName(without))
	if err := c.plain.process(without).Stop(ctx); err != nil {
		return err
	}
	stopped, err := c.awaitChange(ctx, c.plain, without)
	if err != nil {
		return err
	}
	c.lines("")
	next := c.neverLed(c.adopted)
	if err := c.plugin(ctx, "handoff", c.adopted.name, "--to="+next, "--yes"); err != nil {
		return err
	}
	moved, err := c.awaitChange(ctx, c.adopted, with)
	if err != nil {
		return err
	}
	if podName(moved.To) != next {
		c.wrong(fmt.Errorf("%s leads instead of %s", podName(moved.To), next))
	}
	for _, o := range c.recorder.Timeline().Overlaps(c.adopted.lease()) {
		c.wrong(fmt.Errorf("%s and %s led at once for %s", podName(o.A), podName(o.B), o.Duration()))
	}
	c.add(
		figure{what: "Moving that controller's leader"},
		figure{"  the next leader", "by chance", "your choice"},
		figure{"  without a leader", seconds(stopped.Leaderless), seconds(moved.Leaderless)},
	)
	// The history is written within a renewal or two.
	if err := c.awaitRenewals(ctx, 2); err != nil {
		return err
	}
	c.lines("")
	return c.plugin(ctx, "report")
}

// deploy starts both controllers, and returns when they have leaders, and their Pods are reported as running.
func (c *controllers) deploy(ctx context.Context) error {
	// No controller creates it here, and Pods need it.
	account := &corev1.ServiceAccount{Namespace: metav1.NamespaceDefault, Name: "default"}
	if err := c.cluster.Client().Create(ctx, account); err != nil {
		return err
	}
	controlPlane := c.cluster.Nodes[0]
	for _, node := range nodeNames {
		if err := errors.Join(c.plain.start(ctx, controlPlane, node), c.adopted.start(ctx, controlPlane, node)); err != nil {
			return err
		}
	}
	if err := c.awaitRunning(ctx); err != nil {
		return err
	}
	return c.recorder.WaitFor(ctx, "both controllers have a leader", func(t framework.Timeline) bool {
		return len(t.Leaders(c.adopted.lease())) > 0 && len(t.Leaders(c.plain.lease())) > 0
	})
}

// awaitRunning waits for the kubelets to report that all replicas run.
func (c *controllers) awaitRunning(ctx context.Context) error {
	pods := c.cluster.Clientset().CoreV1().Pods(metav1.NamespaceDefault)
	return framework.WaitFor(ctx, "all Pods to be reported as running", func(ctx context.Context) (bool, error) {
		list, err := pods.List(ctx, metav1.ListOptions{})
		if err != nil {
			return false, err
		}
		running := 0
		for _, pod := range list.Items {
			if statuses := pod.Status.ContainerStatuses; len(statuses) > 0 && statuses[0].State.Running != nil {
				running++
			}
		}
		return running == len(c.plain.replicas)+len(c.adopted.replicas), nil
	})
}

func (c *controllers) awaitRenewals(ctx context.Context, n int) error {
	from := time.Now()
	return c.recorder.WaitFor(ctx, "the adopted leader has renewed", func(t framework.Timeline) bool {
		renewals := t.Of(c.adopted.lease(), framework.LeaseRenewed)
		return len(renewals) >= n && renewals[len(renewals)-n].Time.After(from)
	})
}

// leader returns the latest term of a controller that has had one.
func (c *controllers) leader(of *controller) framework.Term {
	terms := c.recorder.Timeline().Leaders(of.lease())
	return terms[len(terms)-1]
}

// neverLed returns the name of a Pod that has not led yet.
func (c *controllers) neverLed(of *controller) (pod string) {
	led := map[string]bool{}
	for _, term := range c.recorder.Timeline().Leaders(of.lease()) {
		led[podName(term)] = true
	}
	for _, name := range slices.Sorted(maps.Keys(of.replicas)) {
		if !led[name] {
			pod = name
		}
	}
	return pod
}

// awaitChange waits for the leader that follows a term, and tells of it.
func (c *controllers) awaitChange(ctx context.Context, of *controller, from framework.Term) (h framework.Handoff, err error) {
	err = c.recorder.WaitFor(ctx, of.name+" has another leader", func(t framework.Timeline) bool {
		for _, h = range t.Handoffs(of.lease()) {
			if h.From.Identity == from.Identity {
				return true
			}
		}
		return false
	})
	if err == nil {
		n := change(of.election, h, podName)
		c.sayAt(n.at, n.style, 2, "%s", n.text)
	}
	return h, err
}
