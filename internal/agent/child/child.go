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

// Package child runs a command such that nothing the command has started outlives it, or the process that runs it. It knows
// nothing of leases: whoever uses it says how long the command may live, and keeps saying so.
//
// A keeper, which is another process of the same program, starts the command and adopts whatever loses its parent below it.
// Everything below the keeper is therefore the command's, and that nothing is left there is for the kernel to say. The two
// processes watch each other:
//
//   - If this process is killed, the keeper kills everything. If it is stopped or stuck, the keeper does so when the time is up.
//   - If the keeper is killed, the command dies with it, and this process inherits and kills everything else. If the keeper is
//     stopped or stuck, this process kills it when the time is up.
//
// What remains: both being killed at once, when processes that have left the command's process group survive, unless this
// process is the first of its container; processes of other users, as of setuid programs, which cannot be killed; and what the
// command had others start, such as a container engine.
package child

import "syscall"

// Keeper is the argument with which a program that uses this package must call Keep.
const Keeper = "keep"

// Command is what to run. It gets the standard streams of this process as they are, and a session of its own.
type Command struct {
	Path      string
	Args, Env []string
	// StopSignal is sent in place of SIGTERM, if set.
	StopSignal syscall.Signal
	KillMode   KillMode
}

// KillMode says which processes are told to stop, and when. A descendant in a process group of its own is told only when it has lost its parent.
type KillMode int

const (
	// CommandFirst tells the command, as the kubelet does. The rest are told when it has ended, and are waited for.
	CommandFirst KillMode = iota
	// ControlGroup tells all at once, and waits for them.
	ControlGroup
	// Mixed tells only the command, and kills the rest when it has ended.
	Mixed
)

// order is what the keeper is told.
type order struct {
	Start  *Command
	Signal syscall.Signal
	// KillAt is the time to kill everything, by sinceBoot. It replaces the one before.
	KillAt int64
}

// report is what the keeper answers: once when the command has begun or cannot, and once when nothing is left of it.
type report struct {
	Errno syscall.Errno
	End   End
}

// End is how a command has ended.
type End struct {
	Status syscall.WaitStatus
	// Told is set if it did not end of its own accord: it was sent SIGTERM before, or killed when its time was up.
	Told bool
	// TimedOut is set if its time was up, and Leftovers if processes were killed because it had ended without them.
	TimedOut, Leftovers bool
}
