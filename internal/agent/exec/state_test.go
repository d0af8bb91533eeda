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
	"errors"
	"syscall"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

func TestState(t *testing.T) {
	stopped := func(code int, endOfTerm error) event {
		return commandEnded{End: child.End{Status: syscall.WaitStatus(code << 8), Told: true}, endOfTerm: endOfTerm}
	}
	exited := func(code int, endOfTerm error) event {
		return commandEnded{End: child.End{Status: syscall.WaitStatus(code << 8)}, endOfTerm: endOfTerm}
	}
	var (
		first          = started{transitions: 4}
		stall, handOff = stopped(0, candidate.ErrLostLease), stopped(0, candidate.ErrEndOfTerm)
		trialBegins    = stopped(0, candidacy.YieldError{Err: candidate.ErrEndOfTerm, Request: protocol.Request{To: "b", Reason: "trial of release 7d9c"}})
		sigterm        = quit{exit{Ended: console.Ended{Code: 143}}}
		timeout        = waitedTooLong{console.Ended{Code: exitTimeout}}
		other          = anotherLeads{}

		settled, quiet, inDoubt = rolloutRead{trial.Settled}, rolloutRead{trial.Quiet}, rolloutRead{trial.InDoubt}
		inPod, exiting, once    = state{onLoss: restartIfStale}, state{onLoss: alwaysExit}, state{runsOnce: true}
	)
	for name, test := range map[string]struct {
		from   state
		events []event
		phase  phase
		code   int
		cause  error
	}{
		"a stall alone restarts nothing":                  {inPod, []event{first, stall, termBegan{4}, quiet}, standingBy, 0, nil},
		"nor does a return to a released Lease":           {inPod, []event{first, stall, termBegan{5}, quiet}, standingBy, 0, nil},
		"a replica that never ran has no files":           {inPod, []event{other, settled, termBegan{9}, quiet}, standingBy, 0, nil},
		"another leader restarts the container":           {inPod, []event{first, handOff, other, settled}, leaving, exitLost, protocol.Restarting},
		"also one that the watch has missed":              {inPod, []event{first, stall, termBegan{6}, quiet}, leaving, exitLost, protocol.Restarting},
		"not while a rollout is in doubt":                 {inPod, []event{first, handOff, other, inDoubt, termBegan{6}, inDoubt}, standingBy, 0, nil},
		"but once the doubt is over":                      {inPod, []event{first, handOff, other, inDoubt, settled}, leaving, exitLost, protocol.Restarting},
		"a trial that is not recorded yet is none too":    {inPod, []event{first, trialBegins, other, quiet, termBegan{6}, quiet}, standingBy, 0, nil},
		"a release that is proven ends the trial":         {inPod, []event{first, trialBegins, other, settled}, leaving, exitLost, protocol.Restarting},
		"a new term makes the files current":              {inPod, []event{first, trialBegins, other, started{6}, stall, termBegan{6}, settled}, standingBy, 0, nil},
		"a late reading stops no command":                 {inPod, []event{first, handOff, other, started{6}, other, settled}, running, 0, nil},
		"--on-loss=standby never restarts":                {state{}, []event{first, handOff, other, settled, termBegan{6}, quiet}, standingBy, 0, nil},
		"--on-loss=exit exits after a stall":              {exiting, []event{first, stall}, leaving, exitLost, candidate.ErrLostLease},
		"and after a trial":                               {exiting, []event{first, trialBegins}, leaving, exitLost, candidate.ErrEndOfTerm},
		"a standby is told to stop":                       {inPod, []event{sigterm, timeout}, leaving, 143, nil},
		"a leader waits for its command":                  {inPod, []event{first, sigterm}, stopping, 143, nil},
		"whose exit code counts":                          {exiting, []event{first, sigterm, stopped(0, candidate.ErrEndOfTerm)}, leaving, 0, nil},
		"unless it would say that a migration is done":    {once, []event{first, sigterm, stopped(0, candidate.ErrEndOfTerm)}, leaving, 143, nil},
		"a leader does not wait too long":                 {inPod, []event{first, timeout}, running, 0, nil},
		"a standby does":                                  {inPod, []event{first, stall, timeout}, leaving, exitTimeout, protocol.Withdrawn},
		"the command's own end counts more than a signal": {inPod, []event{first, exited(3, nil), sigterm}, finished, 0, nil},
		"it fails as its term ends":                       {inPod, []event{first, exited(3, candidate.ErrLostLease)}, leaving, 3, protocol.Failed},
		"it succeeds as its term ends":                    {inPod, []event{first, exited(0, candidate.ErrLostLease)}, leaving, 0, nil},
		"its keeper is killed":                            {inPod, []event{first, commandEnded{err: errors.New("killed")}}, leaving, exitFailed, protocol.Failed},
	} {
		s := test.from
		for _, e := range test.events {
			s = s.after(e)
		}
		if s.phase != test.phase || s.exit.Code != test.code || !errors.Is(s.exit.cause, test.cause) {
			t.Errorf("%s: got %+v", name, s)
		}
	}
}
