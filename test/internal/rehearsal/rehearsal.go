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

// Package rehearsal runs make publish for tests, against stand-ins: a registry on loopback, and a gh that copies the release's
// files to a folder. Nothing is sent to GitHub or to a public registry.
package rehearsal

import (
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const user, password = "publisher", "rehearsal"

// Rehearsal is a clone of the working tree, and the services that it publishes to.
type Rehearsal struct {
	// Registry is the address, on loopback, that takes the place of ghcr.io. Anybody may pull; pushing needs credentials.
	Registry string
	// Downloads is the URL, on loopback, below which each GitHub release has a folder.
	Downloads string
	// Crane and Helm are the paths of these programs. `crane registry serve` is a registry.
	Crane, Helm string

	t                     testing.TB
	clone, github, docker string
}

// New prepares a rehearsal. dial connects to a registry without authentication, which the caller starts before it publishes.
func New(t testing.TB, dial func(ctx context.Context) (net.Conn, error)) *Rehearsal {
	t.Helper()
	root, err := framework.RepositoryRoot()
	if err != nil {
		t.Fatal(err)
	}
	r := &Rehearsal{t: t, Registry: guard(t, dial), clone: t.TempDir(), github: t.TempDir(), docker: t.TempDir()}
	downloads := httptest.NewServer(http.FileServer(http.Dir(r.github)))
	t.Cleanup(downloads.Close)
	r.Downloads = downloads.URL
	// With uncommitted changes, which git clone would leave out.
	r.Run(`git -C "$1" ls-files -z --cached --others --exclude-standard | tar -c -C "$1" --null --ignore-failed-read -T - | tar -x
		git init --quiet`, root)
	r.Crane, r.Helm = r.Run("go tool -C hack/release -n crane"), r.Run("hack/tool.sh helm")

	const gh = `#!/bin/sh -e
folder=$(dirname "$0")/$3
mkdir "$folder"
echo "$@" >"$folder.arguments"
for argument; do case $argument in /*) cp "$argument" "$folder" ;; esac; done
`
	login := fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, r.Registry, base64.StdEncoding.EncodeToString([]byte(user+":"+password)))
	for file, text := range map[string]string{filepath.Join(r.github, "gh"): gh, filepath.Join(r.docker, "config.json"): login} {
		if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// In returns the same rehearsal for a subtest.
func (r *Rehearsal) In(t testing.TB) *Rehearsal {
	in := *r
	in.t = t
	return &in
}

// guard serves the registry behind dial, demands credentials for writing to it, and returns its address.
func guard(t testing.TB, dial func(ctx context.Context) (net.Conn, error)) string {
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) }}
	registry := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "127.0.0.1"})
	registry.Transport = transport
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		name, secret, _ := request.BasicAuth()
		reads := request.Method == http.MethodGet || request.Method == http.MethodHead
		if !reads && (name != user || secret != password) {
			w.Header().Set("WWW-Authenticate", `Basic realm="rehearsal"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		registry.ServeHTTP(w, request)
	}))
	t.Cleanup(func() {
		server.Close()
		transport.CloseIdleConnections()
	})
	return server.Listener.Addr().String()
}

// Run runs a script in the clone, with these arguments and without credentials, and returns its standard output.
func (r *Rehearsal) Run(script string, args ...string) string {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), "bash", append([]string{"-euo", "pipefail", "-c", script, "rehearsal"}, args...)...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = r.clone, &stderr
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GIT_CONFIG_GLOBAL="+os.DevNull, "DOCKER_CONFIG="+r.t.TempDir())
	out, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("%s: %v\n%s%s", script, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// Tag commits the clone's changes, and gives that commit these tags.
func (r *Rehearsal) Tag(tags ...string) {
	r.t.Helper()
	r.Run(`git add --all
		git -c user.name=rehearsal -c user.email=rehearsal@example.com commit --quiet --allow-empty --message=Release
		for tag; do git tag --force "$tag"; done`, tags...)
}

// Publish runs make publish as the release workflow does, and returns what it printed. It builds only for this machine's
// architecture, unless variables, given as NAME=value, say otherwise.
func (r *Rehearsal) Publish(version string, variables ...string) (string, error) {
	cmd := exec.CommandContext(r.t.Context(), "make", append([]string{
		"publish", "VERSION=" + version, "DRAFT=false", "REGISTRY=" + r.Registry, "IMG=",
		"ARCHES=" + runtime.GOARCH, "PLUGINS=linux/" + runtime.GOARCH, "RELEASE_TOOLCHAIN=local",
	}, variables...)...)
	cmd.Dir = r.clone
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "PATH="+r.github+string(filepath.ListSeparator)+os.Getenv("PATH"),
		"DOCKER_CONFIG="+r.docker, "HELM_CONFIG_HOME="+r.docker, "HELM_CACHE_HOME="+r.docker,
		// GitHub allows capitals, and registries do not.
		"GITHUB_REPOSITORY=Lease-Coordinator/coordinator")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// Image returns the name under which a release has the image of "coordinator" or "candidate".
func (r *Rehearsal) Image(program, version string) string {
	return r.Registry + "/lease-coordinator/coordinator/lease-" + program + ":" + version
}

// Files returns the folder with the files of a GitHub release. The same path with ".arguments" has what gh was called with.
func (r *Rehearsal) Files(version string) string { return filepath.Join(r.github, version) }
