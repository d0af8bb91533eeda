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

package candidate

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// work is one call of Lead.
type work struct {
	term      Term
	cancel    context.CancelCauseFunc
	cancelled bool
	// stoppingNote tells others until when cancelled work may go on.
	stoppingNote string
	// begun is closed once everything that was decided together with the start has been carried out: that may include the
	// end.
	begun, stopped chan struct{}
	deadline       sync.Once
}

func (l *loop) startWork(t candidacy.Term) {
	until, _, _ := l.machine.Leading()
	term := newTerm(t, l.c, until)
	mandate := fencing.Mandate{Lease: l.c.config.Namespace + "/" + l.c.config.LeaseName, Token: term.Token}
	ctx, cancel := context.WithCancelCause(context.WithValue(fencing.NewContext(l.base, mandate), termKey{}, term))
	w := &work{term: term, cancel: cancel, begun: make(chan struct{}), stopped: make(chan struct{})}
	l.work, l.starting = w, w.begun
	l.c.claim.Store(term.claim)
	l.log.Info("Started leading", "token", term.Token, "transitions", term.Transitions)
	l.Go(func() { l.guard(w) })
	l.Go(func() {
		// Deferred, since Lead may end its goroutine, as a failing test does. The channel has room, so a panic is not held up.
		err := errors.New("ending the goroutine of Lead instead of returning")
		defer func() { l.worked <- err }()
		if <-w.begun; ctx.Err() != nil {
			err = nil
			return
		}
		err = l.c.config.Lead(ctx)
	})
}

func (l *loop) cancelWork(e candidacy.CancelWork) {
	if l.work == nil {
		return
	}
	l.log.Info("Leadership ending", "reason", e.Why)
	l.c.leading.Store(nil)
	cause := fmt.Errorf("leadership of %s/%s ends: %s", l.c.config.Namespace, l.c.config.LeaseName, e.Why)
	switch e.End {
	case candidacy.Yielded:
		cause = fmt.Errorf("%w: %w", ErrEndOfTerm, cause)
		if l.lease != nil {
			cause = candidacy.YieldError{Err: cause, Request: protocol.RequestOf(l.lease.GetAnnotations())}
		}
	case candidacy.Lost:
		cause = fmt.Errorf("%w: %w", ErrLostLease, cause)
	}
	l.work.cancelled = true
	l.work.stoppingNote = protocol.StoppingNote(l.c.Identity(), l.work.term.Token.String(), time.Now().Add(l.c.config.DrainLimit))
	l.work.cancel(cause)
}

func (l *loop) workStopped(err error, at candidacy.Instant) []candidacy.Effect {
	w := l.work
	// In this order, or the guard may see a claim that has ended and work that has not.
	close(w.stopped)
	w.term.claim.finish()
	l.work = nil
	l.c.claim.Store(nil)
	l.c.leading.Store(nil)
	switch {
	case !w.cancelled:
		l.result = err
		l.leave()
		l.log.Info("Stopped leading, since Lead returned by itself", "error", fmt.Sprint(err))
	case err != nil && !errors.Is(err, context.Canceled):
		l.log.Error(err, "Stopped leading")
	default:
		l.log.Info("Stopped leading")
	}
	w.cancel(nil)
	if err != nil {
		return l.machine.WorkFailed(at)
	}
	return l.machine.WorkStopped(at)
}

// guardPeriod is how often the guard checks the clock: its timers stop while the machine is suspended.
const guardPeriod = time.Second

// guard makes sure that the work does not outlive its claim, even if the loop is stuck.
func (l *loop) guard(w *work) {
	for {
		left := w.term.claim.left()
		if left <= 0 {
			break
		}
		timer := time.NewTimer(min(left, guardPeriod))
		select {
		case <-timer.C:
		case <-w.stopped:
			timer.Stop()
			return
		}
	}
	w.term.claim.cut()
	select {
	case <-w.stopped:
	default:
		l.deadline(w, "the claim has expired and the work has not stopped")
	}
}

func (l *loop) deadline(w *work, why string) {
	w.deadline.Do(func() {
		l.Go(func() {
			if l.c.config.OnDeadline != nil {
				l.c.config.OnDeadline(why)
				return
			}
			// The log may be what is stuck.
			sure := time.AfterFunc(patience, func() { l.c.exit(1) })
			// Nobody is to wonder why a process has ended, whatever becomes of the log.
			fmt.Fprintf(l.c.stderr, "Candidate %s of lease %s/%s is ending its process, since another one may lead from now on: %s\n",
				l.c.Identity(), l.c.config.Namespace, l.c.config.LeaseName, why)
			l.log.Error(nil, "Ending the process: another one may lead from now on", "reason", why)
			if sure.Stop() {
				l.c.exit(1)
			}
		})
	})
}
