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
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// A coordinator emits the Event about a refused hand-off request only after it has removed the request from the Lease. So the command polls
// for that Event for up to eventTimeout.
const (
	eventTimeout      = 3 * time.Second
	eventPollInterval = 200 * time.Millisecond
)

// whyKept returns a message that explains why a lease keeps its leader. The explanation must already include the hand-off request.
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

// onlyObserved explains why the coordinator only observes an adopted lease. It returns "" if the coordinator chooses the lease's leader.
func onlyObserved(explanation *election.Explanation) string {
	if explanation.ObservedOnly == "" {
		return ""
	}
	return "it is only observed: " + explanation.ObservedOnly
}

// requireCoordinator refuses if no coordinator would act on a request about one of the leases. The request would stay, and stop a healthy
// leader whenever a coordinator returns.
func requireCoordinator(objects *cmdbase.Objects, leases ...types.NamespacedName) error {
	if !objects.SawAllLocks() || objects.Coordinator.NeedsNoLock {
		return nil
	}
	const remedy = "Nothing was changed; 'doctor' says what is wrong. If the coordinator runs without leader election, pass --config with a file that says so"
	if objects.NoCoordinator() {
		return cmdbase.Refused("no coordinator is active, so no leader would move. %s", remedy)
	}
	locks := objects.Locks(objects.Now)
	for _, key := range leases {
		if !slices.ContainsFunc(locks, func(lock *coordinationv1.Lease) bool { return config.MayHandle(lock, key.Namespace) }) {
			return cmdbase.Refused("no active coordinator handles %s, so its leader would not move. %s", key, remedy)
		}
	}
	return nil
}

// foreseeRefusal returns an error if the coordinator would not execute a hand-off that the change needs. predict cannot detect these cases,
// because it treats the Pods of adopted leases as registered candidates, and simulates a coordinator without --dry-run.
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
		case explanation.Decision.Reason == election.ReasonRequestRefused && predictable(objects, objects.Of(key)):
			cause = whyKept(explanation)
		}
		if cause != "" {
			return cmdbase.Refused("cannot hand off %s: %s", key, cause)
		}
	}
	return nil
}

// whyRefused explains why the coordinator removed a hand-off request without fulfilling it. The explanation comes from the coordinator's
// Event on the Lease. If there is no such Event, whyRefused evaluates the request again against the current objects.
func whyRefused(ctx context.Context, operation *cmdbase.Operation, objects *cmdbase.Objects, key types.NamespacedName, change change) string {
	if cause := refusalEventMessage(ctx, objects, key, operation.LimitWait(eventTimeout)); cause != "" {
		return cause
	}
	if current, err := operation.Read(ctx, key.String()); err == nil {
		if explanation := current.Seen(current.With(change.edits...)).Explain(key); explanation.Decision.Reason == election.ReasonRequestRefused {
			return whyKept(explanation)
		}
	}
	return "the request was removed before it was fulfilled, and no event that you may read says why"
}

// refusalEventMessage returns the message of an Event about a refused or expired request, or "" if there is none. Only Events about a newer
// version of the Lease than the one in objects count.
func refusalEventMessage(ctx context.Context, objects *cmdbase.Objects, key types.NamespacedName, timeout time.Duration) (cause string) {
	lastSeenVersion := objects.View().Ledger.Known(key).Version
	leaseSelector := fields.SelectorFromSet(fields.Set{"involvedObject.kind": "Lease", "involvedObject.name": key.Name})
	endsRequest := func(event *corev1.Event) bool {
		reason := election.Reason(event.Annotations[v1alpha1.EventReasonAnnotation])
		return reason == election.ReasonRequestRefused || reason == election.ReasonRequestLapsed
	}
	_ = wait.PollUntilContextTimeout(ctx, eventPollInterval, timeout, true, func(ctx context.Context) (bool, error) {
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
	return cause
}
