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

package simulation

import (
	"fmt"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// shutdownDelay is how long a kube-apiserver serves on after it has announced its stop.
const shutdownDelay = 20 * time.Second

// nodeServer is the kube-apiserver of one node, as far as it can be told from the others. The World's server answers all other requests.
type nodeServer struct {
	node, ip string
	state    announced.State
	version  *version.Version
	// listed is set while its address is in the EndpointSlice default/kubernetes.
	listed bool
}

func (s *nodeServer) address() string { return s.ip + ":6443" }

// followAnnouncedStops is --drain-on-apiserver-shutdown, for the first lease. Call it before a coordinator starts.
func (o *Options) followAnnouncedStops() {
	o.Settings.DrainOnShutdown = []types.NamespacedName{{Namespace: namespace, Name: leaseName}}
}

// serverOn returns the node's kube-apiserver. It begins at the version of the node's first candidate.
func (w *World) serverOn(node string) *nodeServer {
	if i := slices.IndexFunc(w.nodeServers, func(s *nodeServer) bool { return s.node == node }); i >= 0 {
		return w.nodeServers[i]
	}
	s := &nodeServer{node: node, ip: fmt.Sprint("10.0.0.", len(w.nodeServers)+1)}
	if i := slices.IndexFunc(w.candidates, func(c *Candidate) bool { return c.host() == node }); i >= 0 {
		s.serve(w.candidates[i].Emulation)
	}
	w.nodeServers = append(w.nodeServers, s)
	w.podChanges++
	return s
}

func (s *nodeServer) serve(emulation string) {
	v := version.MustParse(emulation)
	s.state = announced.Serving
	s.version = version.MajorMinor(v.Major(), v.Minor())
	s.listed = true
}

// leave takes the server's address out of the EndpointSlice. From now on it answers with that state.
func (s *nodeServer) leave(state announced.State) {
	s.state = state
	s.listed = false
}

func (s *nodeServer) befall(event string) error {
	switch event {
	case "announces":
		s.leave(announced.Stopping)
	case "stops":
		s.leave(announced.Unknown)
	case "starts":
		s.serve("1.37.0")
	case "serves":
		s.serve(s.version.String())
	default:
		return fmt.Errorf("unknown event %q", event)
	}
	return nil
}

// nodes returns the Nodes that matter to a coordinator: those that are cordoned, are not ready, or have a kube-apiserver.
func (w *World) nodes() (nodes []podcandidate.Node) {
	ips := map[string][]string{}
	for _, s := range w.nodeServers {
		ips[s.node] = []string{s.ip}
	}
	names := slices.Concat(slices.Collect(maps.Keys(ips)), w.cordoned, w.notReady, w.unreachable)
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		object := corev1.Node{Spec: corev1.NodeSpec{Unschedulable: slices.Contains(w.cordoned, name)},
			Name: name}
		object.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: w.readiness(name)}}
		node := podcandidate.NodeOf(&object, nil)
		node.IPs = ips[name]
		nodes = append(nodes, node)
	}
	return nodes
}

// readiness returns the status of the Node's condition Ready.
func (w *World) readiness(node string) corev1.ConditionStatus {
	switch {
	case slices.Contains(w.unreachable, node):
		return corev1.ConditionUnknown
	case slices.Contains(w.notReady, node):
		return corev1.ConditionFalse
	}
	return corev1.ConditionTrue
}

// watchAPIServers is internal/controller/shutdowns. missed are the states of the EndpointSlice that the watch has yet to deliver.
func (c *Coordinator) watchAPIServers(missed [][]string) {
	for _, candidate := range c.w.candidates {
		c.w.serverOn(candidate.host())
	}
	var listed []string
	for _, s := range c.w.nodeServers {
		if s.listed {
			listed = append(listed, s.address())
		}
	}
	missed = append(missed, listed)
	if c.connected() && !c.w.server.away() {
		for _, addresses := range missed {
			c.ledger.SeeAPIServers(addresses, c.clock())
		}
		missed = nil
		c.askAPIServers()
	}
	c.after(announced.AskPeriod, func() { c.watchAPIServers(missed) })
}

func (c *Coordinator) askAPIServers() {
	if !c.inCharge() || !c.leasesListed {
		return
	}
	addresses := c.ledger.APIServersToAsk(&c.w.Settings, c.clock())
	if len(addresses) == 0 {
		return
	}
	var answers []announced.Answer
	c.call(announced.AskTimeout, func() error {
		for _, s := range c.w.nodeServers {
			if slices.Contains(addresses, s.address()) {
				answers = append(answers, announced.Answer{Address: s.address(), State: s.state, Version: s.version})
			}
		}
		return nil
	}, func(err error) {
		if err == nil {
			c.ledger.SeeAnswers(answers, &c.w.Settings, c.clock())
			c.advance()
		}
	})
}

// drainsUpdated asserts that a coordinator has changed nothing but its own drains.
func (w *World) drainsUpdated(by *process, old, lease *coordinationv1.Lease) {
	if recordOf(old).holder != recordOf(lease).holder || !old.Spec.RenewTime.Equal(lease.Spec.RenewTime) {
		w.violated("%s changed the claim along with the drains", by.name)
	}
	changed := func(d protocol.Drain) bool {
		name := protocol.DrainAnnotation(d.Node)
		return old.Annotations[name] != lease.Annotations[name]
	}
	before, _ := protocol.Drains(old)
	for _, d := range before {
		if !d.Announced && !d.Expired(by.clock()) && changed(d) {
			w.violated("%s changed the operator's drain of %s", by.name, d.Node)
		}
	}
	after, _ := protocol.Drains(lease)
	for _, d := range after {
		if changed(d) {
			// Rule 27: any new drain gives the candidates that have failed before another chance.
			w.operated(d.Node)
		}
	}
}

// announceStop restarts the kube-apiserver of the candidate's node with a shutdown delay.
func announceStop(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	s := f.w.serverOn(c.host())
	if s.state != announced.Serving {
		return
	}
	f.w.detailf("the kube-apiserver of %s announces its stop", s.node)
	s.leave(announced.Stopping)
	f.w.after(shutdownDelay, func() {
		s.leave(announced.Unknown)
		cutOff(f, c, k, d)
		stopKubelet(f, c, k, d)
		f.w.after(d, func() { s.serve(s.version.String()) })
	})
}
