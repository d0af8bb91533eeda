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

package protocol

import (
	"testing"
	"time"
)

// watched is a Lease and a tracker that is shown each of its versions.
type watched struct {
	Tracker
	lease Lease
	now   time.Time
}

func (w *watched) stamp() Stamp { return Stamp(w.now.UnixMicro()) }

func (w *watched) write(l Lease) Event {
	l.Version = w.lease.Version + 1
	w.lease = l
	event := w.See(l, w.now)
	w.now = w.now.Add(time.Millisecond)
	return event
}

func (w *watched) renew(d time.Duration) {
	l := w.lease
	l.Renewed, l.Duration = w.stamp(), d
	w.write(l)
}

func (w *watched) left() time.Duration { return max(0, w.Claim.End().Sub(w.now)).Round(time.Second) }

// ledBy returns a lease whose holder has just renewed it for that long.
func ledBy(holder string, d time.Duration) *watched {
	w := &watched{lease: Lease{Version: 7}, now: time.Unix(1e9, 0)}
	w.write(w.lease.Appoint(holder, w.stamp(), MinTakeUp, 0))
	w.renew(d)
	return w
}

// b has just followed a, and the lease is released. Was that b?
func TestReleaseAfterAChangeOfHolder(t *testing.T) {
	clientGo := func(l *Lease) { l.Acquired = l.Renewed }
	asIs := func(*Lease) {}
	for name, test := range map[string]struct {
		appointment, release func(*Lease)
		want                 Event
	}{
		"the library names its term":   {asIs, asIs, Released},
		"client-go does not":           {asIs, clientGo, Unexplained},
		"another term is named":        {asIs, func(l *Lease) { l.Token = "7" }, Unexplained},
		"a has handed over":            {func(l *Lease) { l.HandedOver = true }, clientGo, Released},
		"handed over without a token":  {func(l *Lease) { l.HandedOver, l.Token = true, "" }, clientGo, Unexplained},
		"not on the version seen last": {func(l *Lease) { l.HandedOver, l.Token = true, "8" }, clientGo, Unexplained},
		"taken, not given":             {func(l *Lease) { l.HandedOver, l.Acquired = true, 1 }, clientGo, Unexplained},
	} {
		t.Run(name, func(t *testing.T) {
			w := ledBy("a", DefaultClaim)
			l := w.lease.Appoint("b", w.stamp(), MinTakeUp, 0)
			test.appointment(&l)
			w.write(l)
			w.renew(DefaultClaim)
			l = w.lease.Release(w.stamp())
			test.release(&l)
			if got := w.write(l); got != test.want || (w.left() == 0) != (got == Released) {
				t.Errorf("event %d, want %d; the claim lasts for %s", got, test.want, w.left())
			}
		})
	}
}

// Only one write with all marks of a release is one. Edits that add up to it say nothing about the holder.
func TestEditsDoNotAddUpToARelease(t *testing.T) {
	edits := map[string]func(*Lease){
		"holder":    func(l *Lease) { l.Holder = "" },
		"duration":  func(l *Lease) { l.Duration = releaseMark },
		"renewTime": func(l *Lease) { l.Renewed++ },
	}
	for _, test := range [][2][]string{
		{{"duration"}, {"holder", "renewTime"}},
		{{"holder"}, {"duration", "renewTime"}},
		{{"duration", "renewTime"}, {"holder", "renewTime"}},
		{{"duration", "holder"}, {"renewTime"}},
		{{"holder", "renewTime"}, {"duration"}},
		{{"renewTime"}, {"duration", "holder"}},
	} {
		w := ledBy("a", DefaultClaim)
		for _, fields := range test {
			l := w.lease
			for _, field := range fields {
				edits[field](&l)
			}
			w.write(l)
		}
		if w.left() != DefaultClaim {
			t.Errorf("after edits of %v, the claim lasts for %s", test, w.left())
		}
	}
}

func TestShortJobsAfterACrash(t *testing.T) {
	w := ledBy("killed", DefaultClaim)
	w.now = w.Claim.End()
	for _, job := range []string{"a", "b", "c"} {
		w.write(w.lease.Appoint(job, w.stamp(), MinTakeUp, 0))
		w.renew(DefaultClaim)
		if w.write(w.lease.Release(w.stamp())); w.left() != 0 {
			t.Errorf("the job after %s waits for %s", job, w.left())
		}
	}
}

func TestEditedDuration(t *testing.T) {
	for _, test := range []struct{ claim, stated, want time.Duration }{
		{20 * time.Second, time.Second, 20 * time.Second},
		{20 * time.Second, time.Minute, 20 * time.Second},
		{time.Hour, DefaultClaim, time.Hour},
		{time.Hour + time.Second, 20 * time.Second, 20 * time.Second},
		{time.Hour + time.Second, time.Second, DefaultClaim},
		{2 * time.Hour, 2 * time.Hour, 2 * time.Hour},
		{2 * time.Hour, 3 * time.Hour, 2 * time.Hour},
	} {
		w := ledBy("a", test.claim)
		l := w.lease
		l.Duration = test.stated
		if w.write(l); w.left() != test.want {
			t.Errorf("%s edited to %s lasts for %s, want %s", test.claim, test.stated, w.left(), test.want)
		}
	}
}

// b follows a, whose lease duration was a minute. Any of b's renewals may be an edit.
func TestSuccessorWithAShorterDuration(t *testing.T) {
	const own = 20 * time.Second
	for name, test := range map[string]struct {
		renewals []time.Duration
		want     time.Duration
	}{
		"stated once":               {[]time.Duration{own}, time.Minute},
		"repeated":                  {[]time.Duration{own, own}, own},
		"not repeated":              {[]time.Duration{own, time.Second, time.Second}, time.Minute},
		"repeated, and then edited": {[]time.Duration{own, own, time.Second, time.Second}, own},
	} {
		w := ledBy("a", time.Minute)
		w.write(w.lease.Appoint("b", w.stamp(), MinTakeUp, 0))
		for _, d := range test.renewals {
			w.renew(d)
		}
		if w.left() != test.want {
			t.Errorf("%s: the claim lasts for %s, want %s", name, w.left(), test.want)
		}
	}
}

// The token of an old copy is higher than none at all, which makes it no new term.
func TestOldCopyAfterTheTokenWasRemoved(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	old := w.lease
	w.write(w.lease.Appoint("b", w.stamp(), MinTakeUp, 0))
	w.lease.Token = ""
	w.renew(DefaultClaim)
	if got := w.write(old); got != Unexplained || w.Claim.Holder != "b" {
		t.Errorf("event %d, and the claim is %s's; want an unexplained change under b", got, w.Claim.Holder)
	}
}

// A holder that was found renews. Could a predecessor still wipe it out?
func TestFoundHolder(t *testing.T) {
	for name, test := range map[string]struct {
		lease       Lease
		uncontested bool
	}{
		"first holder":                      {Lease{Acquired: 1e6, Renewed: 2e6}, true},
		"new holder":                        {Lease{Transitions: 1, Acquired: 1e6, Renewed: 16e6}, false},
		"long term":                         {Lease{Transitions: 1, Acquired: 1e6, Renewed: 17e6}, true},
		"acquired by a coordinator's clock": {Lease{Token: "1", Acquired: 1e6, Renewed: 17e6}, false},
		"named by the in-tree coordinator":  {Lease{Renewed: 17e6}, false},
	} {
		w, l := &watched{now: time.Unix(1e9, 0)}, test.lease
		w.TrustStamps, l.Exists, l.Holder, l.Duration = true, true, "a", DefaultClaim
		found := l
		found.Renewed--
		w.Record(Found, found, w.now)
		if w.write(l); w.Contested(w.now) == test.uncontested {
			t.Errorf("%s: contested is %t", name, test.uncontested)
		}
	}
}

// Each real renewal goes back from a renewTime that was put ahead, and that a coordinator restores again and again.
func TestRenewalsBehindAnEditedStamp(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	ahead := w.lease
	ahead.Renewed += Stamp(time.Hour.Microseconds())
	for i := range 5 {
		w.write(ahead)
		w.now = w.now.Add(10 * time.Second)
		w.renew(DefaultClaim)
		if w.left() != DefaultClaim {
			t.Fatalf("renewal %d leaves a claim of %s", i+1, w.left())
		}
	}
}

func TestContestLastsForTheLongerDuration(t *testing.T) {
	const former = 6 * time.Second
	for next, want := range map[time.Duration]time.Duration{4 * time.Second: former, former: former, 14 * time.Second: 14 * time.Second} {
		w := ledBy("a", former)
		w.now = w.Claim.End()
		appointed := w.now
		w.write(w.lease.Appoint("b", w.stamp(), MinTakeUp, 0))
		w.renew(next)
		if got := w.ContestedUntil.Sub(appointed); got < want || got > want+time.Second {
			t.Errorf("with a successor's duration of %s, a release is contested for %s, want %s", next, got, want)
		}
	}
}

// With a lease duration of 5 s and no acquireTime, only their pace tells renewals from appointments by the in-tree coordinator.
func TestPaceOfRenewalsThatLookLikeAppointments(t *testing.T) {
	for interval, known := range map[time.Duration]bool{2 * time.Second: true, 6 * time.Second: false} {
		w := ledBy("a", DefaultClaim)
		for range 4 {
			w.now = w.now.Add(interval)
			w.write(Lease{Exists: true, Holder: "b", Renewed: w.stamp(), Duration: InTreeTakeUp, Transitions: w.Transitions})
		}
		if w.KnowsOverrun() != known {
			t.Errorf("with stamps %s apart, the pace is %v", interval, w.Pace)
		}
	}
}

// A watch stalls during a contest, and shows the renewals that it owes all at once afterwards.
func TestContestOutlastsALateWatch(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	w.now = w.Claim.End()
	w.write(w.lease.Appoint("b", w.stamp(), MinTakeUp, 0))
	for range 4 {
		w.now = w.now.Add(2 * time.Second)
		w.renew(DefaultClaim)
	}
	w.now = w.now.Add(9 * time.Second)
	w.renew(DefaultClaim)
	if !w.Contested(w.now) || w.Contested(w.now.Add(3*time.Second)) {
		t.Errorf("a release is contested for another %s, want one renewal interval", w.ContestedUntil.Sub(w.now))
	}
}

// Four renewals show the holder's pace, also if the first goes back from an edited stamp.
func TestPaceAfterAnEditedStamp(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	ahead := w.lease
	ahead.Renewed += Stamp(time.Hour.Microseconds())
	w.write(ahead)
	for renewals := 1; renewals <= 4; renewals++ {
		w.now = w.now.Add(2 * time.Second)
		if w.renew(DefaultClaim); w.KnowsOverrun() != (renewals == 4) {
			t.Errorf("after %d renewals, the pace is %v", renewals, w.Pace)
		}
	}
}

// One old copy that is written again and again is recognized. Two in turn cannot be told from a holder whose clock jumps.
func TestOldCopiesWrittenAgainAndAgain(t *testing.T) {
	for copies, blocksElection := range map[int]bool{1: false, 2: true} {
		w := ledBy("a", DefaultClaim)
		held := w.lease
		for i := 0; i < 100 && w.left() > 0; i++ {
			old := held
			old.Renewed -= Stamp(1 + i%copies)
			w.write(old)
			w.write(held)
			w.now = w.now.Add(time.Second)
		}
		if left := w.left(); left > 0 != blocksElection || left > DefaultClaim {
			t.Errorf("with %d copies, the claim lasts for another %s", copies, left)
		}
	}
}

// Two candidates wait out a restored Lease. The first to take it gets a lower token than both have seen before.
func TestAcquisitionAfterARestore(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	restored := Lease{Exists: true, Holder: "former", Acquired: 1, Renewed: 2, Duration: DefaultClaim, Token: "3"}
	w.write(restored)
	w.now = w.now.Add(time.Second)
	w.Gap(w.now)
	w.now = w.Claim.End().Add(-time.Millisecond)
	w.write(Lease{Exists: true, Holder: "b", Acquired: w.stamp(), Renewed: w.stamp() + 1, Duration: DefaultClaim, Token: "4", Transitions: 2})
	if w.left() != DefaultClaim {
		t.Errorf("its claim lasts for %s", w.left())
	}
}

// releaseAsClientGo releases the lease without naming the term.
func (w *watched) releaseAsClientGo() Event {
	l := w.lease.Release(w.stamp())
	l.Acquired = l.Renewed
	return w.write(l)
}

// The watch stalls before it has shown how often b renews. After the contest, it shows all that happened during it.
func TestWatchCatchesUpBeforeThePaceIsKnown(t *testing.T) {
	for releasedAfter, want := range map[time.Duration]Event{0: Unexplained, 3 * time.Second: Released} {
		w := ledBy("a", DefaultClaim)
		w.write(w.lease.Appoint("b", w.stamp(), MinTakeUp, 0))
		w.renew(DefaultClaim)
		w.now = w.now.Add(DefaultClaim + time.Second)
		for range 3 {
			l := w.lease
			l.Renewed += Stamp((2 * time.Second).Microseconds())
			w.write(l)
		}
		w.now = w.now.Add(releasedAfter)
		if got := w.releaseAsClientGo(); got != want {
			t.Errorf("a release %s after the watch has caught up: event %d, want %d", releasedAfter, got, want)
		}
	}
}

// A holder that is found may have taken over less than one of its lease durations ago.
func TestContestOfAFoundHolder(t *testing.T) {
	for name, test := range map[string]struct{ duration, led, want time.Duration }{
		"the default duration":               {DefaultClaim, time.Second, DefaultClaim},
		"a long one, and a new term":         {time.Minute, 10 * time.Second, 50 * time.Second},
		"a long one, and an old term":        {time.Minute, time.Hour, DefaultClaim},
		"appointed by a clock that is ahead": {time.Minute, -time.Hour, time.Minute},
		"a mistyped duration":                {2 * MistypedClaim, time.Second, DefaultClaim},
	} {
		w := watched{now: time.Unix(1e9, 0)}
		acquired := w.stamp() - Stamp(test.led.Microseconds())
		w.Record(Found, Lease{Exists: true, Holder: "b", Acquired: acquired, Renewed: w.stamp(), Duration: test.duration}, w.now)
		if got := w.ContestedUntil.Sub(w.now); got != test.want {
			t.Errorf("%s: releases are contested for %s, want %s", name, got, test.want)
		}
	}
}
