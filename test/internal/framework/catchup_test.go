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

package framework

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestRecorderHasVersion(t *testing.T) {
	const key, version = "lease/default/l", "10"
	for _, tt := range []struct {
		name string
		// watched is the last version that the watch has shown, and unattributed one whose audit record has not come.
		watched, unattributed string
		expectsAudit, want    bool
	}{
		{name: "the watch has shown nothing"},
		{name: "the watch is behind", watched: "9"},
		{name: "the audit log is behind", watched: "11", unattributed: version, expectsAudit: true},
		{name: "there is no audit log", watched: version, unattributed: version, want: true},
		{name: "both have come", watched: version, expectsAudit: true, want: true},
		{name: "only a later write lacks its writer", watched: "11", unattributed: "11", expectsAudit: true, want: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := &Recorder{expectsAudit: tt.expectsAudit, unattributed: map[string]int{key + "@" + tt.unattributed: 0}}
			if tt.watched != "" {
				r.objects = map[string]metav1.Object{key: &metav1.ObjectMeta{ResourceVersion: tt.watched}}
			}
			if got, err := r.hasVersion(key, version); err != nil || got != tt.want {
				t.Errorf("got %t, %v; want %t", got, err, tt.want)
			}
		})
	}
}
