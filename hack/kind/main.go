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

// Command kind makes Kubernetes clusters of containers, with kind.
//
//	go run -C hack/kind . up [-name NAME] [-nodes 1|3] [-version v1.37.4] [-patches FOLDER]    # prints where it is, as JSON
//	go run -C hack/kind . load [-name NAME] ARCHIVE...                       # puts images on the nodes
//	go run -C hack/kind . stage [-name NAME] -version v1.37.4                # puts on the nodes what an upgrade needs
//	go run -C hack/kind . down [-name NAME]
//	go run -C hack/kind . prepare                                            # installs what DOCKERD=1 needs
//
// Standard output carries the result alone; progress and errors go to standard error. README.md says where images come from.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
)

const usage = `Usage: go run -C hack/kind . up|load|stage|down|prepare [flags] [archive ...]

  up       make a cluster, or find the one that there is, and print where it is
  load     put the images of archives (of docker save, or OCI) on each node
  stage    put kubeadm, kubelet, kubectl and images of -version on each node, for an upgrade
  down     delete the cluster
  prepare  install the Debian packages that DOCKERD=1 needs, and try whether an engine starts

Flags, after the command:
  -name NAME         the cluster's name (default lease-coordinator)
  -nodes 1|3         up: how many control planes (default 1)
  -version VERSION   up, stage: of Kubernetes (default: the latest there is)
  -patches FOLDER    up: kubeadm's patches, which nodes have in /kind/patches and are made with
  -audit FILE        up: an audit policy, by which each node logs to /var/log/audit/kube-apiserver.log
  -feature-gates JSON, -runtime-config JSON
                     up: the fields featureGates and runtimeConfig of kind's configuration
  -keep-taints       up: three nodes keep kubeadm's taint, and run only Pods that tolerate a control plane

Environment:
  DOCKERD=1   start a Docker engine, for these clusters alone, if none answers or if it can pull no image
  LOCAL=1     build all images here, in any case; this needs such an engine
`

// errUsage marks a command line that could not be understood.
var errUsage = errors.New("usage")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := run(ctx, os.Args[1:], os.Getenv, os.Stdout, os.Stderr)
	switch {
	case err == nil:
	case errors.Is(err, flag.ErrHelp):
		fmt.Print(usage)
	case errors.Is(err, errUsage):
		fmt.Fprintf(os.Stderr, "kind: %v\n\n%s", err, usage)
		os.Exit(2)
	default:
		fmt.Fprintf(os.Stderr, "kind: %v\n", err)
		os.Exit(1)
	}
}

// run is main without the process around it.
func run(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) error {
	if len(args) == 0 {
		return fmt.Errorf("%w: no command", errUsage)
	}
	command := args[0]
	var s shape
	flags := flag.NewFlagSet("kind", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // main prints the usage, once.
	flags.StringVar(&s.name, "name", "lease-coordinator", "")
	flags.IntVar(&s.nodes, "nodes", 1, "")
	flags.StringVar(&s.version, "version", "", "")
	flags.StringVar(&s.patches, "patches", "", "")
	flags.StringVar(&s.audit, "audit", "", "")
	flags.Func("feature-gates", "", func(text string) error { return json.Unmarshal([]byte(text), &s.featureGates) })
	flags.Func("runtime-config", "", func(text string) error { return json.Unmarshal([]byte(text), &s.runtimeConfig) })
	flags.BoolVar(&s.keepTaints, "keep-taints", false, "")
	if err := flags.Parse(args[1:]); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return err
		}
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	switch {
	case s.nodes != 1 && s.nodes != 3:
		return fmt.Errorf("%w: -nodes %d is neither 1 nor 3", errUsage, s.nodes)
	case s.patches != "" && !filepath.IsAbs(s.patches):
		return fmt.Errorf("%w: -patches %q must be an absolute path", errUsage, s.patches)
	case s.audit != "" && !filepath.IsAbs(s.audit):
		return fmt.Errorf("%w: -audit %q must be an absolute path", errUsage, s.audit)
	case command == "load" && flags.NArg() == 0:
		return fmt.Errorf("%w: load what?", errUsage)
	case command != "load" && flags.NArg() > 0:
		return fmt.Errorf("%w: unexpected argument %q", errUsage, flags.Arg(0))
	case command == "stage" && s.version == "":
		return fmt.Errorf("%w: stage which -version?", errUsage)
	}

	c, err := openCache(getenv, stderr)
	if err != nil {
		return err
	}
	if command != "load" { // Images can be loaded while another cluster is being made.
		unlock, err := c.lock(ctx)
		if err != nil {
			return err
		}
		defer unlock()
	}
	own := engine{c}
	pid, err := own.pid()
	if err != nil {
		return err
	}
	place := site{cache: c, engine: own, local: pid != 0}
	if err := place.enter(); err != nil {
		return err
	}
	switch command {
	case "up":
		return place.up(ctx, s, getenv("LOCAL") == "1", getenv("DOCKERD") == "1", stdout)
	case "load":
		list, err := newClusters(c).mustRun(s.name)
		if err != nil {
			return err
		}
		for _, archive := range flags.Args() {
			if err := c.during("loading "+archive, func() error { return load(list, archive) }); err != nil {
				return err
			}
		}
		return nil
	case "stage":
		return place.stage(ctx, s)
	case "down":
		return place.down(ctx, s.name)
	case "prepare":
		return place.prepare(ctx)
	default:
		return fmt.Errorf("%w: unknown command %q", errUsage, command)
	}
}

// site is the engine that clusters are made in, and so where images come from: the engine that this program runs has no way out, so
// its images are built here; any other has the public ones.
type site struct {
	cache  *cache
	engine engine
	local  bool
}

// enter makes all docker commands of this process go to the engine.
func (s site) enter() error {
	if !s.local {
		return nil
	}
	return os.Setenv("DOCKER_HOST", s.engine.host())
}

func (s *site) up(ctx context.Context, want shape, onlyLocal, mayStart bool, stdout io.Writer) error {
	if !s.local {
		reason := s.publicFails(ctx, want.version, onlyLocal)
		if reason != nil && !mayStart {
			return fmt.Errorf("%w; with DOCKERD=1 a Docker engine is started for these clusters alone, and all images are built here", reason)
		}
		if reason != nil {
			s.cache.say("%v, so images are built here", reason)
			if err := s.engine.start(ctx); err != nil {
				return err
			}
			s.local = true
			if err := s.enter(); err != nil {
				return err
			}
		}
	}
	if want.version == "" {
		var err error
		if want.version, err = s.defaultVersion(ctx); err != nil {
			return err
		}
	}

	all := newClusters(s.cache)
	list, err := all.running(want.name)
	if err != nil {
		return err
	}
	if len(list) > 0 {
		if err := reusable(list, want); err != nil {
			return fmt.Errorf("there is a cluster %q already, and it is another: %w; make kind-down deletes it", want.name, err)
		}
		s.cache.say("cluster %q was there already", want.name)
	} else {
		image, archive := publicImage(want.version), ""
		if s.local {
			if image, archive, err = s.build(ctx, want.version); err != nil {
				return err
			}
		}
		if err := all.create(ctx, configuration(want, image, archive)); err != nil {
			return err
		}
		if list, err = all.running(want.name); err != nil {
			return err
		}
		if !want.keepTaints {
			if err := untaint(list); err != nil {
				// The next up would take the cluster for a finished one.
				return errors.Join(err, all.delete(want.name))
			}
		}
	}
	d := description{Name: want.name, Version: want.version, Kubeconfig: all.kubeconfig(want.name), Images: "public"}
	if s.local {
		d.Images, d.DockerHost = "local", s.engine.host()
	}
	for _, node := range list {
		d.Nodes = append(d.Nodes, node.String())
	}
	return describe(stdout, d)
}

// defaultVersion is hack/controlplane's where images are built, and kind's own elsewhere: not every version is published.
func (s *site) defaultVersion(ctx context.Context) (string, error) {
	if !s.local {
		return preferredVersion(), nil
	}
	return pinnedVersion(ctx)
}

// publicFails says why the machine's own engine will not do, if it will not.
func (s *site) publicFails(ctx context.Context, version string, onlyLocal bool) error {
	if onlyLocal {
		return errors.New("LOCAL=1 asks for images built here, which need an engine of their own")
	}
	if !answers(ctx, "") {
		return errors.New("no Docker engine answers")
	}
	image := publicImage(version)
	if exec.CommandContext(ctx, "docker", "image", "inspect", image).Run() == nil {
		return nil
	}
	return s.cache.during("pulling "+image, func() error { return quietly(exec.CommandContext(ctx, "docker", "pull", image)) })
}

// build returns the image for nodes of a version, and the archive of its components' images.
func (s *site) build(ctx context.Context, version string) (image, archive string, err error) {
	built, err := getBinaries(ctx, version, s.cache.progress)
	if err != nil {
		return "", "", err
	}
	i, err := newImages(ctx, s.cache)
	if err != nil {
		return "", "", err
	}
	if archive, err = i.components(ctx, built); err != nil {
		return "", "", err
	}
	image, err = i.node(ctx, built)
	return image, archive, err
}

func (s *site) stage(ctx context.Context, want shape) error {
	list, err := newClusters(s.cache).mustRun(want.name)
	if err != nil {
		return err
	}
	built, err := getBinaries(ctx, want.version, s.cache.progress)
	if err != nil {
		return err
	}
	if s.local {
		i, err := newImages(ctx, s.cache)
		if err != nil {
			return err
		}
		archive, err := i.components(ctx, built)
		if err != nil {
			return err
		}
		if err := s.cache.during("loading the images of "+want.version, func() error { return load(list, archive) }); err != nil {
			return err
		}
	}
	return s.cache.during("copying kubeadm, kubelet and kubectl "+want.version, func() error { return stage(list, built) })
}

// prepare fails where no engine can be had.
func (s *site) prepare(ctx context.Context) error {
	if s.local {
		return nil
	}
	if err := s.cache.install(ctx); err != nil {
		return err
	}
	return errors.Join(s.engine.start(ctx), s.engine.stop(ctx))
}

func (s *site) down(ctx context.Context, name string) error {
	all := newClusters(s.cache)
	if !s.local && !answers(ctx, "") {
		s.cache.say("no Docker engine runs, so there is no cluster")
		return nil
	}
	if err := all.delete(name); err != nil {
		return err
	}
	if !s.local {
		return nil
	}
	left, err := all.provider.List()
	if err != nil {
		return err
	}
	if len(left) > 0 {
		s.cache.say("the Docker engine stays, for %s", strings.Join(left, ", "))
		return nil
	}
	return s.engine.stop(ctx)
}
