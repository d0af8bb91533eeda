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
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// tampering is a way in which a Lease comes to say what its holder did not write: by hand, by a tool that applies what it has
// in a file, or by a backup.
type tampering struct {
	name string
	// change is made to the Lease as it is; other is the candidate that does not lead.
	change func(lease *coordinationv1.Lease, other string)
	// deleted has the Lease deleted first. Without a change that is all.
	deleted bool
	// names says that the Lease then names the other candidate.
	names bool
}

func anHourAgo() *metav1.MicroTime {
	t := metav1.NewMicroTime(time.Now().Add(-time.Hour))
	return &t
}

// ledByOther is the Lease as the other candidate left it when it led, an hour ago.
func ledByOther(l *coordinationv1.Lease, other string) {
	*l = coordinationv1.Lease{
		Namespace: l.Namespace, Name: l.Name, ResourceVersion: l.ResourceVersion,
		Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: "1"},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: &other, LeaseDurationSeconds: new(int32(leaseDuration / time.Second)), LeaseTransitions: new(int32(0)),
			AcquireTime: anHourAgo(), RenewTime: anHourAgo(), Strategy: l.Spec.Strategy,
		},
	}
}

var tamperings = []tampering{
	{name: "holder emptied", change: func(l *coordinationv1.Lease, _ string) { l.Spec.HolderIdentity = new("") }},
	{name: "spec emptied", change: func(l *coordinationv1.Lease, _ string) { l.Spec = coordinationv1.LeaseSpec{} }},
	{name: "other candidate named", names: true, change: func(l *coordinationv1.Lease, other string) { l.Spec.HolderIdentity = &other }},
	{name: "stranger named", change: func(l *coordinationv1.Lease, _ string) { l.Spec.HolderIdentity = new("stranger") }},
	// In this place no leader is dead, or told to yield, when a coordinator first sees the Lease: it would have to believe this.
	{name: "duration of 68 years", change: func(l *coordinationv1.Lease, _ string) { l.Spec.LeaseDurationSeconds = new(int32(math.MaxInt32)) }},
	{name: "duration of 1 s", change: func(l *coordinationv1.Lease, _ string) { l.Spec.LeaseDurationSeconds = new(int32(1)) }},
	{name: "no renewTime", change: func(l *coordinationv1.Lease, _ string) { l.Spec.RenewTime = nil }},
	{name: "renewTime of an hour ago", change: func(l *coordinationv1.Lease, _ string) { l.Spec.RenewTime = anHourAgo() }},
	{name: "no transitions", change: func(l *coordinationv1.Lease, _ string) { l.Spec.LeaseTransitions = nil }},
	{name: "other candidate preferred", change: func(l *coordinationv1.Lease, other string) { prefer(l, other) }},
	{name: "holder preferred", change: func(l *coordinationv1.Lease, _ string) {
		if l.Spec.HolderIdentity != nil {
			prefer(l, *l.Spec.HolderIdentity)
		}
	}},
	{name: "strategy of a third party", change: func(l *coordinationv1.Lease, _ string) {
		l.Spec.Strategy = new(coordinationv1.CoordinatedLeaseStrategy("example.com/Other"))
		metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.StrategyAnnotation, "example.com/Other")
	}},
	{name: "annotations removed", change: func(l *coordinationv1.Lease, _ string) { l.Annotations = nil }},
	{name: "deleted", deleted: true},
	{name: "replaced without a holder", deleted: true, change: func(l *coordinationv1.Lease, _ string) {
		*l = coordinationv1.Lease{Namespace: l.Namespace, Name: l.Name, ResourceVersion: l.ResourceVersion}
	}},
	{name: "replaced by what it was under the other", deleted: true, names: true, change: ledByOther},
	{name: "set back to what it was under the other", names: true, change: ledByOther},
	{name: "set back to an earlier release", change: func(l *coordinationv1.Lease, _ string) {
		l.Spec = coordinationv1.LeaseSpec{
			HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), LeaseTransitions: l.Spec.LeaseTransitions,
			AcquireTime: anHourAgo(), RenewTime: anHourAgo(),
		}
	}},
}

// prefer tells the holder to yield in both of the places where it may look.
func prefer(l *coordinationv1.Lease, candidate string) {
	l.Spec.PreferredHolder = &candidate
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.PreferredHolderAnnotation, candidate)
}

// phase is where in its term the leader is when the Lease is tampered with.
type phase string

const (
	steady      phase = "steady"
	justTakenUp phase = "just taken up"
	toldToYield phase = "told to yield"
	// notTakenUp is an appointment that has not been taken up.
	notTakenUp phase = "not taken up"
	// leaderDead is a lease whose leader was killed a moment ago.
	leaderDead phase = "leader dead"
)

var phases = []phase{steady, justTakenUp, toldToYield, notTakenUp, leaderDead}

// upkeep is what is there to keep a tampered Lease right.
type upkeep struct {
	name         string
	gate         bool
	args         []string
	strategy     coordinationv1.CoordinatedLeaseStrategy
	coordinators int
	// stopped has the active coordinator end just before: it is started again, if there is no standby, when all is done.
	stopped bool
	// recreated says that the in-tree coordinator creates a deleted Lease anew, without a holder.
	recreated bool
}

var upkeeps = []upkeep{
	{name: "gate on", gate: true, args: []string{"--in-tree=replace"}, strategy: v1alpha1.OldestEmulationVersion, coordinators: 1},
	{name: "gate off", strategy: v1alpha1.OldestEmulationVersion, coordinators: 1},
	{name: "gate off, coordinator restarted", strategy: v1alpha1.OldestEmulationVersion, coordinators: 1, stopped: true},
	{name: "gate off, standby takes over", strategy: v1alpha1.OldestEmulationVersion, coordinators: 2, stopped: true},
	{
		name: "gate on, coordinator restarted beside the in-tree one", gate: true, args: []string{"--in-tree=yield"},
		strategy: v1alpha1.NewestBinaryVersion, coordinators: 1, stopped: true, recreated: true,
	},
}

// pair says of which kind the two candidates of a lease are: client-go's, or else the library's.
type pair struct{ leaderOfLibrary, otherOfLibrary bool }

// In this order one changes at a time.
var pairs = []pair{{false, false}, {true, false}, {true, true}, {false, true}}

func (p pair) String() string {
	name := map[bool]string{false: "client-go", true: "library"}
	return name[p.leaderOfLibrary] + " and " + name[p.otherOfLibrary]
}

// cases returns what the i-th upkeep is tried with. Every tampering meets every upkeep. With each step in either direction the phase
// of the term moves on by one, and so do, more slowly, the kinds of the candidates, so that any two of tampering, upkeep, phase and
// kinds meet. What the in-tree coordinator does to a deleted Lease meets a leader that works on for long in every phase.
func (u upkeep) cases(i int) []*tamperedLease {
	var cases []*tamperedLease
	for j, what := range tamperings {
		c := &tamperedLease{tampering: what, during: phases[(i+j)%len(phases)], pair: pairs[(i+j/len(phases))%len(pairs)]}
		// The library takes up within milliseconds.
		c.leaderOfLibrary = c.leaderOfLibrary && c.during != notTakenUp
		cases = append(cases, c)
	}
	if u.recreated {
		for _, during := range phases {
			for _, otherOfLibrary := range []bool{false, true} {
				cases = append(cases, &tamperedLease{name: "deleted", deleted: true, during: during, pair: pair{false, otherOfLibrary}})
			}
		}
	}
	return cases
}

// Whatever a Lease comes to say that its holder did not write, no two candidates work at once, and soon one of them leads. All leases
// of an upkeep share a cluster, and their waiting.
func TestTamperedLease(t *testing.T) {
	t.Parallel()
	heavy(t)
	for i, u := range upkeeps {
		// One after the other: each has some forty candidates at work, and their API server must answer within their deadlines.
		t.Run(u.name, func(t *testing.T) {
			cases := u.cases(i)
			h := u.start(t, len(cases))
			var running sync.WaitGroup
			for _, c := range cases {
				c.by = h
				c.prepared, c.reached, c.done = sync.OnceFunc(h.prepared.Done), sync.OnceFunc(h.reached.Done), sync.OnceFunc(h.tampered.Done)
				// At once, however many tests may be parallel: they wait, and most of them for the same moment.
				running.Go(func() {
					// Nobody waits for a lease that has failed, or is not to be tried.
					defer c.done()
					defer c.reached()
					defer c.prepared()
					t.Run(fmt.Sprintf("%s/%s/%s", c.name, c.during, c.pair), c.run)
				})
			}
			h.attend()
			running.Wait()
		})
	}
}

// house is a cluster with its upkeep, and where its leases meet.
type house struct {
	upkeep
	testing.TB
	cluster      *framework.Cluster
	coordinators []*framework.Coordinator
	worker       string
	// All wait for one another: until each lease can soon be in its phase, is in it, and was tampered with.
	prepared, reached, tampered sync.WaitGroup
	// open is closed when leases may be tampered with, and attended once a coordinator is there again.
	open, attended chan struct{}
}

func (u upkeep) start(t *testing.T, leases int) *house {
	t.Helper()
	h := &house{upkeep: u, TB: t, open: make(chan struct{}), attended: make(chan struct{})}
	for _, all := range []*sync.WaitGroup{&h.prepared, &h.reached, &h.tampered} {
		all.Add(leases)
	}
	h.cluster = framework.New(t, framework.Options{CoordinatedLeaderElection: u.gate})
	if u.recreated {
		waitInTree(t.Context(), t, h.cluster, patience)
	}
	h.coordinators = startCoordinators(t, t.Context(), h.cluster.Nodes[0], u.coordinators, u.args...)
	var err error
	// So many with the race detector would take a small machine's memory.
	if h.worker, err = framework.BuildWorkerWithoutRace(t.Context()); err != nil {
		t.Fatal(err)
	}
	return h
}

// attend has the coordinator be there, or not, when the leases are tampered with. It must not end the test: leases wait for it.
func (h *house) attend() {
	h.Helper()
	defer close(h.attended)
	if !h.stopped {
		close(h.open)
		return
	}
	h.reached.Wait()
	active := framework.Active(h.Context(), h.coordinators...)
	if active == nil {
		h.Error("no coordinator is active")
		close(h.open)
		return
	}
	if err := active.Stop(h.Context()); err != nil {
		h.Error(err)
	}
	close(h.open)
	h.tampered.Wait()
	if h.upkeep.coordinators == 1 {
		if err := active.StartAgain(h.Context()); err != nil {
			h.Error(err)
		}
	}
}

// tamperedLease is a case: one lease with two candidates.
type tamperedLease struct {
	tampering
	during phase
	pair
	by *house
	// prepared, reached and done tell the house how far it is.
	prepared, reached, done func()

	*arena
	leader, other *framework.Candidate
}

const (
	theLeader, theOther = "leader", "other"
	// slowRetry is the longest retry period that client-go takes with a renew deadline of 10 s. After its first look, which is
	// made at once, such a candidate does not look at its Lease for that long.
	slowRetry = 8 * time.Second
	// lateRetry has an appointment taken up late. That may still be before the tampering, so the leader must stop within its lease duration:
	// it works for lateRetry plus lateDeadline after its last renewal.
	lateRetry, lateDeadline = 6 * time.Second, 8 * time.Second
	// quickRetry has an appointment taken up soon.
	quickRetry = 500 * time.Millisecond
)

func (c *tamperedLease) run(t *testing.T) {
	c.arena = newArenaOn(t, c.by.cluster)
	c.allowWorkers()
	c.prepare()
	c.prepared()
	c.by.prepared.Wait()
	c.reach()
	c.reached()
	<-c.by.open
	if c.during == leaderDead {
		c.must(c.leader.Kill(c.ctx))
	}
	c.rec.Mark("%s", c.name)
	tampered := time.Now()
	c.tamper()
	c.done()

	// Whoever has lost the lease by this has stopped by then, and whoever was named because of it works.
	c.observe(leaseDuration)
	// At worst a claim that nobody has is waited out, from when a coordinator that was started first saw it, and then somebody is
	// appointed three times who does not take up.
	const atWorst = leaseDuration + 3*leaseDuration/3 + failover
	<-c.by.attended
	ctx, cancel := context.WithTimeout(c.ctx, atWorst)
	defer cancel()
	term, err := c.rec.WaitForLeader(ctx, c.lease, nil)
	c.must(err)
	t.Logf("%s leads, since %s after the Lease was tampered with", term.Identity, term.Start.Sub(tampered).Round(time.Millisecond))
	if why := c.beyondPrevention(); why != "" {
		t.Logf("not to be prevented: %s", why)
		c.endsInTime()
		return
	}
	c.safe()
	c.alternated(c.leader, c.other)
}

// beyondPrevention says why nobody can keep two from leading for a while, if so.
func (c *tamperedLease) beyondPrevention() string {
	if c.names && !c.otherOfLibrary && c.by.stopped && c.during != leaderDead {
		return "a candidate of client-go works once it finds itself named, whoever has named it, and no coordinator is there to correct that before it looks"
	}
	return ""
}

// endsInTime asserts that two leaders are so for no longer than the former takes to notice and to give up.
func (c *tamperedLease) endsInTime() {
	c.Helper()
	spans, err := framework.Work(c.leader, c.other)
	c.must(err)
	for _, o := range framework.WorkOverlaps(spans) {
		c.Logf("%s worked at once for %s", o.Identity, o.Duration().Round(time.Millisecond))
		if o.Duration() > renewDeadline+slack {
			c.Errorf("%s worked at once for %s", o.Identity, o.Duration())
		}
	}
}

// join starts a candidate. retry and drain may be 0; the first is for candidates of client-go, the other for the library's.
func (c *tamperedLease) join(name string, ofLibrary bool, retry, drain time.Duration) *framework.Candidate {
	c.Helper()
	if ofLibrary {
		return c.worker(name, "1.37", func(o *framework.WorkerOptions) {
			o.Binary, o.Drain, o.Args = c.by.worker, drain, []string{"--strategy=" + string(c.by.strategy)}
		})
	}
	return c.candidate(name, "1.37", rejoin, asking(c.by.strategy), func(o *framework.CandidateOptions) {
		o.RetryPeriod = retry
		if retry == lateRetry {
			o.RenewDeadline = lateDeadline
		}
	})
}

// joinOther starts the other candidate and waits until it has registered. Nobody prefers it: it is an equal.
func (c *tamperedLease) joinOther() {
	c.Helper()
	retry := time.Duration(0)
	if c.names && !c.by.stopped {
		// The coordinator has that long to correct who is named.
		retry = slowRetry
	}
	c.other = c.join(theOther, c.otherOfLibrary, retry, 0)
	c.waitCandidate(theOther)
}

// prepare has the leader lead where that is where its phase begins.
func (c *tamperedLease) prepare() {
	c.Helper()
	switch c.during {
	case steady, leaderDead, toldToYield:
		var drain time.Duration
		if c.during == toldToYield {
			// Or the hand-off would be over at once.
			drain = 3 * time.Second
		}
		c.leader = c.join(theLeader, c.leaderOfLibrary, 0, drain)
		c.waitLeader(theLeader, patience)
	case justTakenUp, notTakenUp:
	}
}

// reach brings the lease to its phase, which may not last.
func (c *tamperedLease) reach() {
	c.Helper()
	switch c.during {
	case steady, leaderDead:
		c.joinOther()
	case toldToYield:
		c.joinOther()
		c.annotateCandidate(theOther, map[string]any{v1alpha1.PriorityAnnotation: "1"})
		c.waitTold()
	case justTakenUp:
		c.leader = c.join(theLeader, c.leaderOfLibrary, quickRetry, 0)
		c.waitCandidate(theLeader)
		c.joinOther()
		c.waitLeader(theLeader, patience)
	case notTakenUp:
		c.leader = c.join(theLeader, c.leaderOfLibrary, lateRetry, 0)
		c.waitEvent(framework.LeaseAppointed, theLeader, time.Time{}, patience)
		c.joinOther()
	}
}

// waitTold waits until the leader is told to yield, in whichever way.
func (c *tamperedLease) waitTold() {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	c.must(c.rec.WaitFor(ctx, "the leader is told to yield", func(t framework.Timeline) bool {
		return len(t.Of(c.lease, framework.LeasePreferred, framework.LeaseRevoked)) > 0
	}))
}

func (c *tamperedLease) tamper() {
	c.Helper()
	change := func(l *coordinationv1.Lease) { c.tampering.change(l, theOther) }
	switch {
	case !c.deleted:
		c.arena.change(change)
	case c.tampering.change != nil:
		c.replace(change)
	default:
		c.deleteLease()
		// It asks a dead leader first, for longer than the others' leaders would work on.
		if c.by.recreated && c.during != leaderDead {
			ctx, cancel := context.WithTimeout(c.ctx, patience)
			defer cancel()
			c.must(framework.WaitFor(ctx, "the in-tree coordinator creates the Lease anew", func(ctx context.Context) (bool, error) {
				return c.cluster.Client().Get(ctx, types.NamespacedName{Namespace: c.ns, Name: "l"}, &coordinationv1.Lease{}) == nil, nil
			}))
		}
	}
}

// replace deletes the Lease and creates it as the change leaves it, or makes the change to the one that somebody else has created
// in between.
func (c *tamperedLease) replace(change func(*coordinationv1.Lease)) {
	c.Helper()
	// One client for all, which has found out by now where Leases are.
	cl, lease := c.cluster.Client(), &coordinationv1.Lease{}
	c.must(cl.Get(c.ctx, types.NamespacedName{Namespace: c.ns, Name: "l"}, lease))
	change(lease)
	lease.ResourceVersion, lease.UID = "", ""
	deleted := make(chan struct{})
	go func() {
		defer close(deleted)
		_ = cl.Delete(c.ctx, &coordinationv1.Lease{Namespace: c.ns, Name: "l"})
	}()
	// Without a pause, or others are always faster.
	for c.ctx.Err() == nil {
		late := false
		select {
		case <-deleted:
			late = true
		default:
		}
		switch err := cl.Create(c.ctx, lease.DeepCopy()); {
		case err == nil:
			<-deleted
			return
		case !apierrors.IsAlreadyExists(err):
			c.Fatal(err)
		case late:
			c.arena.change(change)
			return
		}
	}
}

// With config/policy nobody may choose a fencing token, the coordinator included. A Lease that was replaced by an empty one is put back
// all the same, and its leader does not notice.
func TestLeasePutBackUnderPolicy(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	a.candidate("n36", "1.36")
	a.waitLeader("n36", patience)
	a.candidate("n37", "1.37")
	a.waitCandidate("n37")
	before := a.token()
	a.change(func(l *coordinationv1.Lease) { l.Annotations, l.Spec = nil, coordinationv1.LeaseSpec{} })
	a.observe(leaseDuration)
	if leaders := a.leaders(); !slices.Equal(leaders, []string{"n36"}) {
		t.Errorf("leaders were %q", leaders)
	}
	if after := a.token(); after < before {
		t.Errorf("the fencing token went from %d to %d", before, after)
	}
	a.safe()
}
