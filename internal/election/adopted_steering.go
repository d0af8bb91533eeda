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

package election

import (
	"cmp"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// reservation returns the reservation to write to the Lease with the decision: which Pods may acquire the lease first, and for how long.
func (a adopted) reservation(d Decision) protocol.Reservation {
	stored := protocol.ReservationOf(a.Lease).Window
	window := protocol.WindowFor(a.Observed.Pace, stored)
	switch {
	case len(d.missedTurn) > 0:
		window = 2 * stored
	case a.lease.Holder == "" && a.isSecondTurn():
		window = stored
	}
	return protocol.Reservation{Successors: d.Successors, Window: window}
}

// needsReservation reports whether the Lease must be updated to the wanted reservation. A write causes a conflict for the holder, and
// client-go before 0.34 does not retry a failed release. So a held Lease is not written if the same standbys could acquire it either way.
func (a adopted) needsReservation(wanted protocol.Reservation) bool {
	stored := protocol.ReservationOf(a.Lease)
	if a.status.Phase != protocol.PhaseHeld || stored.Window != wanted.Window || len(a.drains()) > 0 {
		return stored != wanted
	}
	return slices.ContainsFunc(a.members, func(c Candidate) bool {
		competes := c.Pod.State != strategy.PodNotElecting && c.Pod.State != strategy.PodTerminating
		// The replacement of a static Pod has the same names as the holder, so the holder's Pod also counts as a standby.
		isStandby := c.Name != a.named || c.Pod.Static
		return competes && isStandby && admits(stored, &c) != admits(wanted, &c)
	})
}

// admits reports whether the reservation lets the Pod acquire the lease.
func admits(r protocol.Reservation, c *Candidate) bool {
	return r.Successors == "" || slices.ContainsFunc(c.Pod.Hosts, r.Admits)
}

// writeHarmsHolder reports whether the conflict that a write causes could cost the holder its release, because its Pod was deleted, or
// its claim.
func (a adopted) writeHarmsHolder() bool {
	holder := a.member(a.named)
	isLeaving := holder != nil && holder.Pod.State == strategy.PodTerminating
	return a.status.Phase == protocol.PhaseHeld && (isLeaving || a.Observed.CannotAffordWrite())
}

// electorsRetry reports whether the electors are known to try again after the API server refuses their write.
func (a adopted) electorsRetry() bool { return a.Observed.Client() == protocol.RetryingClient }

// podToNameAsHolder returns the Pod to write into holderIdentity to reserve a vacant lease, or "" for none. This is for electors that may
// not retry, and so are never refused: nothing else keeps the lease from a revoked holder that restarts, or from an outgoing Pod.
func (a adopted) podToNameAsHolder() string {
	intended := a.Observed.RevokedFor
	c := a.member(intended.Pod)
	if a.electorsRetry() || a.lease.Holder != "" || c == nil || !intended.matches(c) || !a.canBeNamed(c) {
		return ""
	}
	return c.Name
}

// canBeNamed reports whether the Pod would recognize its name in holderIdentity. It does only if the electors use their Pods' names as
// their identities.
func (a adopted) canBeNamed(c *Candidate) bool {
	last := a.Observed.electors.holder
	identityIsPodName := last.name != "" && last.identity == last.name
	return identityIsPodName && last.name != c.Name && c.Pod.State == strategy.PodRunning && !c.nodeLost()
}

// mayReserve reports whether it is safe to refuse a Pod: all competing Pods are known, and a refused one will try again.
func (a adopted) mayReserve() bool {
	return a.electorsRetry() && a.problem() == "" && !a.missesHolder()
}

// successors returns the comma-separated hosts of the decision's successor and of all Pods that are at least as good. It returns "" if the
// list would exclude no Pod, or if no Pod may be refused.
func (a adopted) successors(d Decision) string {
	line := slices.DeleteFunc(a.line(), func(c *Verdict) bool { return slices.Contains(d.missedTurn, c.Name) })
	if len(line) == 0 || !a.mayReserve() {
		return ""
	}
	next := line[0]
	if intended := a.candidate(d.Candidate); d.Action == Revoke && !a.goesBefore(next, intended) {
		next = intended
	}
	var admitted, refused []string
	for i := range a.ranking.verdicts {
		switch c := &a.ranking.verdicts[i]; {
		case c.Pod.State == strategy.PodNotElecting, c.Pod.State == strategy.PodTerminating && c.Name == a.lastHolder():
			// This Pod will not try to acquire the lease.
		case (a.isAsGoodAs(c, next) || a.mayAcquireInstead(c, next)) && !a.mayReturnNewer(c, next):
			admitted = append(admitted, c.Pod.Hosts...)
		default:
			refused = append(refused, c.Pod.Hosts...)
		}
	}
	// Keep the list during a drain, because the Pod on a drained node is briefly unknown while it is being replaced.
	if len(refused) == 0 && len(a.drains()) == 0 {
		return ""
	}
	hosts := slices.Clone(admitted)
	for _, host := range refused {
		if matchLength := protocol.HostMatchLength(host, admitted...); 0 < matchLength && matchLength < len(host) {
			hosts = append(hosts, protocol.ExcludedHost+host)
		}
	}
	slices.Sort(hosts)
	return strings.Join(slices.Compact(hosts), ",")
}

// mayReturnNewer reports whether c is the holder's static Pod, and next satisfies the version rule equally well. When a static Pod is
// upgraded, its replacement has the same names, and may poll before its mirror Pod shows the new version.
func (a adopted) mayReturnNewer(c, next *Verdict) bool {
	return c.Pod.Static && c.Name == a.lastHolder() && c != next && next.KeepsVersionRule() && !emulatesOlder(a.withRankKeys(c), next)
}

// isAsGoodAs reports whether c ranks at least as high as next, or will once its container runs. A starting Pod counts because its elector
// first polls before the kubelet reports it as running, and the second poll may be half a minute later.
func (a adopted) isAsGoodAs(c, next *Verdict) bool {
	if c.Inadmissible == "" {
		return merit(c, next) <= 0
	}
	if c.Pod.State != strategy.PodStarting || c.Pod.Flapping || c.IneligibleAt(a.Now) != "" {
		return false
	}
	ranked := a.withRankKeys(c)
	return len(ranked.Keys) > 0 && merit(ranked, next) <= 0
}

// withRankKeys returns the verdict with the strategy's ranking keys, which are not computed for an inadmissible Pod. The keys stay empty if
// the strategy rejects the Pod.
func (a adopted) withRankKeys(c *Verdict) *Verdict {
	if c.Inadmissible == "" {
		return c
	}
	ranked := *c
	_ = ranked.Rank(a.ranking.strategy, c.Candidate.Candidate, &a.ranking.election)
	return &ranked
}

// nextInLine returns the best Pod that could succeed the holder, or nil if there is none.
func (a adopted) nextInLine() *Verdict {
	if line := a.line(); len(line) > 0 {
		return line[0]
	}
	return nil
}

// line returns the Pods that could succeed the holder, the best first.
func (a adopted) line() []*Verdict {
	if !a.ranking.ordered() {
		return nil
	}
	groups := a.succession(vacancy{}, a.Now)
	contenders := slices.DeleteFunc(slices.Concat(groups[:]...), func(c *Verdict) bool { return c.Absent != "" && !c.absentButMayCompete() })
	if len(contenders) > 0 && contenders[0].Name == a.lastHolder() && !a.succeedsItself(contenders[0], contenders[1:]) {
		contenders = contenders[1:]
	}
	if a.Observed.RevokedFor.Pod != "" {
		return a.shareTurn(contenders)
	}
	return contenders
}

// succeedsItself reports whether to reserve the lease for the last holder's Pod, which ranks first. That excludes all standbys, so the Pod
// must have restarted since its term ended, and must rank first even without the advantage of being the holder.
func (a adopted) succeedsItself(last *Verdict, standbys []*Verdict) bool {
	if a.status.Phase != protocol.PhaseVacant || !a.restarted(last.Candidate) {
		return false
	}
	vacantElection := a.ranking.election
	asStandby := *last
	vacantElection.Holder = ""
	err := asStandby.Rank(a.ranking.strategy, last.Candidate.Candidate, &vacantElection)
	return len(standbys) == 0 || err == nil && outranks(&asStandby, standbys[0])
}

func (a adopted) write(d Decision, l *coordinationv1.Lease) {
	if d.Action == EndRequest {
		return
	}
	a.Adoption.Notes().Annotate(l)
	a.reservation(d).Notes().Annotate(l)
	protocol.Notes{v1alpha1.MatchedPodAnnotation: a.matchedPod()}.Annotate(l)
	metav1.SetMetaDataLabel(&l.ObjectMeta, v1alpha1.SteeredLabel, "true")
	l.Spec.Strategy = new(cmp.Or(d.Strategy, v1alpha1.OldestEmulationVersion))
	switch {
	case d.Reason == ReasonUnadopted:
		delete(l.Labels, v1alpha1.SteeredLabel)
		protocol.Reservation{}.Notes().Annotate(l)
		l.Spec.Strategy = nil
		l.Spec.PreferredHolder = nil
	case d.Action == Vacate:
		// The reservation window starts at this timestamp, so a late write must not move it forward.
		vacantSince := earliest(a.Now, renewTimeOf(l).Add(a.lease.Claim()+a.overrun()))
		if !a.electorsRetry() {
			// Some of these clients ignore the empty holder, and wait for the one-second duration of a released Lease. Backdate the release
			// by that second, but keep it after the last renewal.
			vacantSince = latest(vacantSince.Add(-time.Second), earliest(vacantSince, renewTimeOf(l).Add(time.Microsecond)))
		}
		a.lease.Release(protocol.Stamp(vacantSince.UnixMicro())).Apply(l)
	case d.Reason == ReasonReserved && d.Candidate != "":
		// The Pod finds its own name at its next poll, and renews. If it does not, the other Pods wait for one reservation window.
		duration := a.reservation(d).Window
		if own := a.Observed.HolderDuration; own > 0 && duration > own {
			// An elector that renews so rarely leads by this claim until it ends. Half of its own is enough for one that polls.
			duration = (own + time.Second).Truncate(2*time.Second) / 2
		}
		now := protocol.Stamp(a.Now.UnixMicro())
		protocol.Lease{Holder: d.Candidate, Acquired: now, Renewed: now, Duration: duration, Transitions: a.lease.Transitions + 1}.Apply(l)
	case d.Reason == ReasonAcquired:
		a.annotateAcquisition(l)
	}
	if protocol.HolderOf(l) != v1alpha1.RevokedHolder {
		l.Spec.PreferredHolder = nil
		delete(l.Annotations, v1alpha1.RevokedHolderAnnotation)
	}
}

// matchedPod returns the value for v1alpha1.MatchedPodAnnotation. It returns "" if the holder has no Pod, or if the Pod's name can be read
// unambiguously from the holder's identity.
func (a adopted) matchedPod() string {
	if a.member(a.named) == nil || podinfo.HasHostAndSuffix(a.lease.Holder, a.named) {
		return ""
	}
	return a.lease.Holder + " " + a.named
}

// ReasonAfter returns the reason for the new holder of an adopted lease, whose last term has ended so.
func ReasonAfter(cause protocol.Cause) Reason { return reasonByTermEnd[cause] }

// reasonByTermEnd maps the way in which the last term ended to the reason that is reported for the new holder.
var reasonByTermEnd = map[protocol.Cause]Reason{
	protocol.NoCause:        ReasonAcquired,
	protocol.CauseReleased:  ReasonReleased,
	protocol.CauseExpired:   ReasonExpired,
	protocol.CauseTermEnded: ReasonTermEnded,
	protocol.CauseExited:    ReasonHolderExited,
}

// annotateAcquisition adds the annotations about a change of leader to a Lease that a Pod acquired by itself, as an appointment would.
func (a adopted) annotateAcquisition(l *coordinationv1.Lease) {
	last := a.Observed.lastSteeredTerm()
	change := protocol.Change{
		From: last.Holder, Why: string(reasonByTermEnd[last.Cause]), When: metav1.Time(*l.Spec.AcquireTime), Estimated: last.Cause != protocol.CauseReleased,
	}
	change.Asked = last.Cause == protocol.CauseReleased && a.Observed.origins.formerAsked
	change.Term = int64(a.lease.Transitions) + 1
	if last.Holder != "" {
		change.Leaderless.Duration = a.Observed.HolderSince.Sub(last.EndOfWork())
		change.Correct(a.Observed.delayOf(last.Stamp, last.Renewed), a.Observed.delayOf(a.lease.Acquired, a.Observed.HolderSince))
	}
	request := protocol.RequestOf(l.Annotations)
	request.From = cmp.Or(a.nameOf(request.From), a.formerHolder(), a.named)
	change.Notes(a.named, request).Annotate(l)
	interrupted := last.Cause == protocol.CauseTermEnded && request.From == a.formerHolder()
	if interrupted && request.To != "" && !request.FulfilledBy(a.named) {
		// The requested candidate did not win. Withdraw the request, so that it interrupts a leader only once.
		request.Withdrawn().Annotate(l)
	}
}
