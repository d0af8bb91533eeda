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
	"os"
	"runtime"
	"sync"
	"syscall"
)

func sysProcAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

var machine = sync.OnceValue(func() string {
	name, _ := os.Hostname()
	return name
})

// nameHost has processes that this thread starts find that name of the host; with "", that of this machine. Only root may do that;
// for anybody else, all hosts have the same name.
func nameHost(name string) {
	own := machine()
	if name == "" {
		name = own
	}
	if syscall.Unshare(syscall.CLONE_NEWUTS) == nil {
		_ = syscall.Sethostname([]byte(name))
	}
}

// CanNameHosts reports whether nodes get host names of their own.
func CanNameHosts() bool {
	can := make(chan bool)
	go func() {
		// The thread ends with this goroutine, and its namespace with it.
		runtime.LockOSThread()
		can <- syscall.Unshare(syscall.CLONE_NEWUTS) == nil
	}()
	return <-can
}
