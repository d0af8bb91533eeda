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

package record

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

// Line is what was seen on a node, or done to it.
type Line struct {
	observe.Line
	// Node is "" for what concerns the whole cluster.
	Node string
}

// matters reports whether a recording has any use for the line. A kube-apiserver logs thousands of lines about etcd's leader in an
// outage, and going through them again and again would take a core from the cluster that is measured.
func (l Line) matters() bool {
	if l.Kind != observe.Said {
		return true
	}
	_, isAboutLeading := framework.LeadershipWord(framework.ProcessInfo{Kind: framework.ProcessKind(l.Program)}, l.Time, l.Text)
	return isAboutLeading || versionIn(l) != "" || strings.Contains(l.Text, observe.LastWords)
}

// What the test itself adds to what observers see.
const (
	// Lost is an observer that has ended, as it does with its node.
	Lost observe.Kind = "lost"
	// Paused is a node that is frozen, until it is Resumed.
	Paused  observe.Kind = "paused"
	Resumed observe.Kind = "resumed"
	// Began is a step of the test that begins, and Ended one that has. Text is its name.
	Began observe.Kind = "began"
	Ended observe.Kind = "ended"
)

// Recording is what happened to a cluster while it was watched.
type Recording struct {
	framework.Timeline
	Steps []Step
	// Holders of the Leases, as a kube-apiserver last told them.
	Holders map[string]string
	// Told is how the holders of Leases were told to make room, if they were.
	Told map[string]compatibility.Outcome
	// Running are the programs that run at the end.
	Running []framework.ProcessInfo
	// Answering are the nodes whose kube-apiserver answers at the end.
	Answering map[string]bool
	// Late are, by node, the waits for answers of its kube-apiserver that were slow, but in time for a leader.
	Late map[string][]framework.Interval

	// replaced are the runs of programs that the kubelet ended because it was told to run something else.
	replaced map[run]bool
}

// Step is one thing that the test did.
type Step struct {
	framework.Interval
	Node, Name string
}

// Replaced reports whether that run of a program ended because its Pod was replaced.
func (r Recording) Replaced(p framework.ProcessInfo) bool { return r.replaced[run{p.Name, p.Run}] }

type run struct {
	name string
	n    int
}

// process is one run of a program.
type process struct {
	framework.Interval
	info framework.ProcessInfo
	key  string
	pod  string
	// ended is set if it is not known to run.
	ended bool
	// silent is since when a kube-apiserver has not answered.
	silent time.Time
}

// over reports whether the process was gone before that.
func (p process) over(before time.Time) bool { return p.ended && p.End.Before(before) }

// startup is how much earlier than its process a line of a log may seem to be: the two times are from different clocks of Linux.
const startup = 100 * time.Millisecond

// Of makes a recording of what happened between two moments, of lines that are in the order in which they were learned of.
func Of(lines []Line, start, end time.Time) Recording {
	processes := processesOf(lines, end)
	r := Recording{
		Start: start, End: end,
		Holders: map[string]string{}, Told: map[string]compatibility.Outcome{}, Answering: map[string]bool{},
		Late: map[string][]framework.Interval{}, replaced: map[run]bool{},
	}
	for i, p := range processes {
		if i > 0 && processes[i-1].info.Name == p.info.Name && processes[i-1].pod != p.pod {
			r.replaced[run{p.info.Name, p.info.Run - 1}] = true
		}
		if p.over(start) {
			continue
		}
		r.Events = append(r.Events, framework.Event{Time: p.Start, Kind: framework.ProcessStarted, Subject: p.info.Name, Process: p.info})
		if p.ended {
			r.Events = append(r.Events, framework.Event{Time: p.End, Kind: framework.ProcessExited, Subject: p.info.Name, Process: p.info})
		} else {
			r.Running = append(r.Running, p.info)
		}
	}
	seen := map[Line]bool{}
	for _, l := range lines {
		// An observer that was started again tells what is in the logs again.
		if seen[l] {
			continue
		}
		seen[l] = true
		r.add(l, processes)
	}
	slices.SortStableFunc(r.Events, func(a, b framework.Event) int { return a.Time.Compare(b.Time) })
	return r
}

func (r *Recording) add(l Line, processes []process) {
	switch l.Kind {
	case observe.Answers:
		r.Answering[l.Node] = true
	case observe.Silent, Lost:
		r.Answering[l.Node] = false
	}
	if p := runOf(processes, l); p != nil && p.over(r.Start) {
		return
	}
	of := func(kind framework.EventKind, p process) framework.Event {
		return framework.Event{Time: l.Time, Kind: kind, Subject: p.info.Name, Process: p.info, Detail: l.Text}
	}
	switch l.Kind {
	case observe.Said:
		if p := runOf(processes, l); p != nil {
			if e, ok := framework.LeadershipWord(p.info, l.Time, l.Text); ok {
				r.Events = append(r.Events, e)
			}
		}
	case observe.Answers:
		if p := runOf(processes, l); p != nil {
			r.Events = append(r.Events, of(framework.ProcessReady, *p))
		}
	case observe.Silent:
		if p := runOf(processes, l); p != nil {
			r.Events = append(r.Events, of(upgrade.Silent, *p))
		}
	case observe.Late:
		if wait, overlaps := (framework.Interval{Start: l.Time.Add(-l.Took), End: l.Time}).Intersect(framework.Interval{Start: r.Start, End: r.End}); overlaps {
			r.Late[l.Node] = append(r.Late[l.Node], wait)
		}
	case observe.Holds:
		r.Holders[l.Lease] = l.Text
	case observe.Tells:
		if !l.Time.Before(r.Start) {
			r.Told[l.Lease] = compatibility.Outcome(l.Text)
		}
	case Paused, Resumed:
		kind := framework.ProcessFrozen
		if l.Kind == Resumed {
			kind = framework.ProcessThawed
		}
		for _, p := range processes {
			if p.info.Node == l.Node && p.Contains(l.Time) {
				r.Events = append(r.Events, of(kind, p))
			}
		}
	case Began:
		if l.Time.Before(r.Start) {
			return
		}
		r.Steps = append(r.Steps, Step{framework.Interval{Start: l.Time, End: r.End}, l.Node, l.Text})
		r.Events = append(r.Events, framework.Event{Time: l.Time, Kind: framework.Mark, Subject: l.Node, Detail: l.Text})
	case Ended:
		for i, s := range r.Steps {
			if s.Node == l.Node && s.Name == l.Text {
				r.Steps[i].End = l.Time
			}
		}
	}
}

// runOf returns the run of the line's program on its node that the line is of, or nil.
func runOf(processes []process, l Line) *process {
	for i, p := range slices.Backward(processes) {
		if p.info.Node == l.Node && p.info.Kind == framework.ProcessKind(l.Program) && !p.Start.After(l.Time.Add(startup)) {
			return &processes[i]
		}
	}
	return nil
}

// processesOf returns all runs of programs, those of one program on one node in the order in which they began.
func processesOf(lines []Line, end time.Time) []process {
	var processes []process
	find := func(l Line) *process {
		for i, p := range processes {
			if p.info.Node == l.Node && p.key == l.Process {
				return &processes[i]
			}
		}
		return nil
	}
	for _, l := range lines {
		switch l.Kind {
		case observe.Started:
			if p := find(l); p != nil {
				// Only the observer was gone.
				p.ended, p.End = false, end
				continue
			}
			kind := framework.ProcessKind(l.Program)
			processes = append(processes, process{
				Start: l.Time, End: end, key: l.Process, pod: l.Pod,
				info: framework.ProcessInfo{Name: l.Node + "/" + l.Program, Kind: kind, Node: l.Node},
			})
		case observe.Exited:
			if p := find(l); p != nil && !p.ended {
				p.ended, p.End = true, l.Time
			}
		case Lost:
			for i, p := range processes {
				if p.info.Node == l.Node && !p.ended {
					processes[i].ended, processes[i].End = true, l.Time
				}
			}
		}
	}
	slices.SortStableFunc(processes, func(a, b process) int {
		return cmp.Or(cmp.Compare(a.info.Name, b.info.Name), a.Start.Compare(b.Start))
	})
	for i := range processes {
		processes[i].info.Run = 1
		if i > 0 && processes[i-1].info.Name == processes[i].info.Name {
			processes[i].info.Run = processes[i-1].info.Run + 1
		}
	}
	// Each says its version when it begins.
	for _, l := range lines {
		if l.Kind == observe.Answers || l.Kind == observe.Silent {
			if p := runOf(processes, l); p != nil {
				p.silent = time.Time{}
				if l.Kind == observe.Silent {
					p.silent = l.Time
				}
			}
		}
		if version := versionIn(l); version != "" {
			if p := runOf(processes, l); p != nil && p.info.Emulation == "" {
				p.info.Emulation = version
			}
		}
		if l.Kind == observe.Said && strings.Contains(l.Text, observe.LastWords) {
			endAtLastWords(processes, l)
		}
	}
	// A kube-apiserver that is told to end closes its port at once, and may take half a minute until it is gone. Nobody can lead
	// by it any more, so it does not count for version skew. One that only misses its etcd answers again, and counts.
	for i, p := range processes {
		if p.ended && !p.silent.IsZero() && p.silent.Before(p.End) {
			processes[i].End = p.silent
		}
		// Nor does one that ended before it logged its version or answered a request.
		if p.ended && p.info.Kind == framework.APIServerKind && p.info.Emulation == "" {
			processes[i].End = p.Start
		}
	}
	return processes
}

// logLag is how much later than its process's exit a line of a log may be stamped.
const logLag = time.Second

// endAtLastWords ends a run at the line with which it exits. The observer polls, so it may notice the exit only after a standby has taken
// the released Lease. The line is of the oldest run, because a new kubelet starts a static Pod's replacement before it stops the Pod.
func endAtLastWords(processes []process, l Line) {
	i := slices.IndexFunc(processes, func(p process) bool {
		return p.info.Node == l.Node && p.info.Kind == framework.ProcessKind(l.Program) && !p.over(l.Time.Add(-logLag))
	})
	if i >= 0 && processes[i].Contains(l.Time) {
		processes[i].ended, processes[i].End = true, l.Time
	}
}

var versionPattern = regexp.MustCompile(`(?i)(?:^|\bversion\W+)v(1\.\d+)\.\d+`)

// versionIn returns the version that a program calls its own in a line, as "major.minor".
func versionIn(l Line) string {
	// The coordinator speaks of the versions of others.
	if l.Kind != observe.Said && l.Kind != observe.Answers || l.Program == string(framework.CoordinatorKind) {
		return ""
	}
	if m := versionPattern.FindStringSubmatch(l.Text); m != nil {
		return m[1]
	}
	return ""
}
