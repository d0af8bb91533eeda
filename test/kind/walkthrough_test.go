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
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestKEPWalkthrough runs docs/kep-walkthrough.md in a fresh clone, in one shell. The cluster, with the page's settings, and the image are
// made as for the other tests, and not by kind's and Docker's own commands, which would download images.
func TestKEPWalkthrough(t *testing.T) {
	page, err := guide.Read("docs/kep-walkthrough.md")
	must(t, err)
	create, err := page.After("## Create a cluster")
	must(t, err)
	_, document, _ := strings.Cut(create.Text, "<<EOF\n")
	var config struct {
		Kind          string            `json:"kind"`
		APIVersion    string            `json:"apiVersion"`
		FeatureGates  map[string]bool   `json:"featureGates"`
		RuntimeConfig map[string]string `json:"runtimeConfig"`
	}
	must(t, yaml.UnmarshalStrict([]byte(strings.TrimSuffix(document, "EOF\n")), &config))
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "walkthrough", Nodes: 1, FeatureGates: config.FeatureGates, RuntimeConfig: config.RuntimeConfig})
	must(t, err)
	t.Cleanup(func() { (&deployment{Cluster: c}).end(t) })
	image, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, c.Load(t.Context(), image.Archive))
	clone, run := terminal(t, c)
	run(`git clone -q "file://$REPOSITORY" . && ln -s "$(hack/tool.sh helm)" "$GOBIN/helm"`)

	commands, shown := page.Transcript()
	commands, err = commands.With("tag=dev", "tag=v0.0.0-kind")
	must(t, err)
	run(fmt.Sprintf("kind() { :; }; make() { :; }; set -o pipefail\n(\n%s) 2>&1 | tee output.txt", commands.Text))
	printed, err := os.ReadFile(filepath.Join(clone, "output.txt"))
	must(t, err)
	must(t, guide.InOrder(shown, string(printed)))
}
