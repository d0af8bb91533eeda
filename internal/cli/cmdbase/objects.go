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

package cmdbase

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Objects holds the Kubernetes objects that a command has read, with the time and the settings needed to evaluate them.
type Objects struct {
	*snapshot.Cluster
	// API holds the clients for the cluster that the objects were read from. It is nil if they were read from files.
	API *clients.Set
	// Namespace is the default namespace for lease names. "" stands for all namespaces.
	Namespace string
	// Now is the time at which the objects are evaluated. asOf tells the user where that time comes from.
	Now      time.Time
	asOf     string
	Settings *policy.Settings
	// cachedView caches the result of View.
	cachedView *snapshot.View
	workloads  map[string]*leadership.Workloads
}

// View returns the objects as a coordinator would see them. The result is cached until Forget is called.
func (o *Objects) View() *snapshot.View {
	if o.cachedView == nil {
		o.cachedView = o.Seen(o.Cluster)
	}
	return o.cachedView
}

// Replaced returns the objects with another cluster, such as an edited copy.
func (o *Objects) Replaced(cluster *snapshot.Cluster) *Objects {
	next := *o
	next.Cluster, next.cachedView = cluster, nil
	return &next
}

// IsHandled returns a function that reports whether an active coordinator handles a namespace.
func (o *Objects) IsHandled() func(namespace string) bool {
	locks := o.Locks(o.Now)
	return func(namespace string) bool {
		return slices.ContainsFunc(locks, func(lock *coordinationv1.Lease) bool { return config.MayHandle(lock, namespace) })
	}
}

// Forget drops the cached view, so that the next call of View includes newly fetched objects.
func (o *Objects) Forget() { o.cachedView = nil }

// Seen returns a coordinator's view of another set of objects, such as an edited copy, using the time and the settings of o.
func (o *Objects) Seen(cluster *snapshot.Cluster) *snapshot.View {
	view := cluster.At(o.Now, o.Settings)
	view.AsOf = o.asOf
	return view
}

// Of returns the explanation of a lease: its state, and what a coordinator would do with it.
func (o *Objects) Of(key types.NamespacedName) *election.Explanation {
	return o.View().Explain(key)
}

// WithAnswerTimeout limits a further round of requests.
func (o *Objects) WithAnswerTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.API == nil {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, max(AnswerTimeout, o.API.Config.Timeout))
}

// Explain returns the explanations of the leases, and reads the workloads that Verdict needs for them. It does not wait twice for a
// namespace whose Pods were not read in time.
func (o *Objects) Explain(ctx context.Context, keys []types.NamespacedName) (leases []*election.Explanation) {
	var namespaces []string
	o.workloads = map[string]*leadership.Workloads{}
	for _, failure := range o.Failures() {
		if errors.Is(failure.Err, context.DeadlineExceeded) {
			o.workloads[failure.Namespace] = &leadership.Workloads{Unknown: failure.Err.Error()}
		}
	}
	for _, key := range keys {
		x := o.Of(key)
		if leases = append(leases, x); o.API != nil && leadership.NeedsWorkloads(x) && o.workloads[x.PodNamespace()] == nil {
			namespaces = append(namespaces, x.PodNamespace())
		}
	}
	if len(namespaces) > 0 {
		ctx, cancel := o.WithAnswerTimeout(ctx)
		defer cancel()
		maps.Copy(o.workloads, doctor.ReadWorkloads(ctx, o.API, slices.Compact(slices.Sorted(slices.Values(namespaces)))))
	}
	return leases
}

// Verdict says whether one of the leases that Explain has returned has a leader, and whether it should.
func (o *Objects) Verdict(x *election.Explanation) leadership.Verdict {
	return leadership.Of(x, o.workloads[x.PodNamespace()])
}

// IsMissingNamespace reports whether a namespace is known not to exist. A user who may not ask cannot know.
func IsMissingNamespace(ctx context.Context, api *clients.Set, name string) bool {
	if name == "" {
		return false
	}
	_, err := api.Core.Namespaces().Get(ctx, name, metav1.GetOptions{})
	return apierrors.IsNotFound(err)
}

// gaps returns warnings about the objects that the saved files lack for the leases in scope.
func (o *Objects) gaps(scope snapshot.Scope) []string {
	keys := o.Coordinated("")
	for _, lease := range o.Leases("") {
		keys = append(keys, types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name})
	}
	keys = slices.DeleteFunc(keys, func(key types.NamespacedName) bool { return !scope.Has(key) })
	slices.SortFunc(keys, ledger.CompareKeys)
	gaps := o.View().Gaps(slices.Compact(keys), o.Settings)
	if len(gaps) > 0 {
		gaps = append(gaps, "'explain --help' shows how to make a complete dump")
	}
	return gaps
}

// IsPlain reports whether a lease uses plain leader election.
func IsPlain(explanation *election.Explanation) bool {
	return explanation.Lease != nil && explanation.Decision.Reason == election.ReasonNoCandidates && protocol.IsElection(explanation.Lease)
}
