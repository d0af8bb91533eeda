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

package candidacy

import "github.com/lease-coordinator/coordinator/internal/protocol"

// YieldError is why the work of a leader that yields is cancelled. Request is the one on the Lease at that moment, if any.
type YieldError struct {
	Err     error
	Request protocol.Request
}

func (e YieldError) Error() string { return e.Err.Error() }

// Unwrap returns the cause that the leader's program is told.
func (e YieldError) Unwrap() error { return e.Err }
