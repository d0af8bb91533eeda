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
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A Service follows the leader of an unmodified controller, with no coordinator, and with no right to write the Lease.
func TestServiceFollowsAPlainLeader(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true}))
	may(t, a.ctx, a.cluster, a.ns, framework.WorkerUser, onLeases("list", "l"), onLeases("watch", "l"))
	signposts := a.signposts()
	leadTo := func(name string) {
		t.Helper()
		for _, s := range signposts {
			a.eventually(s.name+" to lead to "+name, func() bool { return slices.Equal(s.now(), []string{name}) })
		}
	}
	managers := map[string]*framework.Candidate{}
	for i, name := range []string{"web-1", "web-10"} {
		pod := framework.NewPod(a.ns, name, "1.0.0")
		a.must(a.cluster.ReportStarted(a.ctx, pod))
		s, err := a.node.StartSidecar(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "l", Name: name, Args: []string{"--watch", "--service=web:http=8080", "--leader-label=" + leaderLabel + "=true"},
			Env: []string{"POD_UID=" + string(pod.UID), fmt.Sprintf("POD_IPS=10.0.0.%d,fd00::%[1]d", i+1)},
		})
		a.must(err)
		a.endWithTest(s.Candidate)
		managers[name], err = a.node.StartManager(a.ctx, a.ns, name, 2*time.Second)
		a.must(err)
		a.endWithTest(managers[name])
		leadTo("web-1")
	}

	joining, err := a.node.StartSidecar(a.ctx, framework.ProgramOptions{Namespace: a.ns, Lease: "l", Name: "web-1"})
	a.must(err)
	a.eventually("a sidecar without --watch to exit", func() bool { return !joining.Running() })
	if len(joining.LogLines("pass --watch")) == 0 {
		t.Errorf("it does not name the flag:\n%s", joining.LogTail(10))
	}

	a.must(managers["web-1"].Kill(a.ctx))
	leadTo("web-10")
}
