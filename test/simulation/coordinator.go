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
	"errors"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// coordination is a coordinator's work on one lease.
type coordination struct {
	*Coordinator
	key types.NamespacedName

	requeue *timer
	// counted is the last decision that was counted.
	counted *ledger.Attempt

	// resting is the sentence of the last decision that wrote nothing, and heldOff is set if that decision held off a
	// better candidate.
	resting string
	heldOff bool
	// last is its last decision.
	last election.Decision
	// streak counts the decisions carried out since the last one that left the Lease and its live candidates alone.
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
	of := c.of(s.Key)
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
	of.heldOff = d.Reason == election.ReasonHoldOff || d.Reason == election.ReasonProbation
	if d.Action == election.None || d.Action == election.Collect {
		// Collecting is decided only when nothing else is to be done, and all through the minute after a deletion has failed.
		of.streak = 0
	}
	of.last = d
	if d.Action != election.None {
		of.resting = ""
	} else if c.w.Trace && d.Sentence() != of.resting {
		of.resting = d.Sentence()
		c.w.detailf("%s rests: %s", c.name, of.resting)
	}
	return d
}

func (c *Coordinator) of(key types.NamespacedName) *coordination {
	return c.leases[slices.IndexFunc(c.leases, func(of *coordination) bool { return of.key == key })]
}

func (c *Coordinator) mode() ledger.Mode {
	return ledger.Mode{Settings: &c.w.Settings, Active: c.acts()}
}

// decide is the controller's Reconcile. Nobody decides on a cache that was never filled.
func (c *coordination) decide() {
	if !c.leasesListed || !c.candidatesListed {
		return
	}
	c.requeue.stop()
	if at := c.ledger.Reconcile(c.key, c.mode(), c.clock()); !at.IsZero() {
		c.revisitAt(at)
	}
	c.advance()
}

// revisitAt is the controller's requeue, and its timer for a lease at rest.
func (c *coordination) revisitAt(at time.Time) {
	c.requeue = c.after(max(at.Sub(c.clock()), time.Millisecond), func() {
		later := c.ledger.Postponed(c.key, c.mode(), c.clock())
		if later.IsZero() || c.w.NeverPostpones {
			c.decide()
			return
		}
		c.revisitAt(later)
	})
}

// advance does what the ledger has ready.
func (c *Coordinator) advance() {
	ready := c.ledger.Ready()
	for _, r := range ready.Reports {
		if c.w.OnReport != nil {
			c.w.OnReport(r)
		}
		switch r.Outcome.(type) {
		case ledger.FieldsDropped:
			c.w.detailf("%s finds that the server drops fields", c.name)
		case ledger.Restored:
			c.w.detailf("%s finds that the server has gone back", c.name)
			c.leaseWatch.lose()
			c.candidateWatch.lose()
		}
	}
	for _, of := range c.leases {
		if slices.Contains(ready.Decide, of.key) {
			c.after(0, of.decide)
		}
	}
	for _, t := range ready.Tasks {
		c.inTurn(func(end func()) { c.of(t.Key).run(t, c.ledger.Start(t, c.mode(), c.clock()), end) })
	}
}

// run sends the task's request, and those that follow.
func (c *coordination) run(t ledger.Task, step ledger.Step, end func()) {
	r := step.Request
	c.advance()
	if r == nil {
		end()
		c.after(step.Rest, func() {
			c.ledger.Finish(t, c.clock())
			c.advance()
		})
		return
	}
	var response ledger.Response
	serve := func() error {
		response = c.serve(r)
		return response.Err
	}
	done := func(err error) {
		response.Err = err
		c.responded(r, err)
		c.run(t, c.ledger.Done(r, response, c.clock()), end)
	}
	switch c.sends(r); r.Verb {
	case ledger.GetLease, ledger.GetCandidate, ledger.ListPods:
		c.call(r.Timeout, serve, done)
	case ledger.WriteLease:
		c.write(c.key.Name, r.Timeout, serve, done)
	default:
		c.write(r.Candidate.Name, r.Timeout, serve, done)
	}
}

// sends logs and counts the decision that a request begins to carry out.
func (c *coordination) sends(r *ledger.Request) {
	a := r.Attempt
	if a == nil || a == c.counted {
		return
	}
	if r.Verb != ledger.WriteLease {
		c.w.logf("%s: %s", c.name, a.Sentence())
	}
	if r.Verb == ledger.DeleteCandidate {
		if c.w.deleting != nil {
			c.w.deleting(r.Candidate.Name)
		}
	} else if c.counted, c.streak = a, c.streak+1; c.streak > 30 {
		c.w.violated("I8: %s has decided %d times without rest, now: %s", c.name, c.streak, a.Sentence())
	}
}

// responded keeps what the invariants need to know about a response.
func (c *coordination) responded(r *ledger.Request, err error) {
	switch a := r.Attempt; {
	case err != nil && r.Verb != ledger.PingCandidate:
		if a != nil {
			c.w.detailf("%s could not: %s: %v", c.name, a.Sentence(), err)
		}
		if r.Candidate == nil && !leaseapi.Conflict(err) {
			c.streak = 0
		}
		if r.Verb == ledger.DeleteCandidate && !leaseapi.Conflict(err) {
			// Rule 16: the candidate gets one more ping.
			c.lastWords[r.Candidate.Name] = lastWords{count: 1, at: c.lastWords[r.Candidate.Name].at}
		}
	case errors.Is(err, errRefused), errors.Is(err, errTimeout) && !c.w.calm.blameless:
		if to := c.w.candidate(r.Candidate.Name); to != nil {
			to.pingFailedAt = c.w.now
		}
	case err == nil && r.Verb == ledger.PingCandidate:
		if to := c.w.candidate(r.Candidate.Name); to == nil || to.isGone() {
			c.w.leadership(c.key.Name).pingedGoneAt = c.w.now
		}
		last := c.lastWords[r.Candidate.Name]
		dying := a.Reason == election.ReasonCandidateDead || a.Reason == election.ReasonCandidateSucceeded
		if dying && (last.count == 0 || c.w.now-last.at >= time.Minute) {
			last.count++
		} else {
			// The last two must be a minute apart, whatever they were for.
			last.count = min(last.count, 1)
		}
		last.at = c.w.now
		c.lastWords[r.Candidate.Name] = last
	}
}

// serve is what the API server does when the request arrives.
func (c *coordination) serve(r *ledger.Request) (response ledger.Response) {
	server := c.w.server
	switch r.Verb {
	case ledger.GetLease:
		response.Lease, response.Version = server.leaseAndVersion(c.key.Name)
	case ledger.WriteLease:
		response.Lease, response.Err = c.writeLease(r)
	case ledger.GetCandidate:
		if got := server.candidates[r.Candidate.Name]; got != nil {
			response.Candidate = candidateKind.Candidate(got)
		}
	case ledger.ListPods:
		response.Pods = c.listPods(r.Pods)
	case ledger.PingCandidate:
		response.Err = c.ping(r.Candidate, r.PingTime)
	case ledger.DeleteCandidate:
		response.Err = server.collectCandidate(c, r.Candidate)
	}
	return response
}

func (c *coordination) ping(to *strategy.Candidate, pingTime time.Time) error {
	lc := c.w.server.candidates[to.Name].DeepCopy()
	switch {
	case lc == nil:
		return errNotFound
	case string(lc.UID) != to.UID:
		return errConflict
	}
	lc.ResourceVersion, lc.Spec.PingTime = to.ResourceVersion, &metav1.MicroTime{Time: pingTime}
	pinged, err := c.w.server.updateCandidate(lc)
	if err == nil {
		c.w.pinged(c, pinged)
	}
	return err
}

func (c *coordination) writeLease(r *ledger.Request) (*coordinationv1.Lease, error) {
	d, write := r.Attempt.Decision, c.w.server.createLease
	if r.Before != nil {
		r.Lease.ResourceVersion, write = r.Before.ResourceVersion, c.w.server.updateLease
	}
	empty := r.Before == nil && d.Action == election.Appoint
	if empty {
		d.Action = election.Offer
	} else if c.w.Rewrite != nil {
		c.w.Rewrite(d, r.Lease)
	}
	c.w.expectWrite(c, r.Attempt.Snapshot, d)
	defer c.w.expectWrite(nil, nil, d)
	after, err := write(&c.process, r.Lease)
	if err == nil && !empty {
		c.w.logf("%s: %s", c.name, d.Sentence())
	}
	return after, err
}
