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

package cli

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// A coordinator emits its event after it has removed the request. It is awaited for eventDelay.
const (
	eventTimeout      = 3 * time.Second
	eventPollInterval = 200 * time.Millisecond
)

// whyKept says why a lease keeps its leader despite a request, given the decision on that request.
func whyKept(explanation *election.Explanation) string {
	switch decision := explanation.Decision; {
	case explanation.Lease != nil && protocol.Read(explanation.Lease).Paused:
		return "the lease is paused; run 'resume' first"
	case decision.Reason == election.ReasonRequestRefused:
		return decision.Detail
	default:
		return decision.Sentence()
	}
}

// onlyObserved says why the coordinator does not choose the leader of an adopted lease; "" if it does.
func onlyObserved(explanation *election.Explanation) string {
	if explanation.ObservedOnly == "" {
		return ""
	}
	return "it is only observed: " + explanation.ObservedOnly
}

// foreseeRefusal returns an error if the coordinator would not carry out a hand-off that the change needs. A prediction cannot tell, since
// it treats the Pods of adopted leases as registered candidates, and plays a coordinator that acts.
func foreseeRefusal(objects *cmdbase.Objects, change change) error {
	viewAfterChange := objects.Seen(objects.With(change.edits...))
	for _, key := range change.must {
		cause := ""
		switch explanation := viewAfterChange.Explain(key); {
		case objects.Coordinator.DryRun:
			cause = "the coordinator runs with --dry-run, so it changes no leader"
		case viewAfterChange.PodsUnknown(key) != "":
		case explanation.ObservedOnly != "":
			cause = onlyObserved(explanation) + ". To move its leader, delete the leader's Pod"
		case explanation.Decision.Reason == election.ReasonRequestRefused && predictable(objects.Of(key)):
			cause = whyKept(explanation)
		}
		if cause != "" {
			return cmdbase.Refused("cannot hand off %s: %s", key, cause)
		}
	}
	return nil
}

// whyRefused returns the reason why the coordinator removed a request without fulfilling it. That is in its event on the Lease. Without
// the event, the request is judged again by the objects as they are now.
func (o *operation) whyRefused(ctx context.Context, objects *cmdbase.Objects, key types.NamespacedName, change change) string {
	if cause := refusalEventMessage(ctx, objects, key); cause != "" {
		return cause
	}
	if current, err := o.Read(ctx, key.String()); err == nil {
		if explanation := current.Seen(current.With(change.edits...)).Explain(key); explanation.Decision.Reason == election.ReasonRequestRefused {
			return whyKept(explanation)
		}
	}
	return "the request was removed before it was fulfilled, and no event that you may read says why"
}

// refusalEvent returns the reason in an event that is newer than the objects; "" if there is none.
func refusalEventMessage(ctx context.Context, objects *cmdbase.Objects, key types.NamespacedName) (cause string) {
	lastSeenVersion := objects.View().Ledger.Known(key).Version
	leaseSelector := fields.SelectorFromSet(fields.Set{"involvedObject.kind": "Lease", "involvedObject.name": key.Name})
	endsRequest := func(event *corev1.Event) bool {
		reason := election.Reason(event.Annotations[v1alpha1.EventReasonAnnotation])
		return reason == election.ReasonRequestRefused || reason == election.ReasonRequestLapsed
	}
	_ = wait.PollUntilContextTimeout(ctx, eventPollInterval, eventTimeout, true, func(ctx context.Context) (bool, error) {
		events, err := objects.API.Core.Events(key.Namespace).List(ctx, metav1.ListOptions{FieldSelector: leaseSelector.String()})
		if err != nil {
			return false, err
		}
		for i := range events.Items {
			if event := &events.Items[i]; endsRequest(event) && protocol.Number(event.InvolvedObject.ResourceVersion) > lastSeenVersion {
				cause = event.Message
			}
		}
		return cause != "", nil
	})
	// Older coordinators name the annotation that the flag sets.
	annotationHint := "annotation " + v1alpha1.HandoffAllowSkewAnnotation + "=" + v1alpha1.HandoffAllowSkewTrue + " allows that"
	return strings.Replace(cause, annotationHint, "--allow-skew permits that", 1)
}
