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

package plan

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// defaultLease is client-go's lease duration, for leaders that have not shown theirs. An elector renews and polls
	// pollsPerLease times within it (every 2 s of 15 s), and gives up after two thirds of it.
	defaultLease  = protocol.DefaultLeaseDuration
	pollsPerLease = 7.5

	// quiet is how long nothing must have happened, with nothing pending, before a step counts as over. It covers the
	// time after which silent candidates with conflicting strategies are pinged.
	quiet = 2 * time.Minute

	// exitReport is about how long a kubelet takes to report that a container has exited.
	exitReport = time.Second
	// mostDecisions bounds the decisions at one instant. No rule needs that many for one candidate.
	mostDecisions = 50
)

// world plays the processes of all candidates, the API server, and one coordinator with its ledger.
type world struct {
	ledger   *ledger.Ledger
	settings *policy.Settings
	options  Options
	now      time.Time
	leases   []*lease // those that are planned, in order
	byKey    map[types.NamespacedName]*lease
	// timers are those of processes, and revisits those of the coordinator.
	timers, revisits timers
	// dirty are the leases to decide on, and restless those whose last decision does not rest.
	dirty    []*lease
	restless map[*lease]bool
	// longestClaim is for how long the coordinator may take a leader that has stopped for a live one.
	longestClaim time.Duration
	// names are those of all processes, and numbered has the last number given to each base of a name.
	names    map[types.NamespacedName]bool
	numbered map[types.NamespacedName]int
	sequence uint64
	// version is the newest resourceVersion.
	version uint64
	// active is when something last happened.
	active time.Time
	// plan and step are what is being played.
	plan *Plan
	step *StepResult
}

type timer struct {
	at       time.Time
	sequence uint64
	fire     func()
}

// timers implements heap.Interface.
type timers []timer

func (t timers) Len() int      { return len(t) }
func (t timers) Swap(i, j int) { t[i], t[j] = t[j], t[i] }
func (t timers) Less(i, j int) bool {
	return cmp.Or(t[i].at.Compare(t[j].at), cmp.Compare(t[i].sequence, t[j].sequence)) < 0
}
func (t *timers) Push(x any) { *t = append(*t, x.(timer)) }
func (t *timers) Pop() any {
	last := (*t)[len(*t)-1]
	*t = (*t)[:len(*t)-1]
	return last
}

func (t timers) due(now time.Time) bool { return len(t) > 0 && !t[0].at.After(now) }

// lease is one lease, and the processes behind its candidates.
type lease struct {
	key  types.NamespacedName
	name string
	// object is the Lease in canonical form; nil if there is none.
	object    *coordinationv1.Lease
	processes []*process
	next      time.Time // when the coordinator decides again; zero for never
	dirty     bool
	decision  election.Decision
	// proof is what the exit of a leader proves. Later leaders are taken to run as the present one does.
	proof protocol.Proof
	pods  Pods
	// emulatesMinorRelease is set if a step's version has an emulation version without the patch number.
	emulatesMinorRelease bool
	// leader is the process that leads; nil for none.
	leader *process
	// last is the name of the last leader or appointee; "" for none.
	last   string
	skewed *Skew
	// change is the last change of leader; nil if there was none, or once the new leader has taken up.
	change *Change
	// endedAt is when somebody last stopped leading, or when the plan began.
	endedAt time.Time
}

func newWorld(view *snapshot.View, keys []types.NamespacedName, o Options) *world {
	w := &world{ledger: view.Ledger, settings: view.Settings, options: o, now: view.Now, active: view.Now, version: 1, byKey: map[types.NamespacedName]*lease{}}
	w.restless, w.names, w.numbered = map[*lease]bool{}, map[types.NamespacedName]bool{}, map[types.NamespacedName]int{}
	for _, key := range keys {
		s := w.ledger.Snapshot(key, w.settings, w.now)
		slices.SortFunc(s.Candidates, func(a, b election.Candidate) int {
			return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
		})
		l := &lease{key: key, name: key.String(), object: s.Lease, endedAt: w.now}
		if o.ProofOfExit != nil {
			l.proof = o.ProofOfExit(key)
		}
		if o.Pods != nil {
			l.pods = o.Pods(key)
		}
		l.emulatesMinorRelease = emulatesMinorRelease(s, l.pods)
		w.version = max(w.version, w.ledger.Known(key).Version)
		for i := range s.Candidates {
			c := &s.Candidates[i]
			l.processes = append(l.processes, &process{
				name: c.Name, node: cmp.Or(view.Place(c.Candidate).Node, c.Name), incarnation: 1, base: baseOf(c.Candidate), alive: isThere(s, i),
				binary: c.Binary, emulation: c.Emulation, candidate: c.Candidate,
			})
		}
		w.adoptHolder(l, s.Observed)
		for _, p := range l.processes {
			w.names[types.NamespacedName{Namespace: key.Namespace, Name: p.name}] = true
		}
		w.touch(l)
		w.restless[l], w.longestClaim = true, max(w.longestClaim, s.Observed.Claim.Duration)
		w.leases, w.byKey[key] = append(w.leases, l), l
	}
	return w
}

func (l *lease) process(name string) *process {
	for _, p := range l.processes {
		if p.name == name {
			return p
		}
	}
	return nil
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (w *world) after(d time.Duration, fire func()) {
	w.sequence++
	heap.Push(&w.timers, timer{w.now.Add(d), w.sequence, fire})
}

// catchUp renews a lease as its leader has done until now, so that its polls need no events of their own.
func (w *world) catchUp(l *lease) {
	p := l.leader
	if p == nil || !p.leads || l.object == nil {
		return
	}
	polls := w.now.Sub(p.polledAt) / p.poll()
	if polls <= 0 {
		return
	}
	p.polledAt = p.polledAt.Add(polls * p.poll())
	w.renew(l, p)
}

func (w *world) renew(l *lease, p *process) {
	renewed := l.object.DeepCopy()
	stamp, seconds := metav1.NewMicroTime(p.polledAt), int32(p.duration/time.Second)
	renewed.Spec.RenewTime, renewed.Spec.LeaseDurationSeconds = &stamp, &seconds
	w.write(l, renewed, p.polledAt)
}

// write plays a write by a process.
func (w *world) write(l *lease, after *coordinationv1.Lease, at time.Time) {
	w.ledger.SeeLease(w.put(l, leaseapi.Encode(after, w.ledger.FieldsKept())), at)
}

// put stores the lease as the API server does, and returns it.
func (w *world) put(l *lease, after *coordinationv1.Lease) *coordinationv1.Lease {
	w.version++
	after.ResourceVersion = strconv.FormatUint(w.version, 10)
	l.object = leaseapi.Decode(after, w.ledger.FieldsKept())
	return after
}

// run plays until nothing more happens, or for Options.Within at most. It reports whether nothing more happens.
func (w *world) run() (settled bool, err error) {
	w.active = w.now
	limit := w.now.Add(w.options.Within)
	for {
		if err := w.decide(); err != nil {
			return false, err
		}
		next, due := w.nextEvent()
		resting := len(w.timers) == 0 && len(w.restless) == 0
		if end := w.active.Add(max(quiet, 2*w.longestClaim)); resting && (!due || !next.Before(end)) {
			w.now = latest(w.now, end)
			return true, nil
		}
		if !due || next.After(limit) {
			w.now = limit
			return resting, nil
		}
		w.now = latest(w.now, next)
		w.fire()
	}
}

func (w *world) nextEvent() (next time.Time, due bool) {
	for _, t := range []timers{w.timers, w.revisits} {
		if len(t) > 0 && (!due || t[0].at.Before(next)) {
			next, due = t[0].at, true
		}
	}
	return next, due
}

// fire runs the timers that are due, in order.
func (w *world) fire() {
	for w.timers.due(w.now) {
		w.active = w.now
		heap.Pop(&w.timers).(timer).fire()
	}
	for w.revisits.due(w.now) {
		heap.Pop(&w.revisits).(timer).fire()
	}
}

// touch asks for a decision on the lease.
func (w *world) touch(l *lease) {
	if !l.dirty {
		l.dirty, w.dirty = true, append(w.dirty, l)
	}
}

var errRestless = errors.New("the plan did not converge")

// decide decides on what has changed and carries that out, until nothing is left to do at this instant.
func (w *world) decide() error {
	w.advance()
	for round := 0; len(w.dirty) > 0; round++ {
		dirty := w.dirty
		w.dirty = nil
		slices.SortFunc(dirty, func(a, b *lease) int { return ledger.CompareKeys(a.key, b.key) })
		for _, l := range dirty {
			if round > mostDecisions*(1+len(l.processes)) {
				return fmt.Errorf("lease %s at %s: %w: last %q", l.name, w.now.UTC().Format(time.RFC3339), errRestless, l.decision.Sentence())
			}
			w.decideOn(l)
		}
	}
	return nil
}

func (w *world) decideOn(l *lease) {
	l.dirty = false
	w.catchUp(l)
	if l.next = w.ledger.Reconcile(l.key, w.mode(), w.now); !l.next.IsZero() && !l.next.After(w.now) {
		// Time must go on.
		l.next = w.now.Add(time.Second)
	}
	w.advance()
	w.skipClaim(l)
	if at := l.next; !at.IsZero() {
		heap.Push(&w.revisits, timer{at: at, fire: func() {
			if l.next.Equal(at) {
				w.touch(l)
			}
		}})
	}
}

// skipClaim postpones the next decision on a lease that rests, if that would only find its leader's claim renewed. Whatever stops a
// leader asks for a decision.
func (w *world) skipClaim(l *lease) {
	if l.dirty || !l.decision.Rests() || l.leader == nil || !l.leader.leads {
		return
	}
	if at, rests := election.RevisitIfRenewed(*w.ledger.Snapshot(l.key, w.settings, w.now), w.options.Within); rests {
		l.next = at
	}
}

func (w *world) mode() ledger.Mode { return ledger.Mode{Settings: w.settings, Active: true} }

// advance does what the ledger has ready. Requests succeed, and take no time.
func (w *world) advance() {
	ready := w.ledger.Ready()
	for _, key := range ready.Decide {
		if l := w.byKey[key]; l != nil {
			w.touch(l)
		}
	}
	for _, r := range ready.Reports {
		switch o := r.Outcome.(type) {
		case ledger.Written:
			w.carriedOut(w.byKey[r.Key], o.Attempt)
		case ledger.Rested:
			l := w.byKey[r.Key]
			if l.decision, w.restless[l] = o.Decision, true; o.Rests() {
				delete(w.restless, l)
			}
		}
	}
	for _, t := range ready.Tasks {
		for r := w.ledger.Start(t, w.mode(), w.now).Request; r != nil; {
			r = w.ledger.Done(r, w.serve(w.byKey[t.Key], r), w.now).Request
		}
		w.ledger.Finish(t, w.now)
		w.advance()
	}
}

// serve plays the API server, and live candidates, which ack at once.
func (w *world) serve(l *lease, r *ledger.Request) ledger.Response {
	w.active = w.now
	switch r.Verb {
	case ledger.WriteLease:
		return ledger.Response{Lease: w.put(l, r.Lease)}
	case ledger.PingCandidate:
		if p := l.process(r.Candidate.Name); p != nil && p.alive {
			acked := *r.Candidate
			acked.Renewed = latest(w.now, acked.Renewed.Add(time.Microsecond))
			p.candidate = &acked
			w.ledger.SeeCandidate(&acked, false, w.now)
		}
	}
	return ledger.Response{}
}

// carriedOut makes the processes react to what the coordinator wrote.
func (w *world) carriedOut(l *lease, a *ledger.Attempt) {
	switch a.Action {
	case election.Appoint:
		if old := l.leader; old != nil && old.name != a.Candidate {
			w.endLeading(l, old)
		}
		w.changed(l, a.Candidate, a.Sentence())
		p := l.process(a.Candidate)
		if p == nil || !p.alive {
			return
		}
		if p.duration == 0 {
			p.duration = cmp.Or(a.Snapshot.Observed.HolderDuration, defaultLease)
		}
		w.after(p.notices(), func() { w.takeUp(l, p) })
	case election.Prefer, election.Revoke:
		if old := l.leader; old != nil {
			w.yield(l, old, a.Sentence())
		}
	case election.EndRequest:
		if a.Reason != election.ReasonRequestOver {
			w.plan.refusals[l.key] = a.Detail
		}
	case election.ClearPreferred:
		if p := l.leader; p != nil && p.name == protocol.HeldBy(l.object) {
			// It finds out at its next poll.
			p.leads, p.terms = true, p.terms+1
		}
	}
}
