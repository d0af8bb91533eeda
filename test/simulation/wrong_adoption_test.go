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
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// TestWrongAdoptions plays adoptions that name the wrong container, or select the wrong Pods. What the coordinator watches exits while
// the leader lives, alone or around another event. No seed may have two leaders.
func TestWrongAdoptions(t *testing.T) {
	if *seed != 0 {
		playAlone(t, playWrongAdoption)
		return
	}
	reportFailures(t, playWrongAdoption, playAll(playWrongAdoption, *first, runCount(500)).failed)
}

// wrongAdoption is a mistake of the operator's.
type wrongAdoption struct {
	// identities are the forms for which the mistake is possible. setUp makes it, and exit reports the exit of the wrong container.
	identities  []string
	setUp, exit string
	// isWrongPod is set if only the leader's silence can tell the exit from the leader's own.
	isWrongPod bool
}

var (
	anyIdentity    = []string{"identity={pod}_{uuid}", "identity={pod}", "identity={pod}_{uuid} stateful", "identity={node}_{uuid} static"}
	wrongAdoptions = []wrongAdoption{
		{identities: anyIdentity, setUp: "pod n1 has-sidecar; annotate lease adopt-container=neighbour", exit: "pod n1 neighbour-exited"},
		{identities: anyIdentity, setUp: "pod n1 has-proxy; annotate lease adopt-container=neighbour", exit: "pod n1 neighbour-exited"},
		{identities: anyIdentity, setUp: "pod n1 has-neighbour", exit: "pod n1 neighbour-exited"},
		// The selected Pod is a stranger that has the name, or the node, of the leader's. So its exit leaves the leader running.
		{
			identities: []string{"identity={pod}_{uuid} stateful", "identity={pod} stateful", "identity={node}_{uuid}", "identity={node}"},
			setUp:      "run 0s", exit: "pod n1 exited", isWrongPod: true,
		},
	}
)

func playWrongAdoption(seed uint64, _ bool, _ map[int]bool, mutate ...Mutate) Result {
	script := drawWrongAdoption(&faults{rng: rand.New(rand.NewPCG(seed, 0xbad))})
	w, err := playScript(script, mutate...)
	if err != nil {
		err = fmt.Errorf("%w; %s", err, script)
	}
	return Result{Violation: err, Transcript: w.Transcript()}
}

func drawWrongAdoption(f *faults) string {
	const s = time.Second
	mistake, timings := pick(f, wrongAdoptions), pick(f, []timing{defaultTiming, {lease: 60 * s, renewDeadline: 40 * s, retry: 15 * s}})
	elector := fmt.Sprintf("plain %s timing=%s/%s/%s", pick(f, mistake.identities), timings.lease, timings.renewDeadline, timings.retry)
	run := func(d time.Duration) string { return "run " + d.Round(time.Millisecond).String() }
	cutOff := pick(f, []string{"partition n1", "outage " + f.upTo(3*timings.retry).String()})
	toCutOff, fromCutOff := f.upTo(pick(f, []time.Duration{s, timings.lease})), f.upTo(timings.renewDeadline)
	if mistake.isWrongPod {
		// A wrong Pod's exit just as the leader is cut off is outside the guarantee. Stamps have whole seconds, and reports take a while.
		toCutOff += 2*timings.retry + 3*s
		fromCutOff += timings.retry + 3*s
	}
	events := pick(f, [][]string{
		{mistake.exit},
		{mistake.exit, run(toCutOff), cutOff},
		{cutOff, run(fromCutOff), mistake.exit},
		{"drain n1", run(f.upTo(timings.lease)), mistake.exit},
	})
	return strings.Join(append(append([]string{
		"watch-pods", "candidate n1 host=node-a " + elector, "run 1s", "annotate lease adopt=app=x", mistake.setUp, "candidate n2 host=node-b " + elector,
		run(4*timings.lease + f.upTo(timings.retry)),
	}, events...), run(2*timings.lease)), "; ")
}
