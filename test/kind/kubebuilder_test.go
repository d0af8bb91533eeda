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

package kind

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestKubebuilder adds the lines of docs/tasks/library.md to a new kubebuilder project, and deploys it by its own manifests.
func TestKubebuilder(t *testing.T) {
	const namespace, name = "demo-system", "demo-controller-manager"
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "kubebuilder", Nodes: 1})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	page, err := guide.Read("docs/tasks/library.md")
	must(t, err)
	project, run := terminal(t, c)
	run(`kubebuilder=$("$REPOSITORY/hack/tool.sh" kubebuilder)
		"$kubebuilder" init --domain example.com --repo example.com/demo --project-name demo
		"$kubebuilder" create api --group shop --version v1 --kind Order --resource --controller`)
	useLibrary(t, page, filepath.Join(project, "cmd/main.go"))
	run(`go mod edit -require github.com/lease-coordinator/coordinator@v0.0.0 -replace github.com/lease-coordinator/coordinator="$REPOSITORY"
		go mod tidy
		CGO_ENABLED=0 go build -trimpath -o manager-dev ./cmd
		printf 'FROM scratch\nCOPY --from=build /manager /manager\nUSER 65532:65532\nENTRYPOINT ["/manager"]\n' >Dockerfile`)
	operator, err := cluster.Pack(t.Context(), filepath.Join(project, "manager-dev"), filepath.Join(project, "Dockerfile"), "demo", "dev")
	must(t, err)
	coordinator, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, c.Load(t.Context(), operator.Archive, coordinator.Archive))
	rewrite(t, filepath.Join(project, "config/manager/manager.yaml"), "controller:latest", operator.Name, "replicas: 1", "replicas: 2")

	deploy := func() {
		run("make manifests && kubectl apply -k config/default")
		d.rolledOut(t, namespace, name)
	}
	// next waits until the controllers of another Pod than before have started.
	var leader string
	next := func(why string) {
		d.wait(t, "a leader: "+why, func(ctx context.Context) (bool, error) {
			lease, err := d.client.CoordinationV1().Leases(namespace).Get(ctx, "my-operator", metav1.GetOptions{})
			change, _ := protocol.LastChange(lease)
			for _, pod := range d.pods(t, namespace, "demo") {
				if err == nil && pod.Name != leader && strings.HasPrefix(protocol.HolderOf(lease), pod.Name) && change.Why == why &&
					strings.Contains(d.kubectl(t, "-n", namespace, "logs", pod.Name), "Starting workers") {
					leader = pod.Name
					t.Logf("%s leads: %+v", leader, change)
					return true, nil
				}
			}
			return false, nil
		})
	}
	deploy()
	next(protocol.ChangeSelfClaimed)
	d.kubectl(t, "-n", namespace, "delete", "pod", leader)
	next(protocol.ChangeSelfClaimed)

	grant, err := page.After("A coordinator sees only replicas that register")
	must(t, err)
	run(grant.Text)
	deploy()
	installWithPods(t, c, coordinator)
	// The replica that exits for the hand-off resigns, which leaves its LeaseCandidate without a renew time.
	candidates := func() int {
		return len(strings.Fields(d.kubectl(t, "get", "lcand", "-A", "-o=jsonpath={.items[*].spec.renewTime}")))
	}
	d.wait(t, "both to register", func(context.Context) (bool, error) { return candidates() == 2, nil })
	d.kubectl(t, "-n", namespace, "annotate", "lease", "my-operator", "lease-coordinator.dev/handoff-to=*")
	next(protocol.ChangeRequested)

	// On a laptop. Killed, it would leave its LeaseCandidate behind.
	run(`timeout -s KILL 10 ./manager-dev --health-probe-bind-address=0 2>&1 | grep 'Starting workers'`)
	if n := candidates(); n > 2 {
		t.Errorf("%d candidates after a run without leader election", n)
	}
}

// useLibrary puts the documented call into a scaffolded main.go, and gives the Lease a name that the test knows.
func useLibrary(t *testing.T, page guide.Page, file string) {
	call, err := page.Block("## From controller-runtime", "go")
	must(t, err)
	const library = "github.com/lease-coordinator/coordinator/pkg/candidate"
	rewrite(t, file,
		`"flag"`, `"flag"; "`+library+`"; "`+library+`/ctrlmanager"`,
		`LeaderElectionID: .*`, `LeaderElectionID: "my-operator",`,
		`mgr, err := ctrl.NewManager.*\n`, call)
}

// rewrite replaces each regular expression in pairs, which must match, by the text after it.
func rewrite(t *testing.T, file string, pairs ...string) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	for pair := range slices.Chunk(pairs, 2) {
		old := regexp.MustCompile(pair[0])
		if !old.Match(text) {
			t.Fatalf("%s has no %s", file, old)
		}
		text = old.ReplaceAll(text, []byte(pair[1]))
	}
	must(t, os.WriteFile(file, text, 0o644))
}
