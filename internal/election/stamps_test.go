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
	"reflect"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestFromStampsOfLease(t *testing.T) {
	stamped := func(holder string, acquired, renewed *metav1.MicroTime, seconds *int32) *coordinationv1.Lease {
		return &coordinationv1.Lease{
			CreationTimestamp: metav1.NewTime(at(-3600)),
			Spec:              coordinationv1.LeaseSpec{HolderIdentity: &holder, AcquireTime: acquired, RenewTime: renewed, LeaseDurationSeconds: seconds},
		}
	}
	micro := func(seconds float64) *metav1.MicroTime { return new(metav1.NewMicroTime(at(seconds))) }
	tests := []struct {
		name        string
		lease       *coordinationv1.Lease
		claim       protocol.Claim
		since       time.Time
		duration    time.Duration
		appointment *protocol.Appointment
		preferred   string
		yieldsBy    time.Time
	}{
		{name: "no lease"},
		{
			name: "held", lease: stamped("n1", micro(-600), micro(-2), new(int32(20))),
			claim: protocol.Claim{Holder: "n1", Seen: at(-2), Duration: 20 * time.Second}, since: at(-600), duration: 20 * time.Second,
		},
		{
			name: "expired", lease: stamped("n1", micro(-600), micro(-100), new(int32(20))),
			claim: protocol.Claim{Holder: "n1", Seen: at(-100), Duration: 20 * time.Second}, since: at(-600), duration: 20 * time.Second,
		},
		{
			name: "renewed in the future", lease: stamped("n1", micro(-600), micro(30), new(int32(20))),
			claim: protocol.Claim{Holder: "n1", Seen: at(0), Duration: 20 * time.Second}, since: at(-600), duration: 20 * time.Second,
		},
		{
			name: "acquired after it was renewed", lease: stamped("n1", micro(-1), micro(-2), new(int32(20))),
			claim: protocol.Claim{Holder: "n1", Seen: at(-2), Duration: 20 * time.Second}, since: at(-2), duration: 20 * time.Second,
		},
		{
			name: "never renewed: since it was acquired", lease: stamped("n1", micro(-10), nil, nil),
			claim: protocol.Claim{Holder: "n1", Seen: at(-10), Duration: protocol.DefaultClaim}, since: at(-10),
		},
		{
			name: "no stamp: since it was created", lease: stamped("n1", nil, nil, nil),
			claim: protocol.Claim{Holder: "n1", Seen: at(-3600), Duration: protocol.DefaultClaim}, since: at(-3600),
		},
		{
			name: "no stamp at all: since now", lease: &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new("n1")}},
			claim: protocol.Claim{Holder: "n1", Seen: at(0), Duration: protocol.DefaultClaim}, since: at(0),
		},
		{
			name: "a candidate named a moment ago", lease: stamped("n1", micro(-3), micro(-3), new(int32(5))),
			claim: protocol.Claim{Holder: "n1", Seen: at(-3), Duration: 5 * time.Second}, since: at(-3),
			appointment: &protocol.Appointment{Holder: "n1", Count: 1},
		},
		{
			name: "somebody else named a moment ago", lease: stamped("x", micro(-3), micro(-3), new(int32(15))),
			claim: protocol.Claim{Holder: "x", Seen: at(-3), Duration: 15 * time.Second}, since: at(-3),
		},
		{
			name: "told to yield", lease: preferring(stamped("n1", micro(-600), micro(-2), new(int32(20))), "n2"),
			claim: protocol.Claim{Holder: "n1", Seen: at(-2), Duration: 20 * time.Second}, since: at(-600), duration: 20 * time.Second,
			preferred: "n2", yieldsBy: at(-2 + 20 + 3 + 5),
		},
		{
			name: "revoked", lease: preferring(stamped(v1alpha1.RevokedHolder, micro(-600), micro(-2), new(int32(20))), "n2"),
			claim: protocol.Claim{Holder: v1alpha1.RevokedHolder, Seen: at(-2), Duration: 20 * time.Second}, since: at(-600),
			yieldsBy: at(-2 + 20 + 5),
		},
		{name: "released", lease: stamped("", micro(-2), micro(-2), new(int32(1)))},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			candidate := candidateOf("n1", "1.30.0", -60).Candidate
			got, candidates := FromStamps(tt.lease, []*strategy.Candidate{candidate}, at(0))
			want := &Observations{Last: tt.lease, held: tt.lease, preferred: tt.preferred, yieldsBy: tt.yieldsBy}
			want.Tracker, want.HolderSince, want.Appointment = got.Tracker, tt.since, tt.appointment
			want.Claim, want.HolderDuration, want.origins = tt.claim, tt.duration, got.origins
			want.electors = electors{client: got.electors.client, clientTerm: got.electors.clientTerm}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got  %+v\nwant %+v", got, want)
			}
			if len(candidates) != 1 || candidates[0].Candidate != candidate {
				t.Errorf("got candidates %v", candidates)
			}
		})
	}
}

func TestFromStampsOfCandidates(t *testing.T) {
	tests := []struct {
		name                     string
		created, renewed, pinged float64 // none for no stamp
		want                     CandidateObservations
	}{
		{"renewed", -600, -60, none, CandidateObservations{Seen: at(-600), Moved: at(-60), stamp: at(-60)}},
		{"renewed in the future", -600, 60, none, CandidateObservations{Seen: at(-600), Moved: at(0), stamp: at(60)}},
		{"created in the future", 60, 60, none, CandidateObservations{Seen: at(0), Moved: at(0), stamp: at(60)}},
		{"never renewed", -600, none, none, CandidateObservations{Seen: at(-600)}},
		{"no stamp", none, none, none, CandidateObservations{Seen: at(0)}},
		{"no creation", none, -60, none, CandidateObservations{Seen: at(-60), Moved: at(-60), stamp: at(-60)}},
		{"created just after its stamp", -60, -65, none, CandidateObservations{Seen: at(-60), Moved: at(-60), stamp: at(-65)}},
		{"stamp from before it was created", -60, -65.000001, none, CandidateObservations{Seen: at(-60), stamp: at(-65.000001)}},
		{"pinged", -600, -60, -3, CandidateObservations{Seen: at(-600), Moved: at(-60), Pinged: at(-3), awaitedSince: at(-3), Unanswered: 1, stamp: at(-60)}},
		{"acked", -600, -2.9, -3, CandidateObservations{Seen: at(-600), Moved: at(-2.9), stamp: at(-2.9)}},
		{"acked with the very stamp", -600, -3, -3, CandidateObservations{Seen: at(-600), Moved: at(-3), stamp: at(-3)}},
		{"pinged in the future", -600, -60, 60, CandidateObservations{Seen: at(-600), Moved: at(-60), Pinged: at(0), awaitedSince: at(0), Unanswered: 1, stamp: at(-60)}},
		{"pinged before it renewed at all", -600, none, -3, CandidateObservations{Seen: at(-600), Pinged: at(-3), awaitedSince: at(-3), Unanswered: 1}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := &strategy.Candidate{Name: "n1", UID: "uid"}
			for stamp, seconds := range map[*time.Time]float64{&c.Created: tt.created, &c.Renewed: tt.renewed, &c.PingTime: tt.pinged} {
				if seconds != none {
					*stamp = at(seconds)
				}
			}
			tt.want.uid, tt.want.aliveSince = "uid", tt.want.Seen
			_, got := FromStamps(nil, []*strategy.Candidate{c}, at(0))
			if !reflect.DeepEqual(got, []Candidate{{Candidate: c, Observed: tt.want}}) {
				t.Errorf("got %+v, want %+v", got[0].Observed, tt.want)
			}
		})
	}
}

// none stands for no stamp.
const none = 1e9

// TestFromStampsDecides: what was never watched is decided on as if it had been.
func TestFromStampsDecides(t *testing.T) {
	s := steady(t, 3)
	var candidates []*strategy.Candidate
	for _, c := range s.Candidates {
		candidates = append(candidates, c.Candidate)
	}
	const period = protocol.DefaultRetryPeriod
	s.Observed.Punctual, s.Observed.Pace = "", protocol.Pace{Last: period, Previous: period, Earliest: period}
	want := wantDecision(t, s, None, ReasonOptimal)
	s.Observed, s.Candidates = FromStamps(s.Lease, candidates, s.Now)
	if got := Decide(s); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// To the plugin every request is new, and it must still predict a refusal.
func TestRequestFromStampsIsRefusedAtOnce(t *testing.T) {
	s := steady(t, 1)
	s.Lease.Annotations = map[string]string{v1alpha1.HandoffToAnnotation: v1alpha1.HandoffToAnyone}
	s.Observed, s.Candidates = FromStamps(s.Lease, []*strategy.Candidate{s.Candidates[0].Candidate}, s.Now)
	wantDecision(t, s, EndRequest, ReasonRequestRefused)
}
