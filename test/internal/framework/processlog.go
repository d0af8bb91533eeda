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
	"bufio"
	"bytes"
	"io"
	"os"
	"strings"
	"sync"
)

// LogTail returns the last n lines of the log, for error messages.
func (p *Process) LogTail(n int) string {
	data, err := os.ReadFile(p.logPath)
	if err != nil {
		return err.Error()
	}
	lines := bytes.Split(bytes.TrimRight(data, "\n"), []byte("\n"))
	if len(lines) > n {
		lines = lines[len(lines)-n:]
	}
	return string(bytes.Join(lines, []byte("\n")))
}

// LogLines returns the lines that the process printed, in any of its runs, and
// that contain all of the given strings.
func (p *Process) LogLines(containing ...string) []string {
	var lines []string
line:
	for line := range strings.Lines(p.LogTail(1 << 30)) {
		if strings.HasPrefix(line, logRule) {
			continue
		}
		for _, s := range containing {
			if !strings.Contains(line, s) {
				continue line
			}
		}
		lines = append(lines, strings.TrimRight(line, "\n"))
	}
	return lines
}

// lineLog makes whole writes to one file from several goroutines.
type lineLog struct {
	mu   sync.Mutex
	file *os.File
}

func (l *lineLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.file.Write(b)
}

// readLines calls fn for each line until the end of r. It never stops reading
// early: a full pipe would stall the process.
func readLines(r io.Reader, fn func(string)) {
	br := bufio.NewReaderSize(r, 64<<10)
	for {
		line, err := br.ReadString('\n')
		if line != "" {
			fn(strings.TrimRight(line, "\r\n"))
		}
		if err != nil {
			return
		}
	}
}
