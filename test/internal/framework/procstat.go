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
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// RSS is the resident memory of the present run in bytes.
func (p *Process) RSS() (int64, error) {
	if !p.Running() {
		return 0, fmt.Errorf("reading the memory use of %s: it is not running", p.Name())
	}
	data, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(p.Info().PID), "status"))
	if err != nil {
		return 0, fmt.Errorf("reading the memory use of %s: %w", p.Name(), err)
	}
	for line := range strings.Lines(string(data)) {
		if rest, ok := strings.CutPrefix(line, "VmRSS:"); ok {
			kib, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSpace(rest), " kB"), 10, 64)
			if err != nil {
				return 0, fmt.Errorf("reading the memory use of %s: %w", p.Name(), err)
			}
			return kib << 10, nil
		}
	}
	return 0, fmt.Errorf("reading the memory use of %s: no VmRSS, it has ended", p.Name())
}

// CPUTime is the processor time the present run has used so far.
func (p *Process) CPUTime() (time.Duration, error) {
	if !p.Running() {
		return 0, fmt.Errorf("reading the CPU time of %s: it is not running", p.Name())
	}
	fields, err := procStat(p.Info().PID)
	if err != nil {
		return 0, fmt.Errorf("reading the CPU time of %s: %w", p.Name(), err)
	}
	// utime and stime are fields 14 and 15 of proc_pid_stat(5); fields starts at 3.
	var ticks int64
	for _, f := range fields[11:13] {
		n, err := strconv.ParseInt(f, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("reading the CPU time of %s: %w", p.Name(), err)
		}
		ticks += n
	}
	const userHZ = 100 // fixed in Linux's user-space interface
	return time.Duration(ticks) * time.Second / userHZ, nil
}

// procStat returns the fields of /proc/<pid>/stat from the third, the state, on.
func procStat(pid int) ([]string, error) {
	data, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		return nil, err
	}
	// The second field is the program's name in parentheses and may contain anything.
	fields := strings.Fields(string(data[bytes.LastIndexByte(data, ')')+1:]))
	if len(fields) < 15 {
		return nil, errors.New("unexpected format of /proc/<pid>/stat")
	}
	return fields, nil
}

// stopped reports whether the kernel has stopped the process. Without /proc
// there is nothing to wait for: signals are delivered soon enough.
func stopped(pid int) bool {
	if runtime.GOOS != "linux" {
		return true
	}
	fields, err := procStat(pid)
	return err == nil && (fields[0] == "T" || fields[0] == "t")
}
