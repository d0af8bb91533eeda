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
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

const lease = "kube-system/kube-scheduler"

func at(seconds float64) time.Time {
	return time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(seconds * float64(time.Second)))
}

func started(seconds float64, node, program, process, pod string) Line {
	return Line{observe.Line{Time: at(seconds), Kind: observe.Started, Program: program, Process: process, Pod: pod}, node}
}

func line(seconds float64, node string, kind observe.Kind, program, text string) Line {
	l := Line{observe.Line{Time: at(seconds), Kind: kind, Program: program, Text: text}, node}
	if kind == observe.Exited {
		l.Process, l.Text = text, ""
	}
	return l
}

const (
	apiServer = "kube-apiserver"
	scheduler = "kube-scheduler"
	acquired  = `"Successfully acquired lease" lock="kube-system/kube-scheduler"`
	lost      = `"Leaderelection lost"`
	old       = `"Starting Kubernetes Scheduler" version="v1.36.3"`
	recent    = `"Starting Kubernetes Scheduler" version="v1.37.2"`
)

// twoNodes are two nodes at 1.36. The scheduler of n1 has led since before the recording, and another run before it.
func twoNodes() []Line {
	return []Line{
		started(-90, "n1", apiServer, "1@1", "a"), line(-89, "n1", observe.Said, apiServer, "Version: v1.36.3"),
		started(-90, "n2", apiServer, "1@1", "a"), line(-89, "n2", observe.Said, apiServer, "Version: v1.36.3"),
		started(-80, "n1", scheduler, "2@1", "s"), line(-79, "n1", observe.Said, scheduler, old),
		line(-78, "n1", observe.Said, scheduler, acquired), line(-70, "n1", observe.Exited, scheduler, "2@1"),
		started(-60, "n1", scheduler, "3@1", "s"), line(-59, "n1", observe.Said, scheduler, old),
		line(-58, "n1", observe.Said, scheduler, acquired),
		started(-60, "n2", scheduler, "2@1", "s"), line(-59, "n2", observe.Said, scheduler, old),
	}
}

func judge(r Recording) upgrade.Verdict {
	return upgrade.Operator{RenewDeadline: 10 * time.Second, Replaced: r.Replaced}.Judge(r.Timeline, &upgrade.Component{
		Kind: framework.SchedulerKind, Election: upgrade.Coordinated, Lease: lease,
	})
}

func TestRecording(t *testing.T) {
	for name, tc := range map[string]struct {
		lines []Line
		// leaders are the nodes and versions of those who led, because of why each but the first came to it.
		leaders, because []string
		leaderless       time.Duration
		skewed           time.Duration
		overlaps         int
	}{
		"one leads all the time": {leaders: []string{"n1 (1.36)"}},
		"its Pod is replaced": {
			lines: []Line{
				line(10, "n1", observe.Exited, scheduler, "3@1"),
				started(11, "n1", scheduler, "4@1", "new"), line(11.05, "n1", observe.Said, scheduler, recent),
				line(14, "n2", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{"operator restarted n1"}, leaderless: 4 * time.Second,
		},
		"its exit is noticed after its successor has begun": {
			lines: []Line{
				line(10, "n1", observe.Said, scheduler, observe.LastWords), line(10.125, "n2", observe.Said, scheduler, acquired),
				line(10.25, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "new"),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{"operator restarted n1"}, leaderless: 125 * time.Millisecond,
		},
		"its successor begins before its last words": {
			lines: []Line{
				line(9.875, "n2", observe.Said, scheduler, acquired), line(10, "n1", observe.Said, scheduler, observe.LastWords),
				line(10.25, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "new"),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{"operator restarted n1"}, overlaps: 1,
		},
		"its replacement starts before it is stopped": {
			lines: []Line{
				started(9, "n1", scheduler, "4@1", "new"), line(9.05, "n1", observe.Said, scheduler, old),
				line(10, "n1", observe.Said, scheduler, observe.LastWords), line(10.25, "n1", observe.Exited, scheduler, "3@1"),
				line(12, "n1", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)", "n1 (1.36)"}, because: []string{"operator restarted n1"}, leaderless: 2 * time.Second,
		},
		"its last words are stamped after its exit, while its replacement runs": {
			lines: []Line{
				started(9, "n1", scheduler, "4@1", "new"), line(9.05, "n1", observe.Said, scheduler, old),
				line(10, "n1", observe.Exited, scheduler, "3@1"), line(10.25, "n1", observe.Said, scheduler, observe.LastWords),
				line(12, "n1", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)", "n1 (1.36)"}, because: []string{"operator restarted n1"}, leaderless: 2 * time.Second,
		},
		"it crashes, and comes back in its Pod": {
			lines: []Line{
				line(10, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "s"),
				line(11.05, "n1", observe.Said, scheduler, old), line(14, "n2", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{""}, leaderless: 4 * time.Second,
		},
		"its kube-apiserver does not answer for too long": {
			lines: []Line{
				line(10, "n1", observe.Silent, apiServer, "no etcd"), line(20, "n1", observe.Said, scheduler, lost),
				line(20.5, "n1", observe.Answers, apiServer, "v1.36.3"), line(22, "n2", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{"kube-apiserver of n1 away for 10.0 s"}, leaderless: 2 * time.Second,
		},
		"a newer one leads while a kube-apiserver is old": {
			lines: []Line{
				line(10, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "new"),
				line(11.05, "n1", observe.Said, scheduler, recent), line(12, "n1", observe.Said, scheduler, acquired),
				line(20, "n1", observe.Exited, apiServer, "1@1"), line(25, "n2", observe.Exited, apiServer, "1@1"),
			},
			leaders: []string{"n1 (1.36)", "n1 (1.37)"}, because: []string{"operator restarted n1"},
			leaderless: 2 * time.Second, skewed: 13 * time.Second,
		},
		"a newer one leads while an old kube-apiserver only takes its time to end": {
			lines: []Line{
				line(8, "n1", observe.Silent, apiServer, "refused"), line(9, "n2", observe.Silent, apiServer, "refused"),
				line(10, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "new"),
				line(11.05, "n1", observe.Said, scheduler, recent), line(12, "n1", observe.Said, scheduler, acquired),
				line(38, "n1", observe.Exited, apiServer, "1@1"), line(39, "n2", observe.Exited, apiServer, "1@1"),
			},
			leaders: []string{"n1 (1.36)", "n1 (1.37)"}, because: []string{"operator restarted n1"}, leaderless: 2 * time.Second,
		},
		"a newer one leads while an old kube-apiserver has lost its etcd for a while": {
			lines: []Line{
				line(8, "n2", observe.Silent, apiServer, "no etcd"), line(20, "n2", observe.Answers, apiServer, "v1.36.3"),
				line(9, "n1", observe.Exited, apiServer, "1@1"),
				line(10, "n1", observe.Exited, scheduler, "3@1"), started(11, "n1", scheduler, "4@1", "new"),
				line(11.05, "n1", observe.Said, scheduler, recent), line(12, "n1", observe.Said, scheduler, acquired),
				line(30, "n2", observe.Exited, apiServer, "1@1"),
			},
			leaders: []string{"n1 (1.36)", "n1 (1.37)"}, because: []string{"operator restarted n1"},
			leaderless: 2 * time.Second, skewed: 18 * time.Second,
		},
		"a paused node, and another leader until after it goes on": {
			lines: []Line{
				line(10, "n1", Paused, "", ""), line(25, "n2", observe.Said, scheduler, acquired),
				line(30, "n1", Resumed, "", ""), line(31, "n1", observe.Said, scheduler, lost),
			},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{""}, leaderless: 15 * time.Second, overlaps: 1,
		},
		"an observer that was away, and tells everything again": {
			lines: []Line{
				line(10, "n1", Lost, "", ""), started(-60, "n1", scheduler, "3@1", "s"), started(-90, "n1", apiServer, "1@1", "a"),
				line(-59, "n1", observe.Said, scheduler, old), line(-58, "n1", observe.Said, scheduler, acquired),
			},
			leaders: []string{"n1 (1.36)"},
		},
		"a node that is gone": {
			lines:   []Line{line(10, "n1", Lost, "", ""), line(25, "n2", observe.Said, scheduler, acquired)},
			leaders: []string{"n1 (1.36)", "n2 (1.36)"}, because: []string{""}, leaderless: 15 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := Of(append(twoNodes(), tc.lines...), at(0), at(60))
			v := judge(r)
			var leaders, because []string
			for _, term := range r.Leaders(lease) {
				leaders = append(leaders, who(term))
			}
			for _, c := range v.Changes {
				because = append(because, c.Because)
			}
			if !slices.Equal(leaders, tc.leaders) || !slices.Equal(because, tc.because) {
				t.Errorf("leaders %q because of %q, want %q because of %q", leaders, because, tc.leaders, tc.because)
			}
			if got := r.Leaderless(lease, framework.Interval{Start: r.Start, End: r.End}); got != tc.leaderless {
				t.Errorf("leaderless for %s, want %s", got, tc.leaderless)
			}
			if got := v.Skewed(); got != tc.skewed {
				t.Errorf("skewed for %s, want %s", got, tc.skewed)
			}
			if got := len(v.Overlaps); got != tc.overlaps {
				t.Errorf("%d overlaps, want %d", got, tc.overlaps)
			}
			if t.Failed() {
				t.Logf("timeline:\n%s", r)
			}
		})
	}
}

func TestResult(t *testing.T) {
	r := Of(append(twoNodes(),
		line(5, "n1", Began, "", "kubeadm upgrade"), line(10, "n1", observe.Exited, scheduler, "3@1"),
		started(11, "n1", scheduler, "4@1", "new"), line(11.05, "n1", observe.Said, scheduler, recent),
		line(12, "n1", observe.Said, scheduler, acquired), line(20, "n1", Ended, "", "kubeadm upgrade"),
		line(20, "n1", Began, "", "drain"), line(21, "n1", Ended, "", "drain"),
		line(30, "n2", observe.Exited, apiServer, "1@1"), line(30, "n1", observe.Exited, apiServer, "1@1"),
	), at(0), at(60))
	result := Result{System: "ours", Verdicts: []upgrade.Verdict{judge(r)}, Recording: r}
	for what, text := range map[string][2]string{
		"story": {result.Story(), `
   +0.0 s      kube-scheduler: led by n1 (1.36)
   +5.0 s   1. n1: kubeadm upgrade
  +12.0 s      kube-scheduler: n1 (1.36) -> n1 (1.37), 2.0 s with no leader at all (operator restarted n1)
  +12.0 s      kube-scheduler: SKEW for 18.0 s: n1 (1.37) leads while n1 is at 1.36
  +12.0 s      kube-scheduler: SKEW for 18.0 s: n1 (1.37) leads while n2 is at 1.36
  +20.0 s   2. n1: drain
`},
		"summary": {Summary(result), `
| elected by | component      | changes of leader | strict skew | local skew | two leaders | no leader at all |
| ---------- | -------------- | ----------------- | ----------- | ---------- | ----------- | ---------------- |
| ours       | kube-scheduler | 1                 | 18.0 s      | 18.0 s     | 0           | 2.0 s            |
`},
		"steps": {Steps(result, result), `
| step                | took   | ours, kube-scheduler | ours, kube-scheduler |
| ------------------- | ------ | -------------------- | -------------------- |
| n1: kubeadm upgrade | 15.0 s | 2.0 s                | 2.0 s                |
| n1: drain           | 1.0 s  | 0.0 s                | 0.0 s                |
`},
	} {
		if got, want := text[0], strings.TrimPrefix(text[1], "\n"); got != want {
			t.Errorf("%s:\n%swant\n%s", what, got, want)
		}
	}
}

func TestAPIServerThatNeverServed(t *testing.T) {
	lines := append(twoNodes(), started(1, "n3", apiServer, "9@1", "a"), line(1.3, "n3", observe.Exited, apiServer, "9@1"))
	if v := judge(Of(lines, at(0), at(10))).Violations; len(v) > 0 {
		t.Errorf("violations: %v", v)
	}
	lines = append(lines, line(1.1, "n3", observe.Said, apiServer, "Version: v1.35.0"))
	if v := judge(Of(lines, at(0), at(10))).Violations; len(v) != 1 {
		t.Errorf("violations beside one that is known to be older: %v", v)
	}
}

func TestRecorderDropsOnlyUselessLines(t *testing.T) {
	useful := append(twoNodes(), line(1, "n1", observe.Said, scheduler, lost), line(2, "n1", observe.Said, scheduler, observe.LastWords))
	var r Recorder
	for _, l := range useful {
		r.add(l)
		r.add(line(0, "n1", observe.Said, apiServer, "watch chan error: etcdserver: no leader"))
	}
	if !slices.Equal(r.lines, useful) {
		t.Errorf("the recorder keeps\n%v\nwant\n%v", r.lines, useful)
	}
}
