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
	"cmp"
	"encoding/json"
	"time"
)

// OnceRecord is what OnceAnnotation remembers of the command of one key.
type OnceRecord struct {
	// Attempts is how often the command has begun in this round. An attempt that was cut short by the end of a term does not count if
	// that could be written.
	Attempts int `json:"attempts"`
	// Token is the fencing token of the term in which that was last so.
	Token string `json:"token,omitempty"`
	// Code is the exit code of the last attempt. It is absent while that runs, and if its leader has vanished.
	Code *int `json:"exitCode,omitempty"`
	// At is when this was written, by the clock of whoever did.
	At time.Time `json:"at"`
}

// Succeeded reports whether the command never runs again.
func (r OnceRecord) Succeeded() bool { return r.Code != nil && *r.Code == 0 }

// Failed reports whether the last attempt has failed.
func (r OnceRecord) Failed() bool { return r.Code != nil && *r.Code != 0 }

// OnceRecords are the records of all keys.
type OnceRecords map[string]OnceRecord

// ParseOnce reads OnceAnnotation, which may be absent.
func ParseOnce(annotation string) (OnceRecords, error) {
	if annotation == "" {
		return nil, nil
	}
	var records OnceRecords
	if err := json.Unmarshal([]byte(annotation), &records); err != nil {
		return nil, err
	}
	return records, nil
}

// Latest returns the record that was written last, and its key; "" if there is none. Earlier keys are those of earlier releases.
func (all OnceRecords) Latest() (key string, latest OnceRecord) {
	for k, r := range all { //ordered: the comparison is total
		if key == "" || cmp.Or(r.At.Compare(latest.At), cmp.Compare(Number(r.Token), Number(latest.Token)), cmp.Compare(k, key)) > 0 {
			key, latest = k, r
		}
	}
	return key, latest
}
