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

package simulation

import "testing"

// The coordinator asks for workloads only while that can change a verdict.
func TestWorkloadsAreReadOnlyWithoutAReplica(t *testing.T) {
	const start = "watch-pods; candidate n1 library; run 1m; "
	for script, want := range map[string]bool{
		"run 1m":          false,
		"stop n1; run 1m": true,
		"stop n1; run 1m; candidate n2 library; run 1m": false,
		"stop n1; run 1m; candidate n2 plain; run 1m":   false,
		"stop n1; run 1m; delete-lease; run 1m":         false,
	} {
		w, err := playScript(start + script)
		if err != nil {
			t.Fatal(err)
		}
		c := w.coordinators[0]
		if namespaces := c.ledger.WorkloadsToRead(c.clock()); (len(namespaces) > 0) != want {
			t.Errorf("after %q, it reads %q", script, namespaces)
		}
	}
}
