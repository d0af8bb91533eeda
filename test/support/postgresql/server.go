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

// Package postgresql runs a PostgreSQL server for tests and demos, in a folder of its own that is deleted at the end. It is not for
// data that anybody wants to keep.
package postgresql

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// ErrMissing says that PostgreSQL is not installed.
var ErrMissing = errors.New("PostgreSQL is not installed; on Debian: apt-get install postgresql")

// programs returns the folder of PostgreSQL's programs. Debian has one for each version, and none of them in PATH.
func programs() (string, error) {
	if postgres, err := exec.LookPath("postgres"); err == nil {
		// The others need not be beside a link to it.
		postgres, err = filepath.EvalSymlinks(postgres)
		return filepath.Dir(postgres), err
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(found) == 0 {
		return "", ErrMissing
	}
	return filepath.Dir(slices.Max(found)), nil
}

// Server is a running server. Whoever can read its folder is its superuser.
type Server struct {
	programs, folder string
	cmd              *exec.Cmd
	exited           chan struct{}
}

// Start starts a server with settings such as "fsync=on". By default, it does not wait for the disk.
func Start(settings ...string) (_ *Server, err error) {
	s := &Server{exited: make(chan struct{})}
	if s.programs, err = programs(); err != nil {
		return nil, err
	}
	if s.folder, err = os.MkdirTemp("", "postgresql-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.Stop()
		}
	}()
	// PostgreSQL refuses to run as root. Its package has made a user for it.
	var credential *syscall.Credential
	if os.Getuid() == 0 {
		if credential, err = unprivileged(); err != nil {
			return nil, err
		}
		if err := os.Chown(s.folder, int(credential.Uid), int(credential.Gid)); err != nil {
			return nil, err
		}
	}
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.Command(s.Program(program), args...)
		cmd.Dir = s.folder
		cmd.SysProcAttr = attributes()
		cmd.SysProcAttr.Credential = credential
		return cmd
	}
	data := filepath.Join(s.folder, "data")
	initdb := command("initdb", "--pgdata="+data, "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync")
	if out, err := initdb.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("making a database: %w: %s", err, out)
	}
	args := []string{"-D", data, "-k", s.folder, "-c", "listen_addresses=", "-c", "fsync=off"}
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	log := &serverLog{ready: make(chan struct{})}
	s.cmd = command("postgres", args...)
	s.cmd.Stderr = log
	if err := s.cmd.Start(); err != nil {
		s.cmd = nil
		return nil, fmt.Errorf("starting PostgreSQL: %w", err)
	}
	go func() {
		_ = s.cmd.Wait()
		close(s.exited)
	}()
	select {
	case <-log.ready:
		return s, nil
	case <-s.exited:
		return nil, fmt.Errorf("PostgreSQL has ended at once: %s", log)
	case <-time.After(time.Minute):
		return nil, fmt.Errorf("PostgreSQL is not ready after a minute: %s", log)
	}
}

// ForTest starts a server that ends with the test. Where PostgreSQL is not installed, it skips the test, but fails it in CI.
func ForTest(tb testing.TB, settings ...string) *Server {
	tb.Helper()
	s, err := Start(settings...)
	if errors.Is(err, ErrMissing) {
		prerequisite.Missing(tb, err)
	}
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(s.Stop)
	return s
}

func unprivileged() (*syscall.Credential, error) {
	u, err := user.Lookup("postgres")
	if err != nil {
		return nil, fmt.Errorf("looking for whom PostgreSQL can run as, which is not root: %w", err)
	}
	uid, err := strconv.ParseUint(u.Uid, 10, 32)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.ParseUint(u.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, err
}

// Connection is what to connect with, as psql and the drivers take it.
func (s *Server) Connection() string {
	return "host=" + s.folder + " user=postgres dbname=postgres sslmode=disable"
}

// Program returns the path of one of PostgreSQL's programs, such as psql.
func (s *Server) Program(name string) string { return filepath.Join(s.programs, name) }

// Stop ends the server and all connections, and deletes its data.
func (s *Server) Stop() {
	if s.cmd != nil {
		// A fast shutdown. TERM would wait for the clients.
		_ = s.cmd.Process.Signal(syscall.SIGINT)
		select {
		case <-s.exited:
		case <-time.After(10 * time.Second):
			_ = s.cmd.Process.Signal(syscall.SIGQUIT)
			<-s.exited
		}
	}
	_ = os.RemoveAll(s.folder)
}

// serverLog keeps what the server says, and notices that it is ready.
type serverLog struct {
	mu      sync.Mutex
	text    strings.Builder
	ready   chan struct{}
	isReady bool
}

func (l *serverLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text.Write(p)
	if !l.isReady && strings.Contains(l.text.String(), "ready to accept connections") {
		l.isReady = true
		close(l.ready)
	}
	return len(p), nil
}

func (l *serverLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
