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
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestGettingStarted runs that page in a fresh clone. The cluster and the image are made as for the other tests, and not by kind's and
// Docker's own commands, which would download images.
func TestGettingStarted(t *testing.T) {
	page, err := guide.Read("docs/getting-started.md")
	must(t, err)
	create, err := page.After("## Create a cluster")
	must(t, err)
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "started", Nodes: strings.Count(create.Text, "- role: control-plane")})
	must(t, err)
	t.Cleanup(func() { (&deployment{Cluster: c}).end(t) })
	image, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, c.Load(t.Context(), image.Archive))
	clone, run := terminal(t, c)
	run(`git clone -q "file://$REPOSITORY" . && ln -s "$(hack/tool.sh helm)" "$GOBIN/helm"`)

	// session runs a command, and compares the first line of its output with the page, which has other names and times below it.
	session := func(heading string) string {
		command, shown, err := page.SessionAfter(heading)
		must(t, err)
		run("set -o pipefail; " + strings.TrimSpace(command.Text) + " | tee output.txt")
		output, err := os.ReadFile(filepath.Join(clone, "output.txt"))
		must(t, err)
		head := func(text string) []string { return strings.Fields(strings.SplitN(text, "\n", 2)[0]) }
		if !slices.Equal(head(string(output)), head(shown)) {
			t.Errorf("%s: the page shows\n%s", heading, shown)
		}
		return strings.Join(strings.Fields(string(output)), " ")
	}
	install, err := page.After("## Install")
	must(t, err)
	run(strings.NewReplacer("make docker", "# make docker", "kind load", "# kind load", "tag=dev", "tag=v0.0.0-kind").Replace(install.Text))
	// The first line of status has the name of a Pod.
	status, _, err := page.SessionAfter("## Wait until it works")
	must(t, err)
	run(status.Text)
	run("helm test lease-coordinator --namespace lease-coordinator-system")
	if said := session("which shows its leader"); strings.Count(said, "True Coordinated 1/1") != 2 {
		t.Error("both policies should be ready")
	}

	scheduler := func() *coordinationv1.Lease {
		l, err := c.Clientset().CoordinationV1().Leases(metav1.NamespaceSystem).Get(t.Context(), "kube-scheduler", metav1.GetOptions{})
		must(t, err)
		return l
	}
	before := scheduler()
	kill, err := page.After("## Kill a leader")
	must(t, err)
	if c.DockerHost != "" {
		kill.Text = "export DOCKER_HOST='" + c.DockerHost + "'\n" + kill.Text
	}
	run(kill.Text)
	after := scheduler()
	gap, duration := after.Spec.AcquireTime.Sub(before.Spec.RenewTime.Time), time.Duration(*before.Spec.LeaseDurationSeconds)*time.Second
	if *after.Spec.HolderIdentity == *before.Spec.HolderIdentity || gap >= duration {
		t.Errorf("%q leads since %s after the killed leader's renewal; want another, before the Lease expires", *after.Spec.HolderIdentity, gap)
	}
	session("at its next poll")
	if said := session("`report` compares"); !strings.Contains(said, "1 change of leader (1 Exited)") {
		t.Error("the report should have the crash")
	}
	second, err := page.After("## Install another controller")
	must(t, err)
	run(second.Text)
	session("without a further step")
}

// TestInstalling installs in each way that needs no clone, as docs/reference/installation.md has it.
func TestInstalling(t *testing.T) {
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "installing", Nodes: 1})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	page, err := guide.Read("docs/reference/installation.md")
	must(t, err)
	local := strings.NewReplacer("amd64", runtime.GOARCH, "ghcr.io/lease-coordinator/coordinator/", "", "newTag: v0.1.0", "newTag: v0.0.1",
		"github.com/lease-coordinator/coordinator/", "file://$REPOSITORY//", "?ref=v0.1.0", "?ref=$(git -C \"$REPOSITORY\" rev-parse HEAD)",
		// There is no Prometheus operator.
		"config/prometheus", "config/pods")
	block := func(after, language string) string {
		text, err := page.Block(after, language)
		must(t, err)
		return local.Replace(text)
	}

	folder, run := terminal(t, c)
	run(local.Replace(`ln -s "$("$REPOSITORY/hack/tool.sh" helm)" "$GOBIN/helm"
		VERSION=v0.0.1 ARCHES=amd64 PLUGINS=linux/amd64 "$REPOSITORY/hack/release.sh" .`))
	must(t, c.Load(t.Context(), filepath.Join(folder, "lease-coordinator-image.tar")))
	for _, way := range []struct{ install, remove string }{
		{block("### From the files of a release", "sh"), "kubectl delete -f install.yaml"},
		{"cat >kustomization.yaml <<EOF\n" + block("### With your own kustomization", "yaml") + "EOF\nkubectl apply -k .", "kubectl delete -k ."},
		{block("you can take its chart", "sh"), "helm uninstall lease-coordinator --namespace lease-coordinator-system"},
	} {
		run(way.install)
		d.rolledOut(t, coordinatorSpace, coordinatorName)
		run("for _ in $(seq 30); do ./leasectl doctor && exit; sleep 2; done; exit 1")
		run(way.remove)
	}
}

// terminal returns an empty folder outside $REPOSITORY, and a function that runs a script there as a user of the cluster.
func terminal(t *testing.T, c *cluster.Cluster) (folder string, run func(script string)) {
	root, err := framework.RepositoryRoot()
	must(t, err)
	folder, bin := t.TempDir(), t.TempDir()
	_, err = c.Docker(t.Context(), nil, "cp", "--follow-link", c.Nodes[0]+":/usr/bin/kubectl", bin)
	must(t, err)
	return folder, func(script string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", "-ec", script)
		cmd.Dir, cmd.Env = folder, append(os.Environ(), "REPOSITORY="+root, "KUBECONFIG="+c.Kubeconfig, "GOBIN="+bin, "PATH="+bin+":"+os.Getenv("PATH"))
		began := time.Now()
		said, err := cmd.CombinedOutput()
		t.Logf("%s\n%stook %s", script, said, since(began))
		must(t, err)
	}
}
