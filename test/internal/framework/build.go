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

package framework

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// builds remembers the programs of this repository that were built already. Whoever needs one waits for nobody who builds
// another: that takes many times what tests wait for a program to start.
var builds struct {
	mu       sync.Mutex
	programs map[string]*program
}

// program is built by whoever needs it first.
type program struct {
	mu   sync.Mutex
	path string
}

// BuildCoordinator builds cmd/coordinator with the race detector if the caller has it, once per
// test run, and returns its path.
func BuildCoordinator(ctx context.Context) (string, error) {
	return build(ctx, "cmd/coordinator", true)
}

// BuildCoordinatorAs is BuildCoordinator with another version stamped on it.
func BuildCoordinatorAs(ctx context.Context, version string) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	return buildOnce("coordinator-race-"+version, func(out string) *exec.Cmd {
		return goBuild(ctx, root, raceDetector(), "-ldflags=-X "+modulePath+"/internal/version.version="+version, "-o", out, "./cmd/coordinator")
	})
}

// ShippedVersion is the version that BuildShippedCoordinator stamps by default.
const ShippedVersion = "v0.0.0-e2e"

// BuildShippedCoordinator is BuildCoordinator as it is shipped, static and
// without the race detector, and says that it is that version. It is for
// measuring memory and CPU use, which the race detector multiplies, and for
// tests of what is shipped.
func BuildShippedCoordinator(ctx context.Context, version string) (string, error) {
	return buildShipped(ctx, "coordinator", version)
}

// BuildShippedLeasectl is BuildLeasectl as it is shipped, for Linux, to run on the nodes of kind clusters.
func BuildShippedLeasectl(ctx context.Context) (string, error) {
	return buildShipped(ctx, "leasectl", ShippedVersion, "GOOS=linux")
}

func buildShipped(ctx context.Context, program, version string, env ...string) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	return buildOnce(program+"-"+version, func(out string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, filepath.Join(root, "hack", "build.sh"), out, program)
		cmd.Dir = root
		cmd.Env = slices.Concat(os.Environ(), env, []string{"VERSION=" + version})
		return cmd
	})
}

// BuildReleased builds a main package, such as "cmd/coordinator", as it was in the last release, and returns its path.
func BuildReleased(ctx context.Context, pkg string) (string, error) {
	return BuildReleasedAt(ctx, "", pkg)
}

// ReleasedTree returns the folder with the sources of the last release.
func ReleasedTree(ctx context.Context) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "hack/released.sh")
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("unpacking the last release: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// BuildReleasedAt is BuildReleased for the release with that commit; "" is the last one.
func BuildReleasedAt(ctx context.Context, commit, pkg string) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	return buildOnce(filepath.Base(pkg)+"-released"+commit, func(out string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "sh", "-ec", `sources=$(hack/released.sh "$2"); go build -C "$sources" -o "$0" "./$1"`, out, pkg, commit)
		cmd.Dir = root
		return cmd
	})
}

// BuildInTree builds the coordinator inside kube-apiserver as a program of its own, once per test run, and returns its path. It takes the
// flags that StartCoordinator gives it.
func BuildInTree(ctx context.Context) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	return buildOnce("intree", func(out string) *exec.Cmd {
		return goBuild(ctx, filepath.Join(root, "hack", "controlplane"), false, "-o", out, "./intree")
	})
}

// BuildKubectl returns the path of the kubectl that came with the control plane's programs. Without one, it builds kubectl, once per test run.
func BuildKubectl(ctx context.Context) (string, error) {
	if folder := os.Getenv(ServersEnv); folder != "" {
		if prebuilt, err := exec.LookPath(filepath.Join(folder, "kubectl")); err == nil {
			return prebuilt, nil
		}
	}
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	return buildOnce("kubectl", func(out string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-o", out, "k8s.io/kubernetes/cmd/kubectl")
		cmd.Dir = filepath.Join(root, "hack", "controlplane")
		// As the control plane is built, so that most of it is in Go's cache.
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		return cmd
	})
}

// BuildDemo builds test/demo, once per test run, and returns its path.
func BuildDemo(ctx context.Context) (string, error) {
	return build(ctx, "test/demo", false)
}

// BuildCandidate builds test/programs/candidate, once per test run, and returns its path.
func BuildCandidate(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/candidate", false)
}

// BuildLeasectl builds cmd/leasectl, once per test run, and returns its path.
func BuildLeasectl(ctx context.Context) (string, error) {
	return build(ctx, "cmd/leasectl", false)
}

// BuildWorker builds test/programs/worker with the race detector if the caller has it, once per test run, and returns its path.
func BuildWorker(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/worker", true)
}

// BuildWorkerWithoutRace is BuildWorker as a program is shipped, for measuring how long things take.
func BuildWorkerWithoutRace(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/worker", false)
}

// BuildDocumented builds test/programs/documented, once per test run, and returns its path.
func BuildDocumented(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/documented", false)
}

// BuildFootprint builds test/programs/footprint, once per test run, and returns its path.
func BuildFootprint(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/footprint", false)
}

// BuildServer builds test/programs/server, once per test run, and returns its path.
func BuildServer(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/server", false)
}

// BuildElectingServer builds test/programs/electingserver, once per test run, and returns its path.
func BuildElectingServer(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/electingserver", false)
}

// raceDetector reports whether this process has the race detector. Programs get it only then, so that they share their compiled
// dependencies with it.
func raceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func build(ctx context.Context, pkg string, race bool) (string, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return "", err
	}
	// The whole path, since two programs are called candidate.
	name := filepath.FromSlash(pkg)
	race = race && raceDetector()
	if race {
		name += "-race"
	}
	return buildOnce(name, func(out string) *exec.Cmd {
		return goBuild(ctx, root, race, "-o", out, "./"+pkg)
	})
}

func goBuild(ctx context.Context, dir string, race bool, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", append([]string{"build", "-race=" + strconv.FormatBool(race)}, args...)...)
	cmd.Dir = dir
	if race {
		// make turns cgo off for everything else.
		cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
	}
	return cmd
}

// buildOnce runs the command that builds the file of that name, unless that was done already, and returns its path.
func buildOnce(name string, command func(out string) *exec.Cmd) (string, error) {
	sb, err := theSandbox()
	if err != nil {
		return "", err
	}
	builds.mu.Lock()
	if builds.programs == nil {
		builds.programs = map[string]*program{}
	}
	p := builds.programs[name]
	if p == nil {
		p = &program{}
		builds.programs[name] = p
	}
	builds.mu.Unlock()

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.path != "" {
		return p.path, nil
	}
	out := filepath.Join(sb.dir, "bin", name)
	if msg, err := command(out).CombinedOutput(); err != nil {
		return "", fmt.Errorf("building %s: %w\n%s", name, err, msg)
	}
	p.path = out
	return out, nil
}
