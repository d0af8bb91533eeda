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

package child

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// sweep kills and reaps all orphans, and what these leave behind, until none is left.
//
// Only children are killed, and their process groups: their numbers cannot be those of other processes yet, since nobody else
// waits for them. When a process ends, its children become ours before its end can be seen. So they are all found, however fast
// they fork, and however deep the tree is.
func sweep(reaped func(pid int, status syscall.WaitStatus)) {
	// Whoever waits for another child meanwhile may hide one from the list.
	for empty := 0; empty < 2; empty++ {
		left := orphans()
		for _, pid := range left {
			if group, err := syscall.Getpgid(pid); err == nil {
				_ = syscall.Kill(-group, syscall.SIGKILL)
			}
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
		for _, pid := range left {
			empty = -1
			var status syscall.WaitStatus
			_, err := syscall.Wait4(pid, &status, 0, nil)
			for err == syscall.EINTR {
				_, err = syscall.Wait4(pid, &status, 0, nil)
			}
			if err == nil && reaped != nil {
				reaped(pid, status)
			}
		}
	}
}

// orphans returns the children that this process has adopted, and the command if this is its keeper: those in other sessions than
// its own, but for keepers.
func orphans() []int {
	own, _ := unix.Getsid(0)
	return slices.DeleteFunc(children(), func(pid int) bool {
		session, err := unix.Getsid(pid)
		return err != nil || session == own || family.keepers[pid]
	})
}

// children returns all children of this process, dead ones included.
func children() []int {
	lists, _ := filepath.Glob("/proc/self/task/*/children")
	if len(lists) == 0 {
		return childrenByParent()
	}
	var pids []int
	for _, name := range lists {
		// A thread that has ended has left its children to another one.
		list, _ := os.ReadFile(name)
		for field := range bytes.FieldsSeq(list) {
			if pid, err := strconv.Atoi(string(field)); err == nil {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

// childrenByParent is for kernels that were built without lists of children.
func childrenByParent() []int {
	var pids []int
	own := []byte(strconv.Itoa(os.Getpid()))
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, name := range stats {
		stat, _ := os.ReadFile(name)
		// The name of the program, which may contain anything, is in parentheses. State and parent follow.
		fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
		if len(fields) < 2 || !bytes.Equal(fields[1], own) {
			continue
		}
		if pid, err := strconv.Atoi(filepath.Base(filepath.Dir(name))); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}
