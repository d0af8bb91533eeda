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

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

// LeaseReader gathers the facts for checks.ExamineLeases, for a command that reads the elections by itself.
type LeaseReader struct{ g *gatherer }

// NewLeaseReader returns a reader that falls back on the namespace where reading all is forbidden. api is nil for a dump.
func NewLeaseReader(api *clients.Set, namespace string) LeaseReader {
	return LeaseReader{&gatherer{Namespace: namespace, api: api, facts: &checks.Facts{}}}
}

// ReadAhead reads what does not depend on the elections.
func (r LeaseReader) ReadAhead(ctx context.Context) {
	fanout.All(func() { r.g.readPolicies(ctx) }, func() { r.g.readRoutes(ctx) }, func() { r.g.readEvents(ctx) }, func() { r.g.readAdopters(ctx) })
}

// Facts reads the rest, about the leases of one namespace or, with "", of all.
func (r LeaseReader) Facts(ctx context.Context, cluster *snapshot.Cluster, settings *policy.Settings, namespace string, now time.Time) *checks.Facts {
	g, f := r.g, r.g.facts
	f.Now, f.Settings, f.Namespace, f.DryRun, f.View = now, settings, namespace, cluster.Coordinator.DryRun, ViewOf(cluster)
	f.Answers = []checks.Answer{{FieldsKept: cluster.FieldsKept()}}
	f.Leases = checks.Leases{List: cluster.Leases(""), Only: cluster.Only}
	f.LeasePolicies.List = cluster.Policies("")
	for _, candidate := range cluster.Candidates() {
		f.Candidates.List = append(f.Candidates.List, checks.Candidate{Candidate: candidate, Resource: candidateResource})
	}
	if g.api != nil {
		inDoubt := f.NamespacesInDoubt()
		fanout.All(func() { g.readWorkloads(ctx, inDoubt) }, func() { g.readRoutedPods(ctx) }, func() { g.readFencedPods(ctx) })
	}
	return f
}
