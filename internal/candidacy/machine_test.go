// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.
package candidacy

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const ms = time.Millisecond

func testConfig() Config {
	return Config{
		Identity: "n1", LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
		DrainLimit: 5 * time.Second, HandOffWait: time.Second, FallbackAfter: 30 * time.Second, RegistrationPeriod: 5 * time.Minute,
	}
}

func instant(mono time.Duration) Instant {
	return Instant{Mono: mono, Wall: protocol.Stamp((1000*time.Second + mono).Microseconds())}
}

// kinds returns the effects' types, and what the writes are for.
func kinds(effects []Effect) []string {
	names := []string{}
	for _, e := range effects {
		switch e := e.(type) {
		case WriteLease:
			names = append(names, string(e.Why))
		case WriteRegistration:
			names = append(names, string(e.Why))
		default:
			names = append(names, reflect.TypeOf(e).Name())
		}
	}
	return names
}

func registered() Registration {
	return Registration{Known: true, Exists: true, Current: true, Version: 3, Renewed: 1}
}

// newFollower returns a machine that has registered at 0 and seen the lease.
func newFollower(l protocol.Lease) Machine {
	m := New(testConfig(), instant(0))
	// A process registers once it has seen the lease.
	m.SeeLease(protocol.Lease{Version: 1}, instant(0))
	m.SeeRegistration(registered(), instant(0))
	r := registered()
	r.Version, r.Renewed = 4, 2
	m.RegistrationWritten(Succeeded, r, instant(0))
	m.SeeLease(l, instant(0))
	return m
}

// newLeader returns a machine whose claim was sent at 0, and whose work runs.
func newLeader(t *testing.T) Machine {
	m := newFollower(protocol.Lease{Exists: true, Version: 10, Holder: "n1", Acquired: 5, Renewed: 5, Duration: 5 * time.Second, Transitions: 1, Token: "9", Coordinated: true})
	if effects := m.LeaseWritten(Succeeded, written(&m, 11), instant(0)); !reflect.DeepEqual(kinds(effects), []string{"StartWork"}) {
		t.Fatal(effects)
	}
	return m
}

func written(m *Machine, version uint64) protocol.Lease {
	l := m.write.request.Next
	l.Version = version
	return l
}

// unanswered has the machine renew at that moment, and check soon after what became of it. Neither is ever answered.
func unanswered(m *Machine, at time.Duration) {
	m.Tick(instant(at))
	m.Tick(instant(at + 500*ms))
}

func held(by string) protocol.Lease {
	return protocol.Lease{Exists: true, Version: 10, Holder: by, Acquired: 5, Renewed: 6, Duration: 15 * time.Second, Transitions: 1, Token: "9"}
}

// TestBoundaries checks what a tick does at the last moment before each limit, and at the limit.
func TestBoundaries(t *testing.T) {
	none := []string{}
	tests := []struct {
		name         string
		machine      func(t *testing.T) Machine
		limit        time.Duration
		before, then []string
	}{
		{"a renewal is due a retry period after the last was sent", newLeader, 2 * time.Second, none, []string{"Renew"}},
		{"the work is cancelled at the renew deadline", func(t *testing.T) Machine {
			m := newLeader(t)
			unanswered(&m, 2*time.Second)
			return m
		}, 10 * time.Second, none, []string{"CancelWork"}},
		{"the process ends when the claim has expired", func(t *testing.T) Machine {
			m := newLeader(t)
			unanswered(&m, 2*time.Second)
			m.Tick(instant(10 * time.Second))
			return m
		}, 15 * time.Second, none, []string{"EndProcess", "Resign"}},
		{"the process ends at the drain limit", func(t *testing.T) Machine {
			m := newLeader(t)
			unanswered(&m, 2*time.Second)
			m.Shutdown(instant(3 * time.Second))
			return m
		}, 8 * time.Second, none, []string{"EndProcess"}},
		{"the claim ends before the drain limit if that is later", func(t *testing.T) Machine {
			m := newLeader(t)
			unanswered(&m, 2*time.Second)
			m.Tick(instant(11 * time.Second))
			return m
		}, 15 * time.Second, none, []string{"EndProcess", "Resign"}},
		{"who resigns waits for a successor to be named, then withdraws", func(t *testing.T) Machine {
			m := newLeader(t)
			m.Shutdown(instant(0))
			r := registered()
			r.Version, r.Resigned = 5, true
			m.RegistrationWritten(Succeeded, r, instant(0))
			m.WorkStopped(instant(500 * ms))
			return m
		}, 1500 * ms, none, []string{"Delete"}},
		{"a lease whose claim has expired is taken after the fallback", func(*testing.T) Machine {
			m := newFollower(held("n2"))
			m.view.seenAt = 40 * time.Second
			return m
		}, 45 * time.Second, none, []string{"SelfClaim"}},
		{"a coordinator that pings and never appoints does not delay the fallback", func(*testing.T) Machine {
			m := newFollower(held("n2"))
			m.view.seenAt = 40 * time.Second
			pinged := registered()
			pinged.Version, pinged.Renewed, pinged.Ping = 5, 2, 3
			m.SeeRegistration(pinged, instant(40*time.Second))
			pinged.Version, pinged.Renewed = 6, 4
			m.RegistrationWritten(Succeeded, pinged, instant(40*time.Second))
			return m
		}, 45 * time.Second, none, []string{"SelfClaim"}},
		{"a claim without a duration holds for 15 s", func(*testing.T) Machine {
			l := held("n2")
			l.Duration = 0
			m := newFollower(l)
			m.view.seenAt = 40 * time.Second
			return m
		}, 45 * time.Second, none, []string{"SelfClaim"}},
		{"a longer claim is waited for", func(*testing.T) Machine {
			l := held("n2")
			l.Duration = 30 * time.Second
			m := newFollower(l)
			m.view.seenAt = 59 * time.Second
			return m
		}, 60 * time.Second, none, []string{"SelfClaim"}},
		{"a claim of years that somebody corrects is waited for as corrected", func(*testing.T) Machine {
			l := held("n2")
			l.Duration = 1e9 * time.Second
			m := newFollower(l)
			l.Version, l.Duration = 11, 15*time.Second
			m.SeeLease(l, instant(10*time.Second))
			m.view.seenAt = 50 * time.Second
			return m
		}, 55 * time.Second, none, []string{"SelfClaim"}},
		{"a claim that somebody shortens is waited for as it was", func(*testing.T) Machine {
			l := held("n2")
			l.Duration = 30 * time.Second
			m := newFollower(l)
			l.Version, l.Duration = 11, time.Second
			m.SeeLease(l, instant(10*time.Second))
			m.view.seenAt = 59 * time.Second
			return m
		}, 60 * time.Second, none, []string{"SelfClaim"}},
		{"a released lease is taken after the fallback", func(*testing.T) Machine {
			l := held("")
			l.Duration = time.Second
			m := newFollower(l)
			m.view.seenAt = 29 * time.Second
			return m
		}, 30 * time.Second, none, []string{"SelfClaim"}},
		{"a lease that is not there is read before it is created", func(*testing.T) Machine {
			m := newFollower(protocol.Lease{Version: 10})
			m.view.seenAt = 25 * time.Second
			return m
		}, 30 * time.Second, none, []string{"ReadLease"}},
		{"a lease that is not there is created after the fallback", func(*testing.T) Machine {
			m := newFollower(protocol.Lease{Version: 10})
			m.view.seenAt = 30 * time.Second
			return m
		}, 30 * time.Second, none, []string{"SelfClaim"}},
		{"a lease that names a former process of this name is taken after its claim and an election", func(*testing.T) Machine {
			m := newFollower(held("n1"))
			m.view.seenAt = 19 * time.Second
			return m
		}, 20 * time.Second, none, []string{"SelfClaim"}},
		{"who follows polls after two thirds of the claim", func(*testing.T) Machine { return newFollower(held("n2")) },
			10 * time.Second, none, []string{"ReadLease"}},
		{"who follows a short claim polls after a retry period", func(*testing.T) Machine {
			l := held("")
			l.Duration = time.Second
			return newFollower(l)
		}, 2 * time.Second, none, []string{"ReadLease"}},
		{"the object is renewed once in a registration period", func(*testing.T) Machine {
			m := newFollower(held("n2"))
			m.view.seenAt, m.claims.Expiry = 299*time.Second, 290*time.Second
			return m
		}, 300 * time.Second, none, []string{"Ack"}},
		{"a failed write is tried again after a quarter of the retry period", func(t *testing.T) Machine {
			m := newLeader(t)
			m.Tick(instant(2 * time.Second))
			m.LeaseWritten(Failed, protocol.Lease{}, instant(3*time.Second))
			return m
		}, 3500 * ms, none, []string{"ReadLease"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			m := test.machine(t)
			early, late := m, m
			if got := kinds(early.Tick(instant(test.limit - 1))); !reflect.DeepEqual(got, test.before) {
				t.Errorf("before: got %v, want %v", got, test.before)
			}
			if got := kinds(late.Tick(instant(test.limit))); !reflect.DeepEqual(got, test.then) {
				t.Errorf("at the limit: got %v, want %v", got, test.then)
			}
			if wake, ok := m.Wake(test.limit - 1); !ok || wake > test.limit {
				t.Errorf("Wake: got %v %v, want no later than %v", wake, ok, test.limit)
			}
		})
	}
}

// TestStart checks when a first renewal that has succeeded starts the work.
func TestStart(t *testing.T) {
	appointment := protocol.Lease{Exists: true, Version: 10, Holder: "n1", Acquired: 5, Renewed: 5, Duration: 5 * time.Second, Transitions: 1, Token: "9"}
	tests := []struct {
		name   string
		after  time.Duration
		happen func(m *Machine, at Instant)
		want   bool
	}{
		{"at the last moment before the renew deadline", 10*time.Second - 1, nil, true},
		{"not at the renew deadline", 10 * time.Second, nil, false},
		{"not if the candidate shuts down meanwhile", 0, func(m *Machine, at Instant) { m.Shutdown(at) }, false},
		{"not if it is not healthy any more", 0, func(m *Machine, at Instant) { m.Health(false, at) }, false},
		{"not if it is to yield", 0, func(m *Machine, at Instant) {
			l := written(m, 12)
			l.Preferred = "n2"
			m.SeeLease(l, at)
		}, false},
		{"not if another holds the lease by now", 0, func(m *Machine, at Instant) {
			l := held("n2")
			l.Version = 12
			m.SeeLease(l, at)
		}, false},
		{"not if it was appointed anew since", 0, func(m *Machine, at Instant) {
			l := appointment
			l.Version, l.Acquired, l.Renewed, l.Token = 13, 77, 77, "12"
			m.SeeLease(l, at)
		}, false},
		{"not if the lease is gone", 0, func(m *Machine, at Instant) { m.SeeLease(protocol.Lease{Version: 12}, at) }, false},
		{"if the watch has shown it already", 0, func(m *Machine, at Instant) { m.SeeLease(written(m, 11), at) }, true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			m := newFollower(appointment)
			after := written(&m, 11)
			if test.happen != nil {
				test.happen(&m, instant(test.after))
			}
			effects := m.LeaseWritten(Succeeded, after, instant(test.after))
			_, got := any(append(effects, Done{})[0]).(StartWork)
			if _, _, leads := m.Leading(); got != test.want || leads != test.want {
				t.Errorf("got %v and Leading %v, want %v", effects, leads, test.want)
			}
		})
	}
}

// TestSightings checks that what comes late or twice changes nothing.
func TestSightings(t *testing.T) {
	now := held("n2")
	tests := []struct {
		name string
		see  protocol.Lease
		want protocol.Lease
	}{
		{"an older version", protocol.Lease{Exists: true, Version: 9, Holder: "n1", Acquired: 5, Renewed: 5}, now},
		{"an older absence", protocol.Lease{Version: 9}, now},
		{"the same again", now, now},
		{"a deletion that is shown with the version of what was deleted", protocol.Lease{Version: 10}, protocol.Lease{Version: 10}},
		{"a newer version", protocol.Lease{Exists: true, Version: 11, Holder: "n3"}, protocol.Lease{Exists: true, Version: 11, Holder: "n3"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			m := newFollower(now)
			m.SeeLease(test.see, instant(time.Second))
			if m.view.lease != test.want {
				t.Errorf("got %+v, want %+v", m.view.lease, test.want)
			}
		})
	}
	m := newFollower(protocol.Lease{Version: 10})
	if m.SeeLease(now, instant(0)); m.view.lease.Exists {
		t.Error("what was deleted at a version came back at the same")
	}
}

// TestManyFailedRenewals: however often writing fails, the last renewal stays the candidate's own.
func TestManyFailedRenewals(t *testing.T) {
	m := newLeader(t)
	own := m.view.lease
	for n := range 4 * ownStamps {
		at := instant(2*time.Second + time.Duration(n)*100*ms)
		m.write.retryAt, m.read.retryAt = 0, 0
		m.Tick(at)
		m.LeaseWritten(Failed, protocol.Lease{}, at)
		m.write.retryAt = 0
		m.Tick(at)
		m.LeaseRead(own, false, at)
		if _, _, ok := m.Leading(); !ok {
			t.Fatalf("stopped after %d failures", n+1)
		}
	}
}

// TestPurity: a copy is independent, and the same input has the same effects.
func TestPurity(t *testing.T) {
	m := newLeader(t)
	a, b := m, m
	if x, y := a.Tick(instant(3*time.Second)), b.Tick(instant(3*time.Second)); !reflect.DeepEqual(x, y) || a != b {
		t.Errorf("got %v and %v", x, y)
	}
	if m == a {
		t.Error("the original changed with its copy")
	}
}

// TestSpuriousEnd: the end of work that does not run means nothing.
func TestSpuriousEnd(t *testing.T) {
	m := newFollower(held("n2"))
	if effects := m.WorkStopped(instant(0)); len(effects) > 0 || m.intent.shutdown {
		t.Errorf("got %v", effects)
	}
}

// A server that turns to another kind of object, whose versions count from elsewhere, is believed; an object that is
// found there was not renewed for a while; and what it says does not touch a term.
func TestAnotherKind(t *testing.T) {
	m := newLeader(t)
	if got := kinds(m.SeeRegistration(Registration{Kind: "b", Version: 1}, instant(0))); !reflect.DeepEqual(got, []string{"Create"}) {
		t.Errorf("another kind without an object: %v", got)
	}
	created := registered()
	created.Kind, created.Version = "b", 2
	if got := kinds(m.RegistrationWritten(Succeeded, created, instant(0))); len(got) > 0 {
		t.Errorf("registered: %v", got)
	}
	older := Registration{Kind: "b", Version: 1}
	if got := kinds(m.SeeRegistration(older, instant(0))); len(got) > 0 {
		t.Errorf("what was before: %v", got)
	}
	back := registered()
	if got := kinds(m.SeeRegistration(back, instant(0))); !reflect.DeepEqual(got, []string{"Ack"}) {
		t.Errorf("back to an object that is there: %v", got)
	}
	back.Version++
	if got := kinds(m.RegistrationWritten(Succeeded, back, instant(0))); len(got) > 0 {
		t.Errorf("renewed: %v", got)
	}
	if got := kinds(m.SeeRegistration(Registration{Unserved: true}, instant(0))); len(got) > 0 {
		t.Errorf("nothing is served: %v", got)
	}
	if got := kinds(m.SeeRegistration(registered(), instant(0))); !reflect.DeepEqual(got, []string{"Ack"}) {
		t.Errorf("served again, with an object that is there: %v", got)
	}
	if _, _, leads := m.Leading(); !leads {
		t.Error("it does not lead any more")
	}
}

// A coordinator's creation that hangs may be carried out after somebody else has led by a lease that was made, and
// deleted, meanwhile: it repeats that term's token, and names this candidate beside a leader.
func TestLateAppointment(t *testing.T) {
	appointed := protocol.Lease{Exists: true, Holder: "n1", Acquired: 5, Renewed: 5, Duration: 5 * time.Second, Transitions: 1, Coordinated: true}
	for _, test := range []struct {
		name, token string
		want        []string
	}{
		{"based on the absence before", "9", []string{}},
		{"based on the deletion", "11", []string{"TakeUp"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := newFollower(held("n2"))
			m.SeeLease(protocol.Lease{Version: 11}, instant(time.Second))
			l := appointed
			l.Version, l.Token = 12, test.token
			if got := kinds(m.SeeLease(l, instant(time.Second))); !reflect.DeepEqual(got, test.want) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

// TestEndOfTermAfterAClockAhead: a holder before had a clock that was an hour ahead, or somebody has edited its
// renewTime. What this process writes since is no state of an earlier time for that, and an end of term on it counts.
func TestEndOfTermAfterAClockAhead(t *testing.T) {
	ahead := held("n2")
	ahead.Renewed = instant(time.Hour).Wall
	m := newFollower(ahead)
	at := instant(20 * time.Second)
	m.SeeLease(protocol.Lease{Exists: true, Version: 11, Holder: "n1", Acquired: at.Wall, Renewed: at.Wall, Duration: 5 * time.Second, Transitions: 2, Token: "10", Coordinated: true}, at)
	after := written(&m, 12)
	if effects := m.LeaseWritten(Succeeded, after, at); !slices.Contains(kinds(effects), "StartWork") {
		t.Fatalf("appointed: %v", effects)
	}
	// It renews, and is told to yield before it sees that it has.
	at = instant(22 * time.Second)
	m.Tick(at)
	after = written(&m, 14)
	after.Preferred = "n2"
	if effects := m.SeeLease(after, at); !slices.Contains(kinds(effects), "CancelWork") {
		t.Errorf("told to yield: %v", effects)
	}
}

// TestAppointedAnewWhileWorkEnds: another was appointed, and then this process again, before its work has ended. The numbers of the new term
// stay, however the lease is renewed meanwhile: they only grow.
func TestAppointedAnewWhileWorkEnds(t *testing.T) {
	m := newLeader(t)
	other, again := held("n2"), held("n1")
	other.Version, other.Renewed, other.Acquired, other.Transitions, other.Token = 20, 7, 7, 2, "19"
	again.Version, again.Renewed, again.Acquired, again.Transitions, again.Token = 21, 8, 8, 3, "20"
	if got := kinds(m.SeeLease(other, instant(time.Second))); !slices.Contains(got, "CancelWork") {
		t.Fatalf("told that another leads: %q", got)
	}
	m.SeeLease(again, instant(1100*ms))
	for at := 1200 * ms; at < 5*time.Second; at += 100 * ms {
		m.Tick(instant(at))
		if m.write.inFlight() {
			break
		}
	}
	if next := m.write.request.Next; !m.write.inFlight() || next.Token != "20" || next.Transitions != 3 {
		t.Errorf("renews (%t) with token %q and %d transitions, want those of the new term", m.write.inFlight(), next.Token, next.Transitions)
	}
}

// TestMissingAgain: a process that was cut off finds no lease, as before. There may have been one, whose leader still works.
func TestMissingAgain(t *testing.T) {
	read := func(every time.Duration) (claims bool) {
		m := newFollower(protocol.Lease{Version: 10})
		// However short the claims are: a lease that is missing has none, and is read every 10 s.
		m.config.LeaseDuration, m.config.RenewDeadline, m.config.RetryPeriod = 8*time.Second, 6*time.Second, time.Second
		for at := every; at <= time.Minute && !claims; at += every {
			m.LeaseRead(protocol.Lease{Version: 10 + uint64(at/time.Second)}, false, instant(at))
			claims = m.write.inFlight()
		}
		return claims
	}
	if !read(11 * time.Second) {
		t.Error("does not claim a lease that has been missing all along")
	}
	if read(30 * time.Second) {
		t.Error("claims a lease that may have been there unseen until just now")
	}
}

// TestHolderPod: whoever takes up or renews a lease says where it runs, and nobody says that of another.
func TestHolderPod(t *testing.T) {
	const theirs = "n2 pod-2 uid-2 app"
	at := instant(time.Minute)
	appointed := protocol.Lease{Exists: true, Version: 11, Holder: "n1", Acquired: at.Wall, Renewed: at.Wall, Duration: 5 * time.Second, Transitions: 2, Token: "10",
		HolderPod: theirs, Coordinated: true}
	wrote := func(effects []Effect, why Write) string {
		t.Helper()
		for _, e := range effects {
			if w, ok := e.(WriteLease); ok && w.Why == why {
				return w.Next.HolderPod
			}
		}
		t.Fatalf("%v, without %s", kinds(effects), why)
		return ""
	}
	for _, test := range []struct {
		pod  protocol.Pod
		want string
	}{{protocol.Pod{Name: "pod-1", UID: "uid-1", Container: "app"}, "n1 pod-1 uid-1 app"}, {protocol.Pod{Name: "pod-1", UID: "uid-1"}, "n1 pod-1 uid-1"}, {}} {
		inPod := func() Machine {
			m := newFollower(held("n2"))
			m.config.Pod = test.pod
			return m
		}
		m := inPod()
		if got := wrote(m.SeeLease(appointed, at), TakeUp); got != test.want {
			t.Errorf("taken up with %q, want %q", got, test.want)
		}
		m.LeaseWritten(Succeeded, written(&m, 12), at)
		edited := m.view.lease
		edited.Version, edited.HolderPod = 13, theirs
		m.SeeLease(edited, at)
		at := instant(time.Minute + 2*time.Second)
		if got := wrote(m.Tick(at), Renew); got != test.want {
			t.Errorf("renewed with %q, want %q", got, test.want)
		}
		preferring := written(&m, 14)
		preferring.Preferred = "n2"
		m.LeaseWritten(Succeeded, preferring, at)
		if got := wrote(m.WorkStopped(at), Transfer); got != test.want {
			t.Errorf("handed over with %q, want %q", got, test.want)
		}
		m = inPod()
		if got := wrote(m.Tick(instant(time.Minute)), SelfClaim); got != test.want {
			t.Errorf("taken with %q, want %q", got, test.want)
		}
	}
}
