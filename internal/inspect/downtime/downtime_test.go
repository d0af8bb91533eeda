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

package downtime

import (
	"testing"
	"time"
)

func TestEstimate(t *testing.T) {
	for _, test := range []struct {
		name           string
		retryPeriod    time.Duration
		recovery       Recovery
		plain, adopted string
	}{
		{"proof of death saves the lease duration", 2 * time.Second, ByProofOfDeath, "17s", "3s"},
		{"an unknown retry period is not guessed", 0, ByProofOfDeath, "over 15s", "one retry period"},
		{"without proof nothing is gained", 2 * time.Second, ByExpiry, "17s", "17s"},
		{"a restarted container resumes either way", 0, ByRestart, "2s", "2s"},
	} {
		t.Run(test.name, func(t *testing.T) {
			plain, adopted := Crash{15 * time.Second, test.retryPeriod, test.recovery}.Estimate()
			if plain != test.plain || adopted != test.adopted {
				t.Errorf("got %q and %q, want %q and %q", plain, adopted, test.plain, test.adopted)
			}
		})
	}
}
