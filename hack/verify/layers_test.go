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

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// A glob that matches nothing would let everything pass, so layers.yaml is tried on a module that breaks it.
func TestLayers(t *testing.T) {
	const own = `import _ "` + modulePath
	bad := map[string]string{
		"internal/election/up.go":           own + `/internal/kube"`,
		"internal/election/ledger/clock.go": "import clock \"time\"\nvar _ = clock.Now",
		"internal/strategy/cel/random.go":   `import _ "math/rand/v2"`,
		"internal/protocol/pod.go":          `import _ "k8s.io/api/core/v1"`,
		"internal/strategy/node.go":         `import _ "k8s.io/api/core/v1"`,
		"internal/newcomer/x.go":            own + `/internal/kube"`,
		"pkg/candidate/x.go":                own + `/internal/election"`,
		"hack/render/x.go":                  own + `/internal/kube"`,
		"test/x_test.go":                    "import \"time\"\nvar _ = time.Sleep",
	}
	good := map[string]string{
		"internal/kube/x.go":               "import \"time\"\nvar _, _ = time.Now, time.Sleep",
		"internal/election/ledger/down.go": own + `/internal/kube"`,
	}
	files := fstest.MapFS{
		"go.mod":           {Data: []byte("module " + modulePath + "\ngo 1.27\nrequire k8s.io/api v0.0.0\nreplace k8s.io/api => ./api")},
		"api/go.mod":       {Data: []byte("module k8s.io/api\ngo 1.27")},
		"api/core/v1/x.go": {Data: []byte("package v1\n")},
	}
	for _, sources := range []map[string]string{bad, good} {
		for name, source := range sources {
			files[name] = &fstest.MapFile{Data: []byte("package x\n" + source + "\n")}
		}
	}
	root := t.TempDir()
	here, err := filepath.Abs(".")
	if err = errors.Join(err, os.CopyFS(root, files)); err != nil {
		t.Fatal(err)
	}
	lint := exec.CommandContext(t.Context(), "sh", "-ec", `git init -q; "$("$0/../tool.sh" golangci-lint)" run --allow-parallel-runners -c "$0/layers.yaml"`, here)
	lint.Dir, lint.Env = root, append(os.Environ(), "GOLANGCI_LINT_CACHE="+t.TempDir())
	said, _ := lint.CombinedOutput()
	for name := range files {
		if found := strings.Contains(string(said), name+":"); found != (bad[name] != "") {
			t.Errorf("%s is reported: %t\n%s", name, found, said)
		}
	}
}
