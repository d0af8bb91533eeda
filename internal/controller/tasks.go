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

package controller

import (
	"context"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// start queues a task to run in the background. The task sends the requests that the ledger returns, until none is left.
func (r *Reconciler) start(ctx context.Context, task ledger.Task) {
	r.requestsFor(task).do(task.Key.Namespace, goesFirst(task), func() time.Duration {
		mode, release := r.mode()
		defer release()
		var step ledger.Step
		r.Update(func(l *ledger.Ledger, now time.Time) { step = l.Start(task, mode, now) })
		for step.Request != nil {
			response := r.send(ctx, task.Key, step.Request)
			if response.Err != nil && ctx.Err() != nil {
				// The coordinator is shutting down, so the error is not reported as a failure.
				break
			}
			r.Update(func(l *ledger.Ledger, now time.Time) { step = l.Done(step.Request, response, now) })
		}
		return step.Rest
	}, func() {
		r.Update(func(l *ledger.Ledger, now time.Time) { l.Finish(task, now) })
	})
}

// goesFirst reports whether the task takes precedence over the other tasks in its request queue.
func goesFirst(task ledger.Task) bool { return task.Urgent || task.FirstRetry }

// requestsFor returns the request queue for the task. Each queue has its own concurrency limit.
func (r *Reconciler) requestsFor(task ledger.Task) *requests {
	switch {
	case task.Candidate != nil:
		return &r.asks
	case task.Kind == ledger.ConfirmTask:
		return &r.confirmations
	case task.Urgent:
		return &r.writes
	}
	return &r.adoptions
}

var errKindNotServed = errors.New("this kind of LeaseCandidate is no longer served")

// send executes one request of the ledger against the API server.
func (r *Reconciler) send(ctx context.Context, key types.NamespacedName, request *ledger.Request) (response ledger.Response) {
	ctx, cancel := context.WithTimeout(ctx, request.Timeout)
	defer cancel()
	candidate := request.Candidate
	var kind leaseapi.CandidateKind
	if candidate != nil {
		if kind = r.kindOf(candidate); kind == nil {
			return ledger.Response{Err: errKindNotServed}
		}
	}
	switch request.Verb {
	case ledger.GetLease:
		return r.getLease(ctx, key)
	case ledger.WriteLease:
		response.Lease, response.Err = leaseapi.WriteLease(ctx, r.Client, request.Before, request.Lease)
	case ledger.GetCandidate:
		object := kind.New()
		if err := r.Client.Get(ctx, types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.Name}, object); err == nil {
			response.Candidate = kind.Candidate(object)
		} else if !isObjectNotFound(err) {
			response.Err = fmt.Errorf("reading candidate %s/%s after a conflict: %w", candidate.Namespace, candidate.Name, err)
		}
	case ledger.ListPods:
		response.Pods, response.Err = r.listPods(ctx, request.Pods)
	case ledger.PingCandidate:
		_, response.Err = kind.Ping(ctx, r.Client, candidate, request.PingTime)
	case ledger.DeleteCandidate:
		response.Err = kind.Delete(ctx, r.Client, candidate)
	}
	return response
}

// getLease reads a Lease. If the Lease does not exist, the response has the API server's current resourceVersion instead.
func (r *Reconciler) getLease(ctx context.Context, key types.NamespacedName) ledger.Response {
	lease := &coordinationv1.Lease{}
	err := r.Client.Get(ctx, key, lease)
	if isObjectNotFound(err) {
		// Even an empty list has a resourceVersion. Get is tried first because a list takes 100 ms in a cluster with few writes.
		var leases coordinationv1.LeaseList
		if err = r.Client.List(ctx, &leases, client.InNamespace(key.Namespace), client.MatchingFields{"metadata.name": key.Name}); err == nil {
			if len(leases.Items) == 0 {
				return ledger.Response{Version: protocol.Version(leases.ResourceVersion)}
			}
			lease = &leases.Items[0]
		}
	}
	if err != nil {
		return ledger.Response{Err: fmt.Errorf("reading lease %s: %w", key, err)}
	}
	return ledger.Response{Lease: lease}
}

// listPods does a consistent read of the matching Pods. It lists even a single Pod, because the role in config/pods does not allow get.
func (r *Reconciler) listPods(ctx context.Context, query ledger.PodQuery) ([]*corev1.Pod, error) {
	options := metav1.ListOptions{LabelSelector: query.Selector}
	if query.Name != "" {
		options.FieldSelector = fields.OneTermEqualSelector(metav1.ObjectNameField, query.Name).String()
	}
	var list corev1.PodList
	if err := r.Client.List(ctx, &list, &client.ListOptions{Namespace: query.Namespace, Raw: &options}); err != nil {
		return nil, fmt.Errorf("reading the holder's Pod in namespace %s: %w", query.Namespace, err)
	}
	pods := make([]*corev1.Pod, len(list.Items))
	for i := range list.Items {
		pods[i] = &list.Items[i]
	}
	return pods, nil
}

// isObjectNotFound reports whether the error means that the object does not exist, rather than that its kind is not served.
func isObjectNotFound(err error) bool { return apierrors.IsNotFound(err) && !leaseapi.NotServed(err) }
