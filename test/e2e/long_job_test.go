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

package e2e

import (
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// cronDaemon begins a job of 8 s just before it is told to stop, and waits for it. The job dies of any SIGTERM.
const cronDaemon = `trap 'sh -c "echo job begins; sleep 8 && echo job finishes"; exit' TERM; echo daemon starts; sleep 1000 & wait`

// With the default timings, a planned stop waits for a job that outlasts the time which a leader has when it is cut off.
func TestLongJob(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, withPods(t))
	a.allowWorkers()
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	t.Cleanup(proxy.Close)
	start := func(node *framework.Node, name string) *framework.Candidate {
		pod := framework.NewPod(a.ns, name, "1.37.0")
		a.must(a.cluster.ReportStarted(a.ctx, pod))
		w, err := node.StartExec(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "l", Name: name, Env: []string{"POD_UID=" + string(pod.UID), "NODE_NAME=" + pod.Spec.NodeName},
		}, "sh", "-c", cronDaemon)
		a.must(err)
		a.endWithTest(w)
		a.waitCandidate(name)
		return w
	}
	said := func(w *framework.Candidate, text string) bool { return len(w.LogLines(text)) > 0 }
	succeeds := func(former, next *framework.Candidate, how string, finishes bool) {
		t.Helper()
		a.eventually(next.Identity+" to lead after "+how, func() bool { return said(next, "daemon starts") })
		if !said(former, "job begins") || said(former, "job finishes") != finishes {
			t.Errorf("after %s, the job should have finished: %t\n%s", how, finishes, former.LogTail(20))
		}
	}
	first := start(a.node, "first")
	a.eventually("a leader", func() bool { return said(first, "daemon starts") })

	second := start(a.node, "second")
	if code, output := a.node.Leasectl(a.ctx, "handoff", a.lease, "--yes", "--wait=false"); code != 0 {
		t.Fatal(output)
	}
	a.eventually("the leader to say that it waits", func() bool { return !protocol.WorkStopsBy(a.get()).IsZero() })
	until := protocol.Timestamp(protocol.WorkStopsBy(a.get()))
	if _, output := a.node.Leasectl(a.ctx, "explain", a.lease, "-o=wide"); !strings.Contains(output, "until "+until) && !said(second, "daemon starts") {
		t.Errorf("explain does not say that the work may take until %s:\n%s", until, output)
	}
	succeeds(first, second, "a hand-off", true)
	a.must(first.Terminate(a.ctx))

	third := start(proxy.Node(), "third")
	a.must(second.Terminate(a.ctx))
	succeeds(second, third, "a rollout", true)
	if !protocol.WorkStopsBy(a.get()).IsZero() {
		t.Errorf("a new leader seems to be stopping: %v", a.get().Annotations)
	}

	fourth := start(a.node, "fourth")
	proxy.Hold()
	succeeds(third, fourth, "a cut-off", false)
}
