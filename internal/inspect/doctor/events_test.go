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

package doctor

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestAnnotationsDecideOverTheNote(t *testing.T) {
	for _, tt := range []struct{ name, reason, note, want string }{
		{"any wording", "NotTakenUp", "n1 was too slow", "n1"},
		{"another reason, and a note that quotes an operator", "Requested", "appoint n2: requested by bob (n1 did not take up its appointment in time)", ""},
	} {
		e := &corev1.Event{Message: tt.note, Annotations: map[string]string{
			v1alpha1.EventReasonAnnotation: tt.reason, v1alpha1.EventHolderAnnotation: "n1", v1alpha1.EventCandidateAnnotation: "n2",
		}}
		if got := convertEvent(e).MissedTakeUp; got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
