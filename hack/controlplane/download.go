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
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

const (
	kubernetesReleases = "https://dl.k8s.io/release"
	etcdReleases       = "https://github.com/etcd-io/etcd/releases/download"

	// maxDownloadBytes limits one file. The largest has about 120 MiB.
	maxDownloadBytes = 512 << 20
	// stallLimit is how long a download may go without receiving anything.
	stallLimit = time.Minute
)

var errStalled = fmt.Errorf("nothing arrived for %s", stallLimit)

// downloader installs the official releases of Kubernetes and etcd.
type downloader struct {
	kubernetesURL, etcdURL string
	etcd                   string // its version
	platform               string // linux-amd64
	set                    set
}

func (d downloader) install(ctx context.Context, version, prefix string) error {
	arch, ok := strings.CutPrefix(d.platform, "linux-")
	if !ok {
		return fmt.Errorf("server binaries are released for Linux only, not for %s", d.platform)
	}
	bin := filepath.Join(prefix, "bin")
	if err := os.MkdirAll(bin, 0o755); err != nil {
		return err
	}
	for _, c := range d.set.components {
		var binary []byte
		var err error
		if c.pkg == etcdModule {
			binary, err = d.downloadEtcd(ctx)
		} else {
			url := fmt.Sprintf("%s/%s/bin/linux/%s/%s", d.kubernetesURL, version, arch, c.name)
			binary, err = downloadVerified(ctx, url, url+".sha256")
		}
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(bin, c.name), binary, 0o755); err != nil {
			return err
		}
	}
	return nil
}

func (d downloader) downloadEtcd(ctx context.Context) ([]byte, error) {
	base, name := d.etcdURL+"/"+d.etcd+"/", "etcd-"+d.etcd+"-"+d.platform
	archive, err := downloadVerified(ctx, base+name+".tar.gz", base+"SHA256SUMS")
	if err != nil {
		return nil, err
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return nil, fmt.Errorf("opening %s.tar.gz: %w", name, err)
	}
	for files := tar.NewReader(unzipped); ; {
		header, err := files.Next()
		if err != nil {
			return nil, fmt.Errorf("looking for etcd in %s.tar.gz: %w", name, err)
		}
		if path.Clean(header.Name) == name+"/etcd" {
			return readLimited(files)
		}
	}
}

// downloadVerified returns a file whose SHA-256 is at sumsURL, either alone or in the format of sha256sum.
func downloadVerified(ctx context.Context, url, sumsURL string) ([]byte, error) {
	sums, err := download(ctx, http.DefaultClient, sumsURL)
	if err != nil {
		return nil, err
	}
	data, err := download(ctx, http.DefaultClient, url)
	if err != nil {
		return nil, err
	}
	sum := fmt.Sprintf("%x", sha256.Sum256(data))
	for line := range strings.Lines(string(sums)) {
		if entry := strings.Join(strings.Fields(line), " "); entry == sum || entry == sum+" "+path.Base(url) {
			return data, nil
		}
	}
	return nil, fmt.Errorf("checksum mismatch: %s has SHA-256 %s, which %s does not list for it", url, sum, sumsURL)
}

// download returns a file, however long that takes. It fails with errStalled once nothing has arrived for stallLimit.
func download(ctx context.Context, client *http.Client, url string) ([]byte, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(stallLimit, func() { cancel(errStalled) })
	defer stall.Stop()
	data, err := fetchFile(ctx, client, url, func() { stall.Reset(stallLimit) })
	if err != nil {
		return nil, fmt.Errorf("downloading %s: %w", url, cmp.Or(context.Cause(ctx), err))
	}
	return data, nil
}

// fetchFile calls progressed whenever a part of the response has arrived.
func fetchFile(ctx context.Context, client *http.Client, url string, progressed func()) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	progressed()
	return readLimited(io.TeeReader(response.Body, onWrite(progressed)))
}

// onWrite discards what is written to it, and is called each time.
type onWrite func()

func (f onWrite) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

func readLimited(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxDownloadBytes+1))
	if len(data) > maxDownloadBytes {
		return nil, fmt.Errorf("larger than %d MiB", maxDownloadBytes>>20)
	}
	return data, err
}
