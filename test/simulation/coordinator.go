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

package simulation

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// coordination is a coordinator's work on one lease.
type coordination struct {
	*Coordinator
	key types.NamespacedName

	// writing is set while the lease is being written or waits for its turn, and dirty if it has to be decided on after
	// that.
	writing, dirty bool
	requeue        *timer

	// resting is the sentence of the last decision that wrote nothing, and heldOff is set if that decision held off a
	// better candidate.
	resting string
	heldOff bool
	// streak counts the decisions carried out since the last one that wrote nothing.
	streak int
	// lastWords are, by name, the pings delivered to candidates since they last answered.
	lastWords map[string]lastWords
}

// lastWords counts the pings to a candidate that has outlived its TTL. at is when the last one was delivered, whatever it was for.
type lastWords struct {
	count int
	at    time.Duration
}

// candidateKind is the kind of all candidates here.
var candidateKind = leaseapi.KindOf(coordinationv1beta1.SchemeGroupVersion.WithKind("LeaseCandidate"))

// elect decides for the ledger: election.Decide, except for the mistakes that a test asks for.
func (c *Coordinator) elect(s *election.Snapshot) election.Decision {
	of := c.leases[slices.IndexFunc(c.leases, func(of *coordination) bool { return of.key == s.Key })]
	known := slices.Clone(s.Candidates)
	if c.w.Mutation != nil {
		observed := *s.Observed
		s.Observed = &observed
		c.w.Mutation(s)
	}
	d := election.Decide(s)
	c.w.Reasons[d.Reason]++
	c.w.decided(of, s, known, d)
	if c.w.Instead != nil {
		d = c.w.Instead(s, d)
	}
	return d
}

// decide decides, and begins to carry out the decision.
func (c *coordination) decide() {
	switch {
	case !c.acts() || !c.leasesListed || !c.candidatesListed:
		// A standby only observes; and nobody decides on a cache that was never filled.
		return
	case c.writing:
		c.dirty = true
		return
	}
	c.requeue.stop()
	if c.ledger.Known(c.key).Outdated {
		c.write(c.readOutdated)
		return
	}
	a := c.attempt(false)
	if a.Action == election.None {
		return
	}
	// A pinged candidate has that long to answer.
	again := a.Snapshot.Now.Add(a.Snapshot.Settings.ElectionDuration)
	if !a.RevisitAt.IsZero() && a.RevisitAt.Before(again) {
		again = a.RevisitAt
	}
	c.requeueAt(again)
	switch a.Action {
	case election.Ping:
		c.ping(a)
	case election.Collect:
		for _, dead := range a.Dead {
			c.collect(a, dead)
		}
	default:
		c.write(c.writeLease)
	}
}

func (c *coordination) requeueAt(at time.Time) {
	c.requeue.stop()
	if !at.IsZero() {
		c.requeue = c.after(max(at.Sub(c.clock()), time.Millisecond), c.decide)
	}
}

// attempt decides and records the decision.
func (c *coordination) attempt(intend bool) *ledger.Attempt {
	a := c.ledger.Decide(c.key, &c.w.Settings, intend, c.clock())
	c.enqueue(a.Others)
	c.heldOff = a.Reason == election.ReasonHoldOff || a.Reason == election.ReasonProbation
	if a.Action != election.None {
		c.resting = ""
		return a
	}
	c.streak = 0
	if text := a.Sentence(); text != c.resting {
		c.resting = text
		c.w.detailf("%s rests: %s", c.name, text)
	}
	c.requeueAt(a.RevisitAt)
	return a
}

// carries counts decisions that are carried out.
func (c *coordination) carries(a *ledger.Attempt) {
	if c.streak++; c.streak > 30 {
		c.w.violated("I8: %s has decided %d times without rest, now: %s", c.name, c.streak, a.Sentence())
	}
}

const coordinatorTimeout = 5 * time.Second

// ping pings each candidate that the decision names, in its turn.
func (c *coordination) ping(a *ledger.Attempt) {
	said := false
	for _, name := range a.Pings {
		if c.asked[name] {
			continue
		}
		c.asked[name] = true
		was := a.Snapshot.Candidates[slices.IndexFunc(a.Snapshot.Candidates, func(c election.Candidate) bool { return c.Name == name })].Candidate
		c.inTurn(func(end func()) {
			ended := func() {
				end()
				delete(c.asked, name)
				c.decide()
			}
			if !c.acts() || a.Undecided && c.writing {
				ended()
				return
			}
			now, pingTime, _ := c.ledger.Pinging(was, a.Undecided, c.clock())
			if now == nil {
				ended()
				return
			}
			if !said {
				said = true
				c.carries(a)
				c.w.logf("%s: %s", c.name, a.Sentence())
			}
			c.deliver(a, now, pingTime, 1, ended)
		})
	}
}

// deliver moves the candidate's pingTime. If the candidate has changed but not renewed, it tries again.
func (c *coordination) deliver(a *ledger.Attempt, to *strategy.Candidate, pingTime time.Time, try int, ended func()) {
	c.process.write(to.Name, coordinatorTimeout, func() error {
		now := c.w.server.candidates[to.Name]
		if now == nil {
			return errNotFound
		}
		if string(now.UID) != to.UID {
			return errConflict
		}
		lc, t := now.DeepCopy(), metav1.NewMicroTime(pingTime)
		lc.ResourceVersion, lc.Spec.PingTime = to.ResourceVersion, &t
		pinged, err := c.w.server.updateCandidate(lc)
		if err == nil {
			c.w.pinged(c, pinged)
		}
		return err
	}, func(err error) {
		asked := func(delivered bool) {
			dying := a.Reason == election.ReasonCandidateDead || a.Reason == election.ReasonCandidateSucceeded
			if c.ledger.Pinged(to, delivered, c.clock()); delivered {
				last := c.lastWords[to.Name]
				if dying && (last.count == 0 || c.w.now-last.at >= time.Minute) {
					last.count++
				} else {
					// The last two must be a minute apart, whatever they were for.
					last.count = min(last.count, 1)
				}
				last.at = c.w.now
				c.lastWords[to.Name] = last
			}
			ended()
		}
		if try > 3 || err != errConflict && err != errNotFound {
			asked(err == nil)
			return
		}
		c.readCandidate(to, func(now *strategy.Candidate, err error) {
			switch {
			case err != nil:
				asked(false)
			case now == nil || now.UID != to.UID || !now.Renewed.Equal(to.Renewed):
				ended()
			default:
				c.deliver(a, now, pingTime, try+1, ended)
			}
		})
	})
}

// collect deletes the registration of a dead candidate. If that has changed meanwhile, it is read.
func (c *coordination) collect(a *ledger.Attempt, dead *strategy.Candidate) {
	if c.asked[dead.Name] {
		return
	}
	c.asked[dead.Name] = true
	one := a.Decision
	one.Dead = []*strategy.Candidate{dead}
	c.w.logf("%s: %s", c.name, one.Sentence())
	if c.w.deleting != nil {
		c.w.deleting(dead.Name)
	}
	c.inTurn(func(end func()) {
		ended := func(rest time.Duration) {
			end()
			c.after(rest, func() {
				delete(c.asked, dead.Name)
				c.decide()
			})
		}
		c.process.write(dead.Name, coordinatorTimeout, func() error {
			return c.w.server.collectCandidate(c, dead)
		}, func(err error) {
			switch err {
			case nil:
				c.enqueue(c.ledger.SeeCandidateDeleted(dead, c.clock()))
				ended(0)
			case errConflict, errNotFound:
				c.w.detailf("%s could not delete the registration of %s: %v", c.name, dead.Name, err)
				c.readCandidate(dead, func(*strategy.Candidate, error) { ended(0) })
			default:
				ended(time.Minute)
			}
		})
	})
}

func (c *coordination) readCandidate(was *strategy.Candidate, then func(*strategy.Candidate, error)) {
	var got *coordinationv1beta1.LeaseCandidate
	c.call(coordinatorTimeout, func() error {
		got = c.w.server.candidates[was.Name]
		return nil
	}, func(err error) {
		switch {
		case err != nil:
			then(nil, err)
		case got == nil:
			c.enqueue(c.ledger.SeeCandidateDeleted(was, c.clock()))
			then(nil, nil)
		default:
			now := candidateKind.Candidate(got)
			c.compare(protocol.Version(was.ResourceVersion), protocol.Number(now.ResourceVersion))
			c.enqueue(c.ledger.SeeCandidate(now, false, c.clock()))
			then(now, nil)
		}
	})
}

// write does something for the lease in its turn, and then decides on the lease. After an error, the lease rests for a
// while.
func (c *coordination) write(do func(ended func(error))) {
	c.writing = true
	c.inTurn(func(end func()) {
		do(func(err error) {
			end()
			var rest time.Duration
			if err != nil {
				rest, _ = c.ledger.FailedAgain(c.key, err == errConflict)
				if err != errConflict {
					c.streak = 0
				}
			}
			c.after(rest, func() {
				c.writing, c.dirty = false, false
				c.decide()
			})
		})
	})
}

func (c *coordination) readOutdated(ended func(error)) { c.read(ended) }

// writeLease decides again, since the lease's turn may come late, and carries out a decision that writes the lease.
func (c *coordination) writeLease(ended func(error)) {
	if !c.acts() {
		ended(nil)
		return
	}
	a := c.attempt(true)
	switch a.Action {
	case election.None, election.Ping, election.Collect:
		ended(nil)
		return
	}
	c.carries(a)
	if !c.ledger.Begin(a, c.clock()) {
		ended(nil)
		return
	}
	if !a.CreatesFirst() {
		var base string
		if a.Before != nil {
			base = a.Before.ResourceVersion
		}
		c.send(a, a.Lease(base), ended)
		return
	}
	var created *coordinationv1.Lease
	c.process.write(c.key.Name, coordinatorTimeout, func() (err error) {
		first := a.Decision
		first.Action = election.Offer
		c.w.expectWrite(c, a.Snapshot, first)
		defer c.w.expectWrite(nil, nil, election.Decision{})
		created, err = c.w.server.createLease(&c.process, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: c.key.Namespace, Name: c.key.Name}})
		return err
	}, func(err error) {
		if err != nil {
			c.failed(a, err, ended)
			return
		}
		l := a.Lease(created.ResourceVersion)
		l.ResourceVersion = created.ResourceVersion
		c.send(a, l, ended)
	})
}

// send writes the lease of an attempt.
func (c *coordination) send(a *ledger.Attempt, l *coordinationv1.Lease, ended func(error)) {
	if c.w.Rewrite != nil {
		c.w.Rewrite(a.Decision, l)
	}
	known := c.ledger.Known(c.key).Version
	var after *coordinationv1.Lease
	c.process.write(c.key.Name, coordinatorTimeout, func() (err error) {
		c.w.expectWrite(c, a.Snapshot, a.Decision)
		defer c.w.expectWrite(nil, nil, election.Decision{})
		if a.Before == nil && !a.CreatesFirst() {
			after, err = c.w.server.createLease(&c.process, l)
		} else {
			after, err = c.w.server.updateLease(&c.process, l)
		}
		if err == nil {
			c.w.logf("%s: %s", c.name, a.Sentence())
		}
		return err
	}, func(err error) {
		if err == nil {
			if a.Before == nil {
				c.compare(known, versionOf(after))
			}
			seen, dropped := c.ledger.Done(a, after, c.clock())
			if dropped {
				c.w.detailf("%s finds that the server drops fields", c.name)
			}
			c.enqueue(seen.Others)
			ended(nil)
			return
		}
		c.failed(a, err, ended)
	})
}

// failed ends an attempt whose write has failed.
func (c *coordination) failed(a *ledger.Attempt, err error, ended func(error)) {
	c.w.detailf("%s could not: %s: %v", c.name, a.Sentence(), err)
	c.enqueue(c.ledger.Failed(a, c.clock()).Others)
	switch err {
	case errConflict, errAlreadyExists, errNotFound:
		c.read(func(err error) {
			if err == nil && c.ledger.Known(c.key).Lease != a.Before {
				err = errConflict
			}
			ended(err)
		})
	default:
		ended(err)
	}
}

// compare notices that the server has gone back.
func (c *coordination) compare(known, shown uint64) {
	if c.ledger.WentBack(known, shown, c.clock()) {
		c.w.detailf("%s finds that the server has gone back", c.name)
		c.enqueue(c.ledger.Coordinated())
	}
}

// read shows the ledger the lease as it is now.
func (c *coordination) read(then func(error)) {
	known := c.ledger.Known(c.key).Version
	var got *coordinationv1.Lease
	var shown uint64
	c.call(coordinatorTimeout, func() error {
		if got, shown = c.w.server.leases[c.key.Name], c.w.server.version; got != nil {
			shown = versionOf(got)
		}
		return nil
	}, func(err error) {
		if err != nil {
			then(err)
			return
		}
		c.compare(known, shown)
		if got == nil {
			c.ledger.SeeLeaseMissing(c.key, shown, c.clock())
		} else {
			c.enqueue(c.ledger.SeeLease(got, c.clock()).Others)
		}
		then(nil)
	})
}
