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
	"errors"
	"net"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// outOfTime is why a check was not made if doctor's time limit, or that of a request, has expired.
const outOfTime = "the API server did not answer in time; allow more time with --request-timeout, such as --request-timeout=5m"

// why returns, for people, why something could not be read; "" if err is nil.
func why(err error) string {
	if err == nil {
		return ""
	}
	if apierrors.IsForbidden(err) {
		// In "leases.coordination.k8s.io is forbidden: User "x" cannot list ...", the first part is redundant.
		text := err.Error()
		if _, rest, found := strings.Cut(text, "is forbidden: "); found {
			text = rest
		}
		return "forbidden: " + text
	}
	if netErr, ok := errors.AsType[net.Error](err); ok && netErr.Timeout() || errors.Is(err, context.DeadlineExceeded) || apierrors.IsTimeout(err) {
		return outOfTime
	}
	return err.Error()
}

// unanswered returns err, unless it is a definite answer: that the user may not read the objects, or that they do not exist.
func unanswered(err error) error {
	if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// recordFailure marks a part of the facts as unread, if the request failed without a definite answer.
func (g *gatherer) recordFailure(part checks.Part, err error) {
	g.recordFailureIn(metav1.NamespaceAll, part, err)
}

// recordFailureIn is recordFailure for a read that matters only to the leases whose Pods run in the namespace.
func (g *gatherer) recordFailureIn(namespace string, part checks.Part, err error) {
	if unanswered(err) != nil {
		g.markUnread(checks.Unread{Part: part, Namespace: namespace, Why: why(err)})
	}
}

func (g *gatherer) markUnread(unread checks.Unread) {
	g.unreadMu.Lock()
	defer g.unreadMu.Unlock()
	g.facts.Unread = append(g.facts.Unread, unread)
}

// withShareOfTime returns a context that expires after a share, between 0 and 1, of the time that ctx has left. A request that hangs then
// leaves time for the steps that follow it.
func withShareOfTime(ctx context.Context, share float64) (context.Context, context.CancelFunc) {
	deadline, limited := ctx.Deadline()
	if !limited {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Duration(share*float64(time.Until(deadline))))
}

// listersOf returns the function by which discovery.CollectIn and fanout.List list a resource through the dynamic client.
func listersOf(api *clients.Set, resource schema.GroupVersionResource) func(string) discovery.Lister[*unstructured.UnstructuredList] {
	return func(namespace string) discovery.Lister[*unstructured.UnstructuredList] {
		return api.Dynamic.Resource(resource).Namespace(namespace).List
	}
}

// typed converts a listed object to its Go type. It returns false if the object does not fit.
func typed[T any](u *unstructured.Unstructured) (*T, bool) {
	var object T
	return &object, runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &object) == nil
}

// as returns a function that converts listed objects to their Go type and adds them.
func as[T any](add func(*T)) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) {
		if object, ok := typed[T](u); ok {
			add(object)
		}
	}
}
