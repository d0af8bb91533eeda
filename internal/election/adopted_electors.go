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
	"iter"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// electors holds the observations about the plain electors of a lease: the processes that use ordinary leader election.
type electors struct {
	// steeredSince is when the Lease was first seen to be steered; zero if it never was.
	steeredSince time.Time
	// holder is the current or last holder, and former is the holder before it.
	holder, former holderPod
	// revoked is when this coordinator last revoked a holder.
	revoked time.Time
	// cleared is when this coordinator removed the holder from the Lease. It is reset when the lease has a new holder.
	cleared time.Time
	// planned is the reservation with which the current or last vacancy began.
	planned protocol.Reservation
	// client is the election library that the electors appear to use, as detected in the term whose acquireTime is clientTerm.
	client     protocol.Client
	clientTerm protocol.Stamp
	// annotationDrops counts the consecutive renewals that removed the coordinator's annotations.
	annotationDrops int
	// misfit holds a newly detected misfit until it is written to the record on the Lease.
	misfit misfit
}

// holderPod maps a holderIdentity to its Pod, and outlives that Pod. name is "" unless exactly one Pod has matched the identity.
type holderPod struct {
	identity, name string
	uid            string
	// matchLength is how well the identity matches the Pod; see podcandidate.HolderOf.
	matchLength int
	// perProcess is true if the identity has a random part, so that a restarted process gets a new identity.
	perProcess bool
	// goneSince is when the Pod disappeared from the selected Pods, or zero while the Pod is present.
	goneSince time.Time
}

// misfit is a way in which an elector tolerates steering worse than client-go does. Its lease is then only observed (rule 28).
type misfit string

const (
	ignoresRevocation misfit = "IgnoresRevocation"
	dropsAnnotations  misfit = "DropsAnnotations"
	ignoresVacancy    misfit = "IgnoresVacancy"
	outlivesContainer misfit = "OutlivesContainer"
)

func (m misfit) String() string {
	switch m {
	case ignoresRevocation:
		return "its elector ignores revocation"
	case dropsAnnotations:
		return "its elector drops annotations"
	case ignoresVacancy:
		return protocol.JavaClientMessage
	case outlivesContainer:
		return "its holder came back after the container that it was thought to run in had exited"
	}
	return "its elector cannot be steered"
}

// misfit returns the reason why the lease is observed but not steered, or "" if it can be steered.
func (o *Observations) misfit() misfit {
	// A stored verdict of that kind was drawn from timing alone, unless the identity belongs to one process.
	mayHaveRestarted := o.electors.holder.name != "" && !o.electors.holder.perProcess
	switch {
	case o.Client() == protocol.JavaClient:
		return ignoresVacancy
	case o.ObserveOnly == ignoresVacancy, o.ObserveOnly == outlivesContainer && mayHaveRestarted:
		return o.electors.misfit
	}
	return cmp.Or(o.electors.misfit, o.ObserveOnly)
}

// OnlyObserved reports whether the electors cannot be steered, so that the coordinator only observes the lease.
func (o *Observations) OnlyObserved() bool { return o.misfit() != "" }

// Client returns the leader election library of the plain electors. Until a holder's write reveals the library, the result comes from the
// record that an earlier coordinator left on the Lease.
func (o *Observations) Client() protocol.Client {
	switch {
	case o.electors.client != 0:
		return o.electors.client
	case o.ObserveOnly == ignoresVacancy:
		return protocol.JavaClient
	case o.MayNotRetry:
		return protocol.OtherClient
	}
	return protocol.RetryingClient
}

// observeClient records which leader election library the holder appears to use, judging by the Lease.
func (o *Observations) observeClient(lease *coordinationv1.Lease) {
	e := &o.electors
	client := protocol.ClientOf(lease)
	term := protocol.StampOf(lease.Spec.AcquireTime)
	renewed := protocol.StampOf(lease.Spec.RenewTime) != term
	// The Java client writes whole milliseconds, but so does client-go in one of a thousand timestamps.
	looksLikeJavaByChance := client == protocol.JavaClient && e.client == protocol.RetryingClient && e.clientTerm == term
	tooEarly := !renewed && o.Client() == protocol.JavaClient
	if client != 0 && !looksLikeJavaByChance && !tooEarly {
		e.client = client
		e.clientTerm = term
	}
}

// seeElectors detects electors that cannot be steered. Call it before the tracker is updated with the new Lease.
func (o *Observations) seeElectors(lease *coordinationv1.Lease, now time.Time) {
	o.observeClient(lease)
	if !protocol.Steered(o.Last) || lease.UID != o.Last.UID {
		return
	}
	e := &o.electors
	e.steeredSince = cmp.Or(e.steeredSince, now)
	if protocol.HolderOf(lease) == "" && (protocol.HolderOf(o.Last) != "" || !o.turnsHaveBegun(now)) {
		e.planned = protocol.ReservationOf(lease)
	}
	if o.ObserveOnly != "" && o.ObserveOnly == o.misfit() {
		// The Lease's annotation now says why it is only observed. Forget this copy, so that removing the annotation retries steering.
		e.misfit = ""
		return
	}
	previous := o.Tracker.Last
	current := protocol.Read(lease)
	last := o.lastSteeredTerm()
	lastHolderIsBack := current.Holder == last.Holder && current.Holder != previous.Holder
	// An elector that ignores a revocation overwrites it with its next renewals. After a longer gap, it may have released the lease and
	// restarted. Use the holder's own timestamps, because its renewals may have been failing before the revocation.
	renewalGap := time.Duration(current.Renewed-last.Stamp) * time.Microsecond
	keptRenewing := 0 <= renewalGap && renewalGap < 2*protocol.ReservationOf(o.Last).Window
	// Another coordinator's revocation may have expired long before it was seen.
	justRevoked := previous.Holder == v1alpha1.RevokedHolder && !e.revoked.Before(last.Ended) && now.Before(last.Stopped)
	// Only this coordinator's own write proves that the exit came first, because the Pod watch may be ahead of the Lease watch.
	clearedAfterExit := last.Cause == protocol.CauseExited && !e.cleared.IsZero()
	switch {
	case lastHolderIsBack && justRevoked && keptRenewing:
		e.misfit = ignoresRevocation
	case lastHolderIsBack && clearedAfterExit && e.holder.perProcess && e.holder.identity == current.Holder:
		e.misfit = outlivesContainer
	case current.Renewed == previous.Renewed:
	case lease.Annotations[v1alpha1.SelectorAnnotation] != "":
		e.annotationDrops = 0
	case o.Last.Annotations[v1alpha1.SelectorAnnotation] != "":
		// A single drop may be an operator's kubectl replace.
		if e.annotationDrops++; e.annotationDrops > 1 {
			e.misfit = dropsAnnotations
		}
	}
}

// Unadopted resets the observations about plain electors, except for their library. Call it when the lease is no longer adopted.
func (o *Observations) Unadopted() {
	o.electors = electors{client: o.electors.client, clientTerm: o.electors.clientTerm}
}

// Reselected resets the holder's Pod and any detected misfit. Call it when the operator selects other Pods.
func (o *Observations) Reselected() {
	e := &o.electors
	e.holder = holderPod{identity: e.holder.identity}
	e.misfit = ""
}

// SeePods records which Pod the holder of an adopted lease runs in. Call it whenever the Pods or the holder have changed.
func (o *Observations) SeePods(pods iter.Seq[Candidate], now time.Time) {
	e := &o.electors
	identity := protocol.HeldBy(o.Last)
	candidates := slices.Collect(pods)
	if identity != "" && identity != e.holder.identity {
		e.former = e.holder
		e.holder = holderPod{identity: identity}
	}
	matches, matchLength := podcandidate.HolderOf(e.holder.identity, slices.Collect(candidatesOf(candidates)))
	// A replacement Pod on the same host may reuse the identity, unless the identity has a random part.
	if len(matches) == 1 && (matchLength > e.holder.matchLength || matchLength == e.holder.matchLength && !e.holder.perProcess) {
		pod := matches[0]
		e.holder.name = pod.Name
		e.holder.uid = pod.UID
		e.holder.matchLength = matchLength
		e.holder.perProcess = podinfo.IsPerProcessIdentity(e.holder.identity, pod.Pod.Hosts, pod.UID)
	}
	podIndex := slices.IndexFunc(candidates, func(c Candidate) bool { return c.Name == e.holder.name })
	if e.holder.goneSince = cmp.Or(e.holder.goneSince, now); podIndex >= 0 {
		e.holder.goneSince = time.Time{}
	}
	if identity != "" {
		e.cleared = time.Time{}
	}
}

// SeePodsAsCandidates is the equivalent of SeeCandidates for a lease without LeaseCandidates. Call it after SeePods. Never call both for
// one lease, because an image tag cannot be compared with the version that a process registers.
func (o *Observations) SeePodsAsCandidates(pods iter.Seq[Candidate]) {
	o.forgetReplaced(pods)
	for c := range pods {
		if holder := o.electors.holder; c.Name == holder.name && c.UID == holder.uid {
			o.origins.see(holder.identity, c.Candidate)
		}
	}
}

// runningSince returns when the Pod's container was seen to start.
func runningSince(c *Candidate) time.Time { return latest(c.Observed.aliveSince, c.Observed.Moved) }

// lastSteeredTerm returns the last term, or the zero Term if that term ended before the coordinator began to steer the lease.
func (o *Observations) lastSteeredTerm() protocol.Term {
	if o.electors.steeredSince.IsZero() || o.LastTerm.Ended.Before(o.electors.steeredSince) {
		return protocol.Term{}
	}
	return o.LastTerm
}
