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
	"bufio"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Shorter durations, for what takes several of them. A request is given up after a second.
const (
	shortLease   = 6 * time.Second
	shortRenew   = 4 * time.Second
	shortRetry   = time.Second
	pingPatience = 5 * time.Second
	// shortFailover is what an unplanned change of leaders may take: the claim, an election in which the former leader is
	// waited for, and what a busy machine may add.
	shortFailover = shortLease + pingPatience + slack
)

func short(o *framework.WorkerOptions) {
	o.Args = append(o.Args, "--lease-duration="+shortLease.String(), "--renew-deadline="+shortRenew.String(), "--retry-period="+shortRetry.String())
}

func stubborn(o *framework.WorkerOptions) { o.Args = append(o.Args, "--stubborn") }

// Candidates of pkg/candidate while the network, the API server, the machine and their own work fail them. All stamps are
// of the one clock of this machine.
func TestUnderFire(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		flavour framework.Flavour
		test    func(*arena)
	}{
		// What takes longest comes first.
		{"timeouts", framework.GateOn, func(a *arena) { a.sabotaged(framework.Fault{Stall: time.Minute}) }},
		{"the API is silent for long", framework.GateOn, func(a *arena) { a.longOutage((*framework.Proxy).Hold) }},
		{"the API refuses for long", framework.GateOff, func(a *arena) { a.longOutage((*framework.Proxy).Cut) }},
		{"a hundred hand-offs", framework.GateOn, hundredHandOffs},
		{"the API is silent for 8 s", framework.GateOn, func(a *arena) { a.shortOutage((*framework.Proxy).Hold) }},
		{"the API refuses for 8 s", framework.GateOn, func(a *arena) { a.shortOutage((*framework.Proxy).Cut) }},
		{"the API is silent and the work does not stop", framework.GateOn, stubbornOutage},
		{"one renewal takes 6 s", framework.GateOn, stalledRenewal},
		{"conflicts", framework.GateOn, func(a *arena) { a.sabotaged(framework.Fault{Code: http.StatusConflict}) }},
		{"too many requests", framework.GateOn, func(a *arena) { a.sabotaged(framework.Fault{Code: http.StatusTooManyRequests}) }},
		{"internal errors", framework.GateOn, func(a *arena) { a.sabotaged(framework.Fault{Code: http.StatusInternalServerError}) }},
		{"gateway timeouts", framework.GateOn, func(a *arena) { a.sabotaged(framework.Fault{Code: http.StatusGatewayTimeout}) }},
		{"the leader is suspended", framework.GateOn, suspended},
		{"the leader is killed", framework.GateOn, killed},
		{"the leader's connections are lost", framework.GateOn, lostByLeader},
		{"the follower's connections are lost, and the leader", framework.GateOn, lostByFollower},
		{"two processes with one identity", framework.GateOn, twins},
		{"the work does not stop at the end of the term", framework.GateOn, stubbornHandOff},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			a := newArena(t, c.flavour)
			a.allowWorkers()
			c.test(a)
		})
	}
}

// brief is a.worker for one that ends with the test: what fights for its leadership must not take the others' time.
func (a *arena) brief(name, emulation string, change ...func(*framework.WorkerOptions)) *framework.Candidate {
	a.Helper()
	w := a.worker(name, emulation, change...)
	a.Cleanup(func() { _ = w.Kill(a.ctx) })
	return w
}

// behind is brief for one that reaches the API server by a proxy of its own.
func (a *arena) behind(sabotage framework.Sabotage, name, emulation string, change ...func(*framework.WorkerOptions)) (*framework.Candidate, *framework.Proxy) {
	a.Helper()
	proxy, err := framework.StartProxy(a.node, sabotage)
	a.must(err)
	a.Cleanup(proxy.Close)
	by := *a
	by.node = proxy.Node()
	return by.brief(name, emulation, change...), proxy
}

// renewed waits until there is a renewal by that holder that it began after the given moment. One from before may arrive
// late.
func (a *arena) renewed(holder string, after time.Time) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, leaseDuration+slack)
	defer cancel()
	a.must(a.rec.WaitFor(ctx, holder+" renews the lease", func(t framework.Timeline) bool {
		return slices.ContainsFunc(t.Of(a.lease, framework.LeaseRenewed), func(e framework.Event) bool {
			return e.Subject == holder && e.LeaseAfter.Spec.RenewTime.After(after)
		})
	}))
}

// claimEnd is when the last claim of that holder has run out, by what it has written itself.
func (a *arena) claimEnd(holder string, duration time.Duration) time.Time {
	a.Helper()
	var end time.Time
	for _, e := range a.rec.Timeline().Of(a.lease, framework.LeaseTakenUp, framework.LeaseRenewed) {
		if e.Subject == holder && e.LeaseAfter != nil && e.LeaseAfter.Spec.RenewTime != nil {
			end = e.LeaseAfter.Spec.RenewTime.Add(duration)
		}
	}
	if end.IsZero() {
		a.Fatalf("%s has never claimed the lease", holder)
	}
	return end
}

// undisturbed asserts that the process is in the one term that it has ever had.
func (a *arena) undisturbed(w *framework.Candidate, token uint64) {
	a.Helper()
	if started, told := len(w.Said(framework.StartedLeading)), w.Said("told-to-stop"); started != 1 || len(told) != 0 || !w.Running() {
		a.Errorf("%s has started to lead %d times and was told to stop: %v", w.Name(), started, told)
	}
	if now := a.token(); now != token {
		a.Errorf("the fencing token was %d and is %d", token, now)
	}
}

// paired asserts that what the workers say of their terms alternates, one after the other, with tokens that grow, and
// returns the number of terms. A term that lasts, or that was ended by the end of its process, has no end of its own.
func (a *arena) paired(workers ...*framework.Candidate) int {
	a.Helper()
	type word struct {
		framework.CandidateLine
		process string
		what    framework.EventKind
	}
	var words []word
	for _, w := range workers {
		for _, what := range []framework.EventKind{framework.StartedLeading, "token", framework.StoppedLeading} {
			for _, said := range w.Said(what) {
				words = append(words, word{said, w.Name(), what})
			}
		}
	}
	slices.SortStableFunc(words, func(a, b word) int { return cmp.Compare(a.Monotonic, b.Monotonic) })
	var terms int
	var token uint64
	leads := ""
	for _, w := range words {
		switch w.what {
		case framework.StartedLeading:
			terms++
			if leads != "" {
				a.Errorf("%s starts to lead while %s does", w.process, leads)
			}
			leads = w.process
		case framework.StoppedLeading:
			if leads != w.process {
				a.Errorf("%s stops to lead, and %q led", w.process, leads)
			}
			leads = ""
		default:
			next, err := strconv.ParseUint(w.Detail, 10, 64)
			a.must(err)
			if next <= token {
				a.Errorf("%s leads with token %d after %d", w.process, next, token)
			}
			token = next
		}
	}
	return terms
}

func (a *arena) shortOutage(begin func(*framework.Proxy)) {
	leader, proxy := a.behind(nil, "n36", "1.36")
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37")
	a.waitCandidate("n37")
	token := a.token()
	// With 8 s of 10 there is time for one retry period, so begin with a claim that is fresh.
	a.renewed("n36", time.Now())
	a.rec.Mark("outage")
	begin(proxy)
	a.observe(8 * time.Second)
	proxy.Restore()
	back := time.Now()
	a.rec.Mark("the outage is over")
	a.renewed("n36", back)
	a.Logf("renewed again %s after the outage", a.claimEnd("n36", 0).Sub(back).Round(time.Millisecond))
	a.observe(leaseDuration - renewDeadline)
	a.undisturbed(leader, token)
	a.safe()
	a.alternated(leader, other)
}

func (a *arena) longOutage(begin func(*framework.Proxy)) {
	leader, proxy := a.behind(nil, "n36", "1.36", short)
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37", short)
	a.waitCandidate("n37")
	token, pid := a.token(), leader.Info().PID
	a.renewed("n36", time.Now())
	a.rec.Mark("outage")
	begin(proxy)
	began := time.Now()
	next := a.waitLeader("n37", shortFailover)
	end := a.claimEnd("n36", shortLease)
	told, stopped := leader.Said("told-to-stop"), leader.Said(framework.StoppedLeading)
	if len(told) != 1 || len(stopped) != 1 {
		a.Fatalf("told to stop: %v, stopped: %v", told, stopped)
	}
	a.Logf("told to stop %s after the last renewal, ended %s before the claim did; the next led %s after the claim, %s after the outage began",
		told[0].Time.Sub(end.Add(-shortLease)).Round(time.Millisecond), end.Sub(stopped[0].Time).Round(time.Millisecond),
		next.Start.Sub(end).Round(time.Millisecond), next.Start.Sub(began).Round(time.Millisecond))
	if told[0].Time.Sub(end.Add(-shortLease)) > shortRenew+time.Second {
		a.Errorf("told to stop %s after the last renewal", told[0].Time.Sub(end.Add(-shortLease)))
	}
	if !stopped[0].Time.Before(end) || next.Start.Before(end) {
		a.Errorf("the claim ended at %s, the work at %s, and another began at %s", end, stopped[0].Time, next.Start)
	}
	a.observe(time.Until(began.Add(5 * shortRenew)))
	proxy.Restore()
	a.rec.Mark("the outage is over")
	back := a.waitLeader("n36", patience)
	a.Logf("leads again %s after the outage", back.Start.Sub(began.Add(5*shortRenew)).Round(time.Millisecond))
	if now := leader.Info().PID; now != pid || !leader.Running() || a.token() <= token {
		a.Errorf("process %d with token %d leads again as process %d with token %d", pid, token, now, a.token())
	}
	a.paired(leader, other)
	a.safe()
	a.alternated(leader, other)
}

// The process has to be gone before the claim has, if its own limit says so.
func stubbornOutage(a *arena) {
	leader, proxy := a.behind(nil, "n36", "1.36", short, stubborn,
		func(o *framework.WorkerOptions) { o.Args = append(o.Args, "--drain-limit=1s") })
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37", short)
	a.waitCandidate("n37")
	a.renewed("n36", time.Now())
	proxy.Hold()
	next := a.waitLeader("n37", shortFailover)
	end := a.claimEnd("n36", shortLease)
	exit := a.ended(leader)
	a.Logf("exited %s before the claim ended; the next led %s after it", end.Sub(exit).Round(time.Millisecond), next.Start.Sub(end).Round(time.Millisecond))
	if !exit.Before(end) || !next.Start.After(end) {
		a.Errorf("the claim ended at %s, the process at %s, and another began at %s", end, exit, next.Start)
	}
	a.safe()
	a.alternated(leader, other)
}

// ended returns when the process has ended, by itself and with a failure.
func (a *arena) ended(w *framework.Candidate) time.Time {
	a.Helper()
	select {
	case <-w.Exited():
	case <-time.After(slack):
		a.Fatalf("%s has not ended", w.Name())
	}
	if w.ExitError() == nil {
		a.Errorf("%s has ended without a failure", w.Name())
	}
	for _, e := range a.rec.Timeline().Events {
		if e.Kind == framework.ProcessExited && e.Subject == w.Name() {
			return e.Time
		}
	}
	a.Fatalf("the end of %s is not recorded", w.Name())
	return time.Time{}
}

func stalledRenewal(a *arena) {
	var mu sync.Mutex
	var armed bool
	var stalled time.Time
	leader, _ := a.behind(func(c framework.Call) framework.Fault {
		mu.Lock()
		defer mu.Unlock()
		if !armed || c != (framework.Call{Verb: "patch", Resource: "leases"}) {
			return framework.Fault{}
		}
		armed, stalled = false, time.Now()
		return framework.Fault{Stall: 6 * time.Second}
	}, "n36", "1.36")
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37")
	a.waitCandidate("n37")
	token := a.token()
	a.renewed("n36", time.Now())
	mu.Lock()
	armed = true
	mu.Unlock()
	a.must(framework.WaitFor(a.ctx, "a renewal is stalled", func(context.Context) (bool, error) {
		mu.Lock()
		defer mu.Unlock()
		return !stalled.IsZero(), nil
	}))
	a.renewed("n36", stalled)
	again := a.claimEnd("n36", 0).Sub(stalled)
	a.Logf("renewed again %s after the stalled renewal began", again.Round(time.Millisecond))
	if again > renewDeadline/2 {
		a.Errorf("waited %s for the stalled renewal", again)
	}
	// Until what was stalled would have arrived, and a bit more.
	a.observe(time.Until(stalled.Add(8 * time.Second)))
	a.undisturbed(leader, token)
	a.safe()
	a.alternated(leader, other)
}

// saboteur lets three of ten calls fail, but no three of a kind in a row, and no three of those that a renewal takes until
// one succeeds: that would be an outage. Of the writes that fail with something that leaves open whether they were carried
// out, half are.
type saboteur struct {
	fault framework.Fault

	mu     sync.Mutex
	random *rand.Rand
	row    map[framework.Call]int
	calls  map[framework.Call]int
	failed map[framework.Call]int
	// failedAt is when a renewal failed, until the next attempt or a look at the lease, and slowest the longest time between.
	failedAt time.Time
	slowest  time.Duration
}

func newSaboteur(fault framework.Fault, seed uint64) *saboteur {
	return &saboteur{
		fault: fault, random: rand.New(rand.NewPCG(seed, 0)),
		row: map[framework.Call]int{}, calls: map[framework.Call]int{}, failed: map[framework.Call]int{},
	}
}

func (s *saboteur) do(c framework.Call) framework.Fault {
	if c.Resource != "leases" && c.Resource != "leasecandidates" {
		return framework.Fault{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[c]++
	// Both drawn in any case, so that what follows does not depend on it.
	fails, done := s.random.Float64() < 0.3, s.random.Float64() < 0.5
	renewal := framework.Call{Verb: "patch", Resource: "leases"}
	kind := c
	if c.Resource == "leases" && c.Verb == "list" {
		kind = renewal
	}
	if kind == renewal && !s.failedAt.IsZero() {
		s.slowest, s.failedAt = max(s.slowest, time.Since(s.failedAt)), time.Time{}
	}
	if !fails || s.row[kind] == 2 {
		if c == kind {
			s.row[kind] = 0
		}
		return framework.Fault{}
	}
	s.row[kind]++
	s.failed[c]++
	if c == renewal {
		s.failedAt = time.Now()
	}
	fault := s.fault
	unsure := fault.Code == 0 || fault.Code == http.StatusGatewayTimeout || fault.Code == http.StatusInternalServerError
	fault.Done = done && unsure && c.Verb != "list" && c.Verb != "watch"
	return fault
}

func (s *saboteur) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var parts []string
	for c, n := range s.calls {
		parts = append(parts, fmt.Sprintf("%s %s %d/%d", c.Verb, c.Resource, s.failed[c], n))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

// Both candidates have a bad API server all their lives: their registrations, elections, renewals and an exit.
func (a *arena) sabotaged(fault framework.Fault) {
	seed := rand.Uint64()
	a.Logf("seed %d", seed)
	first, second := newSaboteur(fault, seed), newSaboteur(fault, seed+1)
	leader, _ := a.behind(first.do, "n36", "1.36")
	a.waitLeader("n36", patience)
	other, _ := a.behind(second.do, "n37", "1.37")
	a.waitCandidate("n37")
	token := a.token()
	a.observe(20 * time.Second)
	a.undisturbed(leader, token)
	first.mu.Lock()
	slowest := first.slowest
	first.mu.Unlock()
	a.Logf("failed calls: %s; a renewal was tried again after %s at most", first, slowest.Round(time.Millisecond))
	// What is refused is not waited for, and for no Retry-After.
	limit := renewDeadline / 4
	if fault.Stall > 0 {
		limit += slack
	}
	if slowest >= limit {
		a.Errorf("a renewal that failed was tried again only after %s", slowest)
	}
	told := time.Now()
	a.must(leader.Terminate(a.ctx))
	next := a.waitLeader("n37", failover)
	a.Logf("exit: ended within %s, gap %s; the other's failed calls: %s", time.Since(told).Round(time.Millisecond),
		a.handedOff("n37").Leaderless.Round(time.Millisecond), second)
	if next.Start.Sub(told) > failover {
		a.Errorf("the next leads only %s after the exit", next.Start.Sub(told))
	}
	a.paired(leader, other)
	a.safe()
	a.alternated(leader, other)
}

func suspended(a *arena) {
	leader := a.brief("n36", "1.36", short, func(o *framework.WorkerOptions) { o.Args = append(o.Args, "--last-words=1s") })
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37", short)
	a.waitCandidate("n37")
	a.must(leader.Freeze(a.ctx))
	frozen := time.Now()
	next := a.waitLeader("n37", shortFailover)
	a.Logf("another leads %s after the suspension began", next.Start.Sub(frozen).Round(time.Millisecond))
	a.observe(time.Until(frozen.Add(20 * time.Second)))
	thawed := framework.Monotonic()
	a.must(leader.Thaw())
	a.ended(leader)
	woke := leader.Said("woke")
	if len(woke) == 0 || woke[0].Detail != "leads=false" {
		a.Errorf("what IsLeader said first after the suspension: %v", woke)
	}
	for _, told := range append(leader.Said("told-to-stop"), leader.Said("deadline")...) {
		a.Logf("%s %s after the suspension", told.Event, (time.Duration(told.Monotonic) - thawed).Round(time.Millisecond))
	}
	spans, err := framework.Work(leader)
	a.must(err)
	for _, s := range spans {
		if s.End >= thawed {
			a.Errorf("worked after the suspension, in a term that was over: %v", s)
		}
	}
	if now, ok := a.rec.Timeline().Leader(a.lease); !ok || now.Identity != "n37" {
		a.Errorf("leaders %v", a.leaders())
	}
	a.alternated(leader, other)
}

func killed(a *arena) {
	leader := a.brief("n36", "1.36", short)
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37", short)
	a.waitCandidate("n37")
	a.must(leader.Kill(a.ctx))
	next := a.waitLeader("n37", shortFailover)
	end := a.claimEnd("n36", shortLease)
	a.Logf("gap %s, %s after the claim", a.handedOff("n37").Leaderless.Round(time.Millisecond), next.Start.Sub(end).Round(time.Millisecond))
	if after := next.Start.Sub(end); after < 0 || after > slack {
		a.Errorf("the next leads %s after the end of the claim", after)
	}
	a.safe()
	a.alternated(leader, other)
}

// A leader needs its connections at each renewal.
func lostByLeader(a *arena) {
	leader, proxy := a.behind(nil, "n36", "1.36")
	a.waitLeader("n36", patience)
	other := a.brief("n37", "1.37")
	a.waitCandidate("n37")
	token := a.token()
	a.renewed("n36", time.Now())
	proxy.Lose()
	lost, had := time.Now(), proxy.Opened()
	a.must(framework.WaitFor(a.ctx, "a new connection", func(context.Context) (bool, error) { return proxy.Opened() > had, nil }))
	again := time.Since(lost)
	a.renewed("n36", lost)
	a.Logf("connects anew %s after the loss, renews after %s", again.Round(time.Millisecond), a.claimEnd("n36", 0).Sub(lost).Round(time.Millisecond))
	// The next renewal was due within a retry period.
	if limit := renewDeadline/2 + 2*time.Second; again > limit {
		a.Errorf("connects anew only after %s", again)
	}
	a.observe(renewDeadline)
	a.undisturbed(leader, token)
	// The watches are new, too: what the coordinator wants arrives.
	a.brief("n35", "1.35")
	a.waitLeader("n35", patience)
	if gap := a.handedOff("n35").Leaderless; gap > handOff {
		a.Errorf("planned hand-off with a gap of %s", gap)
	}
	a.safe()
	a.alternated(leader, other)
}

// A follower's connections are quiet anyway, so that nothing tells it at once; and now it is needed.
func lostByFollower(a *arena) {
	leader := a.brief("n36", "1.36")
	a.waitLeader("n36", patience)
	other, proxy := a.behind(nil, "n37", "1.37")
	a.waitCandidate("n37")
	a.observe(2 * time.Second)
	a.renewed("n36", time.Now())
	proxy.Lose()
	lost, had := time.Now(), proxy.Opened()
	a.must(leader.Kill(a.ctx))
	a.must(framework.WaitFor(a.ctx, "a new connection", func(context.Context) (bool, error) { return proxy.Opened() > had, nil }))
	again := time.Since(lost)
	next := a.waitLeader("n37", patience)
	a.Logf("connects anew %s after the loss, leads after %s", again.Round(time.Millisecond), next.Start.Sub(lost).Round(time.Millisecond))
	if next.Start.Sub(lost) > leaseDuration+10*time.Second {
		a.Errorf("the next leads only %s after the loss", next.Start.Sub(lost))
	}
	a.safe()
	a.alternated(leader, other)
}

// Nobody should do this, and it must end well all the same: both see that their name is appointed.
func twins(a *arena) {
	one, two := a.brief("twin", "1.36", short), a.brief("twin", "1.36", short)
	a.waitLeader("twin", patience)
	a.observe(3 * shortLease)
	leader, other := one, two
	if now, ok := a.rec.Timeline().Leader(a.lease); ok && now.Process.Name == two.Name() {
		leader, other = two, one
	}
	a.must(leader.Kill(a.ctx))
	ctx, cancel := context.WithTimeout(a.ctx, shortFailover+shortLease)
	defer cancel()
	_, err := a.rec.WaitForLeader(ctx, a.lease, func(t framework.Term) bool { return t.Process.Name == other.Name() })
	a.must(err)
	a.Logf("%d terms of the first, %d of the other", len(leader.Said(framework.StartedLeading)), len(other.Said(framework.StartedLeading)))
	a.safe()
	// By process, since the identities are one.
	byProcess := func(w *framework.Candidate) *framework.Candidate {
		return &framework.Candidate{Process: w.Process, Identity: w.Name(), WorkLog: w.WorkLog}
	}
	a.alternated(byProcess(one), byProcess(two))
}

func stubbornHandOff(a *arena) {
	leader := a.brief("n37", "1.37", short, stubborn)
	a.waitLeader("n37", patience)
	other := a.brief("n36", "1.36", short)
	next := a.waitLeader("n36", patience)
	exit := a.ended(leader)
	told := leader.Said("told-to-stop")
	if len(told) != 1 {
		a.Fatalf("told to stop: %v", told)
	}
	took := exit.Sub(told[0].Time)
	a.Logf("ended %s after it was told to stop; the next led %s after that", took.Round(time.Millisecond), next.Start.Sub(exit).Round(time.Millisecond))
	// A leader that can renew has the default DrainLimit, whatever its lease duration.
	if limit := 25 * time.Second; took < limit || took > limit+time.Second {
		a.Errorf("ended %s after it was told to stop", took)
	}
	if end := a.claimEnd("n37", shortLease); next.Start.Before(exit) || next.Start.Before(end) {
		a.Errorf("the process ended at %s, its claim at %s, and another began at %s", exit, end, next.Start)
	}
	for _, e := range a.rec.Timeline().WritesTo(a.lease) {
		if e.Writer == leader.Name() && e.LeaseAfter != nil && e.LeaseAfter.Spec.HolderIdentity != nil && *e.LeaseAfter.Spec.HolderIdentity != "n37" {
			a.Errorf("gave the lease away while it worked: %v", e)
		}
	}
	a.safe()
	a.alternated(leader, other)
}

func hundredHandOffs(a *arena) {
	// Both stamp one file: its lines tell who worked when, with nothing in between.
	shared := filepath.Join(a.TempDir(), "work")
	change := func(o *framework.WorkerOptions) { o.Args = append(o.Args, "--work-log="+shared) }
	left, leftWay := a.behind(nil, "left", "1.36", change)
	a.waitLeader("left", patience)
	right, rightWay := a.behind(nil, "right", "1.36", change)
	a.waitCandidate("right")

	type size struct{ goroutines, connections [2]int }
	measure := func() size {
		return size{[2]int{a.goroutines(left), a.goroutines(right)}, [2]int{leftWay.Open(), rightWay.Open()}}
	}
	// The least of a few looks: requests come and go.
	least := func() size {
		s := measure()
		for range 10 {
			a.observe(50 * time.Millisecond)
			m := measure()
			for i := range 2 {
				s.goroutines[i] = min(s.goroutines[i], m.goroutines[i])
				s.connections[i] = min(s.connections[i], m.connections[i])
			}
		}
		return s
	}
	const rounds = 100
	var early size
	var took, gaps []time.Duration
	for round := range rounds {
		to := [2]string{"right", "left"}[round%2]
		asked := time.Now()
		a.annotateCandidate(to, map[string]any{v1alpha1.PriorityAnnotation: strconv.Itoa(round + 1)})
		term := a.waitLeader(to, patience)
		took = append(took, term.Start.Sub(asked))
		gaps = append(gaps, a.handedOff(to).Leaderless)
		// After an even number there is the same leader as at the end.
		if round == 3 {
			early = least()
		}
	}
	late := least()
	slices.Sort(took)
	slices.Sort(gaps)
	a.Logf("from the wish to the next leader: median %s, longest %s; gap: median %s, longest %s; goroutines %v, then %v; connections %v, then %v",
		took[rounds/2].Round(time.Millisecond), took[rounds-1].Round(time.Millisecond), gaps[rounds/2].Round(100*time.Microsecond),
		gaps[rounds-1].Round(time.Millisecond), early.goroutines, late.goroutines, early.connections, late.connections)
	// Two requests that happen to meet leave one idle connection more, which has two goroutines. What is lost with each term
	// adds up to fifty.
	for i := range 2 {
		if late.goroutines[i] > early.goroutines[i]+4 || late.connections[i] > early.connections[i]+2 {
			a.Errorf("after four hand-offs %+v, after %d %+v", early, rounds, late)
			break
		}
	}
	if terms := a.paired(left, right); terms != rounds+1 {
		a.Errorf("%d terms in %d hand-offs", terms, rounds)
	}
	if stops := len(left.Said(framework.StoppedLeading)) + len(right.Said(framework.StoppedLeading)); stops != rounds {
		a.Errorf("%d stops in %d hand-offs", stops, rounds)
	}
	a.safe()
	a.turns(shared, rounds+1)
}

// goroutines asks the worker how many it has.
func (a *arena) goroutines(w *framework.Candidate) int {
	a.Helper()
	had := len(w.Said("goroutines"))
	a.must(w.Signal(syscall.SIGUSR1))
	var number int
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, "the number of goroutines", func(context.Context) (bool, error) {
		said := w.Said("goroutines")
		if len(said) == had {
			return false, nil
		}
		var err error
		number, err = strconv.Atoi(said[len(said)-1].Detail)
		return true, err
	}))
	return number
}

// turns asserts, by a file that all workers stamp, that they have worked one after the other in that many turns.
func (a *arena) turns(path string, want int) {
	a.Helper()
	file, err := os.Open(path)
	a.must(err)
	defer func() { _ = file.Close() }()
	type stamp struct {
		at  int64
		who string
	}
	var stamps []stamp
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		var s stamp
		if _, err := fmt.Sscan(lines.Text(), &s.at, &s.who); err != nil {
			a.Fatalf("unexpected line %q: %v", lines.Text(), err)
		}
		stamps = append(stamps, s)
	}
	a.must(lines.Err())
	slices.SortStableFunc(stamps, func(a, b stamp) int { return cmp.Compare(a.at, b.at) })
	turns := 0
	shortest := time.Hour
	for i, s := range stamps {
		if i == 0 || s.who != stamps[i-1].who {
			turns++
			if i > 0 {
				shortest = min(shortest, time.Duration(s.at-stamps[i-1].at))
			}
		}
	}
	a.Logf("%d stamps in %d turns, at least %s between two", len(stamps), turns, shortest)
	if turns != want {
		a.Errorf("the workers took %d turns in %d terms: they worked at once", turns, want)
	}
}
