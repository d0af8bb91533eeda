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

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestForecastOfALeaderThatDoesNotExit(t *testing.T) {
	dump, err := os.ReadFile("testdata/plugin/adopted.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const ofDeployment = "ownerReferences: [{kind: ReplicaSet, name: web-a, controller: true}], labels: {app: web}}"
	for _, test := range []struct{ seconds, pods, want string }{
		{"15", ofDeployment, "leaderless for about 3s\n"},
		{"60", ofDeployment, "leaderless for about 9s if the leader exits, and up to 1m21s if it keeps running; the hand-off takes up to 1m51s\n"},
		// Other Pods can have these names, and a revoked holder is silent anyway. So the exit proves nothing.
		{"15", "labels: {app: web}}", "leaderless for about 8s\n"},
		{"60", "labels: {app: web}}", "leaderless for about 23s, and up to 1m21s; the hand-off takes up to 1m51s\n"},
	} {
		seconds, want := test.seconds, test.want
		edits := strings.NewReplacer("leaseDurationSeconds: 15", "leaseDurationSeconds: "+seconds, "labels: {app: web}}", test.pods,
			"holderIdentity: web-1", "holderIdentity: web-1_0b5e7c1e-1f4a-4c57-9d1e-6f3a2b8c9d0e")
		file := filepath.Join(t.TempDir(), "dump.yaml")
		if err := os.WriteFile(file, []byte(edits.Replace(string(dump))), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, command := range []string{"handoff shop/web", "drain n1"} {
			// Continued lines are indented.
			said := strings.ReplaceAll(string(told(t, append(strings.Fields(command), "-f", file))), "\n  ", " ")
			if !strings.Contains(said, want) {
				t.Errorf("%s, with a lease of %s s, does not say %q:\n%s", command, seconds, want, said)
			}
		}
	}
}
