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
	"bufio"
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// asksEnvironment makes this test's process a client that starts others, connects to the socket that it names, and goes on.
const asksEnvironment = "SIDECAR_TEST_ASKS"

func TestMain(m *testing.M) {
	if socket := os.Getenv(asksEnvironment); socket != "" {
		ask(socket)
	}
	os.Exit(m.Run())
}

func ask(socket string) {
	// One in a session of its own that ignores signals, and one of its own below that.
	child := exec.Command("setsid", "sh", "-c", `trap "" TERM; sleep 1000 & echo $$ $!; wait`)
	child.Stdout = os.Stdout
	if err := child.Start(); err != nil {
		panic(err)
	}
	connection, err := new(net.Dialer).DialContext(context.Background(), "unix", socket)
	if err != nil {
		panic(err)
	}
	// Nothing is sent, so this waits to be killed. Without cgo, Go would end an empty select as a deadlock.
	_, err = connection.Read(make([]byte, 1))
	panic(err)
}

func TestKill(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	l, err := listenSocket(socket)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client := exec.Command(os.Args[0])
	client.Env = append(os.Environ(), asksEnvironment+"="+socket)
	client.Stderr = os.Stderr
	output, err := client.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := client.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = client.Process.Kill() }()
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	p, err := peerOf(c)
	if err != nil {
		t.Fatal(err)
	}
	if p.process.Pid != client.Process.Pid {
		t.Fatalf("the client is process %d, not %d", client.Process.Pid, p.process.Pid)
	}
	line, err := bufio.NewReader(output).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	if err := p.kill(); err != nil {
		t.Error(err)
	}
	if err := client.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("the client has ended with %v", err)
	}
	for field := range strings.FieldsSeq(line) {
		pid, err := strconv.Atoi(field)
		if err != nil {
			t.Fatal(err)
		}
		awaitEnd(t, pid)
	}
}

// awaitEnd waits for the end of a process that is nobody's child here.
func awaitEnd(t *testing.T, pid int) {
	t.Helper()
	fd, err := unix.PidfdOpen(pid, 0)
	if err == unix.ESRCH {
		return
	} else if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(fd)
	for begun := time.Now(); time.Since(begun) < 10*time.Second; {
		if n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 1000); n == 1 && err == nil {
			return
		}
	}
	t.Errorf("process %d is still there", pid)
}

func TestClientsWithoutSocketCannotBeKilled(t *testing.T) {
	c, other := net.Pipe()
	defer c.Close()
	defer other.Close()
	if _, err := peerOf(c); err == nil || !strings.Contains(err.Error(), "--socket") {
		t.Errorf("got %v", err)
	}
}
