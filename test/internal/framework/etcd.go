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

package framework

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
)

// Etcd is the one etcd of a cluster. Freezing it is how storage outages are made.
type Etcd struct {
	*Process
	// Endpoint is its client URL.
	Endpoint string
}

func (c *Cluster) startEtcd(ctx context.Context) error {
	return c.retryBind(func() (*Process, error) {
		client, err := thePorts.take()
		if err != nil {
			return nil, err
		}
		peer, err := thePorts.take()
		if err != nil {
			return nil, err
		}
		clientURL := fmt.Sprintf("http://%s:%d", loopback, client)
		peerURL := fmt.Sprintf("http://%s:%d", loopback, peer)
		p := c.newProcess(ProcessInfo{Name: "etcd", Kind: EtcdKind}, c.bin.Etcd)
		p.args = []string{
			"--name=e2e",
			"--data-dir=" + c.etcdDir(),
			"--listen-client-urls=" + clientURL,
			"--advertise-client-urls=" + clientURL,
			"--listen-peer-urls=" + peerURL,
			"--initial-advertise-peer-urls=" + peerURL,
			"--initial-cluster=e2e=" + peerURL,
			// The data need not survive the machine.
			"--unsafe-no-fsync",
			"--log-level=warn",
		}
		if err := p.Start(); err != nil {
			return nil, err
		}
		c.Etcd = &Etcd{Process: p, Endpoint: clientURL}
		return p, p.waitReady(ctx, http.DefaultClient, clientURL+"/health", "")
	})
}

func (c *Cluster) etcdDir() string { return filepath.Join(c.dir, "etcd") }

// BackUp keeps what etcd has at this moment for Restore. Nobody notices but by a short pause.
func (c *Cluster) BackUp(ctx context.Context) error {
	if err := c.Etcd.Freeze(ctx); err != nil {
		return err
	}
	// What a process has written is there for all to read, and etcd recovers from an end at any moment.
	err := os.CopyFS(c.backupDir(), os.DirFS(c.etcdDir()))
	if err != nil {
		err = fmt.Errorf("backing up etcd: %w", err)
	}
	return errors.Join(err, c.Etcd.Thaw())
}

// Restore gives etcd back what it had when BackUp was called, as an operator does after a disaster: all kube-apiservers are
// stopped meanwhile. From then on resourceVersions are lower than they were before, and are given a second time.
func (c *Cluster) Restore(ctx context.Context) error {
	for _, n := range c.Nodes {
		if err := n.APIServer.Kill(ctx); err != nil {
			return err
		}
	}
	if err := c.Etcd.Kill(ctx); err != nil {
		return err
	}
	if err := os.RemoveAll(c.etcdDir()); err != nil {
		return fmt.Errorf("restoring etcd: %w", err)
	}
	if err := os.CopyFS(c.etcdDir(), os.DirFS(c.backupDir())); err != nil {
		return fmt.Errorf("restoring etcd: %w", err)
	}
	if err := c.Etcd.Start(); err != nil {
		return err
	}
	for _, n := range c.Nodes {
		if err := n.APIServer.StartAgain(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) backupDir() string { return filepath.Join(c.dir, "etcd-backup") }
