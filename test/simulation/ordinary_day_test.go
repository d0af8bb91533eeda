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
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// day is a control plane as kubeadm makes it, on a day without an upgrade. Everything on a node talks to that node's kube-apiserver, which
// has a shutdown delay and uses the local etcd member. With gates, each node has a coordinator. With adoption, it runs on a worker node.
type day struct {
	*controlPlane
	machines []*machine
}

// machine is one node of a day. Events may overlap, so it has the time until which each part is away.
type machine struct {
	*day
	name string
	// coordinator is nil unless it is a static Pod.
	coordinator *Coordinator

	offUntil, etcdAwayUntil time.Duration
	// kube-apiserver announces its stop until serverStopsAt, and is then away until serverBackAt.
	serverStopsAt, serverBackAt time.Duration
	// listedUntil is when its address leaves the EndpointSlice unless it is renewed.
	listedUntil time.Duration
}

const (
	dayVersion = "1.34.3"
	// dayStep is the resolution of a day's measurements.
	dayStep = 50 * time.Millisecond
	// addressTTL is the mean time for which the address of a kube-apiserver that has died stays listed.
	addressTTL = 15 * time.Second
)

// staticLock is the timing in config/static-pod.
var staticLock = timing{6 * time.Second, 4 * time.Second, 500 * time.Millisecond}

// startDay returns a control plane on whose first node the leader has renewed a few times.
func (s setup) startDay(seed uint64, trace bool) *day {
	o := Options{Phases: seed, Locking: s.gates, lockTiming: staticLock, WatchPods: true, FieldsKept: s.gates, Trace: trace}
	o.Settings.Adopted = adoption("")
	o.followAnnouncedStops()
	d := &day{controlPlane: &controlPlane{World: New(o), setup: s, replicas: map[string]*Candidate{}}}
	for _, node := range tools.Nodes {
		d.machines = append(d.machines, &machine{day: d, name: node})
	}
	switch {
	case s.gates:
		// The one that starts first is active.
		for _, i := range d.phase("coordinators").Perm(len(d.machines)) {
			d.machines[i].coordinator = d.AddCoordinator("coordinator-"+tools.Nodes[i], 0)
		}
	case s.strategy != "":
		d.AddCoordinator("coordinator", 0)
	}
	for _, node := range tools.Nodes {
		// In whole milliseconds, so that stamps keep the microseconds of epoch.
		d.Run(time.Second + between(d.phase(node), 0, time.Second).Truncate(time.Millisecond))
		d.writeManifest(node, dayVersion)
	}
	if err := d.annotateLease(leaseName, protocol.Notes{v1alpha1.StrategyOverrideAnnotation: string(s.strategy)}); err != nil {
		d.violated("choosing the strategy: %v", err)
	}
	if d.Run(20*time.Second + between(d.phase("event"), 0, s.timing.retry)); d.leadingNode() != tools.Nodes[0] {
		d.violated("the first node does not lead before the event")
	}
	return d
}

// measure lets that time pass, and returns for how long no leader reached a kube-apiserver.
func (d *day) measure(length time.Duration) (leaderless time.Duration) {
	for end := d.now + length; d.now < end && d.violation == nil; d.Run(dayStep) {
		for _, m := range d.machines {
			m.connect()
		}
		if !d.gates && len(d.coordinators) > 0 {
			link(&d.coordinators[0].process, true, d.hasQuorum())
		}
		if !slices.ContainsFunc(d.leaderships[0].working, (*process).connected) {
			leaderless += dayStep
		}
	}
	return leaderless
}

func (d *day) hasQuorum() bool {
	members := 0
	for _, m := range d.machines {
		if !m.isOff() && d.now >= m.etcdAwayUntil {
			members++
		}
	}
	return members > len(d.machines)/2
}

// connect brings the node's kube-apiserver, and the connections to it, into the state of this moment.
func (m *machine) connect() {
	server := m.serverOn(m.name)
	hasEtcd := m.now >= m.etcdAwayUntil && m.hasQuorum()
	switch {
	case m.now < m.serverStopsAt:
		server.state = announced.Stopping
	case m.now < m.serverBackAt:
		server.state = announced.Unknown
	default:
		server.state = announced.Serving
	}
	switch {
	case hasEtcd && server.state == announced.Serving:
		m.listedUntil = m.now + addressTTL
	case hasEtcd && server.state == announced.Stopping:
		m.listedUntil = m.now
	}
	server.listed = m.now < m.listedUntil

	listens := server.state != announced.Unknown
	replica := m.replicas[m.name]
	link(&replica.process, listens, hasEtcd)
	replica.kubelet.stopped = m.isOff() || !replica.connected()
	if m.coordinator != nil {
		link(&m.coordinator.process, listens, hasEtcd)
	}
}

// link connects a process to its kube-apiserver. Requests fail at once if nothing listens, and hang without etcd.
func link(p *process, listens, hasEtcd bool) {
	p.refused = !listens
	if listens && hasEtcd {
		p.heal()
	} else {
		p.partition()
	}
}

func (m *machine) isOff() bool { return m.now < m.offUntil }

// stopServer has kube-apiserver serve on for the delay, unless it stops sooner anyway, and then stay away for a time.
func (m *machine) stopServer(delay, away time.Duration) {
	if m.now >= m.serverBackAt || m.now+delay < m.serverStopsAt {
		m.serverStopsAt = m.now + delay
	}
	m.serverBackAt = max(m.serverBackAt, m.serverStopsAt+away)
}

func (m *machine) stopEtcd(away time.Duration) { m.etcdAwayUntil = max(m.etcdAwayUntil, m.now+away) }

// switchOff ends the node's processes without a report. Only kube-apiserver goes on, for the delay.
func (m *machine) switchOff(delay, away time.Duration) {
	m.offUntil = m.now + away
	m.stopServer(delay, away-delay)
	m.replicas[m.name].kubelet.reboot(model.Containerd, away)
	if m.coordinator != nil {
		m.coordinator.kill(away)
	}
}
