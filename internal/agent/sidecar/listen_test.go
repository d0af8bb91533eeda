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

package sidecar

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
)

func TestListen(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	// As a killed process leaves it.
	former, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		t.Fatal(err)
	}
	former.SetUnlinkOnClose(false)
	if err := former.Close(); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		address, socket string
		listeners       int
		warns           bool
	}{
		{"127.0.0.1:0", socket, 2, false},
		{"", socket, 1, false},
		{"localhost:0", "", 1, false},
		{":0", "", 1, true},
		{"", "", 0, false},
	} {
		var log bytes.Buffer
		listeners, err := listen(test.address, test.socket, funcr.New(func(_, args string) { log.WriteString(args) }, funcr.Options{}))
		if len(listeners) != test.listeners || (err != nil) != (test.listeners == 0) || strings.Contains(log.String(), "Warning") != test.warns {
			t.Errorf("--http=%s --socket=%s: %d listeners, %v, log: %s", test.address, test.socket, len(listeners), err, &log)
		}
		if test.socket != "" {
			if info, err := os.Stat(socket); err != nil || info.Mode().Perm() != socketMode {
				t.Errorf("the socket's mode is %v, %v", info, err)
			}
			if _, err := listen("", socket, logr.Discard()); err == nil {
				t.Error("two processes listen on the same socket")
			}
		}
		for _, l := range listeners {
			_ = l.Close()
		}
	}
}

// Somebody's file is not a socket that was left behind.
func TestListenKeepsFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte("precious"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := listen("", file, logr.Discard()); err == nil {
		t.Error("it listens in place of a file")
	}
	if kept, err := os.ReadFile(file); string(kept) != "precious" {
		t.Errorf("the file has %q, %v", kept, err)
	}
}
