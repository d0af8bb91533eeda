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

package doctor

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// readEvents reads the coordinators' events on Leases.
func (g *gatherer) readEvents(ctx context.Context) {
	events := &g.facts.Events
	listers := listersOf(g.api, corev1.SchemeGroupVersion.WithResource("events"))
	var err error
	events.List, events.Only, err = discovery.CollectIn(ctx, metav1.ListOptions{FieldSelector: "involvedObject.kind=Lease"}, discovery.Reach{Namespace: g.Namespace}, listers, func(u *unstructured.Unstructured) (checks.Event, bool) {
		e, ok := typed[corev1.Event](u)
		return convertEvent(e), ok && e.InvolvedObject.Kind == "Lease" && e.ReportingController == coordinatorName
	})
	g.recordFailure(checks.PartEvents, err)
	events.Unknown = why(err)
}

func convertEvent(e *corev1.Event) checks.Event {
	event := checks.Event{
		Namespace: e.InvolvedObject.Namespace, Lease: e.InvolvedObject.Name, By: e.ReportingInstance,
		MissedTakeUp: appointeeThatMissedTakeUp(e), Count: 1, Last: e.EventTime.Time,
	}
	if expiry, err := time.Parse(time.RFC3339, e.Annotations[v1alpha1.EventCertificateExpiryAnnotation]); err == nil {
		event.Certificate = &checks.Certificate{Expiry: expiry, Due: e.Type == corev1.EventTypeWarning}
	}
	if e.Series != nil {
		event.Count = int(e.Series.Count)
		event.Last = e.Series.LastObservedTime.Time
	}
	return event
}

// appointeeThatMissedTakeUp returns the appointed candidate that did not take over in time, if that is the reason for the event. Otherwise
// it returns "".
func appointeeThatMissedTakeUp(e *corev1.Event) string {
	if election.Reason(e.Annotations[v1alpha1.EventReasonAnnotation]) != election.ReasonNotTakenUp {
		return ""
	}
	return e.Annotations[v1alpha1.EventHolderAnnotation]
}
