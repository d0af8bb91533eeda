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
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// specsRelease is the release of Kubernetes whose specs are run. hack/controlplane pins its modules.
const specsRelease = "1.38"

// Kubernetes' own end-to-end specs of coordinated leader election pass unchanged, with this coordinator in place of the in-tree one.
func TestKubernetesSpecs(t *testing.T) {
	if !slices.Contains(strings.Fields(*releases), specsRelease) {
		t.Skipf("make test-releases RELEASES=%s runs it", specsRelease)
	}
	specs := buildSpecs(t)
	a := newArenaOn(t, framework.New(t, framework.Options{Binaries: binariesOf(t, specsRelease), CoordinatedLeaderElection: true}))
	startCoordinators(t, a.ctx, a.node, 1, coordinatorArgs(framework.GateOn)...)
	a.record(metav1.NamespaceSystem)
	began := time.Now()
	kubeconfig, err := a.node.Kubeconfig(framework.AdminUser)
	a.must(err)
	// The cluster has no nodes, and no controller that would create service accounts.
	out, err := exec.CommandContext(a.ctx, specs, "--kubeconfig="+kubeconfig, "--provider=skeleton", "--e2e-verify-service-account=false",
		"--allowed-not-ready-nodes=-1", "--ginkgo.no-color", "--ginkgo.focus=CoordinatedLeaderElection").CombinedOutput()
	summary := regexp.MustCompile(`SUCCESS! -- [1-9]\d* Passed \| 0 Failed \| 0 Pending \| 0 Skipped`).Find(out)
	if t.Logf("%s", summary); err != nil || summary == nil {
		t.Errorf("%v\n%s", err, out)
	}
	a.must(a.rec.Timeline().LockStayedOurs(began))
}

// buildSpecs compiles the specs from Kubernetes' module, without the thousands of other specs of its suite, and returns the program.
func buildSpecs(t *testing.T) string {
	t.Helper()
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	const script = `
cp "$0/hack/controlplane/v$1.mod" go.mod
cp "$0/hack/controlplane/v$1.sum" go.sum
go mod download k8s.io/kubernetes
specs=$(go list -m -f '{{.Dir}}' k8s.io/kubernetes)/test/e2e/apimachinery
cp "$specs/framework.go" "$specs/coordinatedleaderelection.go" "$0/test/e2e/testdata/specs/specs_test.go" .
CGO_ENABLED=0 go test -mod=mod -trimpath -buildvcs=false -vet=off -c -o specs .`
	build := exec.CommandContext(t.Context(), "sh", "-ec", script, root, specsRelease)
	build.Dir, build.Env = folder, append(os.Environ(), "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the specs: %v\n%s", err, out)
	}
	return filepath.Join(folder, "specs")
}
