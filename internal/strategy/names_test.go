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

package strategy

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestNames: a name that means nothing where it stands is told of, with the one that was probably meant.
func TestNames(t *testing.T) {
	const ours = "lease-coordinator.dev/"
	for _, test := range []struct {
		onLease           bool
		annotation, label string
		want              string
	}{
		{true, "paused", "", ""},
		{true, "revoked-holder", "", ""},
		{true, "pause", "", "annotation " + ours + "pause does not count: there is none of that name; the nearest is annotation " + ours + "paused"},
		{true, "stratgy-override", "", "annotation " + ours + "stratgy-override does not count: there is none of that name; the nearest is annotation " + ours + "strategy-override"},
		{true, "Paused", "", "annotation " + ours + "Paused does not count: there is none of that name; the nearest is annotation " + ours + "paused"},
		{true, "priority", "", "annotation " + ours + "priority does not count: it is for a LeaseCandidate"},
		{true, "priorty", "", "annotation " + ours + "priorty does not count: there is none of that name; the nearest is annotation " + ours + "priority, for a LeaseCandidate"},
		{true, "", "paused", "label " + ours + "paused does not count: it is an annotation"},
		{false, "signal", "", ""},
		{false, "inelligible", "", "annotation " + ours + "inelligible does not count: there is none of that name; the nearest is annotation " + ours + "ineligible"},
		{false, "paused", "", "annotation " + ours + "paused does not count: it is for a Lease"},
		{false, "", "paused", "label " + ours + "paused does not count: it is an annotation, for a Lease"},
		{false, "", "prio", "label " + ours + "prio does not count: there is none of that name; the nearest is annotation " + ours + "priority"},
	} {
		set := func(name string) map[string]string {
			if name == "" {
				return map[string]string{"example.com/pause": "true", "pause": "true"}
			}
			return map[string]string{ours + name: "1", "example.com/pause": "true"}
		}
		var got []Warning
		if annotations, labels := set(test.annotation), set(test.label); test.onLease {
			got = LeaseNameWarnings(annotations, labels)
		} else {
			got = NewCandidate(&metav1.ObjectMeta{Annotations: annotations, Labels: labels}, Spec{}).Warnings
		}
		var want []Warning
		if test.want != "" {
			want = []Warning{{Message: test.want}}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q, %q:\n got %+v\nwant %+v", test.annotation, test.label, got, want)
		}
	}
}

// A name that resembles no known one is marked by a field, whatever the message says.
func TestUnknownName(t *testing.T) {
	for name, want := range map[string]bool{"term-budget": true, "pause": false, "priority": false} {
		got := LeaseNameWarnings(map[string]string{"lease-coordinator.dev/" + name: "1"}, nil)
		if len(got) != 1 || got[0].UnknownName != want {
			t.Errorf("%s: got %+v, want one warning with UnknownName %v", name, got, want)
		}
	}
}
