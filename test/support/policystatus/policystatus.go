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

// Package policystatus lets tests judge a LeasePolicy without a coordinator.
package policystatus

import (
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/election/policy/status"
)

// Of returns the status that a coordinator with that ledger would write to the LeasePolicy. watchesPods says whether it is installed with
// config/pods.
func Of(object *v1alpha1.LeasePolicy, l *ledger.Ledger, settings *policy.Settings, watchesPods bool, now time.Time) v1alpha1.LeasePolicyStatus {
	p := policy.Parse(object)
	leases := func(yield func(*election.Explanation) bool) {
		for _, key := range l.LeasesOf(p) {
			if !yield(l.Explain(key, settings, now)) {
				return
			}
		}
	}
	return status.Of(p, status.Input{Leases: leases, Settings: settings, WatchesPods: watchesPods, Stored: object.Status, Now: now})
}
