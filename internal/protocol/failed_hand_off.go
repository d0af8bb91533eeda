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

package protocol

import (
	"encoding/json"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// StoppedEarly is the cause, in RecordAnnotation, of a term that began with a hand-off from a healthy leader, and ended soon.
const StoppedEarly = "stoppedEarly"

// FailedHandOff is such a term, as a candidate needs to know it.
type FailedHandOff struct {
	// Candidate is the successor that has failed.
	Candidate string    `json:"candidate"`
	At        time.Time `json:"at"`
}

// FailedHandOffs returns those that a coordinator has recorded in the annotations of a Lease. An unreadable record has none.
func FailedHandOffs(annotations map[string]string) (failed []FailedHandOff) {
	var record struct {
		Losses []struct {
			FailedHandOff
			Cause string `json:"cause"`
		} `json:"losses"`
	}
	if json.Unmarshal([]byte(annotations[v1alpha1.RecordAnnotation]), &record) != nil {
		return nil
	}
	for _, loss := range record.Losses {
		if loss.Cause == StoppedEarly {
			failed = append(failed, loss.FailedHandOff)
		}
	}
	return failed
}
