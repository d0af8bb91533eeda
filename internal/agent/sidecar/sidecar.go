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

// Package sidecar makes a Pod a candidate, and tells the programs in it over HTTP whether it leads. It cannot stop a program
// that does not listen, unless that has asked to be killed.
package sidecar

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// elector is what a sidecar needs of a candidate.
type elector interface {
	Run(ctx context.Context) error
	Identity() string
	Leader() string
	Holder() candidate.Holder
	Withdraw()
	Return()
	Check(*http.Request) error
	CanLead() error
}

// mode is how a sidecar takes part in the election.
type mode int

const (
	// standing: the Pod may lead at any time, and its programs ask whether it does.
	standing mode = iota
	// onRequest: the Pod may lead only while a client has asked for that.
	onRequest
	// watching: another process of the Pod elects.
	watching
)

// settings are what a sidecar is told.
type settings struct {
	lease types.NamespacedName
	mode  mode
	// notice is how long the lease is kept after the end of a term for the sake of clients that only ask who leads.
	notice time.Duration
	// StopTimes are how long a client may take to stop.
	options.StopTimes
	// kills is set if a client that has not stopped by then is killed.
	kills bool
	log   logr.Logger
}

// sidecar passes on to clients what happens to a candidate, and to the candidate what clients want.
type sidecar struct {
	settings
	candidate elector
	metrics   *metrics
	latest    atomic.Pointer[news]
	// leaving is done once the process has been told to end, and abandoned has an error once it has to end at once.
	leaving   context.Context
	abandoned chan error

	mu     sync.Mutex
	office office
	// stands is what the candidate was last told.
	stands bool
	// freed are closed once this Pod has nothing to do with the lease any more.
	freed []chan struct{}
	// late is set while a client works although its time is up.
	late bool
}

func newSidecar(s settings) *sidecar {
	made := &sidecar{settings: s, office: office{onRequest: s.mode == onRequest}, stands: true, abandoned: make(chan error, 1)}
	made.latest.Store(newsOf(answerOf(candidate.Holder{Stale: true}, "", s.lease.String()), ""))
	made.metrics = newMetrics(made)
	return made
}

// client is a request to lead.
type client struct {
	// peer is the process that made it, if that may be killed.
	peer *peer
	// turn has the fencing token once the client leads, end has the end of its term, and extended the latest deadline after that.
	// closed is closed by the end of the request.
	turn          chan fencing.Token
	end, extended chan ending
	closed        chan struct{}
}

// ending tells a client that its term ends.
type ending struct {
	// Deadline is when the client must have closed its request, and Seconds how long that is from now.
	Deadline string  `json:"deadline"`
	Seconds  float64 `json:"seconds"`
	Reason   string  `json:"reason"`
}

// current returns what is true at this moment.
func (s *sidecar) current() answer {
	return answerOf(s.candidate.Holder(), s.candidate.Identity(), s.lease.String())
}

// refresh acts on whatever has changed in the candidate or with time.
func (s *sidecar) refresh() { s.report(func(*office) {}) }

// report tells the office what has happened, and carries out what it decides.
func (s *sidecar) report(happened func(*office)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	happened(&s.office)
	held := s.candidate.Leader() == s.candidate.Identity()
	next, stands := s.office.decide(held, time.Now())
	if next != nil {
		next.turn <- s.office.token
	}
	switch {
	case stands == s.stands:
	case stands:
		s.candidate.Return()
	default:
		s.candidate.Withdraw()
	}
	s.stands = stands
	if s.office.free(held) {
		for _, freed := range s.freed {
			close(freed)
		}
		s.freed = nil
	}
	h := s.candidate.Holder()
	if a := answerOf(h, s.candidate.Identity(), s.lease.String()); !s.latest.Load().says(a) {
		close(s.latest.Swap(newsOf(a, h.Version)).old)
	}
}

// lead is the work of the candidate: what the client does whose turn has come, or else whatever clients do that only ask who
// leads. claimLeft returns how long the term's claim still holds.
func (s *sidecar) lead(ctx context.Context, token fencing.Token, claimLeft func() time.Duration) error {
	s.metrics.terms.Inc()
	s.report(func(o *office) { o.begin(token) })
	<-ctx.Done()
	var working *client
	var served bool
	s.report(func(o *office) {
		o.end()
		working, served = o.working, o.served()
	})
	switch {
	case working != nil:
		s.stop(working, context.Cause(ctx), claimLeft)
	case !served:
		s.giveNotice()
	}
	s.report(func(o *office) {
		o.stopped()
		s.late = false
	})
	return nil
}

// extensionPeriod is how often a client that is stopping may get a later deadline.
const extensionPeriod = 100 * time.Millisecond

// stop tells a client that its term ends, and waits until it has closed its request. A deadline cannot be taken back, so each is within the
// claim, and only a renewal extends it.
func (s *sidecar) stop(c *client, why error, claimLeft func() time.Duration) {
	now := time.Now()
	drainEnd, claimEnd := now.Add(s.Drain), now.Add(claimLeft())
	limit := min(s.Drain, claimEnd.Sub(now))
	if errors.Is(why, candidate.ErrLostLease) {
		// Another Pod may hold the lease already.
		limit = min(limit, s.Margin)
	}
	// What is killed needs a moment to be gone.
	reserve := min(limit/5, 500*time.Millisecond)
	deadline := now.Add(limit - reserve)
	c.end <- endingAt(deadline, why)
	for time.Now().Before(deadline) {
		select {
		case <-c.closed:
			return
		case <-time.After(min(extensionPeriod, time.Until(deadline))):
		}
		// The two clocks differ by a little at each reading.
		if renewed := time.Now().Add(claimLeft()); renewed.Sub(claimEnd) > extensionPeriod/2 {
			claimEnd = renewed
			if later := slices.MinFunc([]time.Time{claimEnd, drainEnd}, time.Time.Compare).Add(-reserve); later.After(deadline) {
				deadline = later
				c.extend(endingAt(deadline, why))
			}
		}
	}
	s.kill(c)
	<-c.closed
}

func endingAt(deadline time.Time, why error) ending {
	return ending{Deadline: stamp(deadline), Seconds: time.Until(deadline).Truncate(time.Millisecond).Seconds(), Reason: why.Error()}
}

// extend replaces an extension that the client has not taken yet.
func (c *client) extend(to ending) {
	select {
	case <-c.extended:
	default:
	}
	c.extended <- to
}

func (s *sidecar) kill(c *client) {
	if c.peer == nil {
		return
	}
	s.log.Info("Killing the leading client at its deadline", "pid", c.peer.process.Pid)
	if err := c.peer.kill(); err != nil {
		s.log.Error(err, "Killing the leading client")
	}
}

// giveNotice keeps the lease while clients that only ask find out that this Pod does not lead any more. When the process is to
// end, they have ended before it.
func (s *sidecar) giveNotice() {
	timer := time.NewTimer(s.notice)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-s.leaving.Done():
	}
}

// overrun is called when another Pod may lead although the client here has not stopped. To end this process would not stop
// the client: it would only be forgotten.
func (s *sidecar) overrun(why string) {
	s.metrics.overruns.Inc()
	s.log.Error(nil, "The client that led has not stopped, and another Pod may lead from now on", "reason", why)
	s.mu.Lock()
	// Its client may have stopped just now.
	s.late = s.office.leading || s.office.stopping
	working := s.office.working
	s.mu.Unlock()
	if working != nil {
		s.kill(working)
	}
	s.abandon()
}

// abandon ends the process if it is to end, and a client does not let it.
func (s *sidecar) abandon() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.late && s.leaving.Err() != nil && len(s.abandoned) == 0 {
		s.abandoned <- errors.New("ending without releasing the lease, since the client that led has not stopped")
	}
}

// healthy returns an error if a restart would help.
func (s *sidecar) healthy() error {
	s.mu.Lock()
	late := s.late
	s.mu.Unlock()
	if late {
		return nil
	}
	return s.candidate.Check(nil)
}

// run serves clients and takes part in elections until ctx is done. It returns an error if either ends before, and if a client
// that has led does not stop: the process then has to end at once, so that nothing releases the lease.
func (s *sidecar) run(ctx context.Context, listeners ...net.Listener) error {
	ctx, leave := context.WithCancelCause(ctx)
	defer leave(nil)
	s.leaving = ctx
	defer context.AfterFunc(ctx, s.abandon)()
	s.refresh()

	failed := make(chan error, len(listeners))
	stopServing := s.serve(listeners, failed)
	ended := make(chan error, 1)
	go func() {
		err := s.candidate.Run(ctx)
		if ctx.Err() == nil {
			err = errors.Join(errors.New("the candidacy has ended by itself"), err)
		}
		ended <- err
	}()

	var fault error
	for {
		select {
		case err := <-failed:
			fault = errors.Join(fault, err)
			leave(protocol.Failed)
		case err := <-s.abandoned:
			return errors.Join(fault, err)
		case err := <-ended:
			// Clients are told everything until the lease has moved.
			stopServing()
			return errors.Join(fault, err)
		}
	}
}

// serve serves clients until stop is called, which ends their requests.
func (s *sidecar) serve(listeners []net.Listener, failed chan<- error) (stop func()) {
	serving, cancel := context.WithCancel(context.Background())
	server := s.server(serving)
	for _, l := range listeners {
		go func() { failed <- fmt.Errorf("serving HTTP on %s: %w", l.Addr(), server.Serve(l)) }()
	}
	return func() {
		cancel()
		patient, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if server.Shutdown(patient) != nil {
			_ = server.Close()
		}
	}
}
