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
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	verdicts "github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// dependentProgram needs a file, as a program needs its database. It notes each tenth of a second in which it works.
const dependentProgram = `while [ -e "$0/database" ]; do date +%s%3N >>"$0/beats"; sleep 0.1; done; exit 1`

// status, doctor, the policy, the shipped alert and report agree with what two wrapped programs do. The coordinator watches no Pods.
func TestVerdictAgreesWithTheProcesses(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, clusterForPolicies(t))
	coordinator := startCoordinators(t, a.ctx, a.node, 1)[0]
	a.allowWorkers()
	a.createAll(a.policy("l", "leases: [l]"))
	folder := t.TempDir()
	database := filepath.Join(folder, "database")
	start := func(name string) *framework.Candidate {
		w, err := a.node.StartExec(a.ctx, framework.ProgramOptions{Namespace: a.ns, Lease: "l", Name: name}, "sh", "-c", dependentProgram, folder)
		a.must(err)
		a.endWithTest(w)
		return w
	}
	// Each of ten scrapes stands for a minute.
	agree := func(state verdicts.State, code int, hasLeader string) {
		t.Helper()
		a.eventually("the policy to say "+hasLeader, func() bool {
			policy := a.storedPolicy("l")
			condition := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyHasLeader)
			return condition != nil && condition.Reason == hasLeader
		})
		a.prints(code, "Health: ", "status", "-n", a.ns)
		a.prints(0, `"state": "`+string(state)+`"`, "list", "-n", a.ns, "l", "-o=json")
		if _, said := a.node.Leasectl(a.ctx, "doctor", "--watch=0", "-o=json"); strings.Contains(said, `"lease-vacant"`) != (state == verdicts.Vacant) {
			t.Errorf("the lease is %s, and doctor says:\n%s", state, said)
		}
		var scraped strings.Builder
		for range 10 {
			led, isServed, err := coordinator.Metric(a.ctx, "coordinated_leader_election_lease_led", map[string]string{"namespace": a.ns})
			a.must(err)
			scraped.WriteString(map[bool]string{true: fmt.Sprint(led), false: "."}[isServed])
			a.observe(time.Second)
		}
		alerts := exec.CommandContext(a.ctx, "go", "test", "-C", "../../hack/alerts", "-run=TestAlertOnAnOutage/scraped", ".",
			"-scraped="+scraped.String(), fmt.Sprint("-scraped-fires=", state == verdicts.Vacant))
		if said, err := alerts.CombinedOutput(); err != nil {
			t.Errorf("the lease is %s: %v\n%s", state, err, said)
		}
	}

	a.must(os.WriteFile(database, nil, 0o600))
	first, second := start("first"), start("second")
	a.prints(0, "1 Led", "status", "-n", a.ns, "--wait=2m")
	agree(verdicts.Led, 0, v1alpha1.PolicyLeaderElected)

	a.must(os.Remove(database))
	a.eventually("both replicas to fail", func() bool { return !first.Running() && !second.Running() })
	agree(verdicts.Vacant, 4, v1alpha1.PolicyNoLeader)

	a.must(os.WriteFile(database, nil, 0o600))
	first, second = start("first"), start("second")
	a.prints(0, "1 Led", "status", "-n", a.ns, "--wait=2m")
	a.observe(5 * time.Second)
	var report struct{ Total reportedTotal }
	_, said := a.node.Leasectl(a.ctx, "report", "-n", a.ns, "l", "-o=json")
	a.must(json.Unmarshal([]byte(said), &report))
	a.near("the time without a leader", report.Total.LeaderlessSeconds, a.secondsWithoutBeats(filepath.Join(folder, "beats")), 0.15)

	a.must(errors.Join(first.Stop(a.ctx), second.Stop(a.ctx)))
	agree(verdicts.Idle, 0, v1alpha1.PolicyIdle)
}

// secondsWithoutBeats adds up the pauses of more than a second in a file of milliseconds.
func (a *arena) secondsWithoutBeats(file string) (seconds float64) {
	text, err := os.ReadFile(file)
	a.must(err)
	var last float64
	for line := range strings.FieldsSeq(string(text)) {
		at, err := strconv.ParseFloat(line, 64)
		if a.must(err); last > 0 && at-last > 1000 {
			seconds += (at - last) / 1000
		}
		last = at
	}
	return seconds
}
