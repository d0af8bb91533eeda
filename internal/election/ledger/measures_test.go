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

package ledger

import (
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// TestExplain: what monitoring sees through an election, a term, and a leader that dies.
func TestExplain(t *testing.T) {
	f := newFixture(t)
	// A lease that nobody wants to lead is no business of ours.
	f.SeeLease(f.lease("plain"), f.clock)
	if keys := f.Coordinated(); len(keys) != 0 {
		t.Errorf("coordinated without candidates: %v", keys)
	}
	f = newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	explained := func() *election.Explanation { return f.Explain(leaseKey, f.settings, f.clock) }
	if x := explained(); x.Leader() != "" || x.Ranking[0].State != election.StateAlive || x.Strategy != v1alpha1.OldestEmulationVersion {
		t.Errorf("vacant: %+v", x)
	}
	f.done(f.writes(election.Appoint, "a"), nil)
	if x := explained(); x.Leader() != "" || x.Holder() != "a" || x.Decision.Reason != election.ReasonAwaitingTakeUp {
		t.Errorf("appointed: %+v", x)
	}
	f.elapse(time.Second)
	seen := f.sees(f.lease("a"))
	if seen.Leaderless != time.Second || seen.HandOff != 0 || seen.TakeUp != time.Second {
		t.Errorf("taken up: %+v", seen)
	}
	f.elapse(9 * time.Second)
	if x := explained(); x.Leader() != "a" || x.Now.Sub(x.Claim.Seen) != 9*time.Second || x.Ranking[0].State != election.StateRegistered {
		t.Errorf("led: %+v", x)
	}
	f.elapse(7 * time.Second)
	if x := explained(); x.Leader() != "" || x.Holder() != "" {
		t.Errorf("expire: %+v", x)
	}
	// Forgotten when it is gone.
	f.SeeLeaseDeleted(f.lease("a"), false, f.clock)
	f.elapse(time.Minute)
	for range 40 {
		f.SeeCandidateDeleted(f.candidate("a", "1.36"), f.clock)
		f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
		f.SeeCandidateDeleted(f.candidate("a", "1.36"), f.clock)
	}
	if gone := f.Ready().Reports; !slices.Contains(gone, Report{leaseKey, Forgotten{}}) || len(f.Coordinated()) != 0 {
		t.Errorf("forgotten: %v", gone)
	}
}

// TestRevokedLeaderLeadsOn: whoever was told to yield leads until its claim runs out, however it was told.
func TestRevokedLeaderLeadsOn(t *testing.T) {
	f := newFixture(t)
	f.SetFieldsKept(false, f.clock)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	f.leads("a")
	f.elapse(time.Second)
	f.SeeCandidate(f.candidate("b", "1.35"), false, f.clock)
	f.done(f.writes(election.Revoke, "b"), nil)
	holder := func() string { return f.Explain(leaseKey, f.settings, f.clock).Leader() }
	if h := holder(); h != "a" {
		t.Errorf("revoked: led by %q", h)
	}
	f.elapse(17*time.Second - 1)
	if h := holder(); h != "a" {
		t.Errorf("before its claim expires: led by %q", h)
	}
	f.elapse(1)
	if h := holder(); h != "" {
		t.Errorf("when its claim has expired: led by %q", h)
	}
}

// TestHandOffIsMeasured from the end of the term to the take-up, and the time without a leader as part of it.
func TestHandOffIsMeasured(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	f.leads("a")
	f.SeeCandidate(f.candidate("b", "1.35"), false, f.clock)
	f.done(f.writes(election.Prefer, "b"), nil)
	f.elapse(18 * time.Second)
	f.decides(election.Ping, "*")
	f.SeeCandidate(f.candidate("b", "1.35"), false, f.clock)
	f.done(f.writes(election.Appoint, "b"), nil)
	f.elapse(3 * time.Second)
	if seen := f.sees(f.lease("b")); seen.HandOff != 21*time.Second || seen.Leaderless != 3*time.Second {
		t.Errorf("measured %+v", seen)
	}
}
