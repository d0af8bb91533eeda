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

package sidecar

import (
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

func TestAnswer(t *testing.T) {
	seen := time.Date(2026, 5, 4, 3, 2, 1, 0, time.UTC)
	since := seen.Add(-time.Hour)
	for name, test := range map[string]struct {
		holder candidate.Holder
		want   string
	}{
		"this Pod leads": {
			candidate.Holder{Identity: "me", Pod: "pod-a", Token: fencing.MustParseToken("7"), Since: since, Seen: seen},
			`{"name":"pod-a","identity":"me","leader":true,"since":"2026-05-04T02:02:01.000000Z","token":"7","lease":"ns/l","last_update":"2026-05-04T03:02:01.000000Z","stale":false}`,
		},
		"a leader that has not said where it runs": {
			candidate.Holder{Identity: "other", Seen: seen},
			`{"name":"other","identity":"other","leader":false,"since":"","token":"","lease":"ns/l","last_update":"2026-05-04T03:02:01.000000Z","stale":false}`,
		},
		"nobody leads": {
			candidate.Holder{Seen: seen},
			`{"name":"","identity":"","leader":false,"since":"","token":"","lease":"ns/l","last_update":"2026-05-04T03:02:01.000000Z","stale":false}`,
		},
		"it is not known who leads": {
			candidate.Holder{Seen: seen, Stale: true},
			`{"name":"","identity":"","leader":false,"since":"","token":"","lease":"ns/l","last_update":"2026-05-04T03:02:01.000000Z","stale":true}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := string(encode(answerOf(test.holder, "me", "ns/l"))); got != test.want {
				t.Errorf("got  %s\nwant %s", got, test.want)
			}
		})
	}
}
