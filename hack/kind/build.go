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
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// systemScript finishes the system of a node.
//
//go:embed system.sh
var systemScript string

// nodePackages make a system that kind can use as a node, or as its load balancer.
var nodePackages = []string{
	"systemd", "systemd-sysv", "libnss-myhostname", "bash", "hostname", "mount", "util-linux", "procps", "kmod", "tar", "pigz", "jq", "curl",
	"ca-certificates", "openssl", "iproute2", "ethtool", "socat", "iptables", "nftables", "ebtables", "ipset", "conntrack", "haproxy",
	"containerd", "runc", "containernetworking-plugins", "etcd-client",
}

// binaries says where the parts of one version of Kubernetes are.
type binaries struct {
	Version                                              string
	Etcd, APIServer, ControllerManager, Scheduler, Proxy string
	Kubeadm, Kubelet, Kubectl                            string
}

// controlplane runs hack/controlplane, and returns what it prints.
func controlplane(ctx context.Context, progress io.Writer, args ...string) (string, error) {
	args = append([]string{"run", "-C", "../controlplane", "."}, args...)
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = progress
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}

// pinnedVersion returns the release that hack/controlplane compiles by default.
func pinnedVersion(ctx context.Context) (string, error) {
	printed, err := controlplane(ctx, io.Discard, "path", "-o", "json")
	if err != nil {
		return "", err
	}
	var pinned struct{ KubernetesVersion string }
	if err := json.Unmarshal([]byte(printed), &pinned); err != nil {
		return "", fmt.Errorf("reading what hack/controlplane printed: %w", err)
	}
	return pinned.KubernetesVersion, nil
}

// etcdRelease is a release of Kubernetes whose etcd accepts the flags of kubeadm 1.33 and later.
const etcdRelease = "v1.36"

// getBinaries has hack/controlplane get all of a version, from the quickest source.
func getBinaries(ctx context.Context, version string, progress io.Writer) (binaries, error) {
	printed, err := controlplane(ctx, progress, "get", "-node", "-version", version)
	if err != nil {
		return binaries{}, err
	}
	plane, node, _ := strings.Cut(printed, "\n")
	b := binaries{
		Version: version, Etcd: filepath.Join(plane, "etcd"), APIServer: filepath.Join(plane, "kube-apiserver"),
		ControllerManager: filepath.Join(plane, "kube-controller-manager"), Scheduler: filepath.Join(plane, "kube-scheduler"),
		Proxy: filepath.Join(node, "kube-proxy"), Kubeadm: filepath.Join(node, "kubeadm"), Kubelet: filepath.Join(node, "kubelet"),
		Kubectl: filepath.Join(node, "kubectl"),
	}
	said, err := exec.CommandContext(ctx, b.Etcd, "--version").Output()
	if err == nil && strings.Contains(string(said), "Version: 3.4.") {
		// conda-forge's etcd lacks the endpoints that kubeadm's probes ask.
		plane, err = controlplane(ctx, progress, "get", "-version", etcdRelease, "etcd")
		b.Etcd = filepath.Join(plane, "etcd")
	}
	return b, err
}

// moduleDir is where the go command keeps a module that the go.mod in a folder requires.
func moduleDir(ctx context.Context, folder, module string) (string, error) {
	if out, err := exec.CommandContext(ctx, "go", "-C", folder, "mod", "download", module).CombinedOutput(); err != nil {
		return "", fmt.Errorf("downloading module %s: %w\n%s", module, err, out)
	}
	out, err := exec.CommandContext(ctx, "go", "-C", folder, "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil {
		return "", fmt.Errorf("finding module %s: %w", module, err)
	}
	return strings.TrimSpace(string(out)), nil
}

// found returns what a pattern's group matches in a file. kind does not export the names of the images that it uses, but they
// are in its sources.
func found(pattern, path string) (string, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	match := regexp.MustCompile(pattern).FindSubmatch(data)
	if match == nil {
		return "", fmt.Errorf("%s has nothing like %s", path, pattern)
	}
	return string(match[1]), nil
}

// images builds what nodes consist of when nothing can be pulled.
type images struct {
	cache  *cache
	kind   string // the folder of kind's module
	system string // an archive of the Debian system that all nodes and the load balancer have
}

func newImages(ctx context.Context, c *cache) (*images, error) {
	kind, err := moduleDir(ctx, ".", "sigs.k8s.io/kind")
	if err != nil {
		return nil, err
	}
	suite, err := found(`(?m)^VERSION_CODENAME=(\w+)$`, "/etc/os-release")
	if err != nil {
		return nil, fmt.Errorf("images can be built on Debian only: %w", err)
	}
	r := append(recipe{suite, systemScript}, nodePackages...)
	system, err := c.file("building a node's system from Debian packages", "system-"+suite+".tar", r, func(path string) error {
		return buildSystem(ctx, suite, path)
	})
	return &images{cache: c, kind: kind, system: system}, err
}

func buildSystem(ctx context.Context, suite, path string) error {
	sources, err := aptSources()
	if err != nil {
		return err
	}
	// mmdebstrap leaves its work behind when it is killed, so that is in a folder that goes.
	scratch, err := os.MkdirTemp("", "lease-coordinator-kind-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	script := filepath.Join(scratch, "system.sh")
	if err := errors.Join(os.Chmod(scratch, 0o755), os.WriteFile(script, []byte(systemScript), 0o644)); err != nil {
		return err
	}
	args := []string{
		"--variant=minbase", "--format=tar", "--dpkgopt=force-unsafe-io", "--include=" + strings.Join(nodePackages, ","),
		// A line of shell, in which $1 is the new system's root.
		`--customize-hook=chroot "$1" sh <` + script,
		suite, path,
	}
	cmd := exec.CommandContext(ctx, "mmdebstrap", append(args, sources...)...)
	cmd.Env = append(os.Environ(), "TMPDIR="+scratch)
	return quietly(cmd)
}

// aptSources are the files that say where this machine has its packages from.
func aptSources() ([]string, error) {
	var sources []string
	for _, pattern := range []string{"/etc/apt/sources.list", "/etc/apt/sources.list.d/debian.sources"} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			return nil, err
		}
		sources = append(sources, files...)
	}
	if len(sources) == 0 {
		return nil, errors.New("no source of Debian packages in /etc/apt")
	}
	return sources, nil
}

// quietly runs a command whose output is of interest only when it fails. It is asked to end before it is made to.
func quietly(cmd *exec.Cmd) error {
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, lastLines(string(out)))
	}
	return nil
}

// components returns an archive of the images that kubeadm runs the components of one version from.
func (i *images) components(ctx context.Context, b binaries) (string, error) {
	list, err := exec.CommandContext(ctx, b.Kubeadm, "config", "images", "list", "--kubernetes-version", b.Version).Output()
	if err != nil {
		return "", fmt.Errorf("asking kubeadm %s for its images: %w", b.Version, err)
	}
	sandbox, err := found(`sandbox_image = "(.+)"`, filepath.Join(i.kind, "images/base/files/etc/containerd/config.toml"))
	if err != nil {
		return "", err
	}
	names := append(strings.Fields(string(list)), sandbox)
	r := append(recipe{i.system, b.APIServer, b.Etcd, b.Proxy, "CoreDNS is a placeholder"}, names...)
	return i.cache.file("packing the images of Kubernetes "+b.Version, "images-"+b.Version+".tar", r, func(path string) error {
		return i.packComponents(ctx, b, names, path)
	})
}

func (i *images) packComponents(ctx context.Context, b binaries, names []string, path string) error {
	scratch, err := os.MkdirTemp("", "lease-coordinator-kind-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	pause, err := buildPause(ctx, scratch)
	if err != nil {
		return err
	}
	system, err := os.ReadFile(i.system)
	if err != nil {
		return err
	}
	firewall, err := part(system, firewallFiles)
	if err != nil {
		return err
	}
	etcdctl, err := part(system, etcdctlFile)
	if err != nil {
		return err
	}

	packed := map[name.Reference]v1.Image{}
	for _, full := range names {
		tag, err := name.NewTag(full)
		if err != nil {
			return err
		}
		// Prebuilt programs may need the C library, which that layer has too.
		program, config, layers := "", v1.Config{}, []v1.Layer{firewall}
		switch component := full[strings.LastIndex(full, "/")+1 : strings.LastIndex(full, ":")]; component {
		case "kube-apiserver":
			program = b.APIServer
		case "kube-controller-manager":
			program = b.ControllerManager
		case "kube-scheduler":
			program = b.Scheduler
		case "etcd":
			program, layers = b.Etcd, append(layers, etcdctl)
		case "kube-proxy":
			program = b.Proxy
		case "pause", "coredns":
			// Clusters here have no DNS, but an upgrade by kubeadm 1.34 pulls that image unless the node has it.
			program, config.Entrypoint, layers = pause, []string{"pause"}, nil
		default:
			return fmt.Errorf("kubeadm %s needs an image %s, and nobody has said what is in it", b.Version, component)
		}
		made := files{}
		if err := made.addPrograms("usr/local/bin", program); err != nil {
			return err
		}
		top, err := made.layer()
		if err != nil {
			return err
		}
		if packed[tag], err = newImage(config, append(layers, top)...); err != nil {
			return err
		}
	}
	return tarball.MultiRefWriteToFile(path, packed)
}

// buildPause compiles the program that holds a Pod's namespaces, from Kubernetes' own source.
func buildPause(ctx context.Context, scratch string) (string, error) {
	kubernetes, err := moduleDir(ctx, "../controlplane", "k8s.io/kubernetes")
	if err != nil {
		return "", err
	}
	out := filepath.Join(scratch, "pause")
	return out, quietly(exec.CommandContext(ctx, "gcc", "-Os", "-static", "-DVERSION=here", "-o", out, filepath.Join(kubernetes, "build/pause/linux/pause.c")))
}

// buildRouter compiles what connects the Pods of different nodes, and enforces network policies.
func (i *images) buildRouter(ctx context.Context) (string, error) {
	const module, program = "github.com/cloudnativelabs/kube-router/v2", "/cmd/kube-router"
	source, err := moduleDir(ctx, ".", module)
	if err != nil {
		return "", err
	}
	return i.cache.file("building kube-router", "kube-router", recipe{source}, func(path string) error {
		build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags=-s -w", "-o", path, module+program)
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		return quietly(build)
	})
}

// node loads the image of a node with this version, and that of the load balancer, into the engine. It returns the name of
// the node's.
func (i *images) node(ctx context.Context, b binaries) (string, error) {
	router, err := i.buildRouter(ctx)
	if err != nil {
		return "", err
	}
	balancer, err := found(`const Image = "(.+)"`, filepath.Join(i.kind, "pkg/cluster/internal/loadbalancer/const.go"))
	if err != nil {
		return "", err
	}
	made, err := nodeFiles(os.DirFS(filepath.Join(i.kind, "images/base/files")))
	if err != nil {
		return "", err
	}
	common, err := made.layer()
	if err != nil {
		return "", err
	}
	digest, err := common.Digest()
	if err != nil {
		return "", err
	}
	tag := "lease-coordinator/kind-node:" + b.Version + "-" + recipe{i.system, router, digest.String(), b.Kubeadm, b.Kubelet, b.Kubectl}.hash()
	if exec.CommandContext(ctx, "docker", "image", "inspect", tag, balancer).Run() == nil {
		return tag, nil
	}
	return tag, i.cache.during("loading the image of nodes with Kubernetes "+b.Version, func() error {
		archive, err := os.ReadFile(i.system)
		if err != nil {
			return err
		}
		own := files{"kind/version": {data: []byte(b.Version)}}
		if err := own.addPrograms("usr/bin", b.Kubeadm, b.Kubelet, b.Kubectl); err != nil {
			return err
		}
		program, err := os.ReadFile(router)
		if err != nil {
			return err
		}
		own["usr/local/bin/kube-router"] = file{data: program, executable: true}
		top, err := own.layer()
		if err != nil {
			return err
		}
		node, err := newImage(v1.Config{
			Env: []string{"container=docker"}, StopSignal: "SIGRTMIN+3", Entrypoint: []string{"/usr/local/bin/entrypoint", "/sbin/init"},
		}, layer(archive), common, top)
		if err != nil {
			return err
		}
		spread, err := newImage(v1.Config{}, layer(archive), common)
		if err != nil {
			return err
		}
		return loadIntoEngine(ctx, map[string]v1.Image{tag: node, balancer: spread})
	})
}

func loadIntoEngine(ctx context.Context, tagged map[string]v1.Image) error {
	packed := map[name.Reference]v1.Image{}
	for full, made := range tagged {
		tag, err := name.NewTag(full)
		if err != nil {
			return err
		}
		packed[tag] = made
	}
	cmd := exec.CommandContext(ctx, "docker", "load", "--quiet")
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		return err
	}
	err = errors.Join(tarball.MultiRefWrite(packed, in), in.Close())
	if ended := cmd.Wait(); ended != nil {
		return fmt.Errorf("docker load: %w\n%s", ended, said.String())
	}
	return err
}
