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

package report

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

const s = time.Second

var now = time.Date(2030, 1, 8, 0, 0, 0, 0, time.UTC)

func ago(d time.Duration) *metav1.MicroTime { return &metav1.MicroTime{Time: now.Add(-d)} }

func lasting(d time.Duration) *metav1.Duration { return &metav1.Duration{Duration: d} }

// twoTerms returns a history whose leader changed an hour ago, after a gap of 4 s.
func twoTerms(endReason, reason string, change func(former, next *v1alpha1.LeaseTerm)) History {
	former := v1alpha1.LeaseTerm{Holder: "a_1", Pod: "a", Acquired: ago(48 * time.Hour), EndReason: endReason}
	next := v1alpha1.LeaseTerm{Holder: "b_1", From: "a_1", Acquired: ago(time.Hour), Leaderless: lasting(4 * s), Reason: reason}
	if change != nil {
		change(&former, &next)
	}
	return History{Terms: []v1alpha1.LeaseTerm{next, former}, LeaseDuration: 15 * s}
}

func TestOneChange(t *testing.T) {
	exits := func(resumable bool) func(former, next *v1alpha1.LeaseTerm) {
		return func(former, _ *v1alpha1.LeaseTerm) {
			former.Exit = &v1alpha1.TermExit{AfterRenewal: *lasting(s), LeaseDuration: *lasting(60 * s), RetryPeriod: *lasting(5 * s), Resumable: resumable}
		}
	}
	for name, test := range map[string]struct {
		history           History
		cause             string
		leaderless, plain time.Duration
		unknown           int
	}{
		"a crash, by its own timings":    {twoTerms("Exited", "HolderExited", exits(false)), "Exited", 3 * s, 65 * s, 0},
		"a crash without stored timings": {twoTerms("OOMKilled", "HolderExited", nil), "OOMKilled", 4 * s, 15 * s, 0},
		"an elector that could resume":   {twoTerms("Exited", "HolderExited", exits(true)), "Exited", 3 * s, 3 * s, 0},
		"the same, without stored timings": {
			twoTerms("Exited", "HolderExited", func(former, _ *v1alpha1.LeaseTerm) { former.Holder = "a" }), "Exited", 4 * s, 4 * s, 0,
		},
		"a crash with no standby": {
			twoTerms("Exited", "HolderExited", func(_, next *v1alpha1.LeaseTerm) { next.Leaderless = lasting(300 * s) }), "Exited", 300 * s, 300 * s, 0,
		},
		"a crash in a dry run":       {twoTerms("Exited", "", exits(false)), "Exited", 3 * s, 3 * s, 0},
		"an expiry":                  {twoTerms("NodeLost", "Expired", nil), "NodeLost", 4 * s, 4 * s, 0},
		"a release":                  {twoTerms("RolledOut", "Released", nil), "RolledOut", 4 * s, 4 * s, 0},
		"a hand-off":                 {twoTerms("EndedByCoordinator", "TermEnded", nil), "EndedByCoordinator", 4 * s, 0, 0},
		"a request without a reason": {twoTerms("", "Requested", nil), "EndedByCoordinator", 4 * s, 0, 0},
		"an unseen gap":              {twoTerms("Exited", "HolderExited", func(_, next *v1alpha1.LeaseTerm) { next.Leaderless = nil }), "Exited", 0, 0, 1},
		"a stored self-claim":        {twoTerms("Exited", "SelfClaimed", func(_, next *v1alpha1.LeaseTerm) { next.Leaderless = lasting(0) }), "Exited", 0, 0, 1},
		"terms in between":           {twoTerms("", "HolderExited", func(_, next *v1alpha1.LeaseTerm) { next.Unobserved = true }), "Unknown", 0, 0, 1},
	} {
		got := Of([]History{test.history}, time.Time{}, now).Total
		if got.Changes != 1 || got.Causes[test.cause] != 1 || got.UnknownGaps != test.unknown ||
			got.Leaderless != Seconds(test.leaderless) || got.LongestGap != got.Leaderless || got.Plain != Seconds(test.plain) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestPeriod(t *testing.T) {
	h := twoTerms("NodeLost", "Expired", nil)
	for since, want := range map[time.Duration]struct {
		covered, leaderless time.Duration
		changes             int
	}{
		7 * 24 * time.Hour: {48 * time.Hour, 4 * s, 1},
		time.Hour + s:      {time.Hour + s, s, 1},
		time.Minute:        {time.Minute, 0, 0},
	} {
		got := Of([]History{h}, now.Add(-since), now).Total
		if now.Sub(got.CoveredSince.Time) != want.covered || got.Leaderless != Seconds(want.leaderless) || got.Changes != want.changes {
			t.Errorf("since %s: got %+v, want %+v", since, got, want)
		}
	}
}

func TestGapsWithoutAChange(t *testing.T) {
	h := History{VacantSince: now.Add(-30 * s), Terms: []v1alpha1.LeaseTerm{{Holder: "a", Acquired: ago(time.Hour), Gaps: &[]v1alpha1.RenewalGap{
		{Since: *ago(10 * time.Minute), Duration: *lasting(5 * s), Reason: v1alpha1.EndExited},
		{Since: *ago(5 * time.Minute), Duration: *lasting(7 * s), Reason: v1alpha1.EndAPIServerUnavailable},
	}}}}
	got := Of([]History{h}, time.Time{}, now).Total
	if got.Changes != 0 || got.Leaderless != Seconds(35*s) || got.LongestGap != Seconds(30*s) || got.Plain != got.Leaderless {
		t.Errorf("got %+v", got)
	}
}

func TestTotal(t *testing.T) {
	unseen := twoTerms("", "", func(former, next *v1alpha1.LeaseTerm) { former.Acquired, next.Leaderless = ago(2*time.Hour), nil })
	r := Of([]History{twoTerms("Exited", "HolderExited", nil), twoTerms("EndedByCoordinator", "TermEnded", nil), unseen}, time.Time{}, now)
	const want = `{"coveredSince":"2030-01-06T00:00:00Z","changes":3,"causes":{"EndedByCoordinator":1,"Exited":1,"Unknown":1},"unknownGaps":1,` +
		`"leaderlessSeconds":8,"longestGapSeconds":4,"plainSeconds":15}`
	if got, err := json.Marshal(r.Total); err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
	if row := strings.Join(r.Rows(false)[3][2:], " "); row != "1 1 ? ? ? 1 Unknown" {
		t.Errorf("an unknown gap is shown as %s", row)
	}
}
