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

// start runs a task in the background, in its turn.
func (r *Reconciler) start(ctx context.Context, t ledger.Task) {
	r.requestsFor(t).do(t.Key.Namespace, t.Urgent, func() time.Duration {
		mode, done := r.mode()
		defer done()
		var step ledger.Step
		r.Update(func(l *ledger.Ledger, now time.Time) { step = l.Start(t, mode, now) })
		for step.Request != nil {
			response := r.send(ctx, t.Key, step.Request)
			if response.Err != nil && ctx.Err() != nil {
				// The coordinator is stopping: that is no failure to report.
				break
			}
			r.Update(func(l *ledger.Ledger, now time.Time) { step = l.Done(step.Request, response, now) })
		}
		return step.Rest
	}, func() {
		r.Update(func(l *ledger.Ledger, now time.Time) { l.Finish(t, now) })
	})
}

func (r *Reconciler) requestsFor(t ledger.Task) *requests {
	switch {
	case t.Candidate != nil:
		return &r.asks
	case t.Kind == ledger.ConfirmTask:
		return &r.confirmations
	case t.Urgent:
		return &r.writes
	}
	return &r.adoptions
}

var errNotFollowed = errors.New("this kind of LeaseCandidate is no longer served")

func (r *Reconciler) send(ctx context.Context, key types.NamespacedName, request *ledger.Request) (response ledger.Response) {
	ctx, cancel := context.WithTimeout(ctx, request.Timeout)
	defer cancel()
	c := request.Candidate
	var kind leaseapi.CandidateKind
	if c != nil {
		if kind = r.kindOf(c); kind == nil {
			return ledger.Response{Err: errNotFollowed}
		}
	}
	switch request.Verb {
	case ledger.GetLease:
		return r.getLease(ctx, key)
	case ledger.WriteLease:
		response.Lease, response.Err = leaseapi.WriteLease(ctx, r.Client, request.Before, request.Lease)
	case ledger.GetCandidate:
		object := kind.New()
		if err := r.Client.Get(ctx, types.NamespacedName{Namespace: c.Namespace, Name: c.Name}, object); err == nil {
			response.Candidate = kind.Candidate(object)
		} else if !missing(err) {
			response.Err = fmt.Errorf("reading candidate %s/%s after a conflict: %w", c.Namespace, c.Name, err)
		}
	case ledger.ListPods:
		response.Pods, response.Err = r.listPods(ctx, request.Pods)
	case ledger.PingCandidate:
		_, response.Err = kind.Ping(ctx, r.Client, c, request.PingTime)
	case ledger.DeleteCandidate:
		response.Err = kind.Delete(ctx, r.Client, c)
	}
	return response
}

func (r *Reconciler) getLease(ctx context.Context, key types.NamespacedName) ledger.Response {
	lease := &coordinationv1.Lease{}
	err := r.Client.Get(ctx, key, lease)
	if missing(err) {
		// A list has a version even if it is empty. But where little is written, kube-apiserver takes 100 ms for it.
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

// listPods is a consistent read. It is a list even for one name, since config/pods does not allow get.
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

func missing(err error) bool { return apierrors.IsNotFound(err) && !leaseapi.NotServed(err) }
