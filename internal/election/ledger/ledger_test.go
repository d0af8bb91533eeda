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
	"io"
	"slices"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var leaseKey = types.NamespacedName{Namespace: "ns", Name: "l"}

// fixture is a ledger with a clock, and settings to decide by.
type fixture struct {
	*testing.T
	*Ledger
	clock    time.Time
	version  int
	settings *policy.Settings
}

const identity = v1alpha1.CoordinatorIdentityPrefix + "a"

func newFixture(t *testing.T) *fixture {
	t.Helper()
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{T: t, clock: time.Unix(1_700_000_000, 0), settings: &policy.Settings{
		Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL,
	}}
	f.Ledger = New(identity, true)
	return f
}

func (f *fixture) elapse(d time.Duration) { f.clock = f.clock.Add(d) }

// lease returns a Lease as its holder writes it now.
func (f *fixture) lease(holder string) *coordinationv1.Lease {
	f.version++
	now := metav1.NewMicroTime(f.clock)
	return &coordinationv1.Lease{
		Namespace: leaseKey.Namespace, Name: leaseKey.Name, UID: "u", ResourceVersion: strconv.Itoa(f.version),
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), RenewTime: &now},
	}
}

// candidate returns a candidate as it renews now.
func (f *fixture) candidate(name, emulation string) *strategy.Candidate {
	f.version++
	return &strategy.Candidate{
		Namespace: leaseKey.Namespace, Name: name, UID: name, ResourceVersion: strconv.Itoa(f.version), LeaseName: leaseKey.Name,
		Strategy: v1alpha1.OldestEmulationVersion, Created: f.clock, Renewed: f.clock,
		Binary: strategy.ParseVersion("1.37.0"), Emulation: strategy.ParseVersion(emulation),
	}
}

// leads shows a holder that has renewed every 2 s until now.
func (f *fixture) leads(holder string) {
	for range 4 {
		f.elapse(2 * time.Second)
		f.SeeLease(f.lease(holder), f.clock)
	}
}

func (f *fixture) decides(want election.Action, candidate string) *Attempt {
	f.Helper()
	d := f.decide(leaseKey, f.mode(), true, f.clock)
	if d.Action != want || d.Candidate != candidate && candidate != "*" {
		f.Fatalf("decided %s %q (%s), want %s %q", d.Action, d.Candidate, d.Sentence(), want, candidate)
	}
	return d
}

func (f *fixture) mode() Mode { return Mode{Settings: f.settings, Active: true} }

// write is a write of the Lease that the API server has carried out, and whose response is in flight.
type write struct {
	task    Task
	request *Request
	after   *coordinationv1.Lease
}

// task reconciles the lease and returns its first task.
func (f *fixture) task() Task {
	f.Ready()
	f.Reconcile(leaseKey, f.mode(), f.clock)
	return f.Ready().Tasks[0]
}

func (f *fixture) store(r *Request) *coordinationv1.Lease {
	after := r.Lease.DeepCopy()
	f.version++
	after.ResourceVersion, after.UID = strconv.Itoa(f.version), "u"
	return after
}

func (f *fixture) writes(want election.Action, candidate string) write {
	f.Helper()
	t := f.task()
	r := f.Start(t, f.mode(), f.clock).Request
	if a := r.Attempt; a.Action != want || a.Candidate != candidate {
		f.Fatalf("decided to %s, want %s %q", a.Sentence(), want, candidate)
	}
	if r.Before == nil {
		r = f.Done(r, Response{Lease: f.store(r)}, f.clock).Request
	}
	return write{t, r, f.store(r)}
}

// done ends a write, and returns what its response has led to.
func (f *fixture) done(w write, err error) result {
	defer f.Finish(w.task, f.clock)
	return f.after(func() { f.Done(w.request, Response{Lease: w.after, Err: err}, f.clock) })
}

type result struct {
	Decide bool
	keys   []types.NamespacedName
	term.Began
}

// after returns what a call leads to.
func (f *fixture) after(call func()) result {
	f.Ready()
	call()
	ready := f.Ready()
	r := result{Decide: slices.Contains(ready.Decide, leaseKey), keys: ready.Decide}
	for _, report := range ready.Reports {
		if o, ok := report.Outcome.(Began); ok {
			r.Began = o.Began
		}
	}
	return r
}

func (f *fixture) sees(l *coordinationv1.Lease) result {
	return f.after(func() { f.SeeLease(l, f.clock) })
}

func TestOldEventsAreIgnored(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	old := f.lease("b")
	d := f.writes(election.Appoint, "a")
	after := d.after
	f.done(d, nil)
	// The watch lags behind: this was before the write.
	if seen := f.sees(old); seen.Decide {
		t.Error("an event from before the write asks for a decision")
	}
	if d := f.decides(election.None, "a"); d.Reason != election.ReasonAwaitingTakeUp {
		t.Errorf("reason %s", d.Reason)
	}
	if seen := f.sees(after); seen.Decide {
		t.Error("the watch's echo of the write asks for a decision")
	}
	if f.leases[leaseKey].observed.Appointment == nil {
		t.Error("the echo of the appointment was taken for the appointee's renewal")
	}
}

// While the watch lags, a deleted Lease may be recreated, renewed and deleted again. A creation would not notice.
func TestAppointmentAfterDeletionWaitsForTheWatch(t *testing.T) {
	for _, test := range []struct {
		name           string
		hidden, silent bool
		want           election.Action
	}{
		{name: "it shows the creation next", want: election.Appoint},
		{name: "it shows a renewal first", hidden: true, want: election.None},
		{name: "it shows nothing", silent: true, want: election.None},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := newFixture(t)
			f.sees(f.lease("b"))
			f.SeeLeaseDeleted(f.lease("b"), false, f.clock)
			f.elapse(time.Minute)
			f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
			renewed, deleted := f.lease("b"), f.lease("b")

			task := f.task()
			create := f.Start(task, f.mode(), f.clock).Request
			created := f.store(create)
			if next := f.Done(create, Response{Lease: created}, f.clock).Request; next != nil {
				t.Fatal("the appointment follows at once")
			}
			f.Finish(task, f.clock)
			again := f.Reconcile(leaseKey, f.mode(), f.clock)
			if tasks := f.Ready().Tasks; len(tasks) > 0 || !again.After(f.clock) {
				t.Fatalf("%d tasks before the watch has shown anything, and the next decision at %s", len(tasks), again)
			}
			if test.hidden {
				f.sees(renewed)
				f.SeeLeaseDeleted(deleted, false, f.clock)
			}
			if test.silent {
				f.clock = again
				f.Done(f.Start(f.task(), f.mode(), f.clock).Request, Response{Lease: created}, f.clock)
			} else {
				f.sees(created)
			}
			f.decides(test.want, "*")
			if test.want == election.Appoint {
				if r := f.Start(f.task(), f.mode(), f.clock).Request; r.Before != created {
					t.Errorf("the appointment is based on %v", r.Before)
				}
			}
		})
	}
}

// The watch may show the write, and what came after it, before the write's own answer arrives.
func TestEventsDuringWriteArePutAside(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	d := f.writes(election.Appoint, "a")
	after := d.after
	f.elapse(time.Second)
	renewed := f.lease("a")
	renewed.Annotations = after.Annotations
	for _, event := range []*coordinationv1.Lease{after, renewed} {
		if seen := f.sees(event); seen.Decide || seen.Holder != "" {
			t.Errorf("an event during a write had the outcome %+v", seen)
		}
	}
	f.seeLeaseMissing(leaseKey, uint64(f.version), f.clock)
	f.elapse(time.Second)
	seen := f.done(d, nil)
	if !seen.Decide || seen.Holder != "a" {
		t.Errorf("the take-up that was put aside had the outcome %+v", seen)
	}
	if d := f.decides(election.None, ""); d.Reason != election.ReasonOptimal || d.Holder != "a" {
		t.Errorf("reason %s, holder %s", d.Reason, d.Holder)
	}
}

// A write whose outcome is unknown may have succeeded: what the watch showed counts.
func TestFailedWriteSeesWhatWasPutAside(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	d := f.writes(election.Appoint, "a")
	f.SeeLease(f.lease("b"), f.clock)
	if seen := f.done(d, io.EOF); !seen.Decide {
		t.Error("what was put aside asks for no decision")
	}
	if d := f.decides(election.None, ""); d.Holder != "b" {
		t.Errorf("holder %s, want b", d.Holder)
	}
}

func TestWriteNeedsTheLeaseThatWasDecidedOn(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	task := f.task()
	f.SeeLease(f.lease("b"), f.clock)
	if f.Start(task, f.mode(), f.clock).Request != nil {
		t.Error("a decision on no lease may be carried out although there is one by now")
	}
	if seen := f.sees(f.lease("b")); seen.Decide {
		t.Error("a renewal asks for a decision")
	}
}

func TestRenewalAsksForNoDecision(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	if seen := f.sees(f.lease("a")); !seen.Decide {
		t.Error("the first sight of a lease asks for no decision")
	}
	f.elapse(2 * time.Second)
	if seen := f.sees(f.lease("a")); seen.Decide {
		t.Error("a renewal asks for a decision")
	}
	for name, change := range map[string]func(*coordinationv1.Lease){
		"holder":      func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = new("b") },
		"no holder":   func(l *coordinationv1.Lease) { l.Spec.HolderIdentity = nil },
		"duration":    func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = new(int32(5)) },
		"preferred":   func(l *coordinationv1.Lease) { l.Spec.PreferredHolder = new("a") },
		"strategy":    func(l *coordinationv1.Lease) { l.Spec.Strategy = new(v1alpha1.OldestEmulationVersion) },
		"transitions": func(l *coordinationv1.Lease) { l.Spec.LeaseTransitions = new(int32(1)) },
		"annotation":  func(l *coordinationv1.Lease) { l.Annotations = map[string]string{"a": "b"} },
		"re-created":  func(l *coordinationv1.Lease) { l.UID = "other" },
	} {
		f.SeeLease(f.lease("a"), f.clock)
		lease := f.lease("a")
		change(lease)
		if seen := f.sees(lease); !seen.Decide {
			t.Errorf("%s: asks for no decision", name)
		}
	}
}

func TestLeaseWithoutCandidatesAsksForNoDecision(t *testing.T) {
	f := newFixture(t)
	if seen := f.sees(f.lease("a")); seen.Decide {
		t.Error("a lease without candidates asks for a decision")
	}
	if keys := f.Coordinated(); len(keys) != 0 {
		t.Errorf("coordinated: %v", keys)
	}
	if seen := f.after(func() { f.SeeLeaseDeleted(f.lease("a"), false, f.clock) }); seen.Decide {
		t.Error("its deletion does")
	}
}

func TestTakeUpIsReportedOnce(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	d := f.writes(election.Appoint, "a")
	f.done(d, nil)
	f.elapse(1500 * time.Millisecond)
	if seen := f.sees(f.lease("a")); seen.Holder != "a" || seen.TakeUp != 1500*time.Millisecond || !seen.Decide {
		t.Errorf("take-up: %+v", seen)
	}
	f.elapse(2 * time.Second)
	if seen := f.sees(f.lease("a")); seen.Holder != "" || seen.TakeUp != 0 {
		t.Errorf("a renewal was reported as take-up: %+v", seen)
	}
}

// A candidate changes while its ping waits for its turn or is in flight: it must not count as silent.
func TestAckRacesPing(t *testing.T) {
	for name, change := range map[string]func(f *fixture, c *strategy.Candidate){
		"silent":   func(*fixture, *strategy.Candidate) {},
		"renewed":  func(f *fixture, c *strategy.Candidate) { c.Renewed = f.clock },
		"replaced": func(_ *fixture, c *strategy.Candidate) { c.UID = "other" },
	} {
		for _, inFlight := range []bool{false, true} {
			f := newFixture(t)
			c := *f.candidate("a", "1.36")
			f.SeeCandidate(new(c), false, f.clock)
			f.elapse(time.Minute)
			task := f.task()
			if change(f, &c); !inFlight {
				f.SeeCandidate(&c, false, f.clock)
			}
			if r := f.Start(task, f.mode(), f.clock).Request; r != nil {
				f.SeeCandidate(&c, false, f.clock)
				f.Done(r, Response{}, f.clock)
			}
			if o := f.leases[leaseKey].candidate("ns", "a").observed; o.Pinged.IsZero() == (name == "silent") {
				t.Errorf("%s, in flight %t: %+v", name, inFlight, o)
			}
		}
	}
}

// A deletion that the watch saw happens at the last state it showed; before one that it missed the holder may have
// renewed until just now.
func TestDeletionSeenOrMissed(t *testing.T) {
	for name, missed := range map[string]bool{"seen": false, "missed": true} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.SeeLease(f.lease("a"), f.clock)
			f.SeeCandidate(f.candidate("b", "1.36"), false, f.clock)
			f.elapse(10 * time.Second)
			last := f.leases[leaseKey].Lease
			if missed {
				f.SeeLeaseDeleted(last, true, f.clock)
			} else {
				deleted := last.DeepCopy()
				f.version++
				deleted.ResourceVersion = strconv.Itoa(f.version)
				f.SeeLeaseDeleted(deleted, false, f.clock)
			}
			f.elapse(5 * time.Second)
			f.SeeCandidate(f.candidate("b", "1.36"), false, f.clock)
			if !missed {
				f.decides(election.Appoint, "b")
				return
			}
			f.decides(election.None, "*")
			f.elapse(10 * time.Second)
			f.SeeCandidate(f.candidate("b", "1.36"), false, f.clock)
			f.decides(election.Appoint, "b")
		})
	}
}

func TestLeaseMissing(t *testing.T) {
	f := newFixture(t)
	f.seeLeaseMissing(leaseKey, uint64(f.version), f.clock)
	f.SeeLease(f.lease("a"), f.clock)
	f.elapse(14 * time.Second)
	f.seeLeaseMissing(leaseKey, uint64(f.version), f.clock)
	st := f.leases[leaseKey]
	if st.Lease != nil || !st.observed.Claim.End().Equal(f.clock.Add(15*time.Second)) {
		t.Errorf("lease %v, claim until %s from now", st.Lease, st.observed.Claim.End().Sub(f.clock))
	}
	// The same once more changes nothing.
	f.elapse(time.Second)
	f.seeLeaseMissing(leaseKey, uint64(f.version), f.clock)
	if !st.observed.Claim.End().Equal(f.clock.Add(14 * time.Second)) {
		t.Error("a lease that is still missing extends the claim on it")
	}
}

// A read may begin before a lease is created and end after that. If its answer counted, the lease would be missing until somebody
// else writes it: reading it again shows nothing new, and creating it fails.
func TestLeaseMissingBeforeItsCreation(t *testing.T) {
	f := newFixture(t)
	read := uint64(f.version)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	f.done(f.writes(election.Appoint, "a"), nil)
	f.seeLeaseMissing(leaseKey, read, f.clock)
	if f.Known(leaseKey).Lease == nil {
		t.Error("the lease that this coordinator has just created is believed to be missing")
	}
}

func TestCandidateMovesBetweenLeases(t *testing.T) {
	f := newFixture(t)
	other := types.NamespacedName{Namespace: "ns", Name: "other"}
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	moved := f.candidate("a", "1.36")
	moved.LeaseName = other.Name
	keys := f.after(func() { f.SeeCandidate(moved, false, f.clock) }).keys
	if !slices.Contains(keys, leaseKey) || !slices.Contains(keys, other) || len(keys) != 2 {
		t.Errorf("to decide on: %v", keys)
	}
	if got := f.Coordinated(); !slices.Equal(got, []types.NamespacedName{other}) {
		t.Errorf("coordinated: %v", got)
	}
	if keys := f.after(func() { f.SeeCandidateDeleted(f.candidate("a", "1.36"), f.clock) }).keys; !slices.Equal(keys, []types.NamespacedName{other}) {
		t.Errorf("to decide on after its deletion: %v", keys)
	}
	if keys := f.after(func() { f.SeeCandidateDeleted(f.candidate("a", "1.36"), f.clock) }).keys; keys != nil {
		t.Errorf("to decide on after its second deletion: %v", keys)
	}
	if len(f.registered) != 0 {
		t.Errorf("remembered of a candidate that is gone: %v", f.registered)
	}
}

// Leases and candidates that come and go, under ever new names, leave nothing behind once no claim runs any more.
func TestWhatIsGoneIsForgotten(t *testing.T) {
	f := newFixture(t)
	for i := range 10_000 {
		lease := f.lease("a")
		lease.Name = strconv.Itoa(i)
		f.SeeLease(lease, f.clock)
		candidate := f.candidate("c"+lease.Name, "1.36")
		candidate.LeaseName = lease.Name
		f.SeeCandidate(candidate, false, f.clock)
		f.SeeLeaseDeleted(lease, false, f.clock)
		for _, key := range f.after(func() { f.SeeCandidateDeleted(candidate, f.clock) }).keys {
			f.decide(key, f.mode(), true, f.clock)
		}
		f.elapse(time.Second)
	}
	// Those of the last 15 s, and some that were not swept yet.
	if got := len(f.leases); got > 100 {
		t.Errorf("%d leases are remembered", got)
	}
}

// What the watch shows late, after a read past it, is not news.
func TestOldCandidateIsIgnored(t *testing.T) {
	f := newFixture(t)
	old := f.candidate("a", "1.36")
	f.elapse(time.Second)
	f.SeeCandidate(f.candidate("a", "1.35"), false, f.clock)
	if keys := f.after(func() { f.SeeCandidate(old, false, f.clock) }).keys; keys != nil {
		t.Errorf("to decide on: %v", keys)
	}
	if got := f.leases[leaseKey].candidate("ns", "a").candidate.Emulation.Text; got != "1.35" {
		t.Errorf("emulation version %s", got)
	}
	elsewhere := *old
	elsewhere.LeaseName = "other"
	f.SeeCandidate(&elsewhere, false, f.clock)
	if got := leaseKeyOf(f.registered[strategy.ID{Namespace: "ns", Name: "a"}].candidate); got != leaseKey {
		t.Errorf("an old event moved the candidate to %s", got)
	}
}

func TestInTreeActive(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	lock := f.lease("kube-apiserver-x")
	lock.Namespace, lock.Name = inTreeLock.Namespace, inTreeLock.Name
	f.SeeLease(lock, f.clock)
	d := f.decides(election.None, "*")
	if d.Reason != election.ReasonInTree || !d.RevisitAt.Equal(f.clock.Add(15*time.Second)) {
		t.Errorf("reason %s, to decide again in %s", d.Reason, d.RevisitAt.Sub(f.clock))
	}
	// The lock as our own (--in-tree=replace).
	own := f.lease(identity)
	own.Namespace, own.Name = inTreeLock.Namespace, inTreeLock.Name
	f.SeeLease(own, f.clock)
	f.decides(election.Appoint, "a")
	f.elapse(time.Second)
	released := f.lease("")
	released.Namespace, released.Name = inTreeLock.Namespace, inTreeLock.Name
	f.SeeLease(released, f.clock)
	f.decides(election.Appoint, "a")
}

func TestFieldsKeptChanges(t *testing.T) {
	f := newFixture(t)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	if keys := f.after(func() { f.SetFieldsKept(true, f.clock) }).keys; keys != nil {
		t.Errorf("unchanged: %v", keys)
	}
	if keys := f.after(func() { f.SetFieldsKept(false, f.clock) }).keys; !slices.Equal(keys, []types.NamespacedName{leaseKey}) {
		t.Errorf("changed: %v", keys)
	}
}

func TestNewsIsReportedOnce(t *testing.T) {
	f := newFixture(t)
	f.SeeLease(f.lease("plain"), f.clock)
	f.SeeCandidate(f.candidate("a", "1.36"), false, f.clock)
	for range 2 {
		f.Reconcile(leaseKey, f.mode(), f.clock)
		f.elapse(time.Second)
	}
	if reports := f.Ready().Reports; len(reports) != 1 || reports[0].Outcome.(Rested).Reason != election.ReasonHolderNotCoordinated {
		t.Errorf("reported %+v", reports)
	}
}

// A take-up and a deletion that both come while a write is under way are seen in their order: the claim on the deleted
// lease is that of a holder who works.
func TestLedgerKeepsTheOrderOfWhatWasPutAside(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	o := New("me", true)
	key := types.NamespacedName{Namespace: "ns", Name: "l"}
	holder, seconds := "n1", int32(15)
	stamp := func(after time.Duration) *metav1.MicroTime { return &metav1.MicroTime{Time: now.Add(after)} }
	lease := func(version string, renewed *metav1.MicroTime) *coordinationv1.Lease {
		return &coordinationv1.Lease{
			Namespace: key.Namespace, Name: key.Name, UID: "u", ResourceVersion: version,
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &seconds, RenewTime: renewed},
		}
	}
	o.of(key).write = writeInFlight
	o.SeeLease(lease("2", stamp(time.Second)), now)
	o.SeeLeaseDeleted(lease("3", stamp(time.Second)), false, now)
	appointed := lease("1", stamp(0))
	o.written(&Attempt{
		Action: election.Appoint, Candidate: holder, Snapshot: &election.Snapshot{Key: key}, fieldsKept: true, written: appointed,
	}, appointed, now)

	st := o.of(key)
	if st.Lease != nil || st.observed.Appointment != nil {
		t.Errorf("lease = %v, appointment = %v, want a deleted lease that was taken up", st.Lease, st.observed.Appointment)
	}
	if claim := st.observed.Claim; claim.Holder != holder || st.observed.Held.Renewed != protocol.Stamp(now.Add(time.Second).UnixMicro()) {
		t.Errorf("claim = %+v, want that of the renewal before the deletion", claim)
	}
}

// Until the watch of Leases has shown all there are, a Lease that is not known may well exist.
func TestLedgerCountsFromTheFirstList(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	o := New("me", true)
	now = now.Add(time.Hour)
	o.Watching(now)
	began := now
	now = now.Add(time.Second)
	o.Watching(now)
	d := o.decide(types.NamespacedName{Namespace: "ns", Name: "l"}, Mode{Settings: &policy.Settings{}}, true, now)
	if got := d.Snapshot.Observed.Since; !got.Equal(began) {
		t.Errorf("observed since %v, want %v", got, began)
	}
}
