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
	"cmp"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// terms plays what client-go's electors and a coordinator write, and shows it to a coordinator.
type terms struct {
	CoordinatorTracker
	lease Lease
	now   time.Time
	// duration is the holder's lease duration; 0 is DefaultClaim.
	duration time.Duration
}

func (w *terms) stamp() Stamp { return Stamp(w.now.UnixMicro()) }

func (w *terms) write(l Lease) Event {
	l.Version = w.lease.Version + 1
	w.lease, w.now = l, w.now.Add(time.Millisecond)
	return w.See(l, false, w.now)
}

func (w *terms) appoint(holder string) { w.write(w.lease.Appoint(holder, w.stamp(), MinTakeUp, 0)) }

// leads has the holder renew every 2 s for that long.
func (w *terms) leads(d time.Duration) {
	for until := w.now.Add(d); w.now.Before(until); {
		l := w.lease
		w.now = w.now.Add(2 * time.Second)
		l.Renewed, l.Duration = w.stamp(), cmp.Or(w.duration, DefaultClaim)
		w.write(l)
	}
}

func (w *terms) expire() { w.now = w.NotBefore() }

func (w *terms) revoke() {
	l := w.lease
	l.Holder, l.Revoked, l.Renewed = v1alpha1.RevokedHolder, l.Holder, w.stamp()
	w.write(l)
}

func (w *terms) release() Event {
	l := w.lease.Release(w.stamp() + 1)
	l.Acquired = l.Renewed
	return w.write(l)
}

func (w *terms) silent(name string) {
	w.SeeSilence(func(suspect string) bool { return suspect == name }, w.now)
}

// afterTermOfA returns a lease that a has led for 10 s.
func afterTermOfA() *terms {
	w := &terms{lease: Lease{Version: 7}, now: time.Unix(1e9, 0)}
	w.appoint("a")
	w.leads(10 * time.Second)
	return w
}

// a has led, and b is appointed in the end. Who may release its lease?
func TestSuspects(t *testing.T) {
	for name, test := range map[string]struct {
		before, after func(*terms)
		want          string
	}{
		"a stops renewing":             {before: (*terms).expire, want: "a"},
		"a is revoked":                 {before: func(w *terms) { w.revoke(); w.expire() }, want: "a"},
		"a releases":                   {before: func(w *terms) { w.release() }},
		"a is proven dead":             {before: func(w *terms) { w.Exit(Proven, w.now) }},
		"a uses the library":           {before: func(w *terms) { w.Punctual = "a"; w.expire() }},
		"c never takes up":             {before: func(w *terms) { w.expire(); w.appoint("c"); w.expire() }, want: "a"},
		"c stops renewing, too":        {before: func(w *terms) { w.expire(); w.appoint("c"); w.silent("a"); w.leads(1); w.expire() }, want: "c"},
		"the release of c was doubted": {before: func(w *terms) { w.expire(); w.appoint("c"); w.leads(1); w.release(); w.expire() }},
		"a leads again, and releases":  {before: func(w *terms) { w.expire(); w.appoint("a"); w.leads(1); w.release() }},
		"a has had time to give up":    {before: (*terms).expire, after: func(w *terms) { w.leads(DefaultClaim) }},
		"a does not answer":            {before: (*terms).expire, after: func(w *terms) { w.silent("a"); w.leads(time.Hour) }, want: "a"},
		"a has just woken":             {before: (*terms).expire, after: func(w *terms) { w.silent("a"); w.leads(time.Hour); w.silent(""); w.leads(12 * time.Second) }, want: "a"},
		"a woke a wait ago":            {before: (*terms).expire, after: func(w *terms) { w.silent("a"); w.leads(time.Hour); w.silent(""); w.leads(DefaultClaim) }},
		"a falls silent much later":    {before: (*terms).expire, after: func(w *terms) { w.leads(time.Hour); w.silent("a") }},
	} {
		w := afterTermOfA()
		test.before(w)
		w.appoint("b")
		if w.leads(1); test.after != nil {
			test.after(w)
		}
		got := w.Suspect(w.now)
		if event := w.release(); got != test.want || (event == Doubted) != (got != "") {
			t.Errorf("%s: the suspect is %q, and a release is event %d; want %q", name, got, event, test.want)
		}
	}
}

func TestSuspicionLastsForTheSuspectsLeaseDuration(t *testing.T) {
	for _, duration := range []time.Duration{6 * time.Second, DefaultClaim, time.Minute} {
		w := &terms{lease: Lease{Version: 7}, now: time.Unix(1e9, 0), duration: duration}
		w.appoint("a")
		w.leads(10 * time.Second)
		w.expire()
		w.appoint("b")
		end := w.now.Add(duration)
		w.duration = DefaultClaim
		w.leads(1)
		if before, after := w.Suspect(end.Add(-time.Millisecond)), w.Suspect(end); before == "" || after != "" {
			t.Errorf("the suspect is %q just before %s have passed, and then %q", before, duration, after)
		}
	}
}

func TestSeriesOfCleanExitsWaitsForNothing(t *testing.T) {
	w := afterTermOfA()
	for _, next := range []string{"b", "c", "d"} {
		if w.release(); w.Status(w.lease, Unseen{}, w.now).Phase != PhaseVacant {
			t.Errorf("%s has to wait until %s", next, w.NotBefore())
		}
		w.appoint(next)
		w.leads(1)
	}
}

// b follows the suspect a, and the lease is released and restored. How long is it from the release until the vacancy?
func TestCostOfADoubtedRelease(t *testing.T) {
	for name, test := range map[string]struct {
		before, after func(*terms)
		want          time.Duration
	}{
		"b stays silent":        {want: 4 * time.Second},
		"b renews":              {after: func(w *terms) { w.leads(1) }, want: 19 * time.Second},
		"its claim ends sooner": {before: func(w *terms) { w.now = w.now.Add(14 * time.Second) }, want: 3 * time.Second},
		"b uses the library":    {before: func(w *terms) { w.Punctual = "b" }, want: DefaultClaim},
		"b was told to yield": {want: 6 * time.Second, before: func(w *terms) {
			w.lease.Preferred = "c"
			w.write(w.lease)
			w.now = w.now.Add(12 * time.Second)
		}},
	} {
		w := afterTermOfA()
		w.expire()
		w.appoint("b")
		w.silent("a")
		if w.leads(10 * time.Second); test.before != nil {
			test.before(w)
		}
		held, released, undoubted := w.lease, w.now, w.NotBefore()
		w.release()
		if w.write(held); w.NotBefore().After(undoubted) {
			t.Errorf("%s: the doubt costs more than the claim", name)
		}
		if test.after != nil {
			test.after(w)
		}
		if got := w.NotBefore().Sub(released).Round(time.Second); got != test.want {
			t.Errorf("%s: vacant after %s, want %s", name, got, test.want)
		}
	}
}

func TestDoubtedReleaseLeavesProofOfDeathOn(t *testing.T) {
	w := afterTermOfA()
	w.expire()
	w.appoint("b")
	w.leads(1)
	if event := w.release(); event != Doubted {
		t.Fatalf("event %d, want %d", event, Doubted)
	}
	taken := w.lease
	taken.Holder, taken.Acquired, taken.Renewed, taken.Transitions = "c", w.stamp()+2, w.stamp()+2, taken.Transitions+1
	w.write(taken)
	if w.leads(1); !w.Exit(Proven, w.now) {
		t.Error("the exit of the next holder does not end its claim")
	}
}
