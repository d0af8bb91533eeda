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

// Package loss says why a leader has lost its term, or has missed renewals, from what a coordinator has seen. It is pure, and no election
// depends on it.
package loss

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Term is what was seen of a holder since its last renewal. The zero value is no term.
type Term struct {
	Holder string
	// Acquired and Stamp are the Lease's acquireTime and last renewTime.
	Acquired, Stamp protocol.Stamp
	// Renewed is when that renewal was seen; zero if it was there before the coordinator.
	Renewed time.Time
	// Duration is the Lease's, and Interval the usual time between two renewals; 0 if that is not known.
	Duration, Interval time.Duration
	// Outlook is what would have proven the holder dead.
	Outlook podinfo.Outlook
	// End is how the Lease shows the end of the term. It is protocol.NoCause if the holder renewed again after Gap.
	End protocol.Cause
	Gap time.Duration
	// Unwatched is set if the Leases were listed anew since the renewal. A list shows only the last of any renewals in between.
	Unwatched bool

	// toldToYield is set if the coordinator ended the term before anything else did.
	toldToYield bool
	// disposal is the reason for the deletion of the holder's Pod; "" if there is none.
	disposal string
	nodeLost bool
	// exit is that of the container which wrote the last renewal, and container its name; nil if none was reported.
	exit      *corev1.ContainerStateTerminated
	container string
	outage    Outage
}

// due returns how long after a renewal a healthy holder has renewed again at the latest.
func (t *Term) due() time.Duration {
	if t.Interval == 0 {
		return t.Duration/3 + slack
	}
	return t.Interval + slack
}

// Misses reports whether a holder that renews after so long has missed a renewal.
func (t *Term) Misses(gap time.Duration) bool { return t.Interval > 0 && gap > t.Interval+t.due() }

// SeeRenewal records a renewal, which refutes every other sign that the holder has stopped. interval is Term.Interval.
func (t *Term) SeeRenewal(l protocol.Lease, interval time.Duration, now time.Time) {
	seen, outage := now, Outage{}
	// One that an outage has held up refutes nothing: its sender may have given up since.
	if sent := t.sent(l); t.outage != outage && now.Sub(sent) > t.due() {
		seen, outage = sent, t.outage
	}
	*t = Term{
		Holder: l.Holder, Acquired: l.Acquired, Stamp: l.Renewed, Renewed: seen, Duration: l.Claim(), Interval: interval, outage: outage,
		Outlook: t.Outlook, disposal: t.disposal, toldToYield: t.toldToYield && l.Preferred != "",
	}
}

// sent returns when the holder sent its next renewal, by the coordinator's clock.
func (t *Term) sent(l protocol.Lease) time.Time {
	return t.Renewed.Add(time.Duration(l.Renewed-t.Stamp) * time.Microsecond)
}

// RenewedInOutage reports whether the renewal, and the one before, were both sent well within the outage. The first was answered then,
// so only the coordinator was cut off.
func (t *Term) RenewedInOutage(l protocol.Lease) bool {
	middle := t.outage.From.Add(t.outage.To.Sub(t.outage.From) / 2)
	return t.Renewed.After(t.outage.From.Add(slack)) && t.sent(l).Before(middle.Add(slack))
}

// SeeToldToYield records that the coordinator has ended the term.
func (t *Term) SeeToldToYield() { t.toldToYield = t.toldToYield || t.disposal == "" }

// SeeOutage records an outage if the holder's next renewal fell into it.
func (t *Term) SeeOutage(o Outage) {
	if !t.Renewed.IsZero() && o.To.After(t.Renewed.Add(t.due())) && o.From.Before(t.Renewed.Add(t.due())) {
		t.outage = o
	}
}

// SeePodGone records that the holder's Pod no longer exists.
func (t *Term) SeePodGone(now time.Time) {
	if t.disposal == "" && now.Before(t.Renewed.Add(t.due())) {
		t.disposal = v1alpha1.EndPodDeleted
	}
}

// SeePod records a report on the holder's Pod. superseded says that its workload has a newer revision.
func (t *Term) SeePod(pod *corev1.Pod, superseded bool) {
	renewed := t.Stamp.MicroTime().Time
	// What begins after the holder has stopped renewing is not the cause.
	if reason, began := disposalOf(pod, superseded); reason != "" && began.Before(renewed.Add(t.due())) && t.disposal != v1alpha1.EndRolledOut {
		t.disposal = reason
	}
	for _, s := range slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses) {
		if len(t.Outlook.Containers) > 0 && !slices.Contains(t.Outlook.Containers, s.Name) {
			continue
		}
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			ranAtRenewal := exit != nil && !exit.StartedAt.After(renewed) && exit.FinishedAt.Add(time.Second).After(renewed)
			if ranAtRenewal && t.exit == nil {
				t.exit, t.container = exit, s.Name
			}
		}
		// A node that has reported the exit was still there.
		t.nodeLost = t.nodeLost || t.exit == nil && s.Ready && slices.ContainsFunc(pod.Status.Conditions, podinfo.ByNodeController)
	}
}

// disposalOf returns why the Pod is being stopped, and since when; "" if it is not.
func disposalOf(pod *corev1.Pod, superseded bool) (reason string, began time.Time) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return v1alpha1.EndEvicted, c.LastTransitionTime.Time
		}
	}
	if pod.DeletionTimestamp == nil {
		return "", began
	}
	if began = pod.DeletionTimestamp.Time; pod.DeletionGracePeriodSeconds != nil {
		began = began.Add(-time.Duration(*pod.DeletionGracePeriodSeconds) * time.Second)
	}
	if superseded {
		return v1alpha1.EndRolledOut, began
	}
	return v1alpha1.EndPodDeleted, began
}
