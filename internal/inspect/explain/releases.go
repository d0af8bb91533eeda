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

package explain

import (
	"time"

	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
)

// Release is a release of a wrapped command whose replicas are not ready.
type Release struct {
	Name string `json:"name"`
	// State is OnTrial or Failed.
	State trial.State `json:"state"`
	// Sentence says how the release has failed, and when it is tried again.
	Sentence string `json:"sentence"`
}

func waitingReleases(all trial.Releases, leader string, now time.Time) []Release {
	var waiting []Release
	for _, r := range all {
		switch {
		case all.IsRetired(r, leader):
		case r.MayStillWait(now, leader):
			waiting = append(waiting, Release{r.Name, r.State, all.DescribeFailure(r, leader)})
		case r.IsTriedOn(leader):
			waiting = append(waiting, Release{r.Name, r.State, "release " + r.Name + " is on trial"})
		}
	}
	return waiting
}
