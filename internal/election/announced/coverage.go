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

package announced

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Coverage says which kinds of announced stop would move the leader of a lease.
type Coverage struct {
	// Followed lists the kinds of stop that would move the leader, as values of v1alpha1.LeaseStatus.AnnouncedStops.
	Followed []string
	// Obstacles has a human-readable reason for each kind of stop that would not move the leader.
	Obstacles []string
}

// Add records a kind of stop as followed, unless there is an obstacle.
func (c *Coverage) Add(kind, obstacle string) {
	if obstacle == "" {
		c.Followed = append(c.Followed, kind)
	} else {
		c.Obstacles = append(c.Obstacles, obstacle)
	}
}

// StopAwareLease describes a lease whose leader should move away from a node that announces a stop.
type StopAwareLease struct {
	// ControlPlane holds the Nodes and kube-apiserver Pods. For an adopted lease, its Components are the Pods that compete for it.
	ControlPlane ControlPlane
	Candidates   []*strategy.Candidate
	Holder       *protocol.Tracker
}

// Obstacle returns "" if the shutdown of some kube-apiserver would move the lease's leader, and otherwise the reason why not.
func (s *Servers) Obstacle(f StopAwareLease) string {
	announces := func(server *corev1.Pod) bool { return ShutdownDelay(server) > 0 }
	switch {
	case len(s.listed) == 0:
		return "the coordinator has not read the addresses of the kube-apiservers"
	case len(f.ControlPlane.Servers) > 0 && !slices.ContainsFunc(f.ControlPlane.Servers, announces):
		return "no kube-apiserver has a --shutdown-delay-duration"
	}
	var possible []stop
	for _, address := range s.listed {
		if node := f.ControlPlane.NodeAt(address); node != "" {
			possible = append(possible, stop{node: node, delay: cmp.Or(f.ControlPlane.shutdownDelayOn(node), assumedDelay)})
		}
	}
	return f.obstacle(possible, "kube-apiserver", "shutdown delay")
}

// Obstacle returns "" if the eviction of some guard Pod would move the lease's leader, and otherwise the reason why not.
func (g *Guards) Obstacle(f StopAwareLease) string {
	if len(g.possibleStops) == 0 {
		return "the coordinator sees no guard Pod"
	}
	return f.obstacle(g.possibleStops, "guard Pod", "grace period")
}

// obstacle returns "" if one of the possible stops would move the leader, and otherwise the reason why not. It assumes that the leader
// renews right after quietPeriod, which is the earliest renewal that Survey.ReasonToStay accepts.
func (f StopAwareLease) obstacle(possible []stop, announcer, delayName string) string {
	var shortDelays []time.Duration
	for _, stop := range possible {
		drain := Survey{plane: f.ControlPlane}.drainFor(stop, time.Time{})
		if !slices.ContainsFunc(f.Candidates, func(c *strategy.Candidate) bool { return drain.Covers(c.Name, c.Host(), c.Node) }) {
			continue
		}
		if quietPeriod+f.ControlPlane.workAfterRenewalOn(stop.node, f.Holder) <= stop.delay {
			return ""
		}
		shortDelays = append(shortDelays, stop.delay)
	}
	if len(shortDelays) == 0 {
		return "no candidate is known to run on the node of a " + announcer
	}
	return "its leader could not step down within a " + announcer + "'s " + delayName + " of " + slices.Max(shortDelays).String()
}
