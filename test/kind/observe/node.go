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

// Package observe watches the control plane of one node from within: which processes run, what they say about leadership in
// their logs, whether the node's own kube-apiserver answers, and whom the Leases name. It judges nothing. What it sees it says
// in Lines; package record makes a timeline of those of all nodes.
package observe

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Line is one thing that was seen.
type Line struct {
	Time time.Time `json:"time"`
	Kind Kind      `json:"kind"`
	// Program is that of the process concerned, if it is one.
	Program string `json:"program,omitempty"`
	// Process tells the runs of a program apart, as long as the node is up.
	Process string `json:"process,omitempty"`
	// Pod is the UID of the process's Pod. A static Pod gets a new one when its manifest changes, and keeps it otherwise.
	Pod string `json:"pod,omitempty"`
	// Lease is "namespace/name".
	Lease string `json:"lease,omitempty"`
	// Text is what was said, the version that answered, the error, or the holder.
	Text string `json:"text,omitempty"`
	// Took is how long a Late answer took.
	Took time.Duration `json:"took,omitempty"`
}

// Kind says what a Line is about.
type Kind string

// The kinds.
const (
	// Started is a process that exists. Its time is when it was made.
	Started Kind = "started"
	// Exited is a process that is gone.
	Exited Kind = "exited"
	// Said is a line of a program's log that is about leadership or its version.
	Said Kind = "said"
	// Answers is the node's kube-apiserver that answers again, for the first time, or with another version.
	Answers Kind = "answers"
	// Silent is the node's kube-apiserver that does not answer any more.
	Silent Kind = "silent"
	// Late is an answer of the node's kube-apiserver that was slow, but in time for a leader.
	Late Kind = "late"
	// Holds is the holder of a Lease, when it has changed.
	Holds Kind = "holds"
	// Tells is how a Lease tells its holder to make room, when it begins to.
	Tells Kind = "tells"
)

// Node is where to find what is watched.
type Node struct {
	// Proc is the folder /proc.
	Proc string
	// Logs is the folder in which the kubelet keeps the logs of Pods.
	Logs string
	// Keep is a folder on the same file system as Logs. It gets a second name for each log, since the kubelet removes those
	// of Pods that it replaces.
	Keep string
	// Programs to watch. Their containers have the same names.
	Programs []string

	processes map[string]Line
	logs      map[string]*log
}

// log is how far one has been read.
type log struct {
	file    *os.File
	info    fs.FileInfo
	program string
	rest    []byte
}

// Poll returns what has changed since the last time. now is the time of those changes that have none of their own.
func (n *Node) Poll(now time.Time) ([]Line, error) {
	processes, err := n.pollProcesses(now)
	if err != nil {
		return nil, err
	}
	said, err := n.pollLogs()
	return append(processes, said...), err
}

func (n *Node) pollProcesses(now time.Time) ([]Line, error) {
	text, err := os.ReadFile(filepath.Join(n.Proc, "uptime"))
	if err != nil {
		return nil, fmt.Errorf("reading how long the machine runs: %w", err)
	}
	first, _, _ := strings.Cut(string(text), " ")
	uptime, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return nil, fmt.Errorf("reading how long the machine runs, %q: %w", text, err)
	}
	boot := now.Add(-time.Duration(uptime * float64(time.Second)))

	folders, err := os.ReadDir(n.Proc)
	if err != nil {
		return nil, fmt.Errorf("listing processes: %w", err)
	}
	var lines []Line
	present := map[string]bool{}
	for _, folder := range folders {
		if _, err := strconv.Atoi(folder.Name()); err != nil {
			continue
		}
		// One that cannot be read has just ended.
		process, ok := n.process(filepath.Join(n.Proc, folder.Name()), boot)
		if !ok {
			continue
		}
		present[process.Process] = true
		if _, known := n.processes[process.Process]; !known {
			if n.processes == nil {
				n.processes = map[string]Line{}
			}
			n.processes[process.Process] = process
			lines = append(lines, process)
		}
	}
	var gone []Line
	//ordered: sorted below
	for key, process := range n.processes {
		if !present[key] {
			delete(n.processes, key)
			process.Kind, process.Time = Exited, now
			gone = append(gone, process)
		}
	}
	slices.SortFunc(gone, func(a, b Line) int { return strings.Compare(a.Process, b.Process) })
	return append(gone, lines...), nil
}

// ticks is in how many parts of a second Linux tells programs the time at which a process was made.
const ticks = 100

// podFolder is in the path of the files that the kubelet mounts into every container.
var podFolder = regexp.MustCompile(`/pods/([0-9a-f-]{32,36})/`)

// process describes the process of a folder of /proc, if it is of a program that is watched.
func (n *Node) process(folder string, boot time.Time) (Line, bool) {
	command, err := os.ReadFile(filepath.Join(folder, "cmdline"))
	if err != nil {
		return Line{}, false
	}
	name, _, _ := bytes.Cut(command, []byte{0})
	program := filepath.Base(string(name))
	if !slices.Contains(n.Programs, program) {
		return Line{}, false
	}
	stat, err := os.ReadFile(filepath.Join(folder, "stat"))
	if err != nil {
		return Line{}, false
	}
	// The second field is a name in brackets, which may have anything in it. The 22nd is the time.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) < 20 {
		return Line{}, false
	}
	made, err := strconv.ParseInt(fields[19], 10, 64)
	if err != nil {
		return Line{}, false
	}
	mounts, err := os.ReadFile(filepath.Join(folder, "mountinfo"))
	if err != nil {
		return Line{}, false
	}
	line := Line{
		Time: boot.Add(time.Duration(made) * time.Second / ticks), Kind: Started, Program: program,
		Process: filepath.Base(folder) + "@" + fields[19],
	}
	pod := podFolder.FindSubmatch(mounts)
	if pod == nil {
		// A program of that name in no Pod is somebody's who asks it for its version.
		return Line{}, false
	}
	line.Pod = string(pod[1])
	return line, true
}

// LastWords is what kube-scheduler logs after SIGTERM, just before it calls os.Exit.
const LastWords = "Requested to terminate, exiting"

// worthSaying is what of the logs is passed on: what is about leadership, and what a component begins and ends with.
var worthSaying = regexp.MustCompile(`(?i)acquired lease|renew lease|leader|\bversion\W+v\d+\.\d+|` + LastWords)

func (n *Node) pollLogs() ([]Line, error) {
	var lines []Line
	var errs []error
	for _, program := range n.Programs {
		paths, err := filepath.Glob(filepath.Join(n.Logs, "kube-system_*", program, "*.log"))
		if err != nil {
			return nil, fmt.Errorf("listing logs: %w", err)
		}
		for _, path := range paths {
			if err := n.open(path, program); err != nil && !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, err)
			}
		}
	}
	paths := make([]string, 0, len(n.logs))
	//ordered: sorted below
	for path := range n.logs {
		paths = append(paths, path)
	}
	slices.Sort(paths)
	for _, path := range paths {
		said, err := n.logs[path].read()
		if err != nil {
			errs = append(errs, fmt.Errorf("reading %s: %w", path, err))
		}
		lines = append(lines, said...)
	}
	return lines, errors.Join(errs...)
}

// open begins to read a log, unless it is being read.
func (n *Node) open(path, program string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("finding %s: %w", path, err)
	}
	if l := n.logs[path]; l != nil {
		if os.SameFile(l.info, info) {
			return nil
		}
		// The kubelet has begun a new file under that name. There may be more to read in the old one.
		n.logs[path+" until "+info.ModTime().String()] = l
	}
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("opening a log: %w", err)
	}
	if n.logs == nil {
		n.logs = map[string]*log{}
	}
	n.logs[path] = &log{file: file, info: info, program: program}
	rel, err := filepath.Rel(n.Logs, path)
	if err != nil {
		return fmt.Errorf("naming %s: %w", path, err)
	}
	if err := os.Link(path, filepath.Join(n.Keep, strings.ReplaceAll(rel, "/", "_"))); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("keeping a log: %w", err)
	}
	return nil
}

// read returns what has been written since the last time, as far as it is whole lines that are worth it.
func (l *log) read() ([]Line, error) {
	more, err := io.ReadAll(l.file)
	if err != nil {
		return nil, err
	}
	l.rest = append(l.rest, more...)
	end := bytes.LastIndexByte(l.rest, '\n') + 1
	whole := l.rest[:end]
	var lines []Line
	for text := range strings.Lines(string(whole)) {
		// 2026-01-02T15:04:05.123456789Z stderr F what the program printed
		parts := strings.SplitN(strings.TrimSuffix(text, "\n"), " ", 4)
		if len(parts) < 4 || !worthSaying.MatchString(parts[3]) {
			continue
		}
		at, err := time.Parse(time.RFC3339Nano, parts[0])
		if err != nil {
			continue
		}
		lines = append(lines, Line{Time: at, Kind: Said, Program: l.program, Text: parts[3]})
	}
	l.rest = slices.Clone(l.rest[end:])
	return lines, nil
}
