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
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// sourcesVariable limits where get may take binaries from that are neither given nor cached.
const sourcesVariable = "LEASE_COORDINATOR_SOURCES"

// source provides the binaries of some releases.
type source struct {
	name string // in sourcesVariable
	// versions that it has, such as v1.34.3. The first is its default.
	versions []string
	// folder is where the binaries of a version are once fetch has succeeded.
	folder func(version string) string
	fetch  func(ctx context.Context, version string) error
	// origin completes "Kubernetes v1.34.3, ...".
	origin string
	// disabled sources only provide what they have cached.
	disabled bool
	// showsProgress is set if fetch reports how far it is.
	showsProgress bool
}

// version returns the release that the source has for v1.X, v1.X.Y or "", or "" if it has none.
func (s source) version(wanted string) string {
	for _, v := range s.versions {
		if wanted == "" || wanted == v || wanted == minorOf(v) {
			return v
		}
	}
	return ""
}

// getter finds the binaries of a control plane in the quickest way.
type getter struct {
	sources []source // quickest first
	wanted  []component
	report  *reporter
}

func newGetter(ctx context.Context, goCommand, root string, s set, wanted []component, report *reporter) (*getter, error) {
	pinned, err := readRecipe(ctx, goCommand, "", s)
	if err != nil {
		return nil, err
	}
	all, err := releases(ctx, goCommand, pinned.moduleDir) // that of go.mod first
	if err != nil {
		return nil, err
	}
	planes := map[string]*plane{}
	compiler := source{
		name: "compile", origin: "compiled from Go modules", showsProgress: true,
		folder: func(version string) string { return planes[version].home },
		fetch: func(ctx context.Context, version string) error {
			p := planes[version]
			return (&builder{plane: p, report: report, plan: p.recipe.plan, compile: p.recipe.compile}).build(ctx)
		},
	}
	for _, r := range all {
		recipe, err := pinned.of(r)
		if err != nil {
			return nil, err
		}
		planes[r.kubernetes] = newPlane(recipe, root)
		planes[r.kubernetes].wanted = wanted
		compiler.versions = append(compiler.versions, r.kubernetes)
	}
	official := downloader{kubernetesURL: kubernetesReleases, etcdURL: etcdReleases, etcd: pinned.etcd, platform: pinned.platform, set: s}
	return &getter{wanted: wanted, report: report, sources: []source{
		s.prebuilt(root, "conda", "from conda-forge", condaVersions, installWithConda),
		s.prebuilt(root, "download", "the official release", slices.Concat(compiler.versions, condaVersions), official.install),
		compiler,
	}}, nil
}

// only disables the sources that a comma-separated list does not name. "" names all, "cache" none.
func (g *getter) only(list string) error {
	if list == "" {
		return nil
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		if name != "cache" && !slices.ContainsFunc(g.sources, func(s source) bool { return s.name == name }) {
			return fmt.Errorf("%w: unknown source %q; there are cache, conda, download and compile", errUsage, name)
		}
	}
	for i, s := range g.sources {
		g.sources[i].disabled = s.disabled || !slices.Contains(names, s.name)
	}
	return nil
}

// print prints the folder of a version. Without one, the user's assets come first.
func (g *getter) print(ctx context.Context, w io.Writer, version, assets string) (err error) {
	var folder string
	if version == "" && assets != "" {
		folder, err = g.given(ctx, assets)
	} else {
		folder, err = g.get(ctx, version)
	}
	if err == nil {
		_, err = fmt.Fprintln(w, folder)
	}
	return err
}

// get returns a folder with the wanted binaries of a version; with "", of the release that is quickest to get.
func (g *getter) get(ctx context.Context, version string) (string, error) {
	// The slower a source, the newer its default.
	for _, s := range slices.Backward(g.sources) {
		if v := s.version(version); v != "" && g.complete(s.folder(v)) {
			g.report.line("using Kubernetes %s, %s (cached)", v, s.origin)
			return s.folder(v), nil
		}
	}
	for _, s := range g.sources {
		v := s.version(version)
		if v == "" || s.disabled {
			continue
		}
		g.report.line("getting Kubernetes %s, %s", v, s.origin)
		err := g.fetch(ctx, s, v)
		if err == nil {
			g.report.line("using Kubernetes %s, %s", v, s.origin)
			return s.folder(v), nil
		}
		if ctx.Err() != nil {
			return "", err
		}
		g.report.line("%s failed: %v", s.name, err)
	}
	return "", fmt.Errorf("no enabled source has Kubernetes %s", cmp.Or(version, "binaries"))
}

// fetch gets a version from a source, and meanwhile shows that it is still at work.
func (g *getter) fetch(ctx context.Context, s source, version string) error {
	if !s.showsProgress {
		finish := g.report.during(func(elapsed time.Duration) string {
			return fmt.Sprintf("downloading Kubernetes %s, %s so far", version, round(elapsed))
		})
		defer finish()
	}
	return s.fetch(ctx, version)
}

// given returns a folder with the user's binaries. Those that are missing are taken from the same minor release.
func (g *getter) given(ctx context.Context, assets string) (string, error) {
	if !filepath.IsAbs(assets) {
		return "", fmt.Errorf("%s=%q must be an absolute path", assetsVariable, assets)
	}
	version, err := askVersion(ctx, component{}, filepath.Join(assets, "kube-apiserver"))
	if err != nil {
		return "", fmt.Errorf("%s cannot be used: %w", assetsVariable, err)
	}
	g.report.line("using Kubernetes %s, from %s", version, assetsVariable)
	if g.complete(assets) {
		return assets, nil
	}
	p := plane{wanted: g.wanted, assets: assets, given: map[string]bool{}}
	for _, c := range g.wanted {
		p.given[c.name] = executable(filepath.Join(assets, c.name))
	}
	if p.home, err = g.get(ctx, minorOf(version)); err != nil {
		return "", fmt.Errorf("%s does not have all of %s, and %w", assetsVariable, names(g.wanted), err)
	}
	return p.dir(), p.link()
}

func (g *getter) complete(folder string) bool {
	return len((&plane{wanted: g.wanted, home: folder}).missing()) == 0
}

// prebuilt returns a source whose install puts the whole set into prefix/bin. The folder appears in the cache by a
// rename, and only if every binary runs.
func (s set) prebuilt(root, name, origin string, versions []string, install func(ctx context.Context, version, prefix string) error) source {
	home := func(version string) string {
		return filepath.Join(root, "kubernetes-"+version+"_"+strings.TrimPrefix(s.name+"_"+name, "_"))
	}
	return source{
		name: name, origin: origin, versions: versions,
		folder: func(version string) string { return filepath.Join(home(version), "bin") },
		fetch: func(ctx context.Context, version string) (err error) {
			if err := os.MkdirAll(root, 0o755); err != nil {
				return err
			}
			scratch, err := os.MkdirTemp(root, scratchName)
			if err != nil {
				return err
			}
			defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
			prefix := filepath.Join(scratch, "prefix")
			if err := install(ctx, version, prefix); err != nil {
				return err
			}
			if err := s.checkPrefix(ctx, prefix, version); err != nil {
				return err
			}
			if s.checkPrefix(ctx, home(version), version) == nil {
				return nil // Another process was faster.
			}
			if err := os.RemoveAll(home(version)); err != nil {
				return err
			}
			return os.Rename(prefix, home(version))
		},
	}
}

func (s set) checkPrefix(ctx context.Context, prefix, version string) error {
	for _, c := range s.components {
		said, err := askVersion(ctx, c, filepath.Join(prefix, "bin", c.name))
		if err != nil {
			return err
		}
		if c.pkg != etcdModule && said != version {
			return fmt.Errorf("%s is %s, not %s", c.name, said, version)
		}
	}
	return nil
}
