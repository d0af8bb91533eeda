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
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const (
	kubernetesModule = "k8s.io/kubernetes"
	etcdModule       = "go.etcd.io/etcd/server/v3"
)

// component is one binary.
type component struct {
	name  string
	pkg   string   // its main package
	inKit bool     // every kit of binaries for tests has one
	asked []string // the arguments that make it say its version, if not --version
}

// set is what is built into one folder. Whoever needs only one set does not wait for another.
type set struct {
	name       string // in that of the folder; the control plane has none and shows the version of its etcd
	components []component
}

// controlPlane in the order it is built. etcd comes first because it is small: whoever watches sees
// the first result within a minute. kube-apiserver compiles most of what the other two link.
var controlPlane = set{
	components: []component{
		{name: "etcd", pkg: etcdModule, inKit: true},
		{name: "kube-apiserver", pkg: kubernetesModule + "/cmd/kube-apiserver", inKit: true},
		{name: "kube-controller-manager", pkg: kubernetesModule + "/cmd/kube-controller-manager"},
		{name: "kube-scheduler", pkg: kubernetesModule + "/cmd/kube-scheduler"},
	},
}

// nodePrograms are what a node needs besides, to be made and upgraded by kubeadm. Kubernetes' own release
// has them static as well, but for kubelet, which it can build either way.
var nodePrograms = set{
	name: "node",
	components: []component{
		{name: "kubeadm", pkg: kubernetesModule + "/cmd/kubeadm", asked: []string{"version"}},
		{name: "kubectl", pkg: kubernetesModule + "/cmd/kubectl", asked: []string{"version", "--client"}},
		{name: "kubelet", pkg: kubernetesModule + "/cmd/kubelet"},
		{name: "kube-proxy", pkg: kubernetesModule + "/cmd/kube-proxy"},
	},
}

// recipe is all that decides what the binaries of a set contain.
type recipe struct {
	release
	set set

	goCommand string
	goVersion string
	platform  string // linux-amd64
	moduleDir string
	goCache   string

	hash string // of everything above that changes the binaries, and of the module file and its sums
}

// readRecipe reads the module file of a release and asks the go command what it would build with.
func readRecipe(ctx context.Context, goCommand, version string, s set) (recipe, error) {
	var env struct{ GOMOD, GOVERSION, GOOS, GOARCH, GOCACHE string }
	out, err := output(ctx, goCommand, "env", "-json", "GOMOD", "GOVERSION", "GOOS", "GOARCH", "GOCACHE")
	if err != nil {
		return recipe{}, err
	}
	if err := json.Unmarshal(out, &env); err != nil {
		return recipe{}, fmt.Errorf("reading the go command's environment: %w", err)
	}
	dir := filepath.Dir(env.GOMOD)
	chosen, err := findRelease(ctx, goCommand, dir, version)
	if err != nil {
		return recipe{}, err
	}
	r := recipe{
		set:       s,
		goCommand: goCommand,
		goVersion: env.GOVERSION,
		platform:  env.GOOS + "-" + env.GOARCH,
		moduleDir: dir,
		goCache:   env.GOCACHE,
	}
	return r.of(chosen)
}

// of returns the same recipe for another release.
func (r recipe) of(chosen release) (recipe, error) {
	r.release = chosen
	gosum, err := os.ReadFile(filepath.Join(r.moduleDir, strings.TrimSuffix(chosen.file, ".mod")+".sum"))
	if err != nil {
		return recipe{}, err
	}
	if err := r.seal(gosum); err != nil {
		return recipe{}, fmt.Errorf("%s: %w", filepath.Join(r.moduleDir, chosen.file), err)
	}
	return r, nil
}

// seal computes the hash. Two recipes of the same hash build the same binaries.
func (r *recipe) seal(gosum []byte) error {
	h := sha256.New()
	for _, c := range r.set.components {
		args, err := r.buildArgs(c, "OUT")
		if err != nil {
			return err
		}
		fmt.Fprintf(h, "%s %q %q\n", c.name, args, r.buildEnv())
	}
	fmt.Fprintf(h, "%s %s\n", r.goVersion, r.platform)
	fmt.Fprintf(h, "go.mod %d\n%s\ngo.sum %d\n%s", len(r.gomod), r.gomod, len(gosum), gosum)
	r.hash = hex.EncodeToString(h.Sum(nil))[:10]
	return nil
}

// name is the folder's: people should see what is in it, the hash keeps apart what only machines see.
func (r *recipe) name() string {
	contents := r.set.name
	if contents == "" {
		contents = "etcd-" + r.etcd
	}
	return fmt.Sprintf("kubernetes-%s_%s_%s_%s", r.kubernetes, contents, r.platform, r.hash)
}

// buildArgs is the go command line for one component. Without the version stamps the components call
// themselves v0.0.0, and then refuse every emulated version.
func (r *recipe) buildArgs(c component, out string) ([]string, error) {
	parts := strings.SplitN(strings.TrimPrefix(r.kubernetes, "v"), ".", 3)
	if len(parts) != 3 {
		return nil, fmt.Errorf("%s version %q is not vMAJOR.MINOR.PATCH", kubernetesModule, r.kubernetes)
	}
	const stamp = " -X k8s.io/component-base/version."
	ldflags := "-s -w" +
		stamp + "gitVersion=" + r.kubernetes +
		stamp + "gitMajor=" + parts[0] +
		stamp + "gitMinor=" + parts[1]
	args := []string{"build", "-v", "-trimpath", "-buildvcs=false", "-ldflags", ldflags, "-o", out, c.pkg}
	if r.file != defaultFile {
		args = slices.Insert(args, 1, "-modfile="+r.file)
	}
	return args, nil
}

// buildEnv is set on top of the caller's environment, which is kept.
func (r *recipe) buildEnv() []string {
	return []string{"CGO_ENABLED=0", "GOWORK=off"}
}

// versionOf is that of the release which a component belongs to.
func (r *recipe) versionOf(c component) string {
	if c.pkg == etcdModule {
		return r.etcd
	}
	return r.kubernetes
}

// output runs the go command and returns what it prints. Its own words explain a failure best.
func output(ctx context.Context, goCommand string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, goCommand, args...)
	out, err := cmd.Output()
	if err != nil {
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("%w: %s", err, bytes.TrimSpace(exit.Stderr))
		}
		return nil, fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return out, nil
}
