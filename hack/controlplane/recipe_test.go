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
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestRecipeReadsVersionsFromGoMod(t *testing.T) {
	r := testRecipe(t)
	if !strings.HasPrefix(r.name(), "kubernetes-v1.37.3_etcd-v3.7.0_linux-amd64_") {
		t.Errorf("the folder is called %s", r.name())
	}
	args, err := r.buildArgs(controlPlane.components[1], "out")
	if err != nil {
		t.Fatal(err)
	}
	ldflags := args[slices.Index(args, "-ldflags")+1]
	for _, want := range []string{"version.gitVersion=v1.37.3", "version.gitMajor=1", "version.gitMinor=37"} {
		if !strings.Contains(ldflags, want) {
			t.Errorf("%q lacks %s", ldflags, want)
		}
	}
}

func TestRecipeRefusesAForeignGoMod(t *testing.T) {
	for name, content := range map[string]string{
		"another module": `{"Module": {"Path": "example.com/x"}}`,
		"no etcd":        `{"Module": {"Path": "` + modulePath + `"}, "Require": [{"Path": "k8s.io/kubernetes", "Version": "v1.37.3"}]}`,
		"not JSON":       `module x`,
	} {
		if _, err := parseRelease(defaultFile, []byte(content)); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if err := (&recipe{kubernetes: "v1", set: controlPlane}).seal(nil); err == nil {
		t.Error("a version that is not three numbers is accepted")
	}
}

func TestHashFollowsWhatIsBuilt(t *testing.T) {
	base := testRecipe(t)
	for name, change := range map[string]func(*recipe) (gosum string){
		"version":    func(r *recipe) string { r.kubernetes = "v1.37.99"; return "" },
		"go version": func(r *recipe) string { r.goVersion = "go1.27.5"; return "" },
		"platform":   func(r *recipe) string { r.platform = "darwin-arm64"; return "" },
		"set":        func(r *recipe) string { r.set = nodePrograms; return "" },
		"go.mod":     func(r *recipe) string { r.gomod = []byte("{}"); return "" },
		"go.sum":     func(*recipe) string { return "k8s.io/api v0.37.3 h1:x\n" },
	} {
		changed := base
		gosum := change(&changed)
		if err := changed.seal([]byte(gosum)); err != nil {
			t.Fatal(err)
		}
		if changed.hash == base.hash {
			t.Errorf("the hash does not see a change of the %s", name)
		}
	}
	same := base
	same.moduleDir = "/another/checkout"
	if err := same.seal(nil); err != nil {
		t.Fatal(err)
	}
	if same.hash != base.hash {
		t.Error("two checkouts of one recipe do not share their binaries")
	}
}

// kit writes programs that say their versions into a new folder.
func kit(t *testing.T, versions map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, version := range versions {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\necho "+version), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestUnfitAssetsAreNamed(t *testing.T) {
	p := newPlane(testRecipe(t), t.TempDir())
	dir := kit(t, map[string]string{"kube-apiserver": "Kubernetes v1.36.9", "kube-controller-manager": "", "kube-scheduler": "Kubernetes v1.37.0"})
	if err := os.Chmod(filepath.Join(dir, "kube-scheduler"), 0o644); err != nil {
		t.Fatal(err)
	}
	err := p.useAssets(t.Context(), dir)
	want := "KUBEBUILDER_ASSETS=" + dir + ` cannot be used:
  etcd is missing
  kube-apiserver is v1.36.9, not v1.37
  ` + dir + `/kube-controller-manager --version says no version, but "\n"
  kube-scheduler is not an executable file
correct it, or unset it to have everything built`
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
	if err := p.useAssets(t.Context(), "bin"); err == nil {
		t.Error("a relative folder is accepted")
	}
	// What is not wanted may be anything.
	p.wanted = controlPlane.components[:1]
	if err := p.useAssets(t.Context(), kit(t, map[string]string{"etcd": "etcd Version: 3.7.9", "kube-apiserver": ""})); err != nil {
		t.Error(err)
	}
}

func TestAssetsWin(t *testing.T) {
	dir := kit(t, map[string]string{"etcd": "etcd Version: 3.7.0", "kube-apiserver": "Kubernetes v1.37.0"})
	p := newPlane(testRecipe(t), t.TempDir())
	if err := p.useAssets(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	if got, want := names(p.missing()), "kube-controller-manager, kube-scheduler"; got != want {
		t.Errorf("to be built: %s, want %s", got, want)
	}
	b := builder{plane: p, report: newReporter(newScreen()), plan: nothing, compile: install}
	if err := b.build(t.Context()); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second time everything is there already
		if err := p.link(); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		"etcd":                    filepath.Join(dir, "etcd"),
		"kube-apiserver":          filepath.Join(dir, "kube-apiserver"),
		"kube-controller-manager": filepath.Join(p.home, "kube-controller-manager"),
		"kube-scheduler":          filepath.Join(p.home, "kube-scheduler"),
	} {
		if got, err := os.Readlink(filepath.Join(p.dir(), name)); err != nil || got != want {
			t.Errorf("%s/%s leads to %q, %v; want %q", p.dir(), name, got, err, want)
		}
	}

	var printed bytes.Buffer
	if err := printResult(&printed, "json", []*plane{p}); err != nil {
		t.Fatal(err)
	}
	var got map[string]string
	if err := json.Unmarshal(printed.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{
		"etcd":              filepath.Join(dir, "etcd"),
		"kube-apiserver":    filepath.Join(dir, "kube-apiserver"),
		"kube-scheduler":    filepath.Join(p.home, "kube-scheduler"),
		"kubernetesVersion": "v1.37.3",
		"etcdVersion":       "3.7.0",
		"assets":            dir,
	} {
		if got[key] != want {
			t.Errorf("%s is %q, want %q", key, got[key], want)
		}
	}
}
