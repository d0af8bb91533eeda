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

package cli

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestLeaderlessSaysHowExactItIs(t *testing.T) {
	gap, bound := &metav1.Duration{Duration: 1640 * time.Millisecond}, &metav1.Duration{Duration: 11640 * time.Millisecond}
	for want, term := range map[string]v1alpha1.LeaseTerm{
		"?":      {Leaderless: gap, LeaderlessAtMost: bound, Unobserved: true},
		"1.6s":   {Leaderless: gap},
		"~1.6s":  {Leaderless: gap, LeaderlessEstimated: true},
		"<11.7s": {Leaderless: gap, LeaderlessEstimated: true, LeaderlessAtMost: bound},
	} {
		if got := leaderlessText(term); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
