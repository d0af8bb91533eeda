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

package e2e

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// thirdParty is the strategy of somebody else, who coordinates by it.
const thirdParty coordinationv1.CoordinatedLeaseStrategy = "example.com/LastByName"

// lastByName is what a third party needs to lead by a strategy of its own: it finds the Leases that have the strategy, and names the
// last of their candidates by name where nobody holds the lease, or its holder has not renewed it for as long as it said.
type lastByName struct {
	*arena
	seen map[string]sighting
}

// sighting is a renewal and when it was first seen.
type sighting struct {
	renewed string
	at      time.Time
}

// start coordinates the arena's Leases until the test ends.
func (p *lastByName) start() {
	p.seen = map[string]sighting{}
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(p.ctx)
	running.Go(func() {
		for framework.Pause(ctx, 100*time.Millisecond) == nil {
			leases, err := p.cluster.Clientset().CoordinationV1().Leases(p.ns).List(ctx, metav1.ListOptions{})
			if err != nil {
				continue
			}
			for i := range leases.Items {
				p.look(ctx, &leases.Items[i])
			}
		}
	})
	p.Cleanup(func() {
		cancel()
		running.Wait()
	})
}

func (p *lastByName) look(ctx context.Context, l *coordinationv1.Lease) {
	if strategyOf(l) != string(thirdParty) {
		return
	}
	if held := l.Spec; held.HolderIdentity != nil && *held.HolderIdentity != "" && held.RenewTime != nil && held.LeaseDurationSeconds != nil {
		now := sighting{renewed: *held.HolderIdentity + held.RenewTime.String(), at: time.Now()}
		if p.seen[l.Name].renewed != now.renewed {
			p.seen[l.Name] = now
		}
		if time.Since(p.seen[l.Name].at) < time.Duration(*held.LeaseDurationSeconds)*time.Second {
			return
		}
	}
	candidates, err := p.node.Candidates(ctx, p.ns, l.Name)
	if err != nil {
		return
	}
	var names []string
	for _, c := range candidates {
		if c.Spec.Strategy == thirdParty {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return
	}
	now := metav1.NowMicro()
	l.Spec.HolderIdentity, l.Spec.LeaseDurationSeconds, l.Spec.RenewTime = new(slices.Max(names)), new(int32(5)), &now
	// A conflict is somebody who was faster.
	_, _ = p.cluster.Clientset().CoordinationV1().Leases(p.ns).Update(ctx, l, metav1.UpdateOptions{})
}

// Candidates that ask for the strategy of a third party. As the in-tree coordinator does, ours creates their Lease with the strategy
// and without a holder, so that whoever implements it finds it, and leaves the rest to that; and a vacant Lease whose candidates
// have come to ask for such a strategy is given it.
func TestThirdPartyCoordinator(t *testing.T) {
	t.Parallel()
	eachFlavour(t, func(t *testing.T, flavour framework.Flavour) {
		a := newArena(t, flavour)
		joined := time.Now()
		a.candidate("a", "1.37", asking(thirdParty))
		a.candidate("b", "1.36", asking(thirdParty))
		a.waitCandidate("b")
		created := a.waitEvent(framework.LeaseCreated, "", joined, soon)
		t.Logf("the Lease is created %s after the candidates were started", created.Time.Sub(joined).Round(time.Millisecond))
		if l := created.LeaseAfter; l.Spec.HolderIdentity != nil || strategyOf(l) != string(thirdParty) {
			t.Errorf("the Lease was created with holder %v and strategy %q", l.Spec.HolderIdentity, strategyOf(l))
		}
		(&lastByName{arena: a}).start()
		a.waitLeader("b", poll+slack)
		a.notWrittenByCoordinators(poll)

		// One that ours has coordinated so far.
		a.lease = a.ns + "/moving"
		before := a.candidate("before", "1.37", brisk)
		a.waitLeader("before", patience)
		a.must(before.Stop(a.ctx))
		// client-go leaves its registration behind, which would ask for the former strategy for half an hour.
		a.must(a.cluster.Client().Delete(a.ctx, a.candidateObject("before")))
		a.candidate("after", "1.37", asking(thirdParty))
		ended := time.Now()
		term := a.waitLeader("after", briskLease+soon)
		t.Logf("the candidate of the new strategy leads %s after the former one has ended", term.Start.Sub(ended).Round(time.Millisecond))
		a.safe()
	})
}
