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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Peer is an eligible candidate for the same lease. A list of peers includes this candidate.
type Peer struct {
	Name  string
	Merit strategy.Merit
	// Created, Pinged and Renewed are the creationTimestamp, pingTime and renewTime of the peer's LeaseCandidate.
	Created, Pinged, Renewed protocol.Stamp
}

// Peers returns the eligible candidates of a lease, with the merit by which a coordinator would rank them. Unlike a coordinator, it ignores
// cordoned nodes, LeasePolicies and the coordinator's flags. lease may be nil.
func Peers(candidates []*strategy.Candidate, lease *coordinationv1.Lease, now time.Time) (peers []Peer) {
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(c *strategy.Candidate) bool { return c.IneligibleAt(now) != "" || c.IsLeftBehind() })
	drains, _ := protocol.Drains(lease)
	leaseStrategy := strategyOf(candidates, lease)
	for _, c := range candidates {
		p := Peer{Name: c.Name, Merit: strategy.MeritOf(c, false, drains, now), Created: stampOf(c.Created), Pinged: stampOf(c.PingTime), Renewed: stampOf(c.Renewed)}
		if p.Merit.Rank(leaseStrategy, c, &strategy.Election{}) == nil {
			peers = append(peers, p)
		}
	}
	return peers
}

// strategyOf returns the strategy that the Lease's annotation sets, or else the strategy that the candidates request (rule 3 in
// docs/contributing/rules.md).
func strategyOf(candidates []*strategy.Candidate, lease *coordinationv1.Lease) strategy.Strategy {
	var override string
	if lease != nil {
		override = lease.Annotations[v1alpha1.StrategyOverrideAnnotation]
	}
	requested, _ := strategy.AskedFor(candidates)
	// Only a coordinator knows custom strategies, so fall back to Spread. Without data on load, Spread ranks by version alone, and it also
	// accepts candidates without an emulation version.
	return cmp.Or(strategy.BuiltInNamed(strategy.FullName(override)), strategy.BuiltInNamed(requested), strategy.Strategy(strategy.Spread{}))
}

func stampOf(t time.Time) protocol.Stamp { return protocol.StampOf(&metav1.MicroTime{Time: t}) }

// rank is a candidate's place among its peers.
type rank struct {
	// betterRanks is the number of distinct ranks above the candidate's rank.
	betterRanks int
	// hasYoungerPeer is true if a peer of equal merit was created after the candidate.
	hasYoungerPeer bool
}

// rankAmong returns the rank of self. The last holder still counts as a better peer, since it may only have lost its connection or
// restarted. But the last holder gets no head start over peers of equal merit.
func rankAmong(peers []Peer, self Peer, lastHolder string) rank {
	var betterRanks []Peer
	var hasYoungerPeer bool
	for _, p := range peers {
		sameRank := func(other Peer) bool { return other.Merit.Compare(&p.Merit) == 0 }
		switch order := p.Merit.Compare(&self.Merit); {
		case order == 0 && p.Created > self.Created && p.Name != lastHolder:
			hasYoungerPeer = true
		case order < 0 && !slices.ContainsFunc(betterRanks, sameRank):
			betterRanks = append(betterRanks, p)
		}
	}
	return rank{betterRanks: len(betterRanks), hasYoungerPeer: hasYoungerPeer}
}

// delay returns how long the candidate leaves a vacant lease to the peers that rank above it.
func (r rank) delay() time.Duration {
	delay := time.Duration(min(r.betterRanks, maxRankSteps)) * rankStep
	if r.hasYoungerPeer {
		delay += ageStep
	}
	return delay
}

// betterActiveSince reports whether a better peer has written its LeaseCandidate after the given time, as a starting process does.
func betterActiveSince(since protocol.Stamp, peers []Peer, self Peer) bool {
	return slices.ContainsFunc(peers, func(p Peer) bool {
		// A process that restarts with the same identity first pings its predecessor, with a pingTime just after the last renewTime.
		pingsTwin := p.Pinged == p.Renewed+1
		return (p.Renewed > since || pingsTwin) && p.Merit.Compare(&self.Merit) < 0
	})
}

// pingDelay returns how long to leave a vacant lease to a coordinator that has recently pinged a candidate.
func pingDelay(peers []Peer, now protocol.Stamp) (delay time.Duration) {
	for _, p := range peers {
		if age := time.Duration(now-p.Pinged) * time.Microsecond; age > -coordinatorHeadStart && age < pingHeadStart {
			delay = max(delay, pingHeadStart-age)
		}
	}
	return delay
}
