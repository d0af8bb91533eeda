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

// Peer is a candidate for the same lease that may lead, this one included.
type Peer struct {
	Name  string
	Merit strategy.Merit
	// These are the stamps of its LeaseCandidate.
	Created, Pinged, Renewed protocol.Stamp
}

// Peers returns the candidates of a lease that may lead, with the merit that a coordinator would give them. It knows no cordons,
// LeasePolicies or flags. lease may be nil.
func Peers(candidates []*strategy.Candidate, lease *coordinationv1.Lease, now time.Time) (peers []Peer) {
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(c *strategy.Candidate) bool { return c.IneligibleAt(now) != "" })
	drains, _ := protocol.Drains(lease)
	by := strategyOf(candidates, lease)
	for _, c := range candidates {
		p := Peer{Name: c.Name, Merit: strategy.MeritOf(c, false, drains, now), Created: stampOf(c.Created), Pinged: stampOf(c.PingTime), Renewed: stampOf(c.Renewed)}
		if p.Merit.Rank(by, c, &strategy.Election{}) == nil {
			peers = append(peers, p)
		}
	}
	return peers
}

// strategyOf returns the strategy that the Lease's annotation sets, or else the one that the candidates ask for (rule 3).
func strategyOf(candidates []*strategy.Candidate, lease *coordinationv1.Lease) strategy.Strategy {
	var set string
	if lease != nil {
		set = lease.Annotations[v1alpha1.StrategyOverrideAnnotation]
	}
	asked, _ := strategy.AskedFor(candidates)
	// Only a coordinator knows other strategies. Without a load, Spread is the version rule, and needs no emulation version.
	return cmp.Or(strategy.BuiltInNamed(strategy.FullName(set)), strategy.BuiltInNamed(asked), strategy.Strategy(strategy.Spread{}))
}

func stampOf(t time.Time) protocol.Stamp { return protocol.StampOf(&metav1.MicroTime{Time: t}) }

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
		sameRank := func(other Peer) bool { return other.Merit.Compare(&p.Merit) == 0 }
		switch order := p.Merit.Compare(&self.Merit); {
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
		return (p.Renewed > since || pingsTwin) && p.Merit.Compare(&self.Merit) < 0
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
