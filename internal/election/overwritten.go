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

package election

import (
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// maxRestores limits how many times in a row a Lease is restored for a holder that does not renew it. Without a limit, the coordinator
// would fight forever with a client or an admission webhook that overwrites the Lease every time.
const maxRestores = 3

// overwritten restores a held Lease that was deleted or edited or, if that would not help, lets the claim expire (rules 13 and 18).
func (e *evaluation) overwritten() Decision {
	reason := ReasonOverwritten
	switch e.status.Cause {
	case protocol.CauseDeleted:
		reason = ReasonLeaseDeleted
	case protocol.CauseContested:
		reason = ReasonContested
	}
	// A plain elector restores its lease itself at its next renewal.
	isPlainElector := e.candidate(e.holder) == nil && e.holder != v1alpha1.RevokedHolder
	if isPlainElector || e.Observed.restores >= maxRestores {
		return e.awaitVacancy(waiting(reason))
	}
	return Decision{Action: Restore, Reason: reason}
}
