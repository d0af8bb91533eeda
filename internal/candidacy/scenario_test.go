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

package candidacy

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestScenarios plays the files in testdata: one candidate, n1, and what happens to it. To write the expected output
// anew, run it with -rewrite; then read the diff, and commit only what you can explain.
//
// Each line of a block called do is something that happens:
//
//	run 10s                  time passes
//	appoint n1 | prefer n2 | clear | revoke n2 [26s] | in-tree n1 | ping
//	                         the coordinator does that
//	take n2 | renew | release | twin | pause
//	                         the lease is taken, or renewed or released by whom it names, renewed by another process of this
//	                         name, annotated
//	acquire n1               a plain elector takes the lease, and keeps its token
//	wipe | strip | name n2 | restamp | delete
//	                         somebody empties its holder or all of it, writes the holder or the renewTime, or deletes it
//	keep | replace           somebody takes a copy of the lease, and writes it back
//	restore                  the API server is back at the time of that copy
//	forget | mark | outdate | unserved
//	                         the candidate's object is deleted, marked never to lead, has old versions, its API is gone
//	api down | api up        requests fail
//	hold | answer | lose     requests do not get through; those held succeed; those held are carried out, and seem lost
//	through                  those held succeed, and the next are held
//	watch off | watch on     the watch shows nothing
//	again                    the watch shows the lease once more, and then as it was before
//	work stops | work ends   as it was asked to, or by itself
//	sick | well | shutdown   the process
//
// The block called leading begins with n1 in office. Both may set fallback=, renew-deadline= and retry=, which are 30s, 10s and 2s.
func TestScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no scenarios:", err)
	}
	for _, path := range files {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			var s *scenario
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				switch d.Cmd {
				case "new", "leading":
					s = newScenario(t, d)
					if d.Cmd == "leading" {
						s.play(t, d, "appoint n1")
						s.out.Reset()
					}
				case "do":
				default:
					d.Fatalf(t, "unknown command %q", d.Cmd)
				}
				for line := range strings.Lines(d.Input) {
					s.play(t, d, strings.TrimSpace(line))
				}
				if s.out.Len() == 0 {
					return "nothing\n"
				}
				defer s.out.Reset()
				return s.out.String()
			})
		})
	}
}

type scenario struct {
	out     strings.Builder
	m       Machine
	now     time.Duration
	version uint64
	lease   protocol.Lease
	before  protocol.Lease
	copy    protocol.Lease
	object  Registration
	down    bool
	holding bool
	blind   bool
	held    []Effect
}

func newScenario(t *testing.T, d *datadriven.TestData) *scenario {
	t.Helper()
	setting := func(name, value string) time.Duration {
		d.MaybeScanArgs(t, name, &value)
		duration, err := time.ParseDuration(value)
		if err != nil {
			t.Fatal(err)
		}
		return duration
	}
	s := &scenario{version: 100}
	s.lease.Version = 100
	s.object = Registration{Known: true, Version: 100}
	s.m = New(Config{
		Identity: "n1", LeaseDuration: 15 * time.Second, RenewDeadline: setting("renew-deadline", "10s"), RetryPeriod: setting("retry", "2s"),
		DrainLimit: 5 * time.Second, HandOffWait: time.Second, FallbackAfter: setting("fallback", "30s"), RegistrationPeriod: 5 * time.Minute,
	}, s.at())
	s.carryOut(s.m.SeeRegistration(s.object, s.at()))
	s.carryOut(s.m.SeeLease(s.lease, s.at()))
	return s
}

// at is the moment in microseconds since the beginning, which is 1,000 s after 1970 to tell a stamp from none.
func (s *scenario) at() Instant {
	return Instant{Mono: s.now, Wall: protocol.Stamp((1000*time.Second + s.now).Microseconds())}
}

func (s *scenario) printf(format string, args ...any) {
	fmt.Fprintf(&s.out, "%8.2f  %s\n", s.now.Seconds(), fmt.Sprintf(format, args...))
}

func seconds(stamp protocol.Stamp) string {
	if stamp == 0 {
		return "none"
	}
	us := int64(stamp) - 1_000_000_000
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%06d", us/1e6, us%1e6), "0"), ".")
}

func describe(l protocol.Lease) string {
	holder := l.Holder
	if holder == "" {
		holder = "nobody"
	}
	text := fmt.Sprintf("holder=%s renewed=%s duration=%v transitions=%d token=%s", holder, seconds(l.Renewed), l.Duration.Seconds(), l.Transitions, l.Token)
	if l.Acquired == l.Renewed {
		text += " appointed"
	}
	if l.Preferred != "" {
		text += " preferred=" + l.Preferred
	}
	return text
}

func (s *scenario) carryOut(effects []Effect) {
	for _, e := range effects {
		switch e := e.(type) {
		case WriteLease:
			what := "write"
			if !e.Base.Exists {
				what = "create"
			}
			s.printf("%s %s: %s", what, e.Why, describe(e.Next))
		case ReadLease:
			s.printf("read the lease")
		case BeginAnew:
			s.printf("versions went back: begin anew")
		case WriteRegistration:
			s.printf("candidate: %s", e.Why)
		case StartWork:
			s.printf("START WORK, token %s", e.Term.Token)
		case CancelWork:
			s.printf("CANCEL WORK: %s", e.Why)
		case EndProcess:
			s.printf("END PROCESS: %s", e.Why)
		case Nominate:
			s.printf("nominated")
		case MeetTwin:
			s.printf("another process of this name; now %s", e.Identity)
		case Done:
			s.printf("%s", map[bool]string{false: "DONE", true: "DONE: out of time"}[e.TimedOut])
		}
	}
	for _, e := range effects {
		if s.holding {
			s.held = append(s.held, e)
		} else {
			s.serve(e, false)
		}
	}
}

// serve is the API server. lost has what is carried out seem to fail.
func (s *scenario) serve(e Effect, lost bool) {
	switch e := e.(type) {
	case WriteLease:
		outcome, after := Conflicted, protocol.Lease{}
		switch {
		case s.down:
			outcome = Failed
		case e.Base.Exists == s.lease.Exists && (!e.Base.Exists || e.Base.Version == s.lease.Version):
			outcome, after = Succeeded, e.Next
			s.version++
			after.Version = s.version
			if !e.Base.Exists {
				after.UID = strconv.FormatUint(s.version, 10)
			}
			s.before, s.lease = s.lease, after
		}
		if lost {
			outcome = Failed
		}
		if outcome != Succeeded {
			s.printf("(%s %s)", e.Why, map[Outcome]string{Failed: "fails", Conflicted: "conflicts"}[outcome])
		}
		s.carryOut(s.m.LeaseWritten(outcome, after, s.at()))
	case ReadLease:
		l := s.lease
		if !l.Exists {
			l.Version = s.version
		}
		s.carryOut(s.m.LeaseRead(l, s.down, s.at()))
	case WriteRegistration:
		if s.down {
			s.carryOut(s.m.RegistrationWritten(Failed, Registration{}, s.at()))
			return
		}
		s.version++
		r := &s.object
		r.Version = s.version
		switch e.Why {
		case Create, Update:
			r.Exists, r.Current, r.Resigned, r.Renewed, r.LeftBecause = true, true, false, e.Renewed, e.Resignation
		case Leave:
			r.Ping, r.Renewed, r.LeftBecause = 0, 0, e.Resignation
		case Ack:
			r.Renewed = e.Renewed
		case Resign:
			r.Resigned = true
		case Delete:
			*r = Registration{Known: true, Version: s.version}
		}
		s.carryOut(s.m.RegistrationWritten(Succeeded, *r, s.at()))
	}
}

func (s *scenario) put(change func(l *protocol.Lease)) {
	s.before = s.lease
	change(&s.lease)
	s.version++
	s.lease.Version = s.version
	if s.lease.Exists && !s.before.Exists {
		s.lease.UID = strconv.FormatUint(s.version, 10)
	}
	s.show()
}

func (s *scenario) show() {
	if !s.blind {
		s.carryOut(s.m.SeeLease(s.lease, s.at()))
	}
}

func (s *scenario) putObject(change func(r *Registration)) {
	change(&s.object)
	s.version++
	s.object.Version = s.version
	s.carryOut(s.m.SeeRegistration(s.object, s.at()))
}

// run lets time pass as a library would, from wake-up to wake-up.
func (s *scenario) run(d time.Duration) {
	end := s.now + d
	for {
		wake, ok := s.m.Wake(s.now)
		if !ok || wake > end {
			break
		}
		s.now = wake
		s.carryOut(s.m.Tick(s.at()))
	}
	s.now = end
	s.carryOut(s.m.Tick(s.at()))
}

func (s *scenario) play(t *testing.T, d *datadriven.TestData, line string) {
	t.Helper()
	verb, arg, _ := strings.Cut(line, " ")
	wall := s.at().Wall
	switch verb {
	case "run":
		pause, err := time.ParseDuration(arg)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		s.run(pause)
	case "appoint":
		s.put(func(l *protocol.Lease) {
			l.Transitions, l.Token = l.Transitions+1, strconv.FormatUint(l.Version, 10)
			l.Exists, l.Holder, l.Preferred, l.Coordinated, l.Acquired, l.Renewed, l.Duration = true, arg, "", true, wall, wall, 5*time.Second
		})
	case "in-tree":
		s.put(func(l *protocol.Lease) {
			l.Exists, l.Holder, l.Preferred, l.Coordinated, l.Acquired, l.Renewed, l.Duration = true, arg, "", true, 0, wall, 5*time.Second
		})
	case "prefer":
		s.put(func(l *protocol.Lease) { l.Preferred = arg })
	case "clear":
		s.put(func(l *protocol.Lease) { l.Preferred = "" })
	case "revoke":
		successor, duration, _ := strings.Cut(arg, " ")
		lasts, _ := time.ParseDuration(duration)
		s.put(func(l *protocol.Lease) {
			l.Holder, l.Renewed, l.Preferred, l.Duration = "lease-coordinator.dev/revoked", wall, successor, max(l.Duration, lasts)
		})
	case "take":
		s.put(func(l *protocol.Lease) {
			l.Exists, l.Holder, l.Acquired, l.Renewed, l.Duration = true, arg, wall-1, wall, 15*time.Second
			l.Transitions++
		})
	case "acquire":
		s.put(func(l *protocol.Lease) {
			l.Holder, l.Acquired, l.Renewed, l.Duration, l.Taken = arg, wall+1, wall+1, 15*time.Second, true
		})
	case "renew":
		s.put(func(l *protocol.Lease) { l.Renewed, l.Duration = wall, 15*time.Second })
	case "release":
		s.put(func(l *protocol.Lease) {
			l.Holder, l.Preferred, l.Acquired, l.Renewed, l.Duration = "", "", wall, wall, time.Second
		})
	case "twin":
		s.put(func(l *protocol.Lease) { l.Renewed += 7 })
	case "wipe":
		s.put(func(l *protocol.Lease) { l.Holder = "" })
	case "strip":
		s.put(func(l *protocol.Lease) { *l = protocol.Lease{Exists: true, UID: l.UID} })
	case "name":
		s.put(func(l *protocol.Lease) { l.Holder = arg })
	case "restamp":
		s.put(func(l *protocol.Lease) { l.Renewed = wall })
	case "keep":
		s.copy = s.lease
	case "replace":
		s.put(func(l *protocol.Lease) {
			uid := l.UID
			*l = s.copy
			l.UID = uid
		})
	case "restore":
		s.version, s.before, s.lease = s.copy.Version, s.copy, s.copy
	case "delete":
		s.put(func(l *protocol.Lease) { *l = protocol.Lease{} })
	case "pause":
		s.put(func(l *protocol.Lease) { l.Paused = true })
	case "ping":
		s.putObject(func(r *Registration) { r.Ping = max(wall, r.Renewed+1) })
	case "forget":
		s.putObject(func(r *Registration) { *r = Registration{Known: true} })
	case "mark":
		lasts, _ := time.ParseDuration(arg)
		s.putObject(func(r *Registration) { r.Ineligible, r.IneligibleFor = true, lasts })
	case "outdate":
		s.putObject(func(r *Registration) { r.Current = false })
	case "unserved":
		s.putObject(func(r *Registration) { *r = Registration{Known: true, Unserved: true} })
	case "api":
		s.down = arg == "down"
	case "hold":
		s.holding = true
	case "answer", "lose":
		held := s.held
		s.holding, s.held = false, nil
		for _, e := range held {
			s.serve(e, verb == "lose")
		}
	case "through":
		held := s.held
		s.held = nil
		for _, e := range held {
			s.serve(e, false)
		}
	case "watch":
		if s.blind = arg == "off"; !s.blind {
			s.show()
		}
	case "again":
		s.carryOut(s.m.SeeLease(s.lease, s.at()))
		s.carryOut(s.m.SeeLease(s.before, s.at()))
	case "work":
		s.carryOut(s.m.WorkStopped(s.at()))
	case "sick", "well":
		s.carryOut(s.m.Health(verb == "well", s.at()))
	case "shutdown":
		s.carryOut(s.m.Shutdown(s.at()))
	default:
		d.Fatalf(t, "unknown %q", line)
	}
}
