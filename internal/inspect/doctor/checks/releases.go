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
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var (
	leaderOverdue = &Outcome{
		ID: "leader-overdue", Severity: Error,
		When:   "The leader runs its program under `candidate exec --release`, and the program has still not passed its check after `--startup-limit`.",
		Impact: "No replica serves. The leader gives way only to another release, so the outage can last until its program passes.",
		Remedy: "Read the log of the leader's Pod. If the program only starts slowly, wait, and raise `--startup-limit`. If it hangs, delete that Pod, and pass `--liveness-check` so that such a start ends by itself.",
	}
	releaseFailed = &Outcome{
		ID: "release-failed", Severity: Warning,
		When:   "The program of a release has failed under `candidate exec --release`, and a Pod still has that release's name as a label.",
		Impact: "No Pod of the release is ready, so its rollout waits. Each further trial interrupts the leader.",
		Remedy: "Read the log of the Pod that tried the release, with `kubectl logs --previous` if it has restarted. Then roll back, or fix the cause and delete one of the release's Pods, whose replacement tries at once.",
	}
	releaseFailedEarlier = &Outcome{
		ID: "release-failed-earlier", Severity: Note,
		When:   "The program of a release has recently failed under `candidate exec --release`. Either doctor sees no Pod that has that release's name as a label, or a later release has taken over.",
		Impact: "If the release still has Pods, they are not ready, unless it has passed before and a later release leads.",
		Remedy: "None needed after a rollback, or if the release is being replaced. Otherwise roll back.",
	}
)

var releaseChecks = []Check{{
	ID: "releases", Question: "Has a wrapped program started in time on its leader, and does a rollout wait because its release has failed?",
	Outcomes: []*Outcome{leaderOverdue, releaseFailed, releaseFailedEarlier}, needs: electionsAnd(PartRoutes), run: eachContest((*examination).checkReleases),
}}

func (x *examination) checkReleases(c *contest, f *findings) {
	if c.lease == nil {
		return
	}
	all := trial.ReleasesOf(c.lease.Annotations)
	if r, run := all.On(c.claim.Holder); run.Overdue && c.isOfCurrentTerm(run, x.Now) {
		f.add(leaderOverdue, c.about(), fmt.Sprintf("%s started the program of release %s at %s, and it has not passed its check within --startup-limit",
			c.claim.Holder, r.Name, protocol.Timestamp(run.Since)))
	}
	for _, r := range all {
		hasPods := r.State == trial.Failed && slices.ContainsFunc(x.Routes.Pods, func(pod metav1.ObjectMeta) bool {
			return pod.Namespace == c.key.Namespace && slices.Contains(slices.Sorted(maps.Values(pod.Labels)), r.Name)
		})
		switch {
		case hasPods && all.IsRetired(r, c.claim.Holder):
			f.add(releaseFailedEarlier, c.about(), fmt.Sprintf("release %s has failed: %s; its Pods are ready while a later release leads", r.Name, r.Failure))
		case all.IsRetired(r, c.claim.Holder):
		case hasPods:
			f.add(releaseFailed, c.about(), all.DescribeFailure(r, c.claim.Holder))
		case r.IsTriedOn(c.claim.Holder):
		case r.MayStillWait(x.Now, c.claim.Holder):
			f.add(releaseFailedEarlier, c.about(), all.DescribeFailure(r, c.claim.Holder))
		}
	}
}

// isOfCurrentTerm reports whether the run began under the claim that holds now. A killed Pod's run stays in the record, where it has the
// identity of a StatefulSet's replacement Pod, if that runs without --release.
func (c *contest) isOfCurrentTerm(run trial.RecordedRun, now time.Time) bool {
	// The coordinator's clock may have stamped the acquisition.
	const maxClockLead = 5 * time.Second
	acquired := c.lease.Spec.AcquireTime
	return now.Before(c.claim.End()) && acquired != nil && run.Since.After(acquired.Add(-maxClockLead))
}
