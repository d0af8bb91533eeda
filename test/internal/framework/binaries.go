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
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
)

const modulePath = "github.com/lease-coordinator/coordinator"

// Binaries are the paths of the control plane's programs.
type Binaries struct {
	Etcd              string `json:"etcd"`
	APIServer         string `json:"kube-apiserver"`
	ControllerManager string `json:"kube-controller-manager"`
	Scheduler         string `json:"kube-scheduler"`
	KubernetesVersion string `json:"kubernetesVersion"`
}

// Version is that of the Kubernetes programs, as "major.minor".
func (b *Binaries) Version() string {
	version := strings.TrimPrefix(b.KubernetesVersion, "v")
	return version[:max(0, strings.LastIndex(version, "."))]
}

// Minor is the minor version of the Kubernetes programs: 37 for v1.37.2.
func (b *Binaries) Minor() int {
	minor, _ := strconv.Atoi(strings.TrimPrefix(b.Version(), "1."))
	return minor
}

// Previous is the release before, as "major.minor".
func (b *Binaries) Previous() string { return "1." + strconv.Itoa(b.Minor()-1) }

// candidateAPI is the version of coordination.k8s.io in which the release has LeaseCandidates; "" if it has none.
func (b *Binaries) candidateAPI() string {
	switch minor := b.Minor(); {
	case minor < 31:
		return ""
	case minor == 31:
		return "v1alpha1"
	case minor == 32:
		return "v1alpha2"
	}
	return "v1beta1"
}

// component returns the path of kube-controller-manager or kube-scheduler.
func (b *Binaries) component(kind ProcessKind) string {
	if kind == SchedulerKind {
		return b.Scheduler
	}
	return b.ControllerManager
}

// ServersEnv names the environment variable with the folder of the control plane's programs. Default: what make controlplane builds.
const ServersEnv = "LEASE_COORDINATOR_SERVERS"

var binaries struct {
	mu    sync.Mutex
	found *Binaries
}

// FindBinaries returns the control plane's programs, of which etcd and kube-apiserver are there. The others may not be built yet,
// since many clusters do without.
func FindBinaries(ctx context.Context) (*Binaries, error) {
	binaries.mu.Lock()
	defer binaries.mu.Unlock()
	if binaries.found != nil {
		return binaries.found, nil
	}
	b, err := defaultBinaries(ctx)
	if err != nil {
		return nil, err
	}
	if err := builtAll(b.Etcd, b.APIServer); err != nil {
		return nil, err
	}
	binaries.found = b
	return b, nil
}

// FindBinariesOf returns the programs of a release, given as "major.minor". The error wraps fs.ErrNotExist if they are not cached.
func FindBinariesOf(ctx context.Context, version string) (*Binaries, error) {
	return getBinaries(ctx, version, "cache")
}

// FetchBinariesOf is FindBinariesOf, but installs prebuilt programs that are not cached.
func FetchBinariesOf(ctx context.Context, version string) (*Binaries, error) {
	return getBinaries(ctx, version, "conda,download")
}

func getBinaries(ctx context.Context, version, sources string) (*Binaries, error) {
	folder, err := controlplane(ctx, "get", "-version=v"+version, "-from="+sources)
	if err != nil && strings.Contains(err.Error(), "no enabled source has") {
		return nil, fmt.Errorf("binaries of Kubernetes %s: %w", version, fs.ErrNotExist)
	}
	if err != nil {
		return nil, err
	}
	return binariesIn(ctx, strings.TrimSpace(string(folder)))
}

func defaultBinaries(ctx context.Context) (*Binaries, error) {
	if folder := os.Getenv(ServersEnv); folder != "" {
		return binariesIn(ctx, folder)
	}
	out, err := controlplane(ctx, "path", "-o", "json")
	if err != nil {
		return nil, err
	}
	b := &Binaries{}
	if err := json.Unmarshal(out, b); err != nil {
		return nil, fmt.Errorf("reading what hack/controlplane printed: %w", err)
	}
	return b, nil
}

var releasePattern = regexp.MustCompile(`v\d+\.\d+\.\d+`)

func binariesIn(ctx context.Context, folder string) (*Binaries, error) {
	path := func(kind ProcessKind) string { return filepath.Join(folder, string(kind)) }
	said, err := exec.CommandContext(ctx, path(APIServerKind), "--version").Output()
	if err != nil {
		return nil, fmt.Errorf("asking %s for its version: %w", path(APIServerKind), err)
	}
	return &Binaries{
		Etcd: path(EtcdKind), APIServer: path(APIServerKind), ControllerManager: path(ControllerManagerKind), Scheduler: path(SchedulerKind),
		KubernetesVersion: string(releasePattern.Find(said)),
	}, nil
}

// controlplane runs hack/controlplane and returns what it prints.
func controlplane(ctx context.Context, args ...string) ([]byte, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, "go", append([]string{"run", "-C", filepath.Join(root, "hack", "controlplane"), "."}, args...)...)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("looking for the control plane's programs (%s): %w\n%s", cmd, err, &said)
	}
	return out, nil
}

func builtAll(paths ...string) error {
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return fmt.Errorf("looking for the control plane's programs, which make controlplane builds: %w", err)
		}
	}
	return nil
}

// RepositoryRoot is the directory of the checkout these tests belong to.
func RepositoryRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("looking for the repository: %w", err)
	}
	if root := findModule(dir); root != "" {
		return root, nil
	}
	if _, file, _, ok := runtime.Caller(0); ok {
		if root := findModule(filepath.Dir(file)); root != "" {
			return root, nil
		}
	}
	return "", errors.New("looking for the repository: not inside a checkout of " + modulePath)
}

func findModule(dir string) string {
	for ; ; dir = filepath.Dir(dir) {
		data, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if err == nil && strings.HasPrefix(string(data), "module "+modulePath+"\n") {
			return dir
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
}
