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

// internalError is the HTTP status above which a server says that it is unavailable.
const internalError = 500

// failed records the error of a request about the lease, which may be nil.
func (of *lease) failed(err error, now time.Time) {
	if err != nil && unavailable(err) {
		of.observed.Interrupted = now
		of.inOutage = true
	}
}

// unavailable reports whether the API server has not dealt with a request, as opposed to refusing it.
func unavailable(err error) bool {
	var status apierrors.APIStatus
	// A webhook that fails for one object gives an internal error.
	return !errors.As(err, &status) || status.Status().Code > internalError || apierrors.IsTooManyRequests(err)
}

// reachable records that the API server is back. Pings that were lost meanwhile say nothing about their candidates, or the first
// to answer would win, however it ranks.
func (of *lease) reachable() {
	if !of.inOutage {
		return
	}
	of.inOutage = false
	for _, c := range of.candidates {
		c.observed = c.observed.PingForgotten()
	}
}
