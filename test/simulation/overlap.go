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

package simulation

// Overlap is a kind of overlap of two leaders that no coordinator can prevent. docs/contributing/simulation.md explains each.
type Overlap struct {
	Cause string
	// Elector is what the former leader runs.
	Elector string
}

// Causes of an Overlap.
const (
	suspended    = "the former leader is suspended"
	lateNews     = "a leader has outdated knowledge of its claim"
	staleRelease = "client-go released another's lease"
	namedByHand  = "an edit or a restore named a second leader"
	aftermath    = "an edit or a restore hid the former leader"
)

// overlapCause returns why p may start to work while other does; "" if it must not. took says that p took the lease itself.
func overlapCause(p, other *process, took bool) string {
	switch {
	case p.beside:
		return namedByHand
	case other.paused:
		return suspended
	case !sure(other), !sure(p):
		return lateNews
	case other.robbed && took, p.robbed && other.took:
		return staleRelease
	case other.beside:
		return aftermath
	}
	return ""
}

func (s CandidateSpec) electorKind() string {
	switch {
	case s.Library:
		return "library"
	case s.Plain:
		return "plain"
	}
	return "client-go"
}
