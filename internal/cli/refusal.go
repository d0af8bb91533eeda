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
	eventDelay = 3 * time.Second
	eventPoll  = 200 * time.Millisecond
)

// whyKept says why a lease keeps its leader despite a request, given the decision on that request.
func whyKept(x *election.Explanation) string {
	switch d := x.Decision; {
	case x.Lease != nil && protocol.Read(x.Lease).Paused:
		return "the lease is paused; run 'resume' first"
	case d.Reason == election.ReasonRequestRefused:
		return d.Detail
	default:
		return d.Sentence()
	}
}

// onlyObserved says why the coordinator does not choose the leader of an adopted lease; "" if it does.
func onlyObserved(x *election.Explanation) string {
	if x.ObservedOnly == "" {
		return ""
	}
	return "it is only observed: " + x.ObservedOnly
}

// foreseeRefusal returns an error if the coordinator would not carry out a hand-off that the change needs. A prediction cannot tell, since
// it treats the Pods of adopted leases as registered candidates, and plays a coordinator that acts.
func foreseeRefusal(on *cmdbase.Objects, c change) error {
	changed := on.Seen(on.With(c.edits...))
	for _, key := range c.must {
		why := ""
		switch x := changed.Explain(key); {
		case on.Coordinator.DryRun:
			why = "the coordinator runs with --dry-run, so it changes no leader"
		case changed.PodsUnknown(key) != "":
		case x.ObservedOnly != "":
			why = onlyObserved(x) + ". To move its leader, delete the leader's Pod"
		case x.Decision.Reason == election.ReasonRequestRefused && predictable(on.Of(key)):
			why = whyKept(x)
		}
		if why != "" {
			return cmdbase.Refused("cannot hand off %s: %s", key, why)
		}
	}
	return nil
}

// whyRefused returns the reason why the coordinator removed a request without fulfilling it. That is in its event on the Lease. Without
// the event, the request is judged again by the objects as they are now.
func (o *operation) whyRefused(ctx context.Context, on *cmdbase.Objects, key types.NamespacedName, c change) string {
	if why := refusalEvent(ctx, on, key); why != "" {
		return why
	}
	if now, err := o.Read(ctx, key.String()); err == nil {
		if x := now.Seen(now.With(c.edits...)).Explain(key); x.Decision.Reason == election.ReasonRequestRefused {
			return whyKept(x)
		}
	}
	return "the request was removed before it was fulfilled, and no event that you may read says why"
}

// refusalEvent returns the reason in an event that is newer than the objects; "" if there is none.
func refusalEvent(ctx context.Context, on *cmdbase.Objects, key types.NamespacedName) (why string) {
	before := on.View().Ledger.Known(key).Version
	ofLease := fields.SelectorFromSet(fields.Set{"involvedObject.kind": "Lease", "involvedObject.name": key.Name})
	ends := func(e *corev1.Event) bool {
		reason := election.Reason(e.Annotations[v1alpha1.EventReasonAnnotation])
		return reason == election.ReasonRequestRefused || reason == election.ReasonRequestLapsed
	}
	_ = wait.PollUntilContextTimeout(ctx, eventPoll, eventDelay, true, func(ctx context.Context) (bool, error) {
		events, err := on.API.Core.Events(key.Namespace).List(ctx, metav1.ListOptions{FieldSelector: ofLease.String()})
		if err != nil {
			return false, err
		}
		for i := range events.Items {
			if e := &events.Items[i]; ends(e) && protocol.Number(e.InvolvedObject.ResourceVersion) > before {
				why = e.Message
			}
		}
		return why != "", nil
	})
	// Older coordinators name the annotation that the flag sets.
	byAnnotation := "annotation " + v1alpha1.HandoffAllowSkewAnnotation + "=" + v1alpha1.HandoffAllowSkewTrue + " allows that"
	return strings.Replace(why, byAnnotation, "--allow-skew permits that", 1)
}
