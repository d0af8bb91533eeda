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

// Package transcript writes down what an API server shows of a Pod, so that a real kubelet and the model can be compared. It is not for
// timings, which differ from run to run.
package transcript

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// Gone is the report of a Pod that does not exist.
const Gone = "gone"

// Line is one report, and when it was first seen.
type Line struct {
	At     time.Time
	Report string
}

// Transcript holds the reports about the Pods of one name. UIDs and container IDs are numbered in the order in which they appear.
type Transcript struct {
	Lines            []Line
	pods, containers []string
	// exits are all that were reported, as a state or as a last state.
	exits []string
}

// Add notes a report, unless it says nothing new. nil stands for no Pod.
func (t *Transcript) Add(pod *corev1.Pod, now time.Time) {
	report := Gone
	// The API server sets a grace period of 0 in the request in which it removes a Pod.
	if pod != nil && ptr.Deref(pod.DeletionGracePeriodSeconds, 1) != 0 {
		report = t.describe(pod)
	}
	if report == t.Last() {
		return
	}
	// A new UID says as much.
	if t.Last() == Gone && len(t.Lines) > 0 {
		t.Lines = t.Lines[:len(t.Lines)-1]
	}
	t.Lines = append(t.Lines, Line{now, report})
}

// Last returns the latest report.
func (t *Transcript) Last() string {
	if len(t.Lines) == 0 {
		return Gone
	}
	return t.Lines[len(t.Lines)-1].Report
}

// String has a line for each report, with the seconds since the first.
func (t *Transcript) String() string {
	var text strings.Builder
	for _, l := range t.Lines {
		fmt.Fprintf(&text, "%.1f %s\n", l.At.Sub(t.Lines[0].At).Seconds(), l.Report)
	}
	return text.String()
}

// Follows returns an error unless these are the model's reports in the model's order. A kubelet may skip a report, but not the last one, and it
// must tell of each exit in some report.
func (t *Transcript) Follows(model *Transcript) error {
	rest := model.Lines
	for _, l := range t.Lines {
		i := slices.IndexFunc(rest, func(m Line) bool { return m.Report == l.Report })
		if i < 0 {
			return fmt.Errorf("the model does not report %q at that point", l.Report)
		}
		rest = rest[i+1:]
	}
	if t.Last() != model.Last() {
		return fmt.Errorf("only the model ends with %q", model.Last())
	}
	for _, exit := range model.exits {
		if !slices.Contains(t.exits, exit) {
			return fmt.Errorf("only the model reports %s", exit)
		}
	}
	return nil
}

func (t *Transcript) describe(pod *corev1.Pod) string {
	words := []string{number("pod", &t.pods, string(pod.UID)), string(pod.Status.Phase)}
	if pod.DeletionTimestamp != nil {
		words = append(words, "deleting")
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		status := fmt.Sprintf("%s %s restarts=%d", number("c", &t.containers, s.ContainerID), t.state(s.State), s.RestartCount)
		if s.LastTerminationState != (corev1.ContainerState{}) {
			status += " last=" + t.state(s.LastTerminationState)
		}
		if s.Ready {
			status += " ready"
		}
		words = append(words, "["+status+"]")
	}
	for _, kind := range []corev1.PodConditionType{corev1.PodReady, corev1.ContainersReady, corev1.DisruptionTarget} {
		for _, c := range pod.Status.Conditions {
			if c.Type == kind {
				words = append(words, strings.TrimSuffix(fmt.Sprintf("%s=%s/%s", kind, c.Status, c.Reason), "/"))
			}
		}
	}
	return strings.Join(words, " ")
}

func (t *Transcript) state(s corev1.ContainerState) string {
	switch {
	case s.Running != nil:
		return "running"
	case s.Waiting != nil:
		return "waiting(" + s.Waiting.Reason + ")"
	case s.Terminated == nil:
		return "none"
	}
	e, times := s.Terminated, ""
	if e.StartedAt.IsZero() || e.FinishedAt.IsZero() {
		times = ",no times"
	}
	exit := fmt.Sprintf("exited(%s,%s,%d%s)", number("c", &t.containers, e.ContainerID), e.Reason, e.ExitCode, times)
	t.exits = append(t.exits, exit)
	return exit
}

// number names an ID by its place among those seen.
func number(prefix string, seen *[]string, id string) string {
	if id == "" {
		return "-"
	}
	if !slices.Contains(*seen, id) {
		*seen = append(*seen, id)
	}
	return fmt.Sprint(prefix, slices.Index(*seen, id)+1)
}
