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
	"iter"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// drainDuration outlasts the server's restart and the replacement of the node's components, or the removal of the machine. Otherwise the
// last replica of an old version would take the lease back just before it is replaced.
const drainDuration = 5 * time.Minute

// Survey is what the kube-apiservers have just said, and which guard Pods are being evicted. The zero value knows of no stop.
type Survey struct {
	// RunsAnywhere is set if the lease's candidates need not run beside a kube-apiserver, as those of the control plane do.
	RunsAnywhere bool

	plane    ControlPlane
	serving  []server
	stopping []stop
	// inService does not depend on recent answers; see nodesInService.
	inService []string
}

// server is a listed kube-apiserver that stays. node is "" if it is unknown.
type server struct {
	node    string
	version *version.Version
}

// stop is the announcement that a node's kube-apiserver serves only for delay after seenAt.
type stop struct {
	node   string
	seenAt time.Time
	delay  time.Duration
	// byGuard is set if the node's guard Pod has announced it, and not the server itself.
	byGuard bool
}

func (s stop) forgotten(now time.Time) bool {
	return now.Sub(s.seenAt) >= max(departureMemory, s.delay)
}

// ReasonToStay says why nothing is gained now by ending the term of a holder that has this drain, or returns "" if it should leave. An exit
// costs a component its caches, and the lease of a holder that has died is vacant sooner if it is left alone.
func (s Survey) ReasonToStay(drain protocol.Drain, holder *protocol.Tracker, now time.Time) string {
	why := "it would leave only while that server is seen to shut down, and another to serve"
	if drain.Guard {
		why = "it would leave only while that Pod is seen to terminate"
	}
	renewed := holder.Claim.Seen
	for _, stop := range s.stopping {
		switch {
		case stop.node != drain.Node:
		case renewed.Before(stop.seenAt.Add(quietPeriod)), holder.RenewalOverdue(now):
			why = "it leaves once a renewal shows that it was not stopped too"
		case !renewed.Add(s.plane.workAfterRenewalOn(stop.node, holder)).After(stop.seenAt.Add(stop.delay)):
			return ""
		case stop.byGuard:
			why = "it could not step down within that Pod's grace period of " + stop.delay.String()
		default:
			why = "it could not step down within that server's shutdown delay of " + stop.delay.String()
		}
	}
	return why
}

// Changes returns the drains to put on the lease, and those that are over. An operator's drain is never changed.
func (s Survey) Changes(lease *coordinationv1.Lease, candidates iter.Seq[*strategy.Candidate], now time.Time) (added, ended []protocol.Drain) {
	for _, stop := range s.stopping {
		if !needsDrain(lease, stop, now) {
			continue
		}
		// A server's stop counts only while another serves. That shows that a leader of the control plane has somewhere to go. In any other
		// case the candidates must show it, since a needless write costs the holder a conflict.
		hasSomewhereToGo := !stop.byGuard && !s.RunsAnywhere
		if drain := s.drainFor(stop, now); hasSomewhereToGo || divides(drain, candidates) {
			added = append(added, drain)
		}
	}
	drains := announcedDrains(lease, now)
	for _, drain := range drains {
		if s.isOver(drain, drains, candidates) {
			ended = append(ended, drain)
		}
	}
	return added, ended
}

// isOver reports whether the node of one of a lease's announced drains may lead again.
func (s Survey) isOver(drain protocol.Drain, all []protocol.Drain, candidates iter.Seq[*strategy.Candidate]) bool {
	if drain.Guard {
		// A deleted Node stays drained: kOps may delete it before it stops the machine.
		node, exists := s.plane.Nodes.Get(drain.Node)
		return exists && !node.Cordoned
	}
	// Drained nodes rank equally, whether or not their servers are back.
	superseded := len(s.stopping) > 0 || slices.ContainsFunc(all, func(d protocol.Drain) bool { return d.Since.After(drain.Since) })
	return slices.ContainsFunc(s.serving, func(back server) bool {
		return back.node == drain.Node && (superseded || anyNewerThan(back.version, candidates))
	})
}

// WhyOver says, for people, what has ended one of the drains that Changes returns as over.
func WhyOver(drain protocol.Drain) string {
	if drain.Guard {
		return drain.Node + " is no longer cordoned"
	}
	return "the kube-apiserver of " + drain.Node + " serves again"
}

// divides reports whether the drain covers some of the candidates, but not all.
func divides(drain protocol.Drain, candidates iter.Seq[*strategy.Candidate]) bool {
	var inside, outside bool
	for c := range candidates {
		if drain.Covers(c.Name, c.Host(), c.Node) {
			inside = true
		} else {
			outside = true
		}
	}
	return inside && outside
}

func announcedDrains(lease *coordinationv1.Lease, now time.Time) []protocol.Drain {
	drains, _ := protocol.Drains(lease)
	return slices.DeleteFunc(drains, func(d protocol.Drain) bool { return !d.Announced || d.Expired(now) })
}

// needsDrain reports whether the node has neither an operator's drain, nor one for this announcement.
func needsDrain(lease *coordinationv1.Lease, stop stop, now time.Time) bool {
	drains, invalid := protocol.Drains(lease)
	return !slices.Contains(invalid, protocol.DrainAnnotation(stop.node)) && !slices.ContainsFunc(drains, func(d protocol.Drain) bool {
		fromEarlierStop := d.Announced && d.Since.Before(stop.seenAt.Add(-stop.delay))
		return d.Covers(stop.node) && !d.Expired(now) && !fromEarlierStop
	})
}

// anyNewerThan reports whether the version rule forbids some candidate to lead beside a kube-apiserver of that version.
func anyNewerThan(server *version.Version, candidates iter.Seq[*strategy.Candidate]) bool {
	for c := range candidates {
		emulated := c.Emulation.Semver
		if c.Emulation.Err == nil && server.LessThan(version.MajorMinor(uint(emulated.Major), uint(emulated.Minor))) {
			return true
		}
	}
	return false
}

// drainFor allows skew: the last old leader must leave as the last old kube-apiserver does.
func (s Survey) drainFor(stop stop, now time.Time) protocol.Drain {
	reason := "the kube-apiserver of " + stop.node + " announced its stop"
	if stop.byGuard {
		reason = "the guard Pod of " + stop.node + " was evicted"
	}
	since := now.UTC().Truncate(time.Second)
	return protocol.Drain{
		Node: stop.node, Hosts: slices.DeleteFunc(s.plane.Nodes.Aliases(stop.node), func(name string) bool { return name == stop.node }),
		Since: since, Until: since.Add(drainDuration), AllowSkew: true, Announced: true, Guard: stop.byGuard, Reason: reason,
	}
}
