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

package simulation

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// These are the figures that docs/reference/trials.md prints. The judge takes none from the code that it judges.
const (
	printedProvingTime                   = 2 * time.Minute
	printedFirstPause, printedLastPause  = 10 * time.Second, 5 * time.Minute
	printedHandOff, printedUnansweredFor = 5 * time.Second, 30 * time.Second
)

// newsTime is how long it may take until all replicas have read a failure, including a container that has to start first.
const newsTime = 4 * time.Second

// judge asserts the four promises. It sees what programs do, which Pods exist and which are ready, but never the record of releases.
type judge struct {
	*service
	releases map[revision]*releaseFacts
	// latest is the release that was last rolled out.
	latest *releaseFacts
	// servedAt is when a program last served. disturbedAt is when the last event ended that is not the trials' doing.
	servedAt, disturbedAt time.Duration
	// progressAt is when the Deployment last created or deleted a Pod, or a release failed or came to work. podCount tells the first.
	progressAt time.Duration
	podCount   [2]int
	// longestStart is the longest run that has missed its limit, and ended, since a program last passed.
	longestStart time.Duration
	// unattendedAt is when the lease was last paused, or without a coordinator.
	unattendedAt time.Duration
	// movedByOperator is the last stuck leader that an operator has moved, or nil.
	movedByOperator *container
	limits
}

// releaseFacts is what has really happened to a release.
type releaseFacts struct {
	// hasEvidence is set from a pass until a failure, or until no replica is left. refutedAt is when a failure ended it.
	hasEvidence         bool
	passedAt, refutedAt time.Duration
	// rolledOutAt is when the operator last chose the release, and retiredAt when a later release last led.
	rolledOutAt, retiredAt time.Duration
	// hasWorked is set once a Pod was ready, until a new Pod waits beside another release that has. isTrusted lasts from a pass until any
	// Pod must try the release, or it crashes twice in a row.
	hasWorked, isTrusted bool
	// These last until no replica is left. isProven is set once a run has lasted.
	wasSeenToWork, isProven bool
	// isReadinessInDoubt is set if one Pod was ready without a trial, but the last run began in an unready one. Whether the release then
	// counts as new depends on when that Pod read the Lease, so both pauses are accepted.
	isReadinessInDoubt bool
	// hasFailed is set by a failure that counts, until the release is proven.
	hasFailed bool
	// arrivedAt is since when it has replicas, newestPodAt when its last Pod began to take part, and ableSince since when one could serve.
	arrivedAt, newestPodAt, ableSince time.Duration

	// These count what may lengthen a pause, until the release is proven.
	failures, crashes, missesWhileNew int
	lastMishap                        mishap
	// mayTryAt is when the shortest printed pause ends, and lastPause is its length. isOnTrial is set from a trial until a failure.
	mayTryAt, lastPause time.Duration
	isOnTrial           bool
	// hasNewPod is set from the start of a Pod that is not ready until the release's next run.
	hasNewPod bool
	// mustBeProvenAgain is set from then until a run has lasted.
	mustBeProvenAgain bool
}

func newJudge(s *service) *judge {
	j := &judge{service: s, releases: map[revision]*releaseFacts{}}
	for _, r := range allReleases {
		j.releases[r] = &releaseFacts{}
	}
	j.latest = j.releases[v1]
	return j
}

// mishap is how a run of a program has failed.
type mishap int

const (
	exitBeforePassing mishap = iota
	exitAfterPassing
	missedLimit
)

func (j *judge) noteStep() { j.disturbedAt = max(j.disturbedAt, j.now) }

func (j *judge) notePod(k *container) {
	r := j.releases[k.revision]
	j.noteReturn(k.revision)
	r.newestPodAt = j.now
	r.mayTryAt = 0
	canConfirm := func(c *Candidate) bool {
		return c != k.Candidate && c.revision == k.revision && c.running && j.containers[c].isReady()
	}
	if !r.hasEvidence || j.firstPod(canConfirm) == nil {
		r.isTrusted, r.hasNewPod = false, true
		r.mustBeProvenAgain = true
		j.noteRollback(r)
		if r.passedAt == 0 && r.failures == 0 {
			j.latest = r
		}
	}
}

// noteRollback takes a new Pod for a rollout or a rollback while a release that works runs the program, or after the latest has worked.
func (j *judge) noteRollback(r *releaseFacts) {
	leader, k := j.leadersRelease(), j.containers[j.holdersPod()]
	// A leader holds the lease for a moment after its program has exited.
	isIdle := k != nil && !k.runs()
	anotherRuns := leader != nil && leader != r && !isIdle
	besideOneThatWorks := anotherRuns && (leader.hasEvidence || j.now < leader.refutedAt+newsTime)
	if r.hasNewPod && (besideOneThatWorks || j.latest != r && j.latest.hasWorked) {
		r.hasWorked = false
	}
}

func (s *service) holdersPod() *Candidate {
	return s.candidate(protocol.HolderOf(s.server.leases[leaseName]))
}

func (j *judge) leadersRelease() *releaseFacts {
	if leader := j.holdersPod(); leader != nil {
		return j.releases[leader.revision]
	}
	return nil
}

// noteStart lets each new Pod have a trial of its own, even right after another release's.
func (j *judge) noteStart(k *container) {
	j.noteRetirements()
	r := j.releases[k.revision]
	r.isReadinessInDoubt = r.hasEvidence && !r.wasSeenToWork && !k.isReady()
	if r.hasNewPod {
		r.hasNewPod = false
		j.disturbedAt = max(j.disturbedAt, j.now)
		if !r.hasWorked {
			j.latest = r
		}
	}
}

// noteEvidence is called when the release passes, or is ready without a trial.
func (r *releaseFacts) noteEvidence() { r.hasEvidence, r.hasWorked, r.hasNewPod = true, true, false }

func (j *judge) notePass(k *container) {
	r := j.releases[k.revision]
	// A release that was proven can fail in a new Pod, and pause, without losing hasEvidence.
	recovers := r.failures > 0 && !r.isTrusted
	if !r.hasEvidence || recovers {
		j.progressAt = j.now
	}
	r.noteEvidence()
	r.isTrusted, r.wasSeenToWork = true, true
	r.passedAt = j.now
	j.noteRetirements()
	j.servedAt, j.longestStart = j.now, 0
	k.inThisRun(printedProvingTime, func() {
		r.isProven, r.mustBeProvenAgain = true, false
		r.hasFailed = false
		r.mayTryAt, r.lastPause = 0, 0
	})
	// By then the leader has told the others.
	k.inThisRun(printedProvingTime+newsTime, func() {
		r.failures, r.crashes, r.missesWhileNew, r.lastMishap = 0, 0, 0, exitBeforePassing
	})
}

// noteFailure is called when a program fails, whether or not its wrapper lives to report that.
func (j *judge) noteFailure(k *container, how mishap) {
	r := j.releases[k.revision]
	j.progressAt = j.now
	if r.isProven && !r.mustBeProvenAgain && r.failures == 0 {
		return
	}
	r.failures++
	switch {
	case how == exitAfterPassing:
		r.crashes++
		r.isTrusted = r.isTrusted && r.lastMishap != exitAfterPassing
	case how == missedLimit && (!r.hasWorked || r.isReadinessInDoubt):
		r.missesWhileNew++
	}
	r.lastMishap = how
}

// noteKnownFailure is called once a wrapper can know of a failure at that time.
func (j *judge) noteKnownFailure(k *container, how mishap, at time.Duration) {
	r := j.releases[k.revision]
	if r.isProven {
		return
	}
	if r.hasEvidence && r.passedAt <= at {
		r.hasEvidence = false
		r.refutedAt = j.now
	}
	switch {
	case !r.isOnTrial, how == exitAfterPassing && !r.hasFailed:
		r.lastPause = min(r.lastPause, printedLastPause)
	case how == missedLimit && !r.hasWorked:
		r.lastPause = max(2*r.lastPause, 10*startupLimit)
	default:
		r.lastPause = min(max(2*r.lastPause, printedFirstPause), printedLastPause)
	}
	if r.newestPodAt < at {
		r.hasNewPod = false
		// The clocks of the nodes differ a little.
		r.mayTryAt = at + r.lastPause - 100*time.Millisecond
	}
	r.hasFailed, r.isProven, r.isOnTrial = true, false, false
}

// noteStop is called when a leader stops its program. It asserts for whom (promise 2), and how often a release may cause that (promise 4).
func (j *judge) noteStop(k *container) {
	if k.kubelet.deleted() {
		j.disturbedAt = max(j.disturbedAt, j.now)
	}
	if length := k.clock().Sub(k.run.Began); !k.passes() && length >= startupLimit {
		j.longestStart = max(j.longestStart, length)
	}
	next := j.containers[j.candidate(protocol.Read(j.server.leases[leaseName]).Preferred)]
	isOperatorsWish := k.kubelet.deleted() || k.isDrained() || k == j.movedByOperator
	if next != nil && next.revision == k.revision && !isOperatorsWish {
		j.violated("promise 2: %s is stopped for %s, of its own release", k.Name, next.Name)
	}
	if !k.passes() || next == nil || next.isReady() {
		return
	}
	r := j.releases[next.revision]
	if j.now < r.mayTryAt {
		j.violated("promise 4: %s interrupts the program %s before its pause ends", next.Name, r.mayTryAt-j.now)
	}
	r.isOnTrial = true
}

// watch lets time pass, and asserts the promises.
func (j *judge) watch(d time.Duration) { j.watchUntil(d, func() bool { return false }) }

func (j *judge) watchUntil(d time.Duration, done func() bool) {
	for end := j.now + d; j.now < end && j.violation == nil && !done(); {
		j.Run(syncPeriod)
		j.noteCircumstances()
		j.noteUntried()
		j.noteRetirements()
		for _, r := range allReleases {
			j.noteRollback(j.releases[r])
			j.checkReadiness(r)
			j.checkOutage(r)
		}
		j.checkProgress()
	}
}

func (j *judge) noteCircumstances() {
	isPaused := j.isPaused()
	if isPaused || len(j.coordinators) == 0 || !j.coordinators[0].running {
		j.unattendedAt = j.now
	}
	// Nothing can serve without the dependency, and an operator who pauses the lease wants no other leader.
	if isPaused || j.now < j.awayUntil {
		j.disturbedAt = j.now
	}
	if j.serving() != nil {
		j.servedAt = j.now
	}
	if count := [2]int{j.app.created, len(j.app.pods)}; count != j.podCount {
		j.podCount = count
		j.progressAt = j.now
	}
}

func (s *service) readyPodOf(r revision) *Candidate {
	return s.firstPod(func(c *Candidate) bool { return c.revision == r && c.running && s.containers[c].isReady() })
}

// noteUntried applies the exception to promise 1: where no coordinator acts, a release that has never failed is ready without a trial.
func (j *judge) noteUntried() {
	isUnattended := j.now < j.unattendedAt+printedHandOff
	for _, release := range allReleases {
		r := j.releases[release]
		replacesUntriedPod := r.hasEvidence && !r.wasSeenToWork && r.hasNewPod
		needsEvidence := !j.mayBeReady(r) || replacesUntriedPod
		if isUnattended && !r.hasFailed && needsEvidence && j.readyPodOf(release) != nil {
			r.noteEvidence()
		}
	}
}

func (j *judge) mayBeReady(r *releaseFacts) bool {
	isRetired := r.wasSeenToWork && j.now < r.retiredAt+newsTime
	return r.hasEvidence || j.now < r.refutedAt+newsTime || isRetired
}

// checkReadiness asserts promise 1.
func (j *judge) checkReadiness(release revision) {
	r := j.releases[release]
	if !j.hasReplicaOf(release) {
		r.hasEvidence, r.wasSeenToWork, r.isProven = false, false, false
		r.arrivedAt = j.now
		return
	}
	if ready := j.readyPodOf(release); ready != nil && !j.mayBeReady(r) {
		if !j.acceptsEarlyRollback(release) {
			j.violated("promise 1: %s is ready, although no replica has seen its release pass", ready.Name)
		}
	}
}

// noteRetirements finds the releases that are replaced: the leader's release has not failed, and was rolled out or has had a new Pod since
// they arrived. A rollout creates no Pod if its release still has one.
func (j *judge) noteRetirements() {
	later := j.leadersRelease()
	if later == nil || !later.hasEvidence {
		return
	}
	for _, release := range allReleases {
		r := j.releases[release]
		isLater := later.newestPodAt > r.arrivedAt || later.rolledOutAt > max(r.arrivedAt, r.rolledOutAt)
		if later != r && isLater {
			r.retiredAt = j.now
		}
	}
}

// checkOutage asserts promise 2, and how long a trial may interrupt the program (promise 4).
func (j *judge) checkOutage(release revision) {
	r := j.releases[release]
	hasAblePod := j.firstPod(func(c *Candidate) bool { return c.revision == release && c.running && j.couldServe(c) }) != nil
	// Only the operator ends a start for a standby of the same release: see checkRemedy.
	if !hasAblePod || j.runsInBrokenPod(release) {
		r.ableSince = j.now
	}
	// Each broken release has its cost.
	broken := slices.DeleteFunc(slices.Clone(allReleases[:]), func(other revision) bool {
		return j.firstPod(func(c *Candidate) bool { return c.revision == other && !j.couldServe(c) }) == nil
	})
	allowed := j.longestPause(r) + j.trialCost()*time.Duration(max(len(broken), 1))
	allowed += j.waitForStuckLeader(release)
	if outage := j.now - max(j.servedAt, j.disturbedAt, r.ableSince); outage > allowed {
		j.violated("promise 2 or 4: nothing has served for %s, although %s could", outage, release.hash)
	}
}

// waitForStuckLeader is how much longer than its limit a leader that hangs, but whose release has worked, may keep the lease from that release.
func (j *judge) waitForStuckLeader(release revision) time.Duration {
	hangsAlthoughItWorked := func(c *Candidate) bool { return !j.couldServe(c) && j.releases[c.revision].hasWorked }
	hangsAlthoughProven := func(c *Candidate) bool { return !j.couldServe(c) && j.releases[c.revision].isProven }
	r, doubled := j.releases[release], 2*j.longestStart
	if r.failures > 0 || j.firstPod(hangsAlthoughProven) == nil {
		doubled = min(doubled, printedLastPause)
	}
	switch {
	case j.firstPod(hangsAlthoughItWorked) == nil:
		return 0
	case r.failures > 0 && !r.hasWorked:
		return max(startupLimit, doubled-startupLimit)
	}
	return max(0, doubled-startupLimit)
}

func (s *service) runsInBrokenPod(r revision) bool {
	return s.firstPod(func(c *Candidate) bool {
		return c == s.brokenPod && c.revision == r && c.running && s.containers[c].runs()
	}) != nil
}

// canFinish reports whether the wanted release is good, and no broken Pod holds it up as it would without the wrapper.
func (s *service) canFinish() bool {
	holdsUp := func(c *Candidate) bool { return c == s.brokenPod && !s.isOld(c) }
	if s.app.ordinals != nil {
		// A StatefulSet creates no Pod while a broken one leads.
		hasSuccessor := s.firstPod(func(c *Candidate) bool { return !s.isOld(c) }) != nil
		holdsUp = func(c *Candidate) bool { return c == s.brokenPod || !s.couldServe(c) && !hasSuccessor }
	}
	return s.programs[s.app.revision].flaw == flawless && s.firstPod(holdsUp) == nil
}

// checkProgress asserts promise 3.
func (j *judge) checkProgress() {
	wanted := j.app.revision
	// A StatefulSet waits for its old Pods too.
	isAwaited := func(c *Candidate) bool { return c.revision == wanted || j.app.ordinals != nil }
	backsOff := func(c *Candidate) bool { return isAwaited(c) && !c.running }
	if !j.canFinish() || j.rolledOut() || j.firstPod(backsOff) != nil {
		j.progressAt = j.now
		return
	}
	var pause time.Duration
	for _, c := range j.app.pods {
		r := j.releases[c.revision]
		mayBeLater := func(other *Candidate) bool {
			return other.revision != c.revision && j.releases[other.revision].newestPodAt > r.arrivedAt
		}
		switch {
		case !isAwaited(c), r.failures == 0:
		case j.firstPod(mayBeLater) != nil && !r.isTrusted:
			pause = max(pause, j.longestPause(r), printedLastPause)
		default:
			pause = max(pause, j.longestPause(r))
		}
	}
	stall := j.now - max(j.progressAt, j.disturbedAt)
	if excess := stall - (j.minReady + pause + j.trialCost() + j.waitForStuckLeader(wanted)); excess > 0 && !j.acceptsEarlierReleasesWait(excess) {
		j.violated("promise 3: the rollout of %s has made no progress for %s", wanted.hash, stall)
	}
}

// handOffTime is the printed bound of one change of leader.
func (j *judge) handOffTime() time.Duration {
	if j.unattendedAt > max(j.servedAt, j.disturbedAt)-j.minReady-printedUnansweredFor {
		return printedHandOff + printedUnansweredFor
	}
	return printedHandOff
}

// trialCost is the printed bound of one interruption.
func (j *judge) trialCost() time.Duration {
	var start time.Duration
	for _, r := range allReleases {
		start = max(start, j.programs[r].start)
	}
	return startupLimit + 2*j.handOffTime() + start
}

// longestPause is the longest printed pause that the release's failures can have earned.
func (j *judge) longestPause(r *releaseFacts) time.Duration {
	switch {
	case r.failures == 0:
		return 0
	case r.missesWhileNew == r.failures:
		return 10 * startupLimit << min(r.missesWhileNew-1, 8)
	case r.missesWhileNew > 0:
		// The first may have doubled an earlier pause.
		return 2 * printedLastPause << min(r.missesWhileNew-1, 8)
	case r.crashes > 1:
		return printedLastPause
	}
	return min(printedFirstPause<<min(r.failures-1, 8), printedLastPause)
}

// conclude waits for a good release to finish, or watches a broken one.
func (j *judge) conclude(early bool) {
	switch {
	case j.canFinish():
		isOver := func() bool { return j.isSettled() || !j.canFinish() }
		if j.watchUntil(2*time.Hour, isOver); !isOver() {
			j.violated("promise 3: the rollout of %s never finishes", j.app.revision.hash)
		}
	case early:
		j.watch(2 * time.Minute)
	default:
		j.watch(printedLastPause + 2*time.Minute)
	}
}

// hasReplicaOf reports whether the release has a Pod. One that was deleted counts until it has ended, and no longer holds the lease.
func (s *service) hasReplicaOf(r revision) bool {
	holder := s.holdersPod()
	return slices.ContainsFunc(s.candidates, func(c *Candidate) bool {
		return c.revision == r && (c.running || c.Restart != Never || c == holder)
	})
}
