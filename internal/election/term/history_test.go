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
	"fmt"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var start = time.Date(2030, 1, 2, 3, 4, 0, 0, time.UTC)

// led returns a Lease whose holder was named at that second, and how; "" for somebody who did not say it.
func led(second int, holder, from, why string) *coordinationv1.Lease {
	acquired := metav1.NewMicroTime(start.Add(time.Duration(second) * time.Second))
	renewed := metav1.NewMicroTime(acquired.Add(time.Second))
	l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), AcquireTime: &acquired, RenewTime: &renewed, Strategy: new(v1alpha1.Sticky),
	}}
	l.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: fmt.Sprint(100 + second)}
	if why != "" {
		change := protocol.Change{From: from, Why: why, When: metav1.Time(acquired), Leaderless: metav1.Duration{Duration: 3 * time.Second}}
		change.Notes(holder, protocol.Request{}).Annotate(l)
	}
	return l
}

// TestTerms: a history is written from nothing but the Leases that were seen.
func TestTerms(t *testing.T) {
	var terms []v1alpha1.LeaseTerm
	see := func(l *coordinationv1.Lease) bool {
		t.Helper()
		present, ok := Shown(l)
		if !ok {
			t.Fatalf("%v shows no term", l)
		}
		before := len(terms)
		terms = Add(terms, present, new(time.Duration))
		return len(terms) > before
	}
	want := func(lines ...string) {
		t.Helper()
		var got []string
		for _, term := range terms {
			line := fmt.Sprintf("%s from %q", term.Holder, term.From)
			if term.Ended != nil {
				line += fmt.Sprintf(" until %s", term.Ended.Sub(start))
			}
			if term.Unobserved {
				line += " after a gap"
			}
			got = append(got, line)
		}
		if strings.Join(got, "\n") != strings.Join(lines, "\n") {
			t.Errorf("the history is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(lines, "\n"))
		}
	}
	see(led(0, "a", "", "NoLease"))
	want(`a from ""`)
	see(led(60, "b", "a", "TermEnded"))
	want(`b from "a"`, `a from "" until 57s`)
	if see(led(60, "b", "a", "TermEnded")) || see(led(0, "a", "", "NoLease")) {
		t.Error("a term was added twice")
	}
	see(led(120, "b", "b", "Expired"))
	want(`b from "b"`, `b from "a" until 1m57s`, `a from "" until 57s`)
	// Somebody else has led in between.
	see(led(180, "a", "c", "Expired"))
	// An elector of client-go has taken the lease while there was no coordinator.
	see(led(240, "b", "", ""))
	want(`b from "" after a gap`, `a from "c" after a gap`, `b from "b"`, `b from "a" until 1m57s`, `a from "" until 57s`)
	if terms[0].Token != "" || terms[1].Token != "280" {
		t.Errorf("tokens are %q, which belongs to an earlier term, and %q", terms[0].Token, terms[1].Token)
	}

	for i := range 2 * maxTerms {
		long := led(300+60*i, "a", "a", "Expired")
		present, _ := Shown(long)
		present.Sentence = strings.Repeat("ä", 1000)
		terms = Add(terms, present, new(time.Duration))
	}
	if len(terms) != maxTerms || len(terms[0].Sentence) > maxText {
		t.Errorf("there are %d terms with sentences of %d bytes", len(terms), len(terms[0].Sentence))
	}
}

// TestNoTerm: whoever was only named does not lead yet, and nobody leads a lease that was revoked or released.
func TestNoTerm(t *testing.T) {
	appointed := led(0, "a", "", "NoLease")
	appointed.Spec.RenewTime = appointed.Spec.AcquireTime
	for name, l := range map[string]*coordinationv1.Lease{
		"no lease": nil, "appointed": appointed, "revoked": led(0, v1alpha1.RevokedHolder, "a", "Preempted"), "released": led(0, "", "", ""), "empty": {},
	} {
		if term, ok := Shown(l); ok {
			t.Errorf("%s: %+v", name, term)
		}
	}
}

func TestEndThatNobodySaw(t *testing.T) {
	for _, test := range []struct{ from, recorded, want string }{
		{from: "a"},
		{want: v1alpha1.EndUnknown},
		{recorded: v1alpha1.EndExited, want: v1alpha1.EndExited},
	} {
		terms := Add([]v1alpha1.LeaseTerm{{Holder: "a", EndReason: test.recorded}}, v1alpha1.LeaseTerm{Holder: "b", From: test.from}, nil)
		if got := terms[1].EndReason; got != test.want {
			t.Errorf("%+v: the reason is %q", test, got)
		}
	}
}
