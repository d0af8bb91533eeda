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

package tools

import (
	"math"
	"time"
)

// ControlPlane has a replica of each of its components on each of Nodes. Those on the first node lead.
type ControlPlane interface {
	Now() time.Duration
	Wait(time.Duration)
	Cordon(node string, cordoned bool)
	// EvictGuard evicts the node's guard Pod, which is gone after GuardTermination.
	EvictGuard(node string)
	// Connect says whether the node's replicas and its kubelet reach a kube-apiserver.
	Connect(node string, connected bool)
	// Replace gives the node static Pods of that version, in place of those that it may have.
	Replace(node, version string)
	// Remove ends the node without notice, and deletes its objects.
	Remove(node string)
}

// Announcer is a ControlPlane whose coordinator can tell the nodes' kube-apiservers apart.
type Announcer interface {
	// Announce has the node's kube-apiserver announce its stop.
	Announce(node string)
	// Serve sets the version of the node's kube-apiserver; "" for none.
	Serve(node, version string)
}

// Joiner is a ControlPlane whose Nodes report whether they are ready.
type Joiner interface {
	// Join adds the Node of a new machine, before its static Pods start.
	Join(node string)
}

// Cluster is a control plane with one component.
type Cluster interface {
	ControlPlane
	// Terms returns all times in which a replica has worked as the leader, in order.
	Terms() []Span
}

type replay struct {
	ControlPlane
	tool   Tool
	change Change
	course Course
	// serving has the kube-apiserver of each node.
	serving map[string]Span
}

// Play upgrades the cluster, and returns what that has cost.
func (t Tool) Play(c Cluster, change Change) Result {
	course := t.Upgrade(c, change)
	return course.Judge(c.Terms())
}

// Upgrade upgrades the control plane. The course serves to judge each of its leases.
func (t Tool) Upgrade(p ControlPlane, change Change) Course {
	r := &replay{ControlPlane: p, tool: t, change: change, course: Course{from: p.Now()}, serving: map[string]Span{}}
	for _, node := range Nodes {
		r.serve(node, change.From)
	}
	t.steps(r)
	r.Wait(2 * stepTime)
	for node := range r.serving {
		r.serve(node, "")
	}
	r.course.to = r.Now()
	return r.course
}

// Duration returns how long an upgrade takes, without the time in which kubelets replace Pods.
func (t Tool) Duration() time.Duration { return t.Upgrade(&idlePlane{}, Minor).to }

// idlePlane is a control plane that only keeps the time.
type idlePlane struct{ now time.Duration }

func (p *idlePlane) Now() time.Duration   { return p.now }
func (p *idlePlane) Wait(d time.Duration) { p.now += d }
func (*idlePlane) Cordon(string, bool)    {}
func (*idlePlane) EvictGuard(string)      {}
func (*idlePlane) Connect(string, bool)   {}
func (*idlePlane) Replace(string, string) {}
func (*idlePlane) Remove(string)          {}

// serve records the version of the node's kube-apiserver from now on; "" for none.
func (r *replay) serve(node, version string) {
	if last, ran := r.serving[node]; ran {
		last.End = r.Now()
		r.course.apiServers = append(r.course.apiServers, last)
		delete(r.serving, node)
	}
	if version != "" {
		r.serving[node] = Span{Node: node, Version: version, Start: r.Now()}
	}
	if plane, ok := r.ControlPlane.(Announcer); ok && r.tool.ShutdownDelay > 0 {
		plane.Serve(node, version)
	}
}

// disconnect begins an outage, in which the node reaches no kube-apiserver.
func (r *replay) disconnect(node string) {
	r.course.outages = append(r.course.outages, Span{Node: node, Start: r.Now(), End: math.MaxInt64})
	r.Connect(node, false)
}

// reconnect ends the outage that began last, which must be the node's.
func (r *replay) reconnect(node string) {
	r.Connect(node, true)
	r.course.outages[len(r.course.outages)-1].End = r.Now()
}

// restartEtcd cuts the node off, unless its kube-apiserver knows the other members. That server keeps running and will answer again, so it
// still counts for version skew.
func (r *replay) restartEtcd(node string) {
	if r.tool.AllMembers {
		r.Wait(etcdRestartTime)
		return
	}
	r.disconnect(node)
	r.Wait(etcdRestartTime)
	r.reconnect(node)
}

func (r *replay) stopAPIServer(node string) {
	r.serve(node, "")
	r.disconnect(node)
}

func (r *replay) upgradeAPIServer(node string) {
	if r.tool.ShutdownDelay > 0 {
		if plane, ok := r.ControlPlane.(Announcer); ok {
			plane.Announce(node)
		}
		r.Wait(r.tool.ShutdownDelay)
	}
	r.stopAPIServer(node)
	r.Wait(apiServerRestartTime)
	r.serve(node, r.change.To)
	r.reconnect(node)
}

func (r *replay) replaceComponent(node string) {
	r.Replace(node, r.change.To)
	r.Wait(stepTime)
}

func (r *replay) join(node string) {
	if plane, ok := r.ControlPlane.(Joiner); ok {
		plane.Join(node)
	}
	r.serve(node, r.change.To)
	r.replaceComponent(node)
}
