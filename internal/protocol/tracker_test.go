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
		"client-go does not":           {asIs, clientGo, Doubted},
		"another term is named":        {asIs, func(l *Lease) { l.Token = "7" }, Doubted},
		"a has handed over":            {func(l *Lease) { l.HandedOver = true }, clientGo, Released},
		"handed over without a token":  {func(l *Lease) { l.HandedOver, l.Token = true, "" }, clientGo, Doubted},
		"not on the version seen last": {func(l *Lease) { l.HandedOver, l.Token = true, "8" }, clientGo, Doubted},
		"taken, not given":             {func(l *Lease) { l.HandedOver, l.Acquired = true, 1 }, clientGo, Doubted},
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

// b follows a, whose lease duration was a minute. Any of b's later renewals may be an edit.
func TestSuccessorWithAShorterDuration(t *testing.T) {
	const own = 20 * time.Second
	for name, test := range map[string]struct {
		renewals []time.Duration
		want     time.Duration
	}{
		"stated once":     {[]time.Duration{own}, own},
		"repeated":        {[]time.Duration{own, own}, own},
		"and then edited": {[]time.Duration{own, time.Second, time.Second}, own},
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

// Two candidates wait out a restored Lease. The first to take it gets a lower token than both have seen before.
func TestAcquisitionAfterARestore(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	restored := Lease{Exists: true, Holder: "former", Acquired: 1, Renewed: 2, Duration: DefaultClaim, Token: "3"}
	w.write(restored)
	w.now = w.now.Add(time.Second)
	w.RecordGap(w.now)
	w.now = w.Claim.End().Add(-time.Millisecond)
	w.write(Lease{Exists: true, Holder: "b", Acquired: w.stamp(), Renewed: w.stamp() + 1, Duration: DefaultClaim, Token: "4", Transitions: 2})
	if w.left() != DefaultClaim {
		t.Errorf("its claim lasts for %s", w.left())
	}
}

// An edit names b while a works. The exit of b then says nothing about a, until the claim that the edit has hidden is over.
func TestNoProofOfDeathJustAfterAnEdit(t *testing.T) {
	for after, want := range map[time.Duration]bool{14 * time.Second: false, 16 * time.Second: true} {
		w := ledBy("a", DefaultClaim)
		edited := w.lease
		edited.Holder = "b"
		w.write(edited)
		for until := w.now.Add(after); w.now.Before(until); w.now = w.now.Add(time.Second) {
			w.renew(DefaultClaim)
		}
		if got := w.Exit(Proven, w.now); got != want {
			t.Errorf("%s after the edit, the exit of b ends the claim: %t, want %t", after, got, want)
		}
	}
}

// A restore of etcd takes the Lease back to an earlier renewal. The doubt ends when the same term goes on.
func TestProofOfDeathAfterARestore(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	backup := w.lease
	w.now = w.now.Add(time.Second)
	w.renew(DefaultClaim)
	w.write(backup)
	if got := w.RefusalReason(Proven, w.now); got != LeaseEdited {
		t.Errorf("before the next renewal: got %q, want %q", got, LeaseEdited)
	}
	w.now = w.now.Add(time.Second)
	if w.renew(DefaultClaim); !w.Exit(Proven, w.now) {
		t.Errorf("after the next renewal, the exit is refused: %s", w.RefusalReason(Proven, w.now))
	}
}
