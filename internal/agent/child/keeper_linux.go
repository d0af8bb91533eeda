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
	"cmp"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

// keeper starts the command, and ends when nothing is left of it. It is the parent of everything that it may wait for.
type keeper struct {
	reports *gob.Encoder
	timer   int
	killAt  int64
	// command is the command's process, or 0 before it has begun. Until that was waited for, nothing else can have its number.
	command int
	how     End
	spec    Command
	// exited is set once the command was waited for. told has the process groups that were sent the stop signal.
	exited bool
	told   map[int]bool
}

// Keep is what a program does when it is called with the argument Keeper, and nothing else.
func Keep() error {
	// The kernel kills the command when the thread that started it ends. This one does not before the process does.
	runtime.LockOSThread()
	for _, fd := range []int{3, 4} {
		if _, err := unix.FcntlInt(uintptr(fd), unix.F_SETFD, unix.FD_CLOEXEC); err != nil {
			return errors.New("this command is internal to exec")
		}
	}
	if err := adoptOrphans(); err != nil {
		return err
	}
	outlive(syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM, syscall.SIGTSTP)
	died := make(chan os.Signal, 1)
	signal.Notify(died, syscall.SIGCHLD)
	k := &keeper{reports: gob.NewEncoder(os.NewFile(4, "reports"))}
	expired, err := k.newTimer()
	if err != nil {
		return err
	}
	orders := make(chan order)
	go receive(os.NewFile(3, "orders"), orders)
	for {
		select {
		case o, more := <-orders:
			// Whoever gives the orders is gone, or has no use for the command any more.
			if !more {
				k.how.Told = true
				return k.end()
			}
			if begun, err := k.carryOut(o); err != nil {
				return err
			} else if !begun {
				return k.end()
			}
		case <-died:
		case <-expired:
			if sinceBoot() >= k.killAt {
				k.how.Told, k.how.TimedOut = true, true
				return k.end()
			}
		}
		left, draining := k.reap(), k.how.Told && k.spec.KillMode != Mixed
		if k.exited && (!left || !draining) {
			k.how.Leftovers = left
			return k.end()
		}
		if draining && (k.exited || k.spec.KillMode == ControlGroup) {
			k.stopGroups()
		}
	}
}

// outlive makes the signals have no effect on this process. Those that were ignored from the start stay so, for the command too:
// that is how nohup works.
func outlive(signals ...os.Signal) {
	for _, s := range signals {
		if !signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}

func receive(from *os.File, orders chan<- order) {
	defer close(orders)
	for decoder := gob.NewDecoder(from); ; {
		var o order
		if decoder.Decode(&o) != nil {
			return
		}
		orders <- o
	}
}

// newTimer returns what tells that killAt may have come. Unlike Go's timers, it does so at once after a suspension.
func (k *keeper) newTimer() (<-chan struct{}, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_BOOTTIME, unix.TFD_CLOEXEC|unix.TFD_NONBLOCK)
	if err != nil {
		return nil, fmt.Errorf("creating a timer: %w", err)
	}
	k.timer = fd
	expired := make(chan struct{})
	go func() {
		timer, times := os.NewFile(uintptr(fd), "timer"), uint64(0)
		for binary.Read(timer, binary.NativeEndian, &times) == nil {
			expired <- struct{}{}
		}
	}()
	return expired, nil
}

// carryOut returns false if the command was to begin and could not.
func (k *keeper) carryOut(o order) (bool, error) {
	if o.KillAt != 0 {
		k.killAt = o.KillAt
		at := unix.ItimerSpec{Value: unix.NsecToTimespec(max(o.KillAt, 1))}
		if err := unix.TimerfdSettime(k.timer, unix.TFD_TIMER_ABSTIME, &at, nil); err != nil {
			return false, fmt.Errorf("setting the timer: %w", err)
		}
	}
	if o.Signal != 0 && k.command != 0 && !k.exited {
		k.signal(o.Signal)
	}
	if o.Start != nil {
		return k.start(o.Start)
	}
	return true, nil
}

func (k *keeper) start(c *Command) (bool, error) {
	pid, err := syscall.ForkExec(c.Path, c.Args, &syscall.ProcAttr{
		Env: c.Env, Files: []uintptr{0, 1, 2}, Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL},
	})
	var begun report
	if err != nil && !errors.As(err, &begun.Errno) {
		return false, err
	}
	k.command, k.spec, k.told = pid, *c, map[int]bool{}
	k.spec.StopSignal = cmp.Or(c.StopSignal, syscall.SIGTERM)
	return begun.Errno == 0, k.reports.Encode(begun)
}

func (k *keeper) signal(s syscall.Signal) {
	switch {
	case s == syscall.SIGTERM:
		if k.spec.KillMode == CommandFirst && slices.Contains(terminalSignals, k.spec.StopSignal) && isShell(k.command) {
			k.spec.KillMode = ControlGroup
		}
		if k.how.Told = true; k.spec.KillMode != ControlGroup {
			k.stop(k.command)
		}
	case slices.Contains(terminalSignals, s):
		_ = syscall.Kill(-k.command, s)
	default:
		_ = syscall.Kill(k.command, s)
	}
}

// terminalSignals are those that a terminal sends to a whole process group. A shell relies on that: it neither passes them on nor exits.
var terminalSignals = []syscall.Signal{syscall.SIGINT, syscall.SIGQUIT, syscall.SIGWINCH}

func isShell(pid int) bool {
	// A process that has exited is no shell.
	program, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	return slices.Contains([]string{"sh", "ash", "bash", "busybox", "dash", "ksh", "zsh"}, filepath.Base(program))
}

// stopGroups tells the process group of each child to stop, once. Other groups are told when they have lost their parents.
func (k *keeper) stopGroups() {
	for _, pid := range orphans() {
		if group, err := syscall.Getpgid(pid); err == nil && !k.told[group] {
			k.told[group] = true
			k.stop(-group)
		}
	}
}

func (k *keeper) stop(target int) {
	_ = syscall.Kill(target, k.spec.StopSignal)
	// A stopped process could not follow.
	_ = syscall.Kill(target, syscall.SIGCONT)
}

// reap waits for all processes that have ended, and reports whether others are left.
func (k *keeper) reap() bool {
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case pid <= 0:
			return pid == 0
		case pid == k.command && !k.exited:
			k.how.Status, k.exited = status, true
		}
	}
}

// end kills what is left of the command, and says so when nothing is, if anybody is there to hear it.
func (k *keeper) end() error {
	sweep(func(pid int, status syscall.WaitStatus) {
		if pid == k.command && !k.exited {
			k.how.Status = status
		}
	})
	_ = k.reports.Encode(report{End: k.how})
	return nil
}
