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

package cli

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/klog/v2"

	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

// A login that takes longer than --request-timeout succeeds, and runs once. So does one that fails.
func TestLoginCountsAgainstNoTimeout(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"gitVersion":%q}`, r.Header.Get("Authorization"))
	}))
	defer server.Close()
	const credential = `{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"jane"}}`
	for name, test := range map[string]struct {
		script, says string
		code         int
	}{
		"slow":    {"sleep 3; echo '" + credential + "'", "Server Version: Bearer jane", 0},
		"failing": {"exit 7", "logging in to " + server.URL, cmdbase.ExitFailed},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			file, runs := filepath.Join(folder, "kubeconfig"), filepath.Join(folder, "runs")
			kubeconfig := fmt.Sprintf(`{"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],
				"clusters":[{"name":"c","cluster":{"server":%q,"insecure-skip-tls-verify":true}}],
				"users":[{"name":"u","user":{"exec":{"apiVersion":"client.authentication.k8s.io/v1","interactiveMode":"Never","command":"sh","args":["-c",%q,%q]}}}]}`,
				server.URL, `echo run >>"$0"; `+test.script, runs)
			if err := os.WriteFile(file, []byte(kubeconfig), 0o600); err != nil {
				t.Fatal(err)
			}
			var said bytes.Buffer
			code := runPlugin(t.Context(), []string{"version", "--kubeconfig=" + file, "--request-timeout=2s"}, &said, &said)
			if ran, _ := os.ReadFile(runs); code != test.code || !strings.Contains(said.String(), test.says) || string(ran) != "run\n" {
				t.Errorf("exit code %d after %q:\n%s", code, ran, &said)
			}
		})
	}
}

// As in kubectl, -v 6 logs each request, and no level logs the token.
func TestVerbosityLogsRequests(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"gitVersion":"v1.37.0"}`)
	}))
	defer server.Close()
	defer klog.CaptureState().Restore()
	klog.LogToStderr(false)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for flags, logs := range map[string]bool{"-v 0": false, "-v 6": true, "-v6": true, "--v=9": true} {
		var log, said bytes.Buffer
		klog.SetOutput(&log)
		args := append(strings.Fields(flags), "version", "--kubeconfig="+kubeconfig, "--server="+server.URL, "--insecure-skip-tls-verify", "--token=hush")
		code := runPlugin(t.Context(), args, &said, &said)
		if code != 0 || strings.Contains(log.String(), server.URL+"/version") != logs || strings.Contains(log.String(), "hush") {
			t.Errorf("%s: exit code %d:\n%s\nThe log:\n%s", flags, code, &said, &log)
		}
	}
}

// Every command that reads a cluster has the flags that kubectl's users type everywhere.
func TestUsualFlags(t *testing.T) {
	for _, command := range NewPlugin(Streams{}, pluginName, cliruntime.New).Commands() {
		if command.GroupID == "" {
			continue
		}
		for _, name := range []string{"namespace", "context", "kubeconfig", "as", "as-group", "request-timeout", "v"} {
			if command.Flags().Lookup(name) == nil {
				t.Errorf("%s lacks --%s", command.Name(), name)
			}
		}
	}
}
