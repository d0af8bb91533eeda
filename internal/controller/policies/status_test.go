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

package policies

import (
	"testing"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// The last written status is kept only while the cached policy cannot stand in for it. In no case is it written again.
func TestWrittenStatusIsKeptOnce(t *testing.T) {
	written := v1alpha1.LeasePolicyStatus{ReadyLeases: "1/1"}
	for _, test := range []struct {
		name     string
		stored   v1alpha1.LeasePolicyStatus
		wantCopy bool
	}{
		{name: "the API server has stored all of it", stored: written},
		{name: "an older CRD has dropped a field", wantCopy: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			state := &writeState{lastWritten: written, lastWrittenVersion: "2"}
			cached := &cachedPolicy{resourceVersion: "2", status: test.stored, writeState: state}
			cached.forgetStoredWrite()
			if hasCopy := state.lastWritten.ReadyLeases != ""; hasCopy != test.wantCopy {
				t.Errorf("a copy is kept: %t, want %t", hasCopy, test.wantCopy)
			}
			if !cached.hasStatus(written) {
				t.Error("the status would be written again")
			}
		})
	}
}
