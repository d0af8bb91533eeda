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

package status

import (
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
)

// Paused is shown in place of the state of a paused lease, unless that is an outage.
const Paused leadership.State = "Paused"

// StateOf returns the word for a lease's state.
func StateOf(x *election.Explanation, v leadership.Verdict) leadership.State {
	if x.Decision.Reason == election.ReasonPaused && v.State != leadership.Vacant {
		return Paused
	}
	return v.State
}
