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

// needed has, for each rule that random runs seldom reach, an everyday situation that goes wrong without it. Source mutants show that.
var needed = []fault{
	{
		name: "a leader releases its successor's lease when a partition heals",
		script: "outside-model; candidate n1 releases timing=137s/107s/26s; await n1; candidate n2 timing=137s/107s/26s; run 2m; await renewal; " +
			"stall n1 184s; await n2; annotate lease preemption=Never; candidate n3 library priority=1; run 1m",
		leader: "n2", never: "n3",
	},
	{
		name: "the twin of a container that the runtime has lost exits",
		script: "watch-pods; settings adopted; candidate n1 plain identity={pod}; pod n1 has-lost-container; run 2s; " +
			"candidate n2 plain identity={pod}; run 30s; await renewal; run 1s; pod n1 exited; run 30s",
		leader: "n1", never: "n2",
	},
	{
		name: "a StatefulSet replaces a force-deleted leader while the coordinator restarts",
		script: "watch-pods; settings adopted; candidate n1 plain identity={pod}_{uuid}; run 1m; coordinator kill; pod n1 force-deleted; run 3s; " +
			"candidate n1 plain identity={pod}_{uuid} host=other; run 5s; coordinator start; run 1m; await renewal; run 100ms; kill n1; run 30s",
		leader: "n1_8d33a145-0000-4000-8000-000000000000",
	},
	{
		name: "a node boots with its clock behind, and a static Pod leads before the kubelet reports again",
		script: "watch-pods; settings adopted; candidate n1 plain static releases identity={node}_{uuid}; run 10m; stop n1; run 30s; " +
			"pod n1 kubelet-stops; clock n1 -5m; start n1; run 30s",
		leader: "n1_ae9fb70f-0000-4000-8000-000000000000",
	},
	{
		name: "a force-deleted Pod acquires the lease beside the next of its name",
		script: "watch-pods; settings adopted; candidate first plain releases; run 1s; candidate n1 plain identity={pod}_{uuid}; run 1m; " +
			"pod n1 force-deleted; run 3s; candidate n1 plain idle host=other; run 10s; stop first; run 1m; await renewal; run 100ms; kill n1; run 30s",
		leader: "n1_8d33a145-0000-4000-8000-000000000000",
	},
	{
		name: "the same, and the next Pod exits hours later",
		script: "watch-pods; settings adopted; candidate first plain releases; run 1s; candidate n1 plain identity={pod}_{uuid}; run 1m; " +
			"pod n1 force-deleted; run 3s; candidate n1 plain idle host=other; run 10s; stop first; run 2h; pod first force-deleted; run 1m; " +
			"await renewal; run 100ms; kill n1; run 30s",
		leader: "n1_8d33a145-0000-4000-8000-000000000000",
	},
	{
		name:   "a single replica is back after a reboot, and would wait for a whole lease duration",
		script: "watch-pods; settings adopted; candidate n1 plain identity={pod}_{uuid}; run 1m; pod n1 reboots; run 19s",
		leader: "n1_ae9fb70f-0000-4000-8000-000000000000",
	},
}

func TestNeededRules(t *testing.T) {
	for _, f := range needed {
		t.Run(f.name, func(t *testing.T) {
			if transcript, err := f.play(func(o *Options) { o.Bounded = false }); err != nil {
				t.Errorf("%v\n%s", err, transcript)
			}
		})
	}
}
