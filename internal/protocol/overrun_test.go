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

// Whatever timings client-go accepts, and however few renewals were seen, it has stopped when another holder may be named.
func TestEndOfTermCoversEveryTimingOfClientGo(t *testing.T) {
	const step = 700 * time.Millisecond
	for lease := 2 * time.Second; lease < 40*time.Second; lease += step {
		deadline := lease - time.Millisecond
		for retry := step; float64(retry)*clientGoJitter < float64(deadline); retry += step {
			w := ledBy("a", lease.Truncate(time.Second))
			// The first renewal follows the take-up at once, and so it does after a quick restart.
			for _, interval := range []time.Duration{0, retry, retry, retry, retry / 10, 0, retry} {
				w.now = w.now.Add(interval)
				stops := w.now.Add(retry + deadline)
				w.renew(lease.Truncate(time.Second))
				if named := w.NotBeforeIfRevoked(w.now); named.Before(stops) {
					t.Fatalf("%s/%s/%s works for %s too long", lease, deadline, retry, stops.Sub(named))
				}
			}
		}
	}
}

func TestOverrun(t *testing.T) {
	prefer := func(successor string) func(*watched) {
		return func(w *watched) {
			l := w.lease
			l.Preferred = successor
			w.write(l)
		}
	}
	backdate := func(w *watched) {
		l := w.lease
		l.Renewed--
		w.write(l)
	}
	for name, test := range map[string]struct {
		then []func(*watched)
		want time.Duration
	}{
		"one renewal interval":                  {nil, 2 * time.Second},
		"and a second, after the end of term":   {[]func(*watched){prefer("b")}, 3 * time.Second},
		"even if that is taken back":            {[]func(*watched){prefer("b"), prefer("")}, 3 * time.Second},
		"even if the Lease was edited before":   {[]func(*watched){backdate, prefer("b")}, 3 * time.Second},
		"none for the library":                  {[]func(*watched){prefer("b"), func(w *watched) { w.Punctual = "a" }}, 0},
		"none for a holder that is proven dead": {[]func(*watched){func(w *watched) { w.Exit(Proven, w.now) }}, 0},
		"none after a release":                  {[]func(*watched){func(w *watched) { w.write(w.lease.Release(w.stamp())) }}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := ledBy("a", DefaultClaim)
			for range 3 {
				w.now = w.now.Add(2 * time.Second)
				w.renew(DefaultClaim)
			}
			for _, do := range test.then {
				do(w)
			}
			if got := w.NotBefore().Sub(w.Claim.End()).Round(time.Second); got != test.want {
				t.Errorf("the holder may overrun its claim by %s, want %s", got, test.want)
			}
		})
	}
}

// A holder that restarts under its identity renews when it starts, and again at once, however long its retry period is.
func TestOverrunOfARestartedHolder(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	for _, interval := range []time.Duration{time.Second, time.Second} {
		w.now = w.now.Add(interval)
		w.renew(DefaultClaim)
	}
	if w.KnowsOverrun() {
		t.Error("two intervals are taken for the retry period")
	}
	for _, interval := range []time.Duration{8 * time.Second, time.Second, time.Second} {
		w.now = w.now.Add(interval)
		w.renew(DefaultClaim)
	}
	if got := w.NotBeforeIfRevoked(w.now).Sub(w.Claim.End()).Round(time.Second); got != 9*time.Second {
		t.Errorf("the holder may overrun its claim by %s, want its retry period and a second", got)
	}
}

// A lost watch makes one interval look long. The holder still renews as often as before.
func TestRenewalOverdueAfterALostWatch(t *testing.T) {
	w := afterTermOfA()
	w.now = w.now.Add(20 * time.Second)
	w.leads(1)
	for silence, want := range map[time.Duration]bool{3 * time.Second: false, 5 * time.Second: true} {
		if got := w.RenewalOverdue(w.now.Add(silence)); got != want {
			t.Errorf("after %s, overdue is %t", silence, got)
		}
	}
}

func TestOverrunIsOneRetryPeriod(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		intervals []time.Duration
		want      time.Duration
	}{
		"an outage has just ended":            {[]time.Duration{2 * s, 2 * s, 2 * s, 8 * s}, 2 * s},
		"an outage was one renewal ago":       {[]time.Duration{2 * s, 2 * s, 8 * s, 2 * s}, 2 * s},
		"the retry period is long":            {[]time.Duration{8 * s, 8 * s, 8 * s, 8 * s}, 8 * s},
		"the holder has restarted":            {[]time.Duration{8 * s, 8 * s, 8 * s, s}, 8 * s},
		"it has restarted, and renewed again": {[]time.Duration{8 * s, 8 * s, s, s / 100}, 8 * s},
	} {
		t.Run(name, func(t *testing.T) {
			w := ledBy("a", DefaultClaim)
			for _, interval := range test.intervals {
				w.now = w.now.Add(interval)
				w.renew(DefaultClaim)
			}
			if got := w.NotBefore().Sub(w.Claim.End()).Round(s); got != test.want {
				t.Errorf("the holder may overrun its claim by %s, want %s", got, test.want)
			}
		})
	}
}

func TestOverrunEarlyInATerm(t *testing.T) {
	w := ledBy("a", DefaultClaim)
	w.HolderRetryPeriod = 2 * time.Second
	if got := w.NotBefore().Sub(w.Claim.End()); got != 2*time.Second {
		t.Errorf("the holder may overrun its claim by %s, want the retry period of the last holder", got)
	}
}

func TestOnlyTheLibraryKeepsItsPaceAcrossASecondMore(t *testing.T) {
	for punctual, want := range map[string]time.Duration{"a": 2 * time.Second, "": 0} {
		w := ledBy("a", DefaultClaim)
		w.Punctual = punctual
		for _, duration := range []time.Duration{DefaultClaim, DefaultClaim, DefaultClaim + time.Second, DefaultClaim} {
			w.now = w.now.Add(2 * time.Second)
			w.renew(duration)
		}
		if got := w.Pace.longestInterval().Round(time.Second); got != want {
			t.Errorf("punctual holder %q: the interval is %s, want %s", punctual, got, want)
		}
	}
}
