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
	"encoding/json"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// vacated is a lease whose holder n1 is dead, at the moment when its claim has run out, and who was pinged for that: n2
// and n3.
func vacated(t *testing.T) *Snapshot {
	t.Helper()
	s := steady(t, 3)
	s.Now = at(15)
	s.Candidates[0].Observed = s.Candidates[0].Observed.Ping(at(10))
	d := wantDecision(t, s, Ping, ReasonExpired)
	s.Observed.Decided(d, s.Now)
	for i := range s.Candidates[1:] {
		c := &s.Candidates[1+i]
		c.Observed = c.Observed.Ping(s.Now)
	}
	return s
}

func answers(c *Candidate, after float64) { *c = candidateOf(c.Name, c.Emulation.Text, after) }

// However late the decision comes, since many others are to be made or writes are slow: whoever has answered is not
// asked again.
func TestAnswerCountsUntilTheLeaseIsDecided(t *testing.T) {
	for _, late := range []float64{0, 5, 6, 600} {
		s := vacated(t)
		answers(&s.Candidates[1], 15.1)
		answers(&s.Candidates[2], 15.1)
		s.Now = at(15.1 + late)
		for range 3 {
			// A write may fail, and is decided on again.
			if d := wantDecision(t, s, Appoint, ReasonExpired); d.Candidate != "n2" {
				t.Errorf("%g s after the answers: %s", late, d.Sentence())
			} else {
				s.Observed.Decided(d, s.Now)
			}
		}
	}
}

// One that answers late is waited for no longer than before, and one that has answered stands by meanwhile.
func TestAnswerOutlastsTheWaitForAnother(t *testing.T) {
	s := vacated(t)
	answers(&s.Candidates[2], 15.1)
	s.Now = at(15.2)
	s.Observed.Decided(wantDecision(t, s, None, ReasonAwaitingAcks), s.Now)
	s.Now = at(30)
	if d := wantDecision(t, s, Appoint, ReasonExpired); d.Candidate != "n3" {
		t.Error(d.Sentence())
	}
}

func TestAnswerDoesNotCountForTheNextDecision(t *testing.T) {
	for name, closed := range map[string]func(*Snapshot){
		"the lease was written": func(s *Snapshot) {
			s.Lease = leaseOf("n1", at(-600), at(0), 15)
			s.Observed.Wrote(Decision{Action: ClearPreferred}, s.Lease, s.Now)
		},
		"there was nothing to decide": func(s *Snapshot) {
			s.Observed.Decided(Decision{Action: None, Reason: ReasonPaused}, s.Now)
		},
		"another coordinator decided": func(s *Snapshot) { s.Observed.Decided(Decision{}, s.Now) },
	} {
		t.Run(name, func(t *testing.T) {
			s := vacated(t)
			answers(&s.Candidates[1], 15.1)
			answers(&s.Candidates[2], 15.1)
			s.Now = at(16)
			closed(s)
			s.Now = at(15.1).Add(DefaultElectionDuration + time.Nanosecond)
			if d := wantDecision(t, s, Ping, ReasonExpired); len(d.Pings) != 2 {
				t.Error(d.Sentence())
			}
		})
	}
}

// A ping that is not delivered is a ping that is not answered. It is repeated, with back-off, as long as its candidate
// would have had to answer; then the others go on without it.
func TestPingThatIsNotDelivered(t *testing.T) {
	s := vacated(t)
	n2 := &s.Candidates[1]
	var attempts []float64
	for now := 15.0; now < 20; now += 0.5 {
		s.Now = at(now)
		answers(&s.Candidates[2], now) // n3 is well
		d := Decide(s)
		s.Observed.Decided(d, s.Now)
		switch {
		case now == 15:
			attempts = append(attempts, now)
			n2.Observed, _ = n2.Observed.PingFailed(s.Now)
		case d.Action == Ping:
			if len(d.Pings) != 1 || d.Pings[0] != "n2" {
				t.Fatalf("at %g: %s", now, d.Sentence())
			}
			attempts = append(attempts, now)
			var first bool
			if n2.Observed, first = n2.Observed.Ping(s.Now).PingFailed(s.Now); first {
				t.Errorf("at %g the failure is told of once more", now)
			}
		default:
			if d.Reason != ReasonAwaitingAcks || !d.RevisitAt.After(s.Now) {
				t.Fatalf("at %g: %s", now, d.Sentence())
			}
		}
	}
	if len(attempts) != 3 || attempts[1] != 16 || attempts[2] != 18 {
		t.Errorf("attempts at %v, want some with back-off", attempts)
	}
	s.Now = at(20)
	if d := wantDecision(t, s, Appoint, ReasonExpired); d.Candidate != "n3" {
		t.Error(d.Sentence())
	}
	// Delivered at last, it has as long to answer as any.
	n2.Observed = n2.Observed.Ping(at(21)).PingDelivered(at(21))
	if o := n2.Observed; !o.Pinged.Equal(at(21)) || !o.retryAt().IsZero() || o.Unanswered != 1 {
		t.Errorf("after its delivery: %+v", o)
	}
	if o, first := candidateOf("n2", "1.36.0", 22).Observed.PingFailed(at(22)); first || !o.Pinged.IsZero() {
		t.Errorf("the failure of a ping whose candidate has renewed meanwhile counts: %+v", o)
	}
}

// Nobody else could lead: once the API server is back, that is found out within seconds, however long it was away.
func TestPingsAreRepeatedWhileNobodyIsReached(t *testing.T) {
	s := vacated(t)
	last := s.Now
	for i := range s.Candidates[1:] {
		s.Candidates[1+i].Observed, _ = s.Candidates[1+i].Observed.PingFailed(s.Now)
	}
	for range 300 {
		s.Now = s.Now.Add(time.Second)
		d := Decide(s)
		s.Observed.Decided(d, s.Now)
		if d.Action != Ping {
			continue
		}
		if wait := s.Now.Sub(last); wait > pingRetryMax {
			t.Fatalf("repeated only after %s", wait)
		}
		last = s.Now
		for i := range s.Candidates {
			for _, name := range d.Pings {
				if c := &s.Candidates[i]; c.Name == name {
					c.Observed, _ = c.Observed.Ping(s.Now).PingFailed(s.Now)
				}
			}
		}
	}
	if s.Now.Sub(last) > pingRetryMax {
		t.Errorf("last repeated %s ago", s.Now.Sub(last))
	}
}

// I9: whoever cannot be asked is not dead for that.
func TestNobodyIsCollectedWhoWasNotAsked(t *testing.T) {
	c := newCollectCourse(t)
	for range 100 {
		c.pass(c.s.Settings.CandidateTTL / 10)
		for range 5 {
			d := Decide(c.s)
			if d.Action == None {
				break
			}
			if d.Action != Ping {
				t.Fatalf("after %s in which no ping was delivered: %s", c.s.Now.Sub(c.dead().Observed.Moved), d.Sentence())
			}
			c.dead().Observed, _ = c.dead().Observed.Ping(c.s.Now).PingFailed(c.s.Now)
		}
	}
}

// Whatever renewTime the API server has admitted: the pingTime can be written, and read.
func TestPingTimeIsAdmitted(t *testing.T) {
	for _, renewed := range []time.Time{
		lastStamp, lastStamp.Add(-time.Microsecond), time.Date(1, 1, 1, 0, 0, 0, 1000, time.FixedZone("", 14*3600)),
		time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(9999, 12, 31, 23, 59, 59, 0, time.FixedZone("", -12*3600)),
	} {
		c := Candidate{Candidate: &strategy.Candidate{Renewed: renewed}, Observed: CandidateObservations{Seen: at(0)}}
		written, err := json.Marshal(metav1.NewMicroTime(PingTime(c, at(3600))))
		if err != nil {
			t.Fatal(err)
		}
		var read metav1.MicroTime
		if err := json.Unmarshal(written, &read); err != nil || len(written) != len(`"2006-01-02T15:04:05.000000Z"`) {
			t.Errorf("renewTime %s: pingTime %s: %v", renewed, written, err)
		}
		for range 3 {
			// A ping that says what the last one said would not be a write, and reach nobody.
			last := PingTime(c, at(3600))
			if last.Equal(c.PingTime) {
				t.Errorf("renewTime %s: pinged again with %s", renewed, last)
			}
			c.PingTime = last
		}
	}
}

func TestLeaseThatCannotExist(t *testing.T) {
	for _, name := range []string{"", "Upper", "a/b", "..", "x=y,z", "\u00e9", strings.Repeat("a", 254)} {
		s := steady(t, 2)
		s.Key.Name, s.Lease = name, nil
		s.Observed = &Observations{Since: at(-3600)}
		for i := range s.Candidates {
			s.Candidates[i].LeaseName = name
		}
		wantDecision(t, s, None, ReasonNoAdmissibleCandidate)
	}
}
