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
	"errors"
	"io"
	"maps"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// newImage is an image for this machine, of these layers.
func newImage(config v1.Config, layers ...v1.Layer) (v1.Image, error) {
	config.Env = append(config.Env, "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")
	bare, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: runtime.GOARCH, Config: config, RootFS: v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(bare, layers...)
}

// layer is one that is not compressed: it never leaves this machine.
func layer(archive []byte) v1.Layer { return static.NewLayer(archive, types.DockerUncompressedLayer) }

// files are those of a layer, by their paths without a leading slash.
type files map[string]file

// file is a symbolic link, if it has a target, or else a regular file.
type file struct {
	target     string
	data       []byte
	executable bool
}

// layer has the files, and the folders that they are in.
func (f files) layer() (v1.Layer, error) {
	var archive bytes.Buffer
	writer := tar.NewWriter(&archive)
	made := map[string]bool{".": true}
	for _, name := range slices.Sorted(maps.Keys(f)) {
		for _, folder := range parents(name) {
			if made[folder] {
				continue
			}
			made[folder] = true
			if err := writer.WriteHeader(&tar.Header{Name: folder + "/", Typeflag: tar.TypeDir, Mode: 0o755}); err != nil {
				return nil, err
			}
		}
		file := f[name]
		header := &tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o644, Size: int64(len(file.data))}
		if file.executable {
			header.Mode = 0o755
		}
		if file.target != "" {
			header.Typeflag, header.Linkname = tar.TypeSymlink, file.target
		}
		if err := writer.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := writer.Write(file.data); err != nil {
			return nil, err
		}
	}
	return layer(archive.Bytes()), writer.Close()
}

// parents are the folders that a file is in, the outermost first.
func parents(name string) []string {
	var list []string
	for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
		list = append(list, folder)
	}
	slices.Reverse(list)
	return list
}

// firewallFiles are those of a Debian system that a program needs to set packet filters: the commands, every library that they might
// load, and what the system uses to find them.
var firewallFiles = regexp.MustCompile(`^(` +
	`bin|sbin|lib|lib32|lib64|libx32|` + // links into usr
	`usr/s?bin/(ip6?tables.*|xtables.*|nft|conntrack|ipset|ip|kmod|modprobe)|` +
	`usr/lib/[^/]+-linux-gnu[^/]*/(lib[^/]*\.so[^/]*|ld-[^/]*|xtables/.*)|` +
	`usr/lib64/.*|` +
	`etc/(alternatives/.*|ld\.so\..*|protocols|services|ethertypes)` +
	`)$`)

// etcdctlFile is Debian's etcdctl. The official image of etcd has that program too, and the manual runs it there.
var etcdctlFile = regexp.MustCompile(`^usr/bin/etcdctl$`)

// part is a layer of those files of an archive whose names match.
func part(archive []byte, names *regexp.Regexp) (v1.Layer, error) {
	var out bytes.Buffer
	writer := tar.NewWriter(&out)
	reader := tar.NewReader(bytes.NewReader(archive))
	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return layer(out.Bytes()), writer.Close()
		}
		if err != nil {
			return nil, err
		}
		if !names.MatchString(strings.TrimPrefix(header.Name, "./")) {
			continue
		}
		if err := writer.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := io.Copy(writer, reader); err != nil {
			return nil, err
		}
	}
}
