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

package term

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// store returns the stored terms of the subject with what the world's coordinator has seen.
func (w *world) store(stored []v1alpha1.LeaseTerm, vacantSince time.Time) []v1alpha1.LeaseTerm {
	asIs := func(t v1alpha1.LeaseTerm, _ Choice) v1alpha1.LeaseTerm { return t }
	return w.subject.Summary(&w.subject.tracker, &w.server, at(w.now)).Merge(stored, vacantSince, asIs)
}

// The coordinator's requests fail for 20 s, and the holder's container exits well after that.
func TestOnlyAWatchedOutageIsStored(t *testing.T) {
	for name, test := range map[string]struct {
		reconnect func(*world)
		// gap is the reason of the one gap; "" for none.
		gap string
	}{
		"the watch has no renewal": {gap: v1alpha1.EndAPIServerUnavailable, reconnect: func(*world) {}},
		"a list":                   {gap: v1alpha1.GapUnseen, reconnect: func(w *world) { w.subject.SeeUnwatched() }},
		"the watch catches up": {reconnect: func(w *world) {
			for sent := int64(102); sent <= 120; sent += 2 {
				w.show(w.subject, sent, 15)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.hangUntil(120)
			early := w.store(nil, at(100))
			test.reconnect(w)
			w.renewUntil(140, w.all()...)
			for term := range w.subject.OpenTerms(at(w.now)) {
				term.ObservePod(exited(141, 137, "OOMKilled"))
			}
			for _, stored := range [][]v1alpha1.LeaseTerm{nil, early} {
				got := w.store(stored, time.Time{})[0]
				misnamed := slices.ContainsFunc(got.RenewalGaps(), func(g v1alpha1.RenewalGap) bool { return g.Reason != test.gap })
				if len(got.RenewalGaps()) != min(len(test.gap), 1) || misnamed || got.EndReason != "" {
					t.Errorf("got %+v with gaps %+v, want %q", got, got.RenewalGaps(), test.gap)
				}
			}
		})
	}
}

func TestReleaseThatTheWatchShowsLate(t *testing.T) {
	w := newWorld()
	w.now = 112
	w.subject.holder, w.subject.acquired = "", 101
	w.show(w.subject, 101, 1)
	if losses := w.losses(w.subject); len(losses) != 1 || losses[0].Reason != v1alpha1.EndReleased || losses[0].Gap != 0 {
		t.Errorf("got %+v", losses)
	}
}

func TestWhoWasCutOffKeepsTheStoredCause(t *testing.T) {
	w := newWorld()
	stored := w.store(nil, at(100))
	stored[0].EndReason, stored[0].EndMessage = v1alpha1.EndReleased, "it released the lease"
	w.hangUntil(120)
	w.subject.SeeUnwatched()
	w.passOn("b", w.subject)
	if a := w.store(stored, time.Time{})[1]; a.EndReason != v1alpha1.EndReleased || a.Gaps != nil {
		t.Errorf("got %+v", a)
	}
}

func TestOnlyWhoAttendedSaysWhyTheFailoverWaited(t *testing.T) {
	const why = "the exit was not reported in time"
	play := func(meanwhile func(*Record), stored []v1alpha1.LeaseTerm) []v1alpha1.LeaseTerm {
		w := newWorld()
		w.renewUntil(116, w.second, w.lock)
		meanwhile(&w.subject.Record)
		w.passOn("b", w.subject)
		w.report(exited(101, 1, "Error"))
		return w.store(stored, time.Time{})
	}
	attended := play(func(*Record) {}, nil)
	for name, absence := range map[string]func(*Record){"unattended": (*Record).SeeUnattended, "unwatched": (*Record).SeeUnwatched} {
		if a := play(absence, nil)[1]; a.EndReason != v1alpha1.EndExited || strings.Contains(a.EndMessage, why) {
			t.Errorf("%s: got %+v", name, a)
		}
		if a := play(absence, attended)[1]; !strings.Contains(a.EndMessage, why) {
			t.Errorf("%s, after one that attended: got %+v", name, a)
		}
	}
}

func TestUnseenEnd(t *testing.T) {
	w := newWorld()
	w.now = 120
	w.subject.SeeUnwatched()
	w.passOn("b", w.subject)
	written := w.store(nil, time.Time{})
	for name, change := range map[string]func(*v1alpha1.LeaseTerm){
		"reworded":               func(t *v1alpha1.LeaseTerm) { t.EndMessage = "other words" },
		"pruned by an older CRD": func(t *v1alpha1.LeaseTerm) { t.EndUnseen = false },
		"written by a release": func(t *v1alpha1.LeaseTerm) {
			t.EndUnseen = false
			t.EndMessage = "the cause is unknown, because the coordinator did not see it happen; check its Pod's log"
		},
	} {
		stored := slices.Clone(written)
		change(&stored[1])
		if !EndedUnseen(stored[1]) {
			t.Errorf("%s: the end of %+v counts as seen", name, stored[1])
		}
		outage := Loss{Holder: stored[1].Holder, Acquired: w.subject.past[0].Acquired, Reason: v1alpha1.EndAPIServerUnavailable, Inferred: true}
		if got := withLoss(stored, outage)[1]; got.EndReason != outage.Reason || got.EndUnseen {
			t.Errorf("%s: an inferred outage did not replace the unseen end: %+v", name, got)
		}
	}

	pruned := slices.Clone(written)
	pruned[1].EndUnseen = false
	if got := w.store(pruned, time.Time{}); !reflect.DeepEqual(got, pruned) {
		t.Errorf("a pruned history would be written again: %+v", got)
	}
	if skipped := Add([]v1alpha1.LeaseTerm{{Holder: "a"}}, v1alpha1.LeaseTerm{Holder: "c", From: "b"}, nil)[1]; !skipped.EndUnseen {
		t.Errorf("the end before a missed term counts as seen: %+v", skipped)
	}
	if resumed := Settle(written[1:], w.subject.past[0].lease, time.Time{})[0]; resumed.EndUnseen {
		t.Errorf("a term that goes on has an unseen end: %+v", resumed)
	}
	for _, seen := range []v1alpha1.LeaseTerm{
		{EndReason: v1alpha1.EndUnknown, EndMessage: "the cause is unknown; check its Pod's log"},
		{EndReason: v1alpha1.EndExited, EndUnseen: true},
	} {
		if EndedUnseen(seen) {
			t.Errorf("the end of %+v counts as unseen", seen)
		}
	}
}

// In an upgrade, the drain of the last node evicts the active coordinator soon after the last hand-off.
func TestFormerStandbyKeepsAStopThatItDidNotSee(t *testing.T) {
	const acquired = protocol.Stamp(1_700_000_000_000_000)
	stored := []v1alpha1.LeaseTerm{{Holder: "b"}, {Holder: "a", Acquired: acquired.MicroTime()}}
	for _, step := range []struct{ seen, want string }{
		{v1alpha1.EndByCoordinator, v1alpha1.EndByCoordinator},
		{v1alpha1.EndAheadOfServerStop, v1alpha1.EndAheadOfServerStop},
		{v1alpha1.EndByCoordinator, v1alpha1.EndAheadOfServerStop},
	} {
		// client-go is silent for its renew deadline before it releases the Lease.
		stored = withLoss(stored, Loss{Holder: "a", Acquired: acquired, Since: acquired, Gap: 11 * time.Second, Reason: step.seen, Message: step.seen})
		if gaps := Survived(stored[1]); len(gaps) > 0 {
			t.Errorf("after %s, the term has survived its last silence: %v", step.seen, gaps)
		}
		if got := stored[1]; got.EndReason != step.want || got.EndMessage != step.want {
			t.Errorf("after %s: %s (%s), want %s", step.seen, got.EndReason, got.EndMessage, step.want)
		}
	}
}
