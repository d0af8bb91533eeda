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
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func programOf(version string) *fstest.MapFile {
	return &fstest.MapFile{Data: []byte("#!/bin/sh\necho " + version + "\n"), Mode: 0o755}
}

func installPrograms(_ context.Context, version, prefix string) error {
	files := fstest.MapFS{}
	for _, c := range controlPlane.components {
		files["bin/"+c.name] = programOf(version)
	}
	return os.CopyFS(prefix, files)
}

func TestGetTriesSourcesInOrder(t *testing.T) {
	for _, tt := range []struct {
		name, version, only, cached string
		failing                     []string
		tried, says                 string
	}{
		{name: "conda comes first", tried: "conda", says: "using Kubernetes v1.34.3, conda"},
		{name: "then the download", failing: []string{"conda"}, tried: "conda download", says: "using Kubernetes v1.37.3, download"},
		{name: "compiling comes last", failing: []string{"conda", "download"}, tried: "conda download compile", says: "download failed: broken"},
		{name: "the cache precedes all", cached: "compile", only: "cache", says: "v1.37.3, compile (cached)"},
		{name: "another release in the cache does not count", version: "v1.34", cached: "compile", tried: "conda", says: "using Kubernetes v1.34.3"},
		{name: "a source without the release is passed over", version: "v1.37", tried: "download", says: "using Kubernetes v1.37.3"},
		{name: "so is a disabled one", version: "v1.37", only: "conda,compile", tried: "compile", says: "using Kubernetes v1.37.3"},
		{name: "nobody has it", version: "v1.3", says: "no enabled source has Kubernetes v1.3"},
		{name: "a mistyped source", only: "konda", says: `unknown source "konda"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var said strings.Builder
			var tried []string
			g := getter{wanted: controlPlane.components, report: newReporter(&said)}
			for _, offer := range [][]string{{"conda", "v1.34.3"}, {"download", "v1.37.3"}, {"compile", "v1.37.3"}} {
				name := offer[0]
				s := controlPlane.prebuilt(t.TempDir(), name, name, offer[1:], func(ctx context.Context, version, prefix string) error {
					tried = append(tried, name)
					if slices.Contains(tt.failing, name) {
						return errors.New("broken")
					}
					return installPrograms(ctx, version, prefix)
				})
				if name == tt.cached {
					if err := s.fetch(t.Context(), offer[1]); err != nil {
						t.Fatal(err)
					}
				}
				g.sources, tried = append(g.sources, s), nil
			}
			folder, err := "", g.only(tt.only)
			if err == nil {
				folder, err = g.get(t.Context(), tt.version)
			}
			if got := fmt.Sprint(said.String(), err); !strings.Contains(got, tt.says) || strings.Join(tried, " ") != tt.tried {
				t.Errorf("tried %q and said %q, want %q and %q", tried, got, tt.tried, tt.says)
			}
			if err == nil && !g.complete(folder) {
				t.Errorf("%s is incomplete", folder)
			}
		})
	}
}

func TestGivenBinariesAreCompleted(t *testing.T) {
	assets := t.TempDir()
	if err := os.CopyFS(assets, fstest.MapFS{"etcd": programOf("3.5.0"), "kube-apiserver": programOf("v1.33.0")}); err != nil {
		t.Fatal(err)
	}
	g := getter{wanted: controlPlane.components, report: newReporter(io.Discard),
		sources: []source{controlPlane.prebuilt(t.TempDir(), "conda", "", condaVersions, installPrograms)}}
	folder, err := g.given(t.Context(), assets)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"etcd": "v3.5.0", "kube-apiserver": "v1.33.0", "kube-scheduler": "v1.33.4"} {
		if got, err := askVersion(t.Context(), component{}, filepath.Join(folder, name)); got != want {
			t.Errorf("%s is %s (%v), want %s", name, got, err, want)
		}
	}
}

func TestDownload(t *testing.T) {
	const bin, etcd = "k8s/v1.37.3/bin/linux/arm64/", "etcd-v3.7.0-linux-arm64"
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	packed := tar.NewWriter(zipped)
	if err := errors.Join(packed.AddFS(fstest.MapFS{etcd + "/README.md": {}, etcd + "/etcd": programOf("3.7.0")}), packed.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	publish := func(site fstest.MapFS, name, version string) {
		site[bin+name] = programOf(version)
		site[bin+name+".sha256"] = &fstest.MapFile{Data: fmt.Appendf(nil, "%x", sha256.Sum256(site[bin+name].Data))}
	}
	for _, tt := range []struct {
		name   string
		change func(fstest.MapFS)
		err    string
	}{
		{"as released", func(fstest.MapFS) {}, ""},
		{"a damaged binary", func(s fstest.MapFS) { s[bin+"kube-scheduler"] = programOf("v1.37.3 ") }, "checksum mismatch"},
		{"a damaged archive", func(s fstest.MapFS) { s["etcd/v3.7.0/"+etcd+".tar.gz"].Data = nil }, "checksum mismatch"},
		{"an empty checksum", func(s fstest.MapFS) { s[bin+"kube-apiserver.sha256"].Data = nil }, "checksum mismatch"},
		{"no checksum", func(s fstest.MapFS) { delete(s, bin+"kube-apiserver.sha256") }, "404"},
		{"another version", func(s fstest.MapFS) { publish(s, "kube-apiserver", "v1.36.0") }, "is v1.36.0, not v1.37.3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			site := fstest.MapFS{
				"etcd/v3.7.0/" + etcd + ".tar.gz": {Data: archive.Bytes()},
				"etcd/v3.7.0/SHA256SUMS":          {Data: fmt.Appendf(nil, "00  other.zip\n%x  %s.tar.gz\n", sha256.Sum256(archive.Bytes()), etcd)},
			}
			for _, c := range controlPlane.components[1:] {
				publish(site, c.name, "v1.37.3")
			}
			tt.change(site)
			server := httptest.NewServer(http.FileServerFS(site))
			defer server.Close()
			d := downloader{set: controlPlane, kubernetesURL: server.URL + "/k8s", etcdURL: server.URL + "/etcd", etcd: "v3.7.0", platform: "linux-arm64"}
			root := t.TempDir()
			err := controlPlane.prebuilt(root, "download", "", nil, d.install).fetch(t.Context(), "v1.37.3")
			if (err == nil) != (tt.err == "") || !strings.Contains(fmt.Sprint(err), tt.err) {
				t.Fatalf("error %v, want %q", err, tt.err)
			}
			if cached, _ := os.ReadDir(root); (len(cached) == 1) != (err == nil) {
				t.Errorf("the cache has %v", cached)
			}
		})
	}
}
