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

// deferWhileUnread postpones a decision that configuration which has not been read yet might forbid. Until all configuration has been read,
// no leader is interrupted and nothing is undone, but vacancies are still filled (rule 30).
func (e *evaluation) deferWhileUnread(d Decision) Decision {
	if e.Unread == "" || !d.needsConfiguration() {
		return d
	}
	deferred := waiting(ReasonAwaitingConfiguration).because(e.Unread)
	if deferred.vacant = d.vacant; !e.Now.Before(e.status.NotBefore) {
		return deferred
	}
	return e.awaitVacancy(deferred)
}

func (d Decision) needsConfiguration() bool {
	switch d.Action {
	case Prefer, ClearPreferred, Revoke, EndRequest, Steer:
		return true
	case Appoint:
		return !d.vacant
	}
	return false
}
