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
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

func TestCheckPackages(t *testing.T) {
	lacks := func(missing ...string) func(string) (string, error) {
		return func(command string) (string, error) {
			if slices.Contains(missing, command) {
				return "", exec.ErrNotFound
			}
			return "/usr/bin/" + command, nil
		}
	}
	if err := checkPackages(lacks()); err != nil {
		t.Errorf("nothing is missing, and yet: %v", err)
	}
	err := checkPackages(lacks("mmdebstrap", "docker", "dockerd"))
	const want = "missing docker, dockerd, mmdebstrap; install with: apt-get install --no-install-recommends docker.io mmdebstrap"
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

// refusal is how a connection fails that has no way to go. "Connection refused" is not among them: that is an answer from somebody.
var refusal = regexp.MustCompile(`network is unreachable|no route to host|cannot assign requested address`)

func needEngine(t *testing.T) {
	t.Helper()
	if os.Getenv("DOCKERD") != "1" {
		t.Skip("DOCKERD=1 is not set, so no Docker engine may be started")
	}
	if os.Geteuid() != 0 {
		t.Skip("only root can start a Docker engine")
	}
	if err := checkPackages(exec.LookPath); err != nil {
		t.Skip(err)
	}
}

// startEngine starts an engine of the test's own, beside any that runs, with the image knock.
func startEngine(t *testing.T) engine {
	t.Helper()
	ctx := t.Context()
	e := engine{&cache{dir: t.TempDir(), progress: io.Discard}}
	t.Cleanup(func() {
		if err := e.stop(context.WithoutCancel(ctx)); err != nil {
			t.Error(err)
		}
	})
	if err := e.start(ctx); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_HOST", e.host())

	knock := filepath.Join(t.TempDir(), "knock")
	build := exec.CommandContext(ctx, "go", "build", "-o", knock, "./testdata/knock")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if err := quietly(build); err != nil {
		t.Fatal(err)
	}
	made := files{}
	if err := made.addPrograms("usr/local/bin", knock); err != nil {
		t.Fatal(err)
	}
	top, err := made.layer()
	if err != nil {
		t.Fatal(err)
	}
	image, err := newImage(v1.Config{Entrypoint: []string{"knock"}}, top)
	if err != nil {
		t.Fatal(err)
	}
	if err := loadIntoEngine(ctx, map[string]v1.Image{"knock:latest": image}); err != nil {
		t.Fatal(err)
	}
	return e
}

func TestNothingStays(t *testing.T) {
	needEngine(t)
	ctx, e := t.Context(), startEngine(t)
	if err := quietly(exec.CommandContext(ctx, "docker", "run", "--detach", "--restart=always", "--name=node", "knock")); err != nil {
		t.Fatal(err)
	}
	expect := func(when, want string) {
		t.Helper()
		if err := e.start(ctx); err != nil {
			t.Fatal(err)
		}
		got, err := exec.CommandContext(ctx, "docker", "ps", "--all", "--format={{.Names}}").Output()
		if err != nil || string(got) != want {
			t.Errorf("%s has the containers %q (%v), want %q", when, got, err, want)
		}
	}
	expect("the engine that runs", "node\n")
	if err := e.stop(ctx); err != nil {
		t.Fatal(err)
	}
	expect("the next engine", "")
	if err := quietly(exec.CommandContext(ctx, "docker", "image", "inspect", "knock")); err != nil {
		t.Errorf("images are to be kept: %v", err)
	}
}

// TestNothingLeaves tries to get out of an engine.
func TestNothingLeaves(t *testing.T) {
	needEngine(t)
	before := machine(t)
	ctx, e := t.Context(), startEngine(t)
	if err := quietly(exec.CommandContext(ctx, "docker", "network", "create", "nodes")); err != nil {
		t.Fatal(err)
	}

	// An address of a Service that no kube-proxy serves, ones for documentation, and the machine's own.
	addresses := []string{"10.96.0.1:443", "198.51.100.1:80", "[2001:db8::1]:80"}
	for _, address := range own(t) {
		addresses = append(addresses, net.JoinHostPort(address, "80"))
	}
	for _, from := range []struct {
		name string
		args []string
	}{
		{"a container", nil},
		{"a node", []string{"--privileged", "--network=nodes"}},
		{"the engine itself", []string{"--network=host"}},
	} {
		t.Run("from "+from.name, func(t *testing.T) {
			args := append(append([]string{"run", "--rm"}, from.args...), "knock")
			out, err := exec.Command("docker", append(args, addresses...)...).CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			tried := 0
			lines := bufio.NewScanner(strings.NewReader(string(out)))
			for lines.Scan() {
				if name, ok := strings.CutPrefix(lines.Text(), "interface "); ok {
					if !regexp.MustCompile(`^(lo|docker0|br-.*|veth.*|eth0)$`).MatchString(name) {
						t.Errorf("there is an interface %s", name)
					}
					continue
				}
				tried++
				fields := strings.SplitN(lines.Text(), " ", 3)
				took, err := strconv.Atoi(fields[1])
				if err != nil {
					t.Fatalf("%q: %v", lines.Text(), err)
				}
				if !refusal.MatchString(fields[2]) || took > 1000 {
					t.Errorf("%s was not refused at once: %s after %d ms", fields[0], fields[2], took)
				}
			}
			if tried != len(addresses) {
				t.Errorf("tried %d of %d addresses:\n%s", tried, len(addresses), out)
			}
		})
	}

	same := func(when string) {
		if after := machine(t); after != before {
			t.Errorf("the machine's own network is not as it was, %s.\nBefore:\n%s\nNow:\n%s", when, before, after)
		}
	}
	same("while the engine runs")
	if err := e.stop(ctx); err != nil {
		t.Fatal(err)
	}
	same("after the engine")
}

// machine describes all of this machine's network that an engine could change.
func machine(t *testing.T) string {
	var all strings.Builder
	for _, command := range [][]string{
		{"ip", "-brief", "link"},
		{"ip", "route", "show", "table", "all"},
		{"ip", "-6", "route", "show", "table", "all"},
		{"iptables-save"},
		{"ip6tables-save"},
	} {
		out, err := exec.Command(command[0], command[1:]...).Output()
		if err != nil {
			t.Fatalf("%s: %v", strings.Join(command, " "), err)
		}
		fmt.Fprintf(&all, "%s:\n%s", strings.Join(command, " "), regexp.MustCompile(`(?m)^#.*\n|expires \w+ `).ReplaceAll(out, nil))
	}
	for _, name := range []string{"ipv4/ip_forward", "ipv4/conf/all/forwarding", "ipv6/conf/all/forwarding"} {
		value, err := os.ReadFile("/proc/sys/net/" + name)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
		fmt.Fprintf(&all, "%s: %s", name, value)
	}
	return all.String()
}

// own are the addresses that this machine has, besides loopback.
func own(t *testing.T) []string {
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, address := range addresses {
		if ip := address.(*net.IPNet).IP; ip.IsGlobalUnicast() {
			list = append(list, ip.String())
		}
	}
	return list
}
