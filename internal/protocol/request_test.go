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
	"encoding/json"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

var noon = time.Date(2030, time.January, 1, 12, 0, 0, 123_456_000, time.UTC)

func TestChangeFitsItsAnnotation(t *testing.T) {
	for _, name := range []string{"", "n1", strings.Repeat("n", 253), strings.Repeat("ü", 200), strings.Repeat("<\x01\">", 100), "\xff\xfe", strings.Repeat("n", 1<<18), strings.Repeat("\x80", 1<<18)} {
		for _, by := range []string{"", "alice", "system:serviceaccount:" + strings.Repeat("a", 400), strings.Repeat("\x01", 1<<18)} {
			c := Change{From: name, Why: "NoAdmissibleCandidate", By: by, When: metav1.NewTime(noon), Leaderless: metav1.Duration{Duration: 1234567 * time.Microsecond}}
			text := c.text()
			var got Change
			if err := json.Unmarshal([]byte(text), &got); err != nil || len(text) > maxChange {
				t.Errorf("%d bytes, %v: %s", len(text), err, text)
				continue
			}
			if len(name)+len(by) < 10 && name != "\xff\xfe" && (got.From != name || got.By != by) {
				t.Errorf("cut without need: %s", text)
			}
			if got.Leaderless.Duration != 1235*time.Millisecond || got.When.Unix() != noon.Unix() {
				t.Errorf("the times are lost: %s", text)
			}
		}
	}
}

func TestShorten(t *testing.T) {
	const most = 1024
	for _, filling := range []string{"a", "é", "€", "🙂"} {
		for offset := range 4 {
			for _, length := range []int{0, 1, most - 1, most, most + 1, most + 3, 5 * most} {
				note := strings.Repeat("x", offset) + strings.Repeat(filling, length/len(filling)+1)
				note = note[:len(note)-len(note)%len(filling)+offset%len(filling)]
				note = strings.ToValidUTF8(note, "")
				got := Shorten(note, most)
				switch {
				case len(got) > most || !utf8.ValidString(got):
					t.Errorf("%d bytes of %q: got %d bytes, valid %t", len(note), filling, len(got), utf8.ValidString(got))
				case len(note) <= most && got != note:
					t.Errorf("%d bytes of %q: changed without need", len(note), filling)
				case len(note) > most && (!strings.HasSuffix(got, "...") || len(got) <= most-len("...")-utf8.UTFMax):
					t.Errorf("%d bytes of %q: cut to %d, ending in %q", len(note), filling, len(got), got[len(got)-6:])
				}
			}
		}
	}
}

// An elector that knows nothing of the annotation leaves it as it is, and it says nothing about that elector's term.
func TestLastChange(t *testing.T) {
	acquired := metav1.NewMicroTime(noon)
	lease := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{AcquireTime: &acquired}}
	Change{From: "a", Why: "Expired", When: metav1.NewTime(noon)}.Notes("b", Request{}).Annotate(lease)
	if c, ok := LastChange(lease); !ok || c.From != "a" || c.Why != "Expired" {
		t.Errorf("%+v, %t", c, ok)
	}
	for name, change := range map[string]func(*coordinationv1.Lease){
		"taken by somebody else": func(l *coordinationv1.Lease) { l.Spec.AcquireTime = &metav1.MicroTime{Time: noon.Add(time.Second)} },
		"named in-tree":          func(l *coordinationv1.Lease) { l.Spec.AcquireTime = nil },
		"edited":                 func(l *coordinationv1.Lease) { l.Annotations[v1alpha1.LastChangeAnnotation] = "{" },
		"removed":                func(l *coordinationv1.Lease) { l.Annotations = nil },
	} {
		other := lease.DeepCopy()
		change(other)
		if c, ok := LastChange(other); ok {
			t.Errorf("%s: %+v", name, c)
		}
	}
	if _, ok := LastChange(nil); ok {
		t.Error("there is no Lease")
	}
}

func TestRequest(t *testing.T) {
	notes := map[string]string{
		v1alpha1.HandoffToAnnotation: "b", v1alpha1.HandoffByAnnotation: "alice", v1alpha1.HandoffUntilAnnotation: "soon",
		v1alpha1.HandoffHoldUntilAnnotation: "2030-01-01T12:00:00Z", v1alpha1.HandoffAllowSkewAnnotation: "yes",
	}
	r := RequestOf(notes)
	if want := (Request{To: "b", By: "alice", HoldUntil: noon.Truncate(time.Second)}); r != want {
		t.Errorf("%+v, want %+v", r, want)
	}
	for _, test := range []struct {
		to, from, candidate string
		want                bool
	}{
		{"", "", "a", false}, {"", "", "", false}, {"a", "", "a", true}, {"a", "b", "a", true}, {"a", "b", "b", false},
		{"*", "a", "a", false}, {"*", "a", "b", true}, {"*", "", "b", true}, {"*", "a", "", false},
	} {
		if got := (Request{To: test.to, From: test.from}).FulfilledBy(test.candidate); got != test.want {
			t.Errorf("%+v: %t", test, got)
		}
	}
	// An appointment removes the request that it fulfils, and no other.
	lease := &coordinationv1.Lease{Annotations: notes}
	change := Change{From: "a", Why: "TermEnded", When: metav1.NewTime(noon)}
	change.Notes("c", r).Annotate(lease)
	if RequestOf(lease.Annotations) != r || strings.Contains(lease.Annotations[v1alpha1.LastChangeAnnotation], "alice") {
		t.Errorf("after another candidate was named: %v", lease.Annotations)
	}
	change.Notes("b", r).Annotate(lease)
	const want = `{"from":"a","why":"Requested","by":"alice","when":"2030-01-01T12:00:00Z"}`
	if got := lease.Annotations[v1alpha1.LastChangeAnnotation]; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if left := RequestOf(lease.Annotations); left != (Request{HoldUntil: r.HoldUntil}) {
		t.Errorf("left is %+v", left)
	}
}
