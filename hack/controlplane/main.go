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

// Command controlplane builds the control plane that the tests, the demo and the benchmarks run on:
// etcd, kube-apiserver, kube-controller-manager and kube-scheduler, from the modules that go.mod
// beside it pins. Other module files beside it pin other releases, and on request it also builds what nodes
// run. What is built already is not built again.
//
//	go run -C hack/controlplane . get                   # prefer prebuilt binaries, print the folder
//	go run -C hack/controlplane . build                 # build what is missing, print the folder
//	go run -C hack/controlplane . build etcd            # the same with nothing but etcd
//	go run -C hack/controlplane . build -o json         # the same, print the path of every binary
//	go run -C hack/controlplane . build -version v1.36  # the same with another release
//	go run -C hack/controlplane . build -node           # also kubeadm, kubectl, kubelet and kube-proxy
//	go run -C hack/controlplane . path                  # build nothing, only print
//
// Standard output carries the result alone; progress and errors go to standard error. README.md
// describes the environment variables and how to move to another version.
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
	"slices"
	"strings"
	"syscall"
	"time"
)

const usage = `Usage: go run -C hack/controlplane . [get|build|path] [-version v1.X[.Y]] [-node] [-o dir|json] [component ...]

  get     print a folder with binaries: given, cached, from conda-forge, downloaded or compiled, in that order
  build   build the binaries that are missing, then print where they are (default)
  path    print where they are, or would be; build nothing

With components, such as etcd and kube-apiserver, the others are not built.

Flags, after the command:
  -version   release of Kubernetes, one of those that the *.mod files pin (default: that of go.mod);
             for get, any since v1.30 (default: the one that is quickest to get)
  -from      sources that get may use, comma-separated: cache, conda, download, compile (default: all)
  -node      kubeadm, kubectl, kubelet and kube-proxy as well, which have a folder of their own
  -o dir     print the folder that holds the binaries, with -node also the other one (default)
  -o json    print one JSON object: the path of each binary, and the versions

Environment:
  LEASE_COORDINATOR_CACHE   folder to keep the binaries in, instead of the user's cache folder
  LEASE_COORDINATOR_SOURCES like -from; a source must be allowed by both
  KUBEBUILDER_ASSETS        folder with etcd, kube-apiserver and maybe others to use instead of building them;
                            has no effect with -version
`

// errUsage marks a command line that could not be understood.
var errUsage = errors.New("usage")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	ctx, cancel := context.WithCancelCause(ctx)
	go cancelWithoutParent(ctx, cancel)

	err := run(ctx, os.Args[1:], os.Getenv, os.Stdout, os.Stderr)
	interrupted := context.Cause(ctx) != nil
	stop()
	cancel(nil)
	switch {
	case err == nil:
	case errors.Is(err, flag.ErrHelp):
		fmt.Print(usage)
	case errors.Is(err, errUsage):
		fmt.Fprintf(os.Stderr, "controlplane: %v\n\n%s", err, usage)
		os.Exit(2)
	case interrupted:
		fmt.Fprintln(os.Stderr, "controlplane: interrupted; the next build goes on from here")
		os.Exit(130)
	default:
		fmt.Fprintf(os.Stderr, "controlplane: %v\n", err)
		os.Exit(1)
	}
}

// run is main without the process around it.
func run(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) error {
	command := "build"
	if len(args) > 0 && args[0] != "" && args[0][0] != '-' {
		command, args = args[0], args[1:]
	}
	flags := flag.NewFlagSet("controlplane", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // main prints the usage, once.
	output := flags.String("o", "dir", "")
	version := flags.String("version", "", "")
	from := flags.String("from", "", "")
	node := flags.Bool("node", false, "")
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return err
		}
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	switch {
	case command == "get" && *output != "dir":
		return fmt.Errorf("%w: get does not take -o", errUsage)
	case command == "get" && *node && *version == "":
		return fmt.Errorf("%w: get -node needs a -version", errUsage)
	case command != "get" && command != "build" && command != "path":
		return fmt.Errorf("%w: unknown command %q", errUsage, command)
	case *output != "dir" && *output != "json":
		return fmt.Errorf("%w: -o %q is neither dir nor json", errUsage, *output)
	}

	sets := []set{controlPlane}
	if *node {
		sets = append(sets, nodePrograms)
	}
	wanted, err := choose(sets, flags.Args())
	if err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}

	goCommand, err := exec.LookPath("go")
	if err != nil {
		return fmt.Errorf("the go command is needed: %w", err)
	}
	root, err := cacheRoot(getenv)
	if err != nil {
		return err
	}
	if command == "get" {
		for i, s := range sets {
			g, err := newGetter(ctx, goCommand, root, s, wanted[i], newReporter(stderr))
			if err != nil {
				return err
			}
			if err := errors.Join(g.only(*from), g.only(getenv(sourcesVariable))); err != nil {
				return err
			}
			if err := g.print(ctx, stdout, *version, getenv(assetsVariable)); err != nil {
				return err
			}
		}
		return nil
	}

	var planes []*plane
	for i, s := range sets {
		recipe, err := readRecipe(ctx, goCommand, *version, s)
		if err != nil {
			return err
		}
		p := newPlane(recipe, root)
		p.wanted = wanted[i]
		planes = append(planes, p)
	}
	// Their version is that of the default release, if their owner saw to it.
	if assets := getenv(assetsVariable); assets != "" && *version == "" {
		if err := planes[0].useAssets(ctx, assets); err != nil {
			return err
		}
	}

	for _, p := range planes {
		if command == "build" {
			b := builder{plane: p, report: newReporter(stderr), plan: p.recipe.plan, compile: p.recipe.compile}
			if err := b.build(ctx); err != nil {
				return err
			}
			if err := p.link(); err != nil {
				return err
			}
		} else if missing := p.missing(); len(missing) > 0 {
			fmt.Fprintf(stderr, "controlplane: not built yet: %s\n", names(missing))
		}
	}
	return printResult(stdout, *output, planes)
}

// choose returns the components of each set that have one of the names, or all if no name is given.
func choose(sets []set, names []string) ([][]component, error) {
	unknown := slices.Clone(names)
	chosen := make([][]component, len(sets))
	var known []string
	for i, s := range sets {
		for _, c := range s.components {
			known = append(known, c.name)
			if len(names) == 0 || slices.Contains(names, c.name) {
				chosen[i] = append(chosen[i], c)
			}
			unknown = slices.DeleteFunc(unknown, func(name string) bool { return name == c.name })
		}
	}
	if len(unknown) > 0 {
		return nil, fmt.Errorf("unknown component %q; there are %s", unknown[0], strings.Join(known, ", "))
	}
	return chosen, nil
}

// cacheRoot is the folder under which every version of the control plane has a folder of its own.
func cacheRoot(getenv func(string) string) (string, error) {
	const variable = "LEASE_COORDINATOR_CACHE"
	if dir := getenv(variable); dir != "" {
		// Our working directory is this module's, not the caller's, so a relative path would
		// not mean what its author thinks.
		if !filepath.IsAbs(dir) {
			return "", fmt.Errorf("%s=%q must be an absolute path", variable, dir)
		}
		return filepath.Join(dir, "controlplane"), nil
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("finding the user's cache folder: %w; set %s to a folder to use", err, variable)
	}
	return filepath.Join(dir, "lease-coordinator", "controlplane"), nil
}

// printResult is for scripts.
func printResult(w io.Writer, format string, planes []*plane) error {
	if format == "dir" {
		for _, p := range planes {
			if _, err := fmt.Fprintln(w, p.dir()); err != nil {
				return err
			}
		}
		return nil
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(summary(planes))
}

// cancelWithoutParent cancels when the parent process goes away: `go run` does not pass SIGTERM on to
// the program it runs, and nobody wants a compiler to go on for minutes after the caller was stopped.
func cancelWithoutParent(ctx context.Context, cancel context.CancelCauseFunc) {
	parent := os.Getppid()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			if os.Getppid() != parent {
				cancel(errors.New("the parent process is gone"))
				return
			}
		}
	}
}
