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

package candidacy

import (
	"cmp"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Peer is a candidate for the same lease that may lead, this one included.
type Peer struct {
	Name              string
	Priority          int32
	Drained           bool
	Strategy          coordinationv1.CoordinatedLeaseStrategy
	Binary, Emulation *version.Version
	// These are the stamps of its LeaseCandidate.
	Created, Pinged, Renewed protocol.Stamp
}

// rank is a candidate's place among its peers.
type rank struct {
	// better is how many distinct ranks come before it.
	better int
	// hasYounger is set if an equal peer was created after it.
	hasYounger bool
}

// rankAmong returns the rank of self. The last holder keeps its rank, since it may have lost only its connection, or have
// restarted. But it does not go before its equals.
func rankAmong(peers []Peer, self Peer, lastHolder string) rank {
	var better []Peer
	var hasYounger bool
	for _, p := range peers {
		sameRank := func(other Peer) bool { return comparePeers(other, p, self.Strategy) == 0 }
		switch order := comparePeers(p, self, self.Strategy); {
		case order == 0 && p.Created > self.Created && p.Name != lastHolder:
			hasYounger = true
		case order < 0 && !slices.ContainsFunc(better, sameRank):
			better = append(better, p)
		}
	}
	return rank{better: len(better), hasYounger: hasYounger}
}

// delay returns how long to leave a vacant lease to the candidates that come first.
func (r rank) delay() time.Duration {
	delay := time.Duration(min(r.better, maxSteps)) * rankStep
	if r.hasYounger {
		delay += ageStep
	}
	return delay
}

// betterActiveSince reports whether a better peer has written its LeaseCandidate after that time, as a process does when it starts.
func betterActiveSince(since protocol.Stamp, peers []Peer, self Peer) bool {
	return slices.ContainsFunc(peers, func(p Peer) bool {
		// A process that restarts under its name first pings its predecessor, with a stamp just after that one's last.
		pingsTwin := p.Pinged == p.Renewed+1
		return (p.Renewed > since || pingsTwin) && comparePeers(p, self, self.Strategy) < 0
	})
}

// pingDelay returns how long to leave the lease to a coordinator that is pinging.
func pingDelay(peers []Peer, now protocol.Stamp) (delay time.Duration) {
	for _, p := range peers {
		if age := time.Duration(now-p.Pinged) * time.Microsecond; age > -grace && age < pingGrace {
			delay = max(delay, pingGrace-age)
		}
	}
	return delay
}

// comparePeers is negative if a goes first. Only a coordinator knows other strategies, so they go by the version rule.
func comparePeers(a, b Peer, strategy coordinationv1.CoordinatedLeaseStrategy) int {
	first := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	older := func(a, b *version.Version) int { return first(a.LessThan(b), b.LessThan(a)) }
	priority, drain := cmp.Compare(b.Priority, a.Priority), first(!a.Drained, !b.Drained)
	if strategy == v1alpha1.NewestBinaryVersion {
		return cmp.Or(priority, drain, older(b.Binary, a.Binary))
	}
	if strategy == v1alpha1.OldestMinorVersion {
		minor := func(p Peer) *version.Version { return version.MajorMinor(p.Emulation.Major(), p.Emulation.Minor()) }
		return cmp.Or(priority, older(minor(a), minor(b)), drain, older(b.Binary, a.Binary))
	}
	return cmp.Or(priority, older(a.Emulation, b.Emulation), drain, older(a.Binary, b.Binary))
}
