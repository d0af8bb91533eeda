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

package election

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// failures are those of a candidate, the last at that time.
func failures(candidate string, at time.Time, count int) []failure {
	return []failure{{Candidate: candidate, Host: candidate, At: at, Count: count}}
}

// appointAgain lets the coordinator appoint the candidate, as it sees fit, without anybody taking up.
func appointAgain(o *Observations, before *coordinationv1.Lease, candidate string, why Reason, now time.Time) *coordinationv1.Lease {
	d := Decision{Action: Appoint, Reason: why, Candidate: candidate}
	after := leaseOf(candidate, now, now, 5)
	newEvaluation(&Snapshot{Now: now, Key: key, Lease: before, Observed: o}).writeRecord(d, after)
	o.Wrote(d, after, now)
	return after
}

func TestBenchGrows(t *testing.T) {
	var o Observations
	now := at(0)
	l := appointAgain(&o, nil, "a", ReasonNoLease, now)
	for i := range MaxAppointments + 2 {
		now = now.Add(5 * time.Second)
		// Its last appointment ends now; the bench begins there, also if nobody else was appointed.
		want := time.Time{}
		if i+1 >= MaxAppointments {
			want = now.Add(benchBase << (i + 1 - MaxAppointments))
		}
		if got := o.benchedUntil("a"); !got.Equal(want) {
			t.Errorf("after %d appointments in vain: benched until %s, want %s", i+1, got, want)
		}
		l = appointAgain(&o, l, "a", ReasonNotTakenUp, now)
	}
	// Whoever takes up has served its time.
	o.SeeLease(leaseOf("a", now, now.Add(time.Second), 15), now.Add(time.Second))
	if got := o.benchedUntil("a"); !got.IsZero() {
		t.Errorf("after it took up: benched until %s", got)
	}
	if o.Appointment != nil {
		t.Error("its appointment still stands")
	}
}

// probationEnd returns when probation ends for a process of that name, on that host, at that version.
func probationEnd(o *Observations, name, host, version string) time.Time {
	return o.probationOf(&Candidate{Candidate: &strategy.Candidate{Name: name, Node: host, Binary: strategy.ParseVersion(version), Emulation: &strategy.Version{}}}).until
}

func TestProbationGrows(t *testing.T) {
	lose := func(o *Observations, now time.Time) {
		before := leaseOf("a", now.Add(-time.Minute), now.Add(-20*time.Second), 15)
		before.Annotations = o.Last.GetAnnotations()
		o.SeeLease(before, now.Add(-20*time.Second))
		after := appointAgain(o, before, "b", ReasonExpired, now)
		taken := leaseOf("b", now, now.Add(time.Second), 15)
		taken.Annotations = after.Annotations
		o.SeeLease(taken, now.Add(time.Second))
	}
	idle := func(o *Observations, now time.Time) {
		appointAgain(o, appointAgain(o, o.Last, "a", ReasonNoLease, now), "b", ReasonNotTakenUp, now)
		o.Appointment = nil
	}
	tests := []struct {
		name  string
		fail  func(*Observations, time.Time)
		holds []time.Duration
		last  time.Duration
		// memory is how long ago the last failure may be for the next to count as one more.
		memory time.Duration
	}{
		{"lost by expiry", lose, []time.Duration{30 * time.Second, time.Minute, 2 * time.Minute}, probationMax, failureMemory},
		{"not taken up", idle, []time.Duration{30 * time.Second, 10 * time.Minute, 20 * time.Minute}, longProbationMax, failureMemory},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := &Observations{Last: &coordinationv1.Lease{}}
			now := at(0)
			check := func(when string, hold time.Duration) {
				t.Helper()
				if got, want := probationEnd(o, "a", "", ""), now.Add(hold); !got.Equal(want) {
					t.Errorf("%s: until %s, want %s", when, got, want)
				}
			}
			for i, hold := range tt.holds {
				now = now.Add(time.Minute)
				tt.fail(o, now)
				check(fmt.Sprint("failure ", i+1), hold)
			}
			for range 20 {
				tt.fail(o, now)
			}
			check("after many", tt.last)
			now = now.Add(tt.memory)
			tt.fail(o, now)
			check("after a long time", 30*time.Second)
		})
	}
}

func TestNoProbationFor(t *testing.T) {
	renewed := leaseOf("a", at(-60), at(0), 15)
	tests := []struct {
		name   string
		before *coordinationv1.Lease
		why    Reason
	}{
		{"whoever was told to yield", preferring(renewed, "b"), ReasonTermEnded},
		{"whoever was told to yield, and is found expired", preferring(renewed, "b"), ReasonExpired},
		{"whoever released", leaseOf("", at(0), at(0), 1), ReasonReleased},
		{"whoever another coordinator appointed in vain", leaseOf("a", at(0), at(0), 5), ReasonExpired},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var o Observations
			o.SeeLease(tt.before, at(0))
			appointAgain(&o, tt.before, "b", tt.why, at(20))
			if got := probationEnd(&o, "a", "", ""); !got.IsZero() {
				t.Errorf("doubted until %s", got)
			}
		})
	}
}

// TestOrigins: probation is for what stays the same when a process restarts. In a vacancy, a first failure counts only against
// the process.
func TestOrigins(t *testing.T) {
	tests := []struct {
		name, candidate, host, version string
		count                          int
		onProbation, doubted           bool
	}{
		{"the same process", "host_1", "host", "1.36.0", 1, true, true},
		{"started again after its first failure", "host_2", "host", "1.36.0", 1, true, false},
		{"started again after its second", "host_2", "host", "1.36.0", 2, true, true},
		{"started again at another version", "host_2", "host", "1.35.0", 2, false, false},
		{"the same name at another version", "host_1", "host", "1.35.0", 2, false, false},
		{"on another host", "other_1", "other", "1.36.0", 9, false, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o := &Observations{Failures: []failure{{origin: origin{"host_1", "host", "1.36.0/"}, At: at(0), Count: tt.count}}}
			c := &Candidate{Candidate: &strategy.Candidate{Name: tt.candidate, Node: tt.host, Binary: strategy.ParseVersion(tt.version), Emulation: &strategy.Version{}}}
			if until, doubted := o.probationOf(c).until, o.doubted(c, at(1)); until.IsZero() == tt.onProbation || doubted != tt.doubted {
				t.Errorf("on probation until %s, doubted: %t", until, doubted)
			}
		})
	}
}

// TestSharedHost: a host tells who a new process succeeds only if nobody else is there under it. On nodes that all call
// themselves the same, such as localhost, ordinary restarts are not one candidate that keeps failing.
func TestSharedHost(t *testing.T) {
	tests := []struct {
		name        string
		seen, moved float64 // of the other candidate of that host; the one that fails was last seen at 0
		want        string
	}{
		{"another was there and still is", -60, 15, "host_1"},
		{"another was there and has not been heard of since", -60, -60, "host"},
		{"the same came again under a new name", 5, 15, "host"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			candidate := func(name string, seen, moved float64) Candidate {
				return Candidate{Candidate: &strategy.Candidate{Name: name, Node: "host", Binary: &strategy.Version{}, Emulation: &strategy.Version{}}, Observed: CandidateObservations{Seen: at(seen), Moved: at(moved)}}
			}
			s := &Snapshot{Now: at(16), Observed: &Observations{Claim: protocol.Claim{Holder: "host_1", Seen: at(0), Duration: 15 * time.Second}}}
			s.Candidates = []Candidate{candidate("host_1", -90, -90), candidate("host_2", tt.seen, tt.moved)}
			if got := newEvaluation(s).originOf("host_1").Host; got != tt.want {
				t.Errorf("the failure counts for %s, want %s", got, tt.want)
			}
		})
	}
}

// TestRecordIsBounded: however many fail one after the other, a Lease does not grow with them, and nothing stays for
// ever.
func TestRecordIsBounded(t *testing.T) {
	o := &Observations{}
	l := appointAgain(o, nil, "pod-0", ReasonNoLease, at(0))
	for i := range 2000 {
		now := at(float64(20 * i))
		lost := leaseOf(fmt.Sprint("pod-", i), now.Add(-time.Minute), now, 15)
		lost.Annotations = l.Annotations
		o.SeeLease(lost, now)
		l = appointAgain(o, lost, fmt.Sprint("pod-", i+1), ReasonExpired, now.Add(15*time.Second))
	}
	if n := len(o.Failures); n != maxFailures {
		t.Errorf("%d losses are remembered, want %d", n, maxFailures)
	}
	if text := l.Annotations[v1alpha1.RecordAnnotation]; len(text) > 2000 {
		t.Errorf("the record has %d characters: %s", len(text), text)
	}
	s := &Snapshot{Now: at(20*2000 + 3600*25), Key: key, Lease: l, Observed: o}
	newEvaluation(s).writeRecord(Decision{Action: Prefer, Candidate: "b"}, l)
	if text, set := l.Annotations[v1alpha1.RecordAnnotation]; set {
		t.Errorf("a day later the Lease still says %s", text)
	}
}

// TestRecordOfOthers: whatever somebody writes there, it neither breaks anything nor holds anybody off for longer than
// a clock can be gone by.
func TestRecordOfOthers(t *testing.T) {
	for _, text := range []string{
		"", "x", "null", "[]", `{"losses":3}`, `{"losses":[{}]}`, `{"losses":[{"candidate":"a","at":"2999-01-01T00:00:00Z","count":9}]}`,
		`{"handOffs":[{"to":"a","at":"2999-01-01T00:00:00Z"},{"to":"b","at":"2999-01-01T00:00:00Z"}]}`,
		`{"benches":[{"candidate":"a","at":"2030-01-01T00:00:00Z","count":-5}]}`, `{"benches":[{"candidate":"a","at":"never","count":1}]}`,
	} {
		l := leaseOf("n1", at(-60), at(0), 15)
		l.Annotations = map[string]string{v1alpha1.RecordAnnotation: text}
		if r := recordOf(l, at(0)); r.text() != "" {
			t.Errorf("%s was read as %s", text, r.text())
		}
	}
	const good = `{"losses":[{"candidate":"a","host":"a","at":"2030-01-01T00:00:00Z","count":2}]}`
	l := leaseOf("n1", at(-60), at(0), 15)
	l.Annotations = map[string]string{v1alpha1.RecordAnnotation: good}
	if r := recordOf(l, at(60)); r.text() != good {
		t.Errorf("%s was read as %s", good, r.text())
	}
}

// TestTwoInstallations: coordinators of two installations, each active and with settings of its own, want different
// leaders. They do not know of each other, but go by the same record: a leader is interrupted six times an hour at
// most, whether its holders yield at once, as the library's do, or let their claim run out, as client-go's.
func TestTwoInstallations(t *testing.T) {
	for _, atOnce := range []bool{true, false} {
		for _, kept := range []bool{true, false} {
			t.Run(fmt.Sprintf("yields at once %t/fields kept %t", atOnce, kept), func(t *testing.T) {
				newer := candidateOf("newer", "1.37.0", 0)
				newer.Binary = strategy.ParseVersion("1.39.0")
				candidates := []Candidate{candidateOf("older", "1.36.0", 0), newer}
				var coordinators []*Snapshot
				for _, flag := range []string{"*=OldestEmulationVersion", "*=lease-coordinator.dev/NewestBinaryVersion"} {
					s := &Snapshot{Key: key, Observed: &Observations{Since: at(-3600)}, FieldsKept: kept, Settings: settings(t)}
					s.Settings.Overrides = overrides(t, flag, "")
					coordinators = append(coordinators, s)
				}
				var lease *coordinationv1.Lease
				writes, interruptions, renewed := 0, 0, time.Time{}
				write := func(l *coordinationv1.Lease, by *Snapshot, now time.Time) {
					version++
					l.ResourceVersion = fmt.Sprint(version)
					lease = l
					for _, s := range coordinators {
						if s != by {
							s.Observed.SeeLease(l, now)
						}
					}
				}
				const hours = 3
				for i := range hours * 3600 {
					now := at(float64(i))
					for _, s := range coordinators {
						for range 4 {
							s.Now, s.Lease, s.Candidates = now, lease, candidates
							for j := range s.Candidates {
								s.Candidates[j].Observed.Moved = now
							}
							d := Decide(s)
							l := d.Write(s, "1")
							if l == nil {
								break
							}
							if writes++; d.Action == Prefer || d.Action == Revoke {
								interruptions++
							}
							write(l, s, now)
							s.Observed.Wrote(d, l, now)
						}
					}
					if i%2 > 0 {
						continue
					}
					holder, told := protocol.HolderOf(lease), protocol.PreferredOf(lease)
					switch {
					case holder == v1alpha1.RevokedHolder:
					case told != "" && !atOnce:
					case told != "":
						write(leaseOf(told, now, now, 5), nil, now)
					default:
						l := leaseOf(holder, now.Add(-time.Second), now, 15)
						l.Annotations = lease.Annotations
						write(l, nil, now)
						renewed = now
					}
				}
				if most := hours * 8; interruptions > most || interruptions == 0 {
					t.Errorf("%d interruptions in %d h, want %d at most", interruptions, hours, most)
				}
				if most := 4 * hours * 8; writes > most {
					t.Errorf("%d writes in %d h, want %d at most", writes, hours, most)
				}
				if at(hours*3600).Sub(renewed) > time.Minute {
					t.Errorf("nobody leads since %s", renewed)
				}
				t.Logf("%d interruptions, %d writes", interruptions, writes)
			})
		}
	}
}

// TestFailedHandOffs: what counts as a failure of the candidate that a healthy leader has yielded to.
func TestFailedHandOffs(t *testing.T) {
	tests := []struct {
		name   string
		change func(s *Snapshot)
		want   int
	}{
		{"it leads", func(*Snapshot) {}, 0},
		{"it gives way to a better one", func(s *Snapshot) {
			s.Candidates = append(s.Candidates, candidateOf("n9", "1.20.0", 2))
		}, 0},
		{"it gives way since it is about to stop", func(s *Snapshot) { s.Candidates[1].Ineligible = "resigning" }, 1},
		{"it is about to stop after a minute", func(s *Snapshot) {
			s.Observed.Failures = failures("n0", at(-900), 3)
			s.Now, s.Observed.Claim.Seen, s.Candidates[0].Observed.Moved = at(62), at(62), at(62)
			s.Candidates[1].Ineligible = "resigning"
		}, 0},
		{"an operator gives the former leader priority", func(s *Snapshot) { s.Candidates[0].Priority = 1 }, 0},
		{"it let its claim expire", func(s *Snapshot) {
			s.Now, s.Candidates[0].Observed.Moved = at(30), at(29)
			s.Candidates[1].Observed = s.Candidates[1].Observed.Ping(at(12))
		}, 1},
		{"another coordinator told it to yield", func(s *Snapshot) {
			told := preferring(s.Lease, "n1")
			s.Observed.SeeLease(told, at(3))
			s.Lease = leaseOf("n1", at(4), at(5), 15)
			s.Lease.Annotations, s.Lease.Spec.LeaseTransitions = told.Annotations, new(protocol.Read(told).Transitions+1)
			s.Observed.SeeLease(s.Lease, at(5))
			s.Now, s.Candidates = at(6), s.Candidates[:1]
		}, 0},
		{"it released the lease", func(s *Snapshot) {
			renewed := s.Lease.DeepCopy()
			renewed.Spec.RenewTime.Time = at(58)
			s.Observed.SeeLease(renewed, at(58))
			released := leaseOf("", at(59), at(59), 1)
			released.Annotations, released.Spec.LeaseTransitions = s.Lease.Annotations, s.Lease.Spec.LeaseTransitions
			s.Observed.SeeLease(released, at(60))
			s.Lease, s.Now = released, at(60)
			s.Candidates[0].Observed.Moved = at(59)
		}, 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := steady(t, 1)
			s.Candidates = []Candidate{candidateOf("n1", "1.36.0", 1), candidateOf("n0", "1.35.0", 1)}
			// Whoever is told to yield does so at once.
			carryOut := func(d Decision) {
				t.Helper()
				after := d.Write(s, "1")
				if after == nil {
					t.Fatal(d.Sentence())
				}
				s.Observed.Wrote(d, after, s.Now)
				s.Lease = after
				if d.Action == Prefer {
					s.Observed.Punctual = d.Candidate
					s.Lease = leaseOf(d.Candidate, s.Now, s.Now.Add(time.Second), 15)
					s.Lease.Annotations, s.Lease.Spec.LeaseTransitions = after.Annotations, new(protocol.Read(after).Transitions+1)
					s.Observed.SeeLease(s.Lease, s.Now)
				}
			}
			carryOut(Decide(s))
			s.Now = at(2)
			tt.change(s)
			if d := Decide(s); d.Action != None {
				carryOut(d)
			}
			if got := s.Observed.Failures; len(got) != tt.want {
				t.Errorf("%d failures, want %d: %s", len(got), tt.want, s.Observed.record.text())
			}
		})
	}
}

// TestHoldOffsOfObjects: whoever explains saved objects comes to the same hold-off as the coordinator, with the same
// end. The record is in the released format.
func TestHoldOffsOfObjects(t *testing.T) {
	s := steady(t, 1)
	s.Candidates = []Candidate{candidateOf("n1", "1.36.0", 0), candidateOf("n0", "1.35.0", 0)}
	s.Lease.Annotations = map[string]string{v1alpha1.RecordAnnotation: `{"handOffs":[{"at":"2029-12-31T23:50:00Z","to":"n0"}],` +
		`"losses":[{"candidate":"n0","host":"n0","at":"2029-12-31T23:00:00Z","count":1}],"benches":[{"candidate":"n0","host":"n0","at":"2030-01-01T00:00:00Z","count":1}]}`}
	s.Observed = &Observations{Since: at(-3600)}
	s.Observed.SeeLease(s.Lease, at(0))
	want := wantDecision(t, s, None, ReasonHoldOff)
	if end := "and is held off until 2030-01-01T00:01:00Z"; !strings.HasSuffix(want.Sentence(), end) {
		t.Errorf("%q does not end with %q", want.Sentence(), end)
	}
	var list []*strategy.Candidate
	for _, c := range s.Candidates {
		list = append(list, c.Candidate)
	}
	s.Observed, s.Candidates = FromStamps(s.Lease, list, s.Now)
	if got := Decide(s); got.Sentence() != want.Sentence() {
		t.Errorf("from objects: %q, want %q", got.Sentence(), want.Sentence())
	}
}

// TestDoubtedAreAskedBesideASilentHolder: whoever is on probation is the second choice, but the first is a holder
// that does not renew. To ask one after the other would keep the lease without a leader for another election duration.
func TestDoubtedAreAskedBesideASilentHolder(t *testing.T) {
	s := steady(t, 2)
	s.Observed.Failures = failures("n2", at(-10), 1)
	s.Candidates[1].Observed = CandidateObservations{Seen: at(-10), Moved: at(-10)}
	s.Now = at(10)
	if d := wantDecision(t, s, Ping, ReasonExpiring); !slices.Equal(d.Pings, []string{"n1", "n2"}) {
		t.Errorf("asked are %q", d.Pings)
	}
}
