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

package ledger

import (
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// statusInternalServerError is HTTP status 500. Any higher status means that the server is unavailable.
const statusInternalServerError = 500

// recordRequestError records an outage if err shows that the API server was unavailable. err may be nil.
func (state *lease) recordRequestError(err error, now time.Time) {
	if err != nil && isUnavailable(err) {
		state.observed.Interrupted = now
		state.inOutage = true
	}
}

// isUnavailable reports whether err means that the API server did not process a request, as opposed to rejecting it.
func isUnavailable(err error) bool {
	var status apierrors.APIStatus
	// Status 500 does not count, because a webhook that fails for a single object also causes it.
	return !errors.As(err, &status) || status.Status().Code > statusInternalServerError || apierrors.IsTooManyRequests(err)
}

// reachable records that the API server is available again. It discards the pings sent during the outage, which may have been lost.
// Otherwise the first candidate to answer would win, regardless of its rank.
func (state *lease) reachable() {
	if !state.inOutage {
		return
	}
	state.inOutage = false
	for _, c := range state.candidates {
		c.observed = c.observed.PingForgotten()
	}
}
