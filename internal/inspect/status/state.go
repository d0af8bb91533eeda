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
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// State says in one word whether a lease has a leader.
type State string

// States of a lease.
const (
	Led State = "Led"
	// Moving says that its leader is to yield, or that its next one has yet to take up.
	Moving State = "Moving"
	Vacant State = "Vacant"
	Paused State = "Paused"
)

// StateOf returns the state of a lease.
func StateOf(x *election.Explanation) State {
	switch {
	case x.Decision.Reason == election.ReasonPaused:
		return Paused
	case x.Holder() != "" && (protocol.PreferredOf(x.Lease) != "" || x.AwaitingTakeUp || x.Holder() == v1alpha1.RevokedHolder):
		return Moving
	case x.Leader() == "":
		return Vacant
	}
	return Led
}
