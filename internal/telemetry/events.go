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

// Package telemetry defines what people and monitoring see of the coordinator: its log lines, events and metrics.
package telemetry

import (
	"fmt"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Reasons of events on a Lease. Their note is the decision's sentence.
const (
	// EventLeaderAppointed: the coordinator appointed a new leader.
	EventLeaderAppointed = "LeaderAppointed"
	// EventTermEnded: the coordinator told the leader to step down in favour of a better candidate.
	EventTermEnded = "TermEnded"
	// EventTermContinued: the coordinator withdrew its request that the leader step down.
	EventTermContinued = "TermContinued"
	// EventLeaseRevoked: the coordinator took the Lease away from a leader that cannot be asked to step down.
	EventLeaseRevoked = "LeaseRevoked"
	// EventLeaseRestored: the coordinator restored a running leader's Lease, which another client had deleted or overwritten.
	EventLeaseRestored = "LeaseRestored"
	// EventLeaseOffered: the coordinator wrote the candidates' strategy to the Lease, for a third party's coordinator that implements it.
	EventLeaseOffered = "LeaseOffered"
	// EventLeaseSteered: the coordinator changed which adopted Pods may lead next, recorded a new leader, removed a stopped one, or
	// ended the adoption.
	EventLeaseSteered = "LeaseSteered"
	// EventDrainsUpdated: the coordinator drained a node whose kube-apiserver or guard Pod announced its stop, or ended such a drain.
	EventDrainsUpdated = "DrainsUpdated"
	// EventStrategyUpdated: the lease's strategy has changed while its leader stays.
	EventStrategyUpdated = "StrategyUpdated"
	// EventStrategyFailed: a custom strategy can rank none of the live candidates, or none of the oldest version. A healthy leader stays,
	// and the next strategy in order of precedence fills a vacancy. The note has the expression and its error.
	EventStrategyFailed = "StrategyFailed"
	// EventRequestOver: an operator's request to move leadership has been carried out, or its hold has ended.
	EventRequestOver = "RequestOver"
	// EventRequestLapsed: an operator's request to move leadership expired before it could be carried out.
	EventRequestLapsed = "RequestLapsed"
	// EventRequestRefused: the coordinator removed an operator's request to move leadership, because the request cannot be carried
	// out.
	EventRequestRefused = "RequestRefused"
	// EventCandidateHeldOff: a better candidate has to wait, because it failed recently or a hand-off holds the leader in place.
	EventCandidateHeldOff = "CandidateHeldOff"
	// EventTermLost: a leader has lost its term unexpectedly, or a failover had to wait for the Lease to expire. The event says why.
	EventTermLost = "TermLost"
	// EventRenewalsMissed: a leader has missed renewals, and has then renewed again. The event says for how long, and why.
	EventRenewalsMissed = "RenewalsMissed"
	// EventNotCoordinated: the coordinator is not coordinating the lease, or not as its candidates ask, and an operator may need to act. The event says why.
	EventNotCoordinated = "NotCoordinated"
)

// Reasons of events on a Lease or a LeaseCandidate.
const (
	// EventInvalidAnnotation: a lease-coordinator.dev annotation is ignored because its name or value is invalid.
	EventInvalidAnnotation = "InvalidAnnotation"
	// EventCandidateUnreadable: a LeaseCandidate is ignored because its fields cannot be parsed.
	EventCandidateUnreadable = "CandidateUnreadable"
	// EventRefused: the API server rejected a write that the coordinator made to this object.
	EventRefused = "Refused"
	// EventUnknownStrategy: one candidate asks for a strategy that this coordinator does not know, while other candidates ask for
	// a known strategy.
	EventUnknownStrategy = "UnknownStrategy"
	// EventPriorityEnded: the temporary priority that an operator gave to a candidate has expired.
	EventPriorityEnded = "PriorityEnded"
)

// Reasons of events on the coordinator's own lock; see also configuration.go.
const (
	// EventServerChanged: the API server's support for LeaseCandidates, spec.strategy or spec.preferredHolder has changed, or is incomplete.
	EventServerChanged = "ServerChanged"
	// EventServerRestored: the API server's resourceVersions are lower than before, as happens when etcd is restored from a
	// backup.
	EventServerRestored = "ServerRestored"
	// EventCertificateExpiring: a coordinator's client certificate expires within 30 days, and is in the last quarter of its life.
	// Each coordinator, active or not, repeats this event on its lock every ten minutes until its certificate is renewed.
	EventCertificateExpiring = "CertificateExpiring"
	// EventCertificateValid: a coordinator has started with, or has loaded, a client certificate that is not yet due for renewal.
	// The event is recorded on its lock.
	EventCertificateValid = "CertificateValid"
)

// Certificate emits the event of when the client certificate of the coordinator on that host expires: a warning if it is due for renewal.
func (e Events) Certificate(lock runtime.Object, host string, expiry time.Time, due bool) {
	date := expiry.UTC().Format(time.RFC3339)
	annotations := map[string]string{v1alpha1.EventCertificateExpiryAnnotation: date}
	note := "the client certificate of the coordinator on " + host + " expires at " + date
	if !due {
		e.annotated(lock, annotations, corev1.EventTypeNormal, EventCertificateValid, "Authenticate", note)
		return
	}
	e.annotated(lock, annotations, corev1.EventTypeWarning, EventCertificateExpiring, "Authenticate", note+
		". kubeadm does not renew it. Generate its kubeconfig again: https://github.com/lease-coordinator/coordinator/blob/main/docs/tasks/static-pod.md#renewing-the-certificate")
}

// ServerRestored emits the event that the API server's versions have gone back.
func (e Events) ServerRestored(lock runtime.Object) {
	e.note(lock, corev1.EventTypeWarning, EventServerRestored, "ObserveAnew",
		"the API server's resourceVersions went back, as after a restore of etcd. Fencing tokens may have gone back too: systems that check them will refuse new leaders until the tokens have caught up")
}

// ServerChanged emits the event that the API server behaves differently than before.
func (e Events) ServerChanged(lock runtime.Object, note string) {
	e.note(lock, corev1.EventTypeNormal, EventServerChanged, "Adapt", note)
}

// Events emits the events of decisions.
type Events struct {
	Recorder events.EventRecorder
}

// Unhurried returns a recorder that passes each event on after a moment. An event of a hand-off would otherwise reach the API
// server together with the write by which the next leader takes up, and delay it.
func Unhurried(r events.AnnotatedEventRecorder) events.EventRecorder { return unhurried{r} }

type unhurried struct{ next events.AnnotatedEventRecorder }

// Eventf implements events.EventRecorder.
func (u unhurried) Eventf(regarding, related runtime.Object, eventType, reason, action, note string, args ...any) {
	u.AnnotatedEventf(regarding, related, nil, eventType, reason, action, note, args...)
}

// AnnotatedEventf implements events.AnnotatedEventRecorder.
func (u unhurried) AnnotatedEventf(regarding, related runtime.Object, annotations map[string]string, eventType, reason, action, note string, args ...any) {
	const moment = 100 * time.Millisecond
	time.AfterFunc(moment, func() {
		u.next.AnnotatedEventf(regarding, related, annotations, eventType, reason, action, note, args...)
	})
}

// written emits the event of a decision that changed the lease.
func (e Events) written(lease *coordinationv1.Lease, d election.Decision) {
	var reason string
	kind := corev1.EventTypeNormal
	switch d.Action {
	case election.Appoint:
		if reason = EventLeaderAppointed; d.Drained {
			kind = corev1.EventTypeWarning
		}
	case election.Prefer:
		reason = EventTermEnded
	case election.ClearPreferred:
		reason = EventTermContinued
	case election.Revoke:
		reason = EventLeaseRevoked
	case election.Restore:
		reason = EventLeaseRestored
	case election.Steer, election.Vacate:
		reason = EventLeaseSteered
	case election.UpdateDrains:
		reason = EventDrainsUpdated
	case election.UpdateStrategy:
		reason = EventStrategyUpdated
	case election.Offer:
		reason = EventLeaseOffered
	case election.EndRequest:
		switch d.Reason {
		case election.ReasonRequestLapsed:
			kind, reason = corev1.EventTypeWarning, EventRequestLapsed
		case election.ReasonRequestRefused:
			kind, reason = corev1.EventTypeWarning, EventRequestRefused
		default:
			reason = EventRequestOver
		}
	default:
		return
	}
	e.emit(lease, kind, reason, d)
}

// blocked emits the event of a decision that leaves the lease alone although somebody may want it led. The caller emits
// it once for each such decision.
func (e Events) blocked(lease runtime.Object, d election.Decision) {
	e.emit(lease, corev1.EventTypeWarning, EventNotCoordinated, d)
}

// lost emits the event of a loss, unless it was planned and went as planned.
func (e Events) lost(lease *coordinationv1.Lease, l term.Loss) {
	kind := corev1.EventTypeWarning
	if term.Planned(l.Reason) {
		kind = corev1.EventTypeNormal
	}
	switch {
	case l.Resumed:
		e.note(lease, kind, EventRenewalsMissed, l.Reason, fmt.Sprintf("leader %s did not renew for %s: %s", l.Holder, l.Gap.Round(time.Second), l.Message))
	case l.Expired || !term.Planned(l.Reason):
		e.note(lease, kind, EventTermLost, l.Reason, "leader "+l.Holder+" lost the lease: "+l.Message)
	}
}

// heldOff emits the event of a decision that holds a better candidate off. The caller emits it once for each hold-off.
func (e Events) heldOff(lease *coordinationv1.Lease, d election.Decision) {
	e.emit(lease, corev1.EventTypeWarning, EventCandidateHeldOff, d)
}

// unknownStrategy emits the event of a candidate that asks for a strategy that nobody else seems to mean. The caller
// emits it once for each change.
func (e Events) unknownStrategy(about runtime.Object, warning string) {
	e.note(about, corev1.EventTypeWarning, EventUnknownStrategy, "Ignore", warning)
}

// invalidAnnotation emits the event of an annotation that does not count. The caller emits it once for each change.
func (e Events) invalidAnnotation(about runtime.Object, warning string) {
	e.note(about, corev1.EventTypeWarning, EventInvalidAnnotation, "Ignore", warning)
}

func (e Events) strategyFailed(lease runtime.Object, failure string) {
	e.note(lease, corev1.EventTypeWarning, EventStrategyFailed, "Rank", failure)
}

// candidateUnreadable emits the event of a candidate that does not count. The caller emits it once for each change.
func (e Events) candidateUnreadable(about runtime.Object, warning string) {
	e.note(about, corev1.EventTypeWarning, EventCandidateUnreadable, "Ignore", warning)
}

// refused emits the event of a write that the API server refuses. The caller emits it once, however often it is tried.
func (e Events) refused(about runtime.Object, note string) {
	e.note(about, corev1.EventTypeWarning, EventRefused, "Retry", note)
}

// priorityEnded emits the event of a priority that no longer counts.
func (e Events) priorityEnded(about runtime.Object, c *strategy.Candidate) {
	e.note(about, corev1.EventTypeNormal, EventPriorityEnded, "Ignore",
		fmt.Sprintf("priority %d expired at %s; annotation %s can be removed", c.Priority, c.PriorityUntil.UTC().Format(time.RFC3339), v1alpha1.PriorityAnnotation))
}

func (e Events) emit(lease runtime.Object, eventType, reason string, d election.Decision) {
	e.annotated(lease, annotationsOf(d), eventType, reason, string(d.Action), d.Sentence())
}

func (e Events) annotated(about runtime.Object, annotations map[string]string, eventType, reason, action, note string) {
	recorder, annotates := e.Recorder.(events.AnnotatedEventRecorder)
	if !annotates {
		e.note(about, eventType, reason, action, note)
		return
	}
	recorder.AnnotatedEventf(about, nil, annotations, eventType, reason, action, "%s", fitted(note))
}

func annotationsOf(d election.Decision) map[string]string {
	annotations := map[string]string{v1alpha1.EventReasonAnnotation: string(d.Reason)}
	if d.Holder != "" {
		// Any client may have written it, at any length.
		annotations[v1alpha1.EventHolderAnnotation] = fitted(d.Holder)
	}
	if d.Candidate != "" {
		annotations[v1alpha1.EventCandidateAnnotation] = d.Candidate
	}
	return annotations
}

func (e Events) note(about runtime.Object, eventType, reason, action, note string) {
	if e.Recorder == nil {
		return
	}
	e.Recorder.Eventf(about, nil, eventType, reason, action, "%s", fitted(note))
}

// fitted returns a text as an event can carry it. kubectl prints events to terminals, and a note may quote any user's text.
func fitted(text string) string {
	return protocol.Shorten(console.Clean(strings.ReplaceAll(text, "\n", " ")), maxNote)
}

// maxNote is how many bytes the API server admits in an event's note. It refuses half a character, too.
const maxNote = 1024
