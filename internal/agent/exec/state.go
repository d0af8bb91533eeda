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

package exec

import (
	"cmp"
	"errors"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// state is what exec does with its command. It is a plain value, and after has all of its transitions.
type state struct {
	onLoss   onLoss
	runsOnce bool

	phase phase
	// exit is set in the phases stopping and leaving.
	exit  exit
	files files
	// transitions is the leaseTransitions of the last term in which the command ran.
	transitions int32
}

type phase uint8

const (
	// standingBy means that the command does not run, and starts with the next term.
	standingBy phase = iota
	running
	// stopping means that the command still runs, and that exec exits after it.
	stopping
	// leaving means that the command does not run again.
	leaving
	// finished means that the command has ended of its own accord. What the candidacy returns then counts more than whatever comes later.
	finished
)

// files is the age of what the command has left in this container.
type files uint8

const (
	unused files = iota
	current
	// stale means that another replica has led since the command ran.
	stale
	// staleByTrial is stale after giving way to a trial, which the Lease may not record yet.
	staleByTrial
)

// exit is how exec ends. cause ends the candidacy, and says whether its LeaseCandidate is left behind; nil deletes the object.
type exit struct {
	console.Ended
	cause error
}

func failure(end console.Ended) exit { return exit{end, protocol.Failed} }

// event is something that happens to exec.
type event interface{ event() }

type (
	// quit asks exec to exit. The first request counts.
	quit struct{ exit }
	// waitedTooLong is like quit, but only for a standby.
	waitedTooLong struct{ console.Ended }
	// termBegan precedes a start of the command, and started follows it.
	termBegan struct{ transitions int32 }
	started   struct{ transitions int32 }
	// commandEnded has err if the command's keeper was lost. endOfTerm is why the term has ended, or nil while it lasts.
	commandEnded struct {
		child.End
		err, endOfTerm error
	}
	anotherLeads struct{}
	rolloutRead  struct{ trial.Rollout }
)

func (quit) event()          {}
func (waitedTooLong) event() {}
func (termBegan) event()     {}
func (started) event()       {}
func (commandEnded) event()  {}
func (anotherLeads) event()  {}
func (rolloutRead) event()   {}

var errStaleFiles = errors.New("another replica has led, so this container restarts, and its next term does not begin on stale files")

// after returns the state that follows an event.
func (s state) after(e event) state {
	switch e := e.(type) {
	case quit:
		return s.quitting(e.exit)
	case waitedTooLong:
		if s.phase == standingBy {
			// The container may restart, and an operator's bar may be why it has waited.
			return s.quitting(exit{e.Ended, protocol.Withdrawn})
		}
	case termBegan:
		// The watch may have missed another replica's term. One transition alone may be this replica's return to a Lease that it released.
		if e.transitions-s.transitions > 1 {
			return s.after(anotherLeads{})
		}
	case started:
		s.phase = running
		s.files = current
		s.transitions = e.transitions
	case commandEnded:
		return s.afterCommand(e)
	case anotherLeads:
		if s.phase == standingBy && s.files == current {
			s.files = stale
		}
	case rolloutRead:
		if s.wantsRestart() && (e.Rollout == trial.Settled || e.Rollout == trial.Quiet && s.files == stale) {
			return s.quitting(exit{console.Ended{Code: exitLost, Err: errStaleFiles}, protocol.Restarting})
		}
	}
	return s
}

// wantsRestart reports whether only the rollout decides whether exec exits.
func (s state) wantsRestart() bool {
	return s.onLoss == restartIfStale && s.phase == standingBy && (s.files == stale || s.files == staleByTrial)
}

// exits reports whether the candidacy has to end.
func (s state) exits() bool { return s.phase == stopping || s.phase == leaving }

func (s state) quitting(with exit) state {
	switch s.phase {
	case standingBy:
		s.phase = leaving
	case running:
		s.phase = stopping
	case stopping, leaving, finished:
		return s
	}
	s.exit = with
	return s
}

func (s state) afterCommand(e commandEnded) state {
	code := console.Ended{Code: exitCode(e.Status)}
	endedByItself := e.err == nil && !e.Told
	wasStopping := s.phase == stopping
	s.phase = standingBy
	if wasStopping {
		s.phase = leaving
	}
	yielded, _ := errors.AsType[candidacy.YieldError](e.endOfTerm)
	switch {
	case e.err != nil && e.endOfTerm == nil:
		return s.quitting(failure(console.Ended{Code: exitFailed, Err: e.err}))
	case endedByItself && e.endOfTerm == nil && !wasStopping:
		s.phase = finished
	case wasStopping:
		// Whoever wanted exec to exit leaves the exit code to the command, unless that would wrongly say that all is done.
		if e.err == nil && (endedByItself || code.Code != 0 || !s.runsOnce) {
			s.exit.Ended = code
		}
	// The library would take these two for a term that others have ended.
	case endedByItself && code.Code == 0:
		return s.quitting(exit{Ended: code})
	case endedByItself:
		return s.quitting(failure(code))
	case s.onLoss == alwaysExit:
		// Without an end of the term, the command was killed because this process was stopped.
		return s.quitting(exit{console.Ended{Code: exitLost, Err: e.endOfTerm}, cmp.Or[error](e.endOfTerm, protocol.RenewalFailed)})
	case trial.Made(yielded.Request):
		s.files = staleByTrial
	}
	return s
}
