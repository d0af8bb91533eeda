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
	"context"
	"debug/elf"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/rehearsal"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// A tag is published, and installed as docs/reference/installation.md says. There is no kubelet here: test/kind's TestPublished has one.
//
// It links several programs, so it does not run in parallel with the tests that watch the clock.
func TestPublish(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it runs the programs in the images, which are for Linux")
	}
	prerequisite.Program(t, "curl")
	const version = "v0.2.0"
	r := newRehearsal(t)
	// git describe would name the first.
	r.Tag("v0.1.0-rc.1", version)
	if said, err := r.Publish(version); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}

	t.Run("the images have the programs of the tag", func(t *testing.T) {
		for _, program := range []string{"coordinator", "candidate"} {
			said, err := exec.CommandContext(t.Context(), pull(t, r, program, version, runtime.GOARCH), "--version").CombinedOutput()
			if err != nil || !strings.Contains(string(said), version) {
				t.Errorf("%s --version: %v: %s", program, err, said)
			}
		}
	})
	t.Run("the release is public", func(t *testing.T) { wasReleased(t, r.In(t), version, "--draft=false --prerelease=false") })
	t.Run("it installs", func(t *testing.T) { publishedInstalls(t, r.In(t), version) })
	t.Run("only a clean tag is published", func(t *testing.T) { publishingRefuses(t, r.In(t), version) })

	// Compiling the real programs for another architecture would take minutes.
	r.Run(`rm cmd/*/*.go; for folder in cmd/*/; do printf 'package main\nfunc main() {}\n' >"$folder/main.go"; done`)
	t.Run("both images are for both architectures", func(t *testing.T) {
		const next = "v0.3.0-rc.1"
		r := r.In(t)
		r.Tag(next)
		if said, err := r.Publish(next, "ARCHES="); err != nil {
			t.Fatalf("%v\n%s", err, said)
		}
		wasReleased(t, r, next, "--prerelease=true")
		for arch, machine := range map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64} {
			for _, program := range []string{"coordinator", "candidate"} {
				binary, err := elf.Open(pull(t, r, program, next, arch))
				if err != nil {
					t.Fatal(err)
				}
				if binary.Machine != machine {
					t.Errorf("the %s for %s is for %s", program, arch, binary.Machine)
				}
				_ = binary.Close()
			}
		}
	})
	t.Run("a published version is not replaced", func(t *testing.T) {
		r := r.In(t)
		digest := func() string { return r.Run(`"$1" digest "$2"`, r.Crane, r.Image("coordinator", version)) }
		before := digest()
		r.Tag(version)
		said, err := r.Publish(version)
		if err == nil || !strings.Contains(said, "already published with different contents") || digest() != before {
			t.Errorf("%v\n%s", err, said)
		}
	})
}

// newRehearsal returns a rehearsal whose registry is running.
func newRehearsal(t *testing.T) *rehearsal.Rehearsal {
	port, err := framework.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	r := rehearsal.New(t, func(ctx context.Context) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp", address) })
	registry := exec.CommandContext(t.Context(), r.Crane, "registry", "serve", "--address="+address)
	if err := registry.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = registry.Wait() })
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := framework.WaitFor(ctx, "the registry answers", func(ctx context.Context) (bool, error) {
		return exec.CommandContext(ctx, r.Crane, "catalog", address).Run() == nil, nil
	}); err != nil {
		t.Fatal(err)
	}
	return r
}

// pull pulls the image of a program without credentials, and returns the path of the program in it.
func pull(t *testing.T, r *rehearsal.Rehearsal, program, version, arch string) string {
	t.Helper()
	folder := t.TempDir()
	r.In(t).Run(`"$1" export --platform="linux/$2" "$3" - | tar -x -C "$4"`, r.Crane, arch, r.Image(program, version), folder)
	return filepath.Join(folder, program)
}

func wasReleased(t *testing.T, r *rehearsal.Rehearsal, version, flags string) {
	t.Helper()
	arguments, err := os.ReadFile(r.Files(version) + ".arguments")
	if err != nil || !strings.HasPrefix(string(arguments), "release create "+version+" ") || !strings.Contains(string(arguments), flags) {
		t.Errorf("gh %s: %v, want %s", arguments, err, flags)
	}
	notes, err := os.ReadFile(filepath.Join(r.Files(version), "notes.md"))
	if err != nil || !strings.HasPrefix(string(notes), "# Changelog") || strings.Contains(string(notes), "not yet published") {
		t.Errorf("the notes: %v, want the changelog of a published version:\n%s", err, notes)
	}
	r.Run(`cd "$1" && sha256sum --check --strict sha256sums`, r.Files(version))
}

func publishedInstalls(t *testing.T, r *rehearsal.Rehearsal, version string) {
	cluster := framework.New(t, framework.Options{NoAudit: true})
	user := newReader(t, cluster.Nodes[0], "docs/reference/installation.md")
	user.env = append(user.env, "HELM_CACHE_HOME="+user.folder, "HELM_CONFIG_HOME="+user.folder, "DOCKER_CONFIG="+user.folder)
	// No Pod gets ready here.
	helm := []string{"helm ", r.Helm + " ", "oci://ghcr.io", "--plain-http oci://" + r.Registry, " --wait", ""}
	download := []string{"https://github.com/lease-coordinator/coordinator/releases/latest/download", r.Downloads + "/" + version}
	runsTheImage := func() {
		t.Helper()
		const image = "kubectl -n lease-coordinator-system get deployment lease-coordinator -o jsonpath='{.spec.template.spec.containers[0].image}'"
		if got, want := user.runs(image), r.Image("coordinator", version); got != want {
			t.Errorf("the Deployment runs %s, want %s", got, want)
		}
	}

	said := user.types("## With Helm", helm...)
	runsTheImage()
	shown, err := user.page.Block("Helm prints what to do next", "")
	if err != nil {
		t.Fatal(err)
	}
	user.sees(strings.Replace(shown, "v0.1.0", version, 1), said)
	user.types("to a later release", helm...)
	user.sees("--watch-pods", user.runs("kubectl -n lease-coordinator-system get deployment lease-coordinator -o jsonpath={..args}"))
	user.runs(r.Helm + " uninstall lease-coordinator " + helmNamespace)

	user.types("## Without Helm", download...)
	runsTheImage()
	user.types("## The kubectl plugin", append(download, "amd64", runtime.GOARCH, "sudo ", "", "/usr/local/bin", ".")...)
	user.sees(version, user.runs("PATH=$PWD:$PATH kubectl lease-coordinator --version"))
}

func publishingRefuses(t *testing.T, r *rehearsal.Rehearsal, version string) {
	refused := func(want, version string, variables ...string) {
		t.Helper()
		// Without Go, it could build and push nothing even if it did not refuse.
		if said, err := r.Publish(version, append(variables, "GO=false")...); err == nil || !strings.Contains(said, want) {
			t.Errorf("%s %s: %v, want %q:\n%s", version, variables, err, want, said)
		}
	}
	refused("want a tag like v1.2.3", "v1")
	refused("want a tag like v1.2.3", version+"+build")
	refused("is not a tag of the commit", "v9.9.9")
	refused("want registry/name:tag", version, "IMG=lease-coordinator:"+version)
	r.Run("echo >>README.md")
	refused("the working tree has changes", version)
	r.Tag()
	refused("is not a tag of the commit", version)
}
