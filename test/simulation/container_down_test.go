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

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// standbyWithContainerDown is the script for a Pod that has a container down, and does not compete.
func standbyWithContainerDown(name, version string) string {
	return fmt.Sprintf("candidate %[1]s plain releases idle identity={pod}_{uuid} emulation=%[2]s binary=%[2]s; pod %[1]s has-sidecar; pod %[1]s neighbour-exited; ",
		name, version)
}

// The Pod for which a leader was stopped has the next term, although older standbys have a container down and do not compete.
func TestRevocationBesideStandbysWithAContainerDown(t *testing.T) {
	const (
		leader = "watch-pods; settings adopted; candidate new plain releases identity={pod}_{uuid} emulation=1.37.0 binary=1.37.0 restart=1s; " +
			"pod new has-sidecar; run 2s; candidate spare plain releases identity={pod}_{uuid} emulation=1.37.0 binary=1.37.0 timing=15s/10s/500ms; " +
			"pod spare has-sidecar; "
		healthy = "candidate healthy plain releases identity={pod}_{uuid} emulation=1.36.0 binary=1.36.0 timing=15s/10s/4s; pod healthy has-sidecar; " +
			"annotate lease strategy-override=OldestEmulationVersion; "
	)
	one := standbyWithContainerDown("down", "1.35.0")
	for standbys, setUp := range map[string]string{
		"one":               one,
		"two versions":      one + standbyWithContainerDown("oldest", "1.34.0"),
		"one and its equal": one + standbyWithContainerDown("equal", "1.36.0"),
	} {
		for _, event := range []string{
			"run 1s", "pod down restarted", "pod down terminated", "pod down neighbour-restarted", "pod down neighbour-restarted; run 1s; pod down neighbour-exited",
			"pod new terminated", "pod healthy neighbour-exited", "coordinator restart",
		} {
			for after := 5 * time.Second; after < 30*time.Second; after += 1500 * time.Millisecond {
				w, err := playScript(fmt.Sprintf("%s%s%srun %s; %s; run 1m", leader, setUp, healthy, after, event))
				if err != nil {
					t.Fatal(err)
				}
				transcript := w.Transcript()
				if first := firstSuccessor(transcript); !strings.HasPrefix(first, "healthy_") {
					t.Errorf("%s, %s after %s: %q succeeds the revoked leader\n%s", standbys, event, after, first, transcript)
					break
				}
			}
		}
	}
}

// firstSuccessor returns the identity that begins the second term of a transcript; "" if there is none.
func firstSuccessor(transcript string) string {
	var leaders []string
	for line := range strings.Lines(transcript) {
		if fields := strings.Fields(line); strings.Contains(line, " starts leading") {
			leaders = append(leaders, fields[1])
		}
	}
	if len(leaders) < 2 {
		return ""
	}
	return leaders[1]
}
