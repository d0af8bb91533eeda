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

package checks

import (
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// lastingPriority is how old a priority without an end may be before it is reported.
const lastingPriority = 24 * time.Hour

var (
	candidateSilent = &Outcome{
		ID: "candidate-silent", Severity: Note,
		When:   "A candidate did not answer the coordinator's ping within `--election-duration`.",
		Impact: "The candidate cannot become the leader until it answers. Elections do not wait for it. If it stays silent for `--candidate-ttl` and then misses two more pings, the coordinator deletes its LeaseCandidate.",
		Remedy: "Check whether the candidate's process is running and can reach the API server. If the process is gone for good, delete its LeaseCandidate: `kubectl -n NAMESPACE delete RESOURCE NAME`.",
	}

	podAbsent = &Outcome{
		ID: "pod-not-competing", Severity: Note,
		When:   "An adopted Pod is running, but does not seem to take part in the election.",
		Impact: "The coordinator never makes a leader step down in favour of this Pod.",
		Remedy: "If the Pod should take part, read its log and restart it. Otherwise change the lease's Pod selector so that it excludes this Pod.",
	}

	clockCandidate = &Outcome{
		ID: "clock-candidate", Severity: Warning,
		When:   "The timestamps that a candidate or a leader writes differ from the API server's time by more than two seconds.",
		Impact: "lease-coordinator uses its own clock and is not affected. kube-apiserver's built-in coordinator, and programs with an old leader election library, may take over a lease too early or too late.",
		Remedy: "Check time synchronization (NTP) on the host of that candidate or leader.",
	}
	clockLocal = &Outcome{
		ID: "clock-local", Severity: Note,
		When:   "The clock of this machine differs from the API server's by more than two seconds.",
		Impact: "None for the cluster: doctor uses the API server's clock.",
		Remedy: "Check time synchronization (NTP) on this machine.",
	}

	priorityOver = &Outcome{
		ID: "priority-over", Severity: Warning,
		When:   "A candidate's priority has expired.",
		Impact: "The priority no longer applies, although the annotation is still there.",
		Remedy: "Remove it: `kubectl lease-coordinator priority NAMESPACE/NAME --clear`.",
	}
	priorityLasting = &Outcome{
		ID: "priority-lasting", Severity: Note,
		When:   "A candidate's priority was set more than a day ago, and has no expiry time.",
		Impact: "The priority overrides the strategy's ranking of the candidates until you remove it.",
		Remedy: "If you no longer need the priority, remove it: `kubectl lease-coordinator priority NAMESPACE/NAME --clear`.",
	}

	candidateAnnotation = &Outcome{
		ID: "candidate-annotation-invalid", Severity: Warning,
		When:   "A LeaseCandidate or a candidate's Pod has a lease-coordinator.dev annotation or label whose value is invalid, or whose name is not supported on that object.",
		Impact: "The coordinator ignores that annotation or label. The exception is lease-coordinator.dev/ineligible: even with an invalid value, it keeps the candidate from leading.",
		Remedy: "If you have set it, correct it: `kubectl -n NAMESPACE edit RESOURCE NAME`." + leaveToLaterRelease,
	}
)

var candidateChecks = []Check{
	{ID: "candidates", Question: "Do candidates answer the coordinator's pings, and do all adopted Pods compete?", Outcomes: []*Outcome{candidateSilent, podAbsent}, needs: elections, run: checkSilent},
	{ID: "clocks", Question: "Do the clocks agree?", Outcomes: []*Outcome{clockCandidate, clockLocal}, needs: elections, run: checkClocks},
	{ID: "priorities", Question: "Has an operator forgotten a priority?", Outcomes: []*Outcome{priorityOver, priorityLasting}, needs: elections, run: eachCandidate((*examination).checkPriority)},
	{ID: "candidate-annotations", Question: "Are the candidates' lease-coordinator.dev annotations valid?", Outcomes: []*Outcome{candidateAnnotation}, needs: elections, run: eachCandidate((*examination).checkCandidateAnnotations)},
}

func (c Candidate) about() object {
	if c.Pod != nil {
		return object{"Pod", c.Namespace, c.Name}
	}
	return object{"LeaseCandidate", c.Namespace, c.Name}
}

// eachCandidate returns a check of all candidates.
func eachCandidate(check func(*examination, Candidate, *findings)) func(*examination, *findings) {
	return func(x *examination, f *findings) {
		if x.Candidates.Unknown != "" {
			f.unchecked(cluster, x.Candidates.Unknown)
			return
		}
		all := x.allCandidates()
		for _, c := range all {
			check(x, c, f)
		}
		if len(f.list) == 0 {
			f.fine(plural(len(all), "candidate"))
		}
	}
}

func checkSilent(x *examination, f *findings) {
	if why := x.unread(); why != "" {
		f.unchecked(cluster, why)
		return
	}
	for _, c := range x.contests {
		for _, s := range c.standings {
			// A process that has restarted under a new name leaves a candidate that the coordinator deletes.
			if s.State != election.StateSuspect || s.Observed.Successor != "" {
				continue
			}
			i := slices.IndexFunc(c.candidates, func(candidate Candidate) bool { return candidate.Name == s.Name })
			outcome, what := candidateSilent, fmt.Sprintf("was pinged %s ago, and last renewed %s ago", seconds(x.Now.Sub(s.PingTime)), seconds(x.Now.Sub(s.Renewed)))
			if c.explanation.IsAdopted() {
				outcome, what = podAbsent, s.Absent
			}
			f.add(outcome, c.candidates[i].about(), what, values{"RESOURCE": c.candidates[i].Resource})
		}
	}
	if len(f.list) == 0 {
		f.fine(plural(len(x.allCandidates()), "candidate"))
	}
}

// offset returns how far, at least, the clock of a stamp's writer is ahead of the API server's, and whether that is known.
// The API server records whole seconds, and a stamp is older than the request that carries it: a difference that these may
// explain counts as none.
func offset(managed []metav1.ManagedFieldsEntry, stamp time.Time, path ...string) (time.Duration, bool) {
	at := stampedAt(managed, path...)
	if at.IsZero() || stamp.IsZero() {
		return 0, false
	}
	switch ahead := stamp.Sub(at); {
	case ahead > time.Second:
		return ahead - time.Second, true
	case ahead < 0:
		return ahead, true
	}
	return 0, true
}

func checkClocks(x *examination, f *findings) {
	if x.Ahead > clockTolerance || x.Ahead < -clockTolerance {
		direction, by := "behind", x.Ahead
		if x.Ahead < 0 {
			direction, by = "ahead of", -x.Ahead
		}
		f.add(clockLocal, cluster, fmt.Sprintf("this machine's clock is %s %s the API server's", seconds(by), direction))
	}
	if x.unread() != "" {
		f.unchecked(cluster, x.unread())
		return
	}
	var largest time.Duration
	readings := x.clockReadings()
	for _, r := range readings {
		largest = max(largest, r.ahead.Abs())
		switch {
		case r.ahead > clockTolerance:
			f.add(clockCandidate, r.about, fmt.Sprintf("the clock of %s is %s ahead of the API server's", r.who, seconds(r.ahead)))
		case r.ahead < -clockTolerance && x.SlowWrites() == "":
			// A write that was held up looks the same.
			f.add(clockCandidate, r.about, fmt.Sprintf("the clock of %s is %s behind the API server's, unless its last write took that long", r.who, seconds(-r.ahead)))
		}
	}
	if len(f.list) == 0 {
		f.fine(fmt.Sprintf("%s compared; the largest offset seen is %s", plural(len(readings), "clock"), seconds(largest)))
	}
}

// clockReading is how far the clock of a process is ahead of the API server's.
type clockReading struct {
	about object
	who   string
	ahead time.Duration
}

// clockReadings has one reading for each candidate and leader. Only its own renewals show a process's clock.
func (x *examination) clockReadings() []clockReading {
	var readings []clockReading
	index := map[types.NamespacedName]int{}
	read := func(about object, who string, managed []metav1.ManagedFieldsEntry, stamp time.Time) {
		ahead, known := offset(managed, stamp, "spec", "renewTime")
		key := types.NamespacedName{Namespace: about.namespace, Name: who}
		switch i, seen := index[key]; {
		case !known:
		case !seen:
			index[key], readings = len(readings), append(readings, clockReading{about, who, ahead})
		case ahead.Abs() < readings[i].ahead.Abs():
			// A wrong clock shows in every stamp, and a slow write in one.
			readings[i].ahead = ahead
		}
	}
	for _, c := range x.Candidates.List {
		read(c.about(), c.Name, c.Managed, c.Renewed)
	}
	leases := []*coordinationv1.Lease{x.InTreeLock.Lease, x.OwnLock.Lease}
	for _, c := range x.contests {
		leases = append(leases, c.lease)
	}
	for _, l := range leases {
		if x.renews(l) {
			read(object{"Lease", l.Namespace, l.Name}, protocol.HolderOf(l), l.ManagedFields, l.Spec.RenewTime.Time)
		}
	}
	return readings
}

func (x *examination) checkPriority(c Candidate, f *findings) {
	resource := values{"RESOURCE": c.Resource}
	switch {
	case c.Priority == 0:
	case !c.PriorityUntil.IsZero() && !x.Now.Before(c.PriorityUntil):
		f.add(priorityOver, c.about(), fmt.Sprintf("priority %d counted until %s", c.Priority, c.PriorityUntil.UTC().Format(time.RFC3339)), resource)
	case c.PriorityUntil.IsZero():
		_, at := writer(c.Managed, "metadata", "annotations", v1alpha1.PriorityAnnotation)
		if age := x.Now.Sub(at); !at.IsZero() && age > lastingPriority {
			f.add(priorityLasting, c.about(), fmt.Sprintf("priority %d since %s, without an end", c.Priority, at.UTC().Format(time.RFC3339)), resource)
		}
	}
}

func (x *examination) checkCandidateAnnotations(c Candidate, f *findings) {
	for _, warning := range c.Warnings {
		if !warning.UnknownName {
			f.add(candidateAnnotation, c.about(), warning.Message, values{"RESOURCE": c.Resource})
		}
	}
}
