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
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Objects are those that were read.
type Objects struct {
	*snapshot.Cluster
	// API reaches the cluster that they are from; nil if they are from files.
	API *clients.Set
	// Namespace is that of leases that are named without one; "" stands for all.
	Namespace string
	// Now is the time as of which they are judged, and asOf says where that comes from.
	Now      time.Time
	asOf     string
	Settings *policy.Settings
	// asSeen is what View returns.
	cachedView *snapshot.View
}

// View returns them as a coordinator would see them.
func (o *Objects) View() *snapshot.View {
	if o.cachedView == nil {
		o.cachedView = o.Seen(o.Cluster)
	}
	return o.cachedView
}

// Forget makes View see objects that were fetched since its last call.
func (o *Objects) Forget() { o.cachedView = nil }

// Seen returns other objects, such as these after an edit, as a coordinator would see them at the same time.
func (o *Objects) Seen(cluster *snapshot.Cluster) *snapshot.View {
	view := cluster.At(o.Now, o.Settings)
	view.AsOf = o.asOf
	return view
}

// Of returns what is known of a lease, and what a coordinator would do.
func (o *Objects) Of(key types.NamespacedName) *election.Explanation {
	return o.View().Explain(key)
}

// gaps says what a dump lacks for the leases in the scope.
func (o *Objects) gaps(scope snapshot.Scope) []string {
	keys := o.Coordinated("")
	for _, lease := range o.Leases("") {
		keys = append(keys, types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name})
	}
	keys = slices.DeleteFunc(keys, func(key types.NamespacedName) bool { return !scope.Has(key) })
	slices.SortFunc(keys, ledger.CompareKeys)
	gaps := o.Seen(o.Cluster).Gaps(slices.Compact(keys), o.Settings)
	if len(gaps) > 0 {
		gaps = append(gaps, "'explain --help' shows how to make a complete dump")
	}
	return gaps
}

// IsPlain reports whether a lease uses plain leader election.
func IsPlain(explanation *election.Explanation) bool {
	return explanation.Lease != nil && explanation.Decision.Reason == election.ReasonNoCandidates && protocol.IsElection(explanation.Lease)
}
