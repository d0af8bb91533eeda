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
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
)

// modulePath is this module's. Building with another module's go.mod would build other versions.
const modulePath = "github.com/lease-coordinator/coordinator/hack/controlplane"

// defaultFile pins the release that is built unless another one is asked for.
const defaultFile = "go.mod"

// release is a release of Kubernetes with its etcd, pinned by a module file in this folder. The file is the
// one place that names the versions: to add a release is to add a file.
type release struct {
	file       string // its name, such as go.mod
	kubernetes string // version with its v: v1.37.3 or v1.38.0-rc.0
	etcd       string

	// gomod is the file in its parsed form, so that a comment changes no hash and rebuilds nothing.
	gomod []byte
}

// minor is the version without its patch number and pre-release: v1.37.
func (r release) minor() string { return minorOf(r.kubernetes) }

func minorOf(version string) string {
	version, _, _ = strings.Cut(version, "-")
	return version[:max(0, strings.LastIndex(version, "."))]
}

// findRelease returns the release of a version, of which the patch number may be left out, or that of go.mod
// if version is "".
func findRelease(ctx context.Context, goCommand, dir, version string) (release, error) {
	if version == "" {
		return readRelease(ctx, goCommand, dir, defaultFile)
	}
	all, err := releases(ctx, goCommand, dir)
	if err != nil {
		return release{}, err
	}
	pinned := make([]string, len(all))
	for i, r := range all {
		if version == r.kubernetes || version == r.minor() {
			return r, nil
		}
		pinned[i] = r.kubernetes
	}
	return release{}, fmt.Errorf("-version %q is not pinned in %s, which has %s; its README.md says how to add one",
		version, dir, strings.Join(pinned, ", "))
}

// releases returns all that are pinned in a folder.
func releases(ctx context.Context, goCommand, dir string) ([]release, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.mod"))
	if err != nil {
		return nil, err
	}
	all := make([]release, len(files))
	for i, file := range files {
		if all[i], err = readRelease(ctx, goCommand, dir, filepath.Base(file)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func readRelease(ctx context.Context, goCommand, dir, file string) (release, error) {
	path := filepath.Join(dir, file)
	gomod, err := output(ctx, goCommand, "mod", "edit", "-json", path)
	if err != nil {
		return release{}, err
	}
	r, err := parseRelease(file, gomod)
	if err != nil {
		return release{}, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// parseRelease takes the versions from what `go mod edit -json` prints.
func parseRelease(file string, gomod []byte) (release, error) {
	var module struct {
		Module  struct{ Path string }
		Require []struct{ Path, Version string }
	}
	if err := json.Unmarshal(gomod, &module); err != nil {
		return release{}, err
	}
	if module.Module.Path != modulePath {
		return release{}, fmt.Errorf("this is module %q; run it as: go run -C hack/controlplane . (wanted module %q)",
			module.Module.Path, modulePath)
	}
	r := release{file: file, gomod: gomod}
	for _, require := range module.Require {
		switch require.Path {
		case kubernetesModule:
			r.kubernetes = require.Version
		case etcdModule:
			r.etcd = require.Version
		}
	}
	if r.kubernetes == "" || r.etcd == "" {
		return release{}, fmt.Errorf("%s and %s must both be required, found versions %q and %q",
			kubernetesModule, etcdModule, r.kubernetes, r.etcd)
	}
	return r, nil
}
