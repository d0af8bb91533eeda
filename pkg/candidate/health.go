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
	"time"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
)

// unhealthyAfter is how many failures in a row make a process unfit to lead. A single one is no reason to move leadership.
const unhealthyAfter = 3

// watchHealth calls Healthy at once, and then periodically.
func (l *loop) watchHealth() {
	period := l.c.config.HealthPeriod
	timer := time.NewTimer(0)
	defer timer.Stop()
	// proven is set from the first success on.
	proven := false
	// open is the call that has not returned yet.
	var open chan error
	failures := 0
	for {
		select {
		case <-timer.C:
		case <-l.base.Done():
			awaitHealthy(open)
			return
		}
		timer.Reset(period)
		var err error
		ctx, cancel := context.WithTimeout(l.base, period)
		if open != nil {
			// Whatever a call from an earlier period says comes too late.
			select {
			case <-open:
				open = nil
			case <-ctx.Done():
			}
		}
		if open == nil {
			open = make(chan error, 1)
			go func() { open <- l.c.config.Healthy(ctx) }()
		}
		select {
		case err = <-open:
			open = nil
		case <-ctx.Done():
		}
		if err == nil {
			// A success at the very end may be one that nobody waited for.
			err = ctx.Err()
		}
		cancel()
		if l.base.Err() != nil {
			awaitHealthy(open)
			return
		}
		switch {
		case !proven:
			l.report("proving healthy before the candidacy begins", err)
			if proven = err == nil; proven {
				failures = 0
				l.post(l.proveHealthy)
			} else if failures++; failures == unhealthyAfter {
				l.post(func(at candidacy.Instant) []candidacy.Effect { return l.machine.Health(false, at) })
			}
		case err == nil:
			if failures >= unhealthyAfter {
				l.log.Info("Healthy again")
				l.post(func(at candidacy.Instant) []candidacy.Effect { return l.machine.Health(true, at) })
			}
			failures = 0
		default:
			if failures++; failures == unhealthyAfter {
				l.log.Error(err, "Withdrawing, since the process is unhealthy", "failures", failures)
				l.post(func(at candidacy.Instant) []candidacy.Effect { return l.machine.Health(false, at) })
			}
		}
	}
}

// stands reports whether the candidate is to stand for election.
func (l *loop) stands() bool { return l.fitness.WasHealthy && !l.c.withdrawn.Load() }

func (l *loop) proveHealthy(at candidacy.Instant) []candidacy.Effect {
	l.fitness.WasHealthy = true
	return append(l.machine.Stand(l.stands(), at), l.machine.Health(true, at)...)
}

// patience is how long the candidate waits for the caller's code at the end, when there is no time to lose: for a call of
// Healthy, and for the log.
const patience = time.Second

// awaitHealthy gives a call that is under way time to notice that its context is done. A call that hangs does not keep the
// process from ending.
func awaitHealthy(open <-chan error) {
	if open == nil {
		return
	}
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-open:
	case <-timer.C:
	}
}
