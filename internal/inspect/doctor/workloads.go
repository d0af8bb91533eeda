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
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/workloads"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

// ReadWorkloads reads the workloads, Pods and histories of the namespaces, which tell an idle lease from an outage.
func ReadWorkloads(ctx context.Context, api *clients.Set, namespaces []string) map[string]*leadership.Workloads {
	g := &gatherer{api: api, facts: &checks.Facts{}}
	g.readWorkloads(ctx, namespaces)
	return g.facts.Workloads
}

func (g *gatherer) readWorkloads(ctx context.Context, namespaces []string) {
	var all map[string]workloads.Read
	var histories map[string]fanout.Listed[*v1alpha1.LeaseHistory]
	fanout.All(func() { all = workloads.ReadAll(ctx, g.api, namespaces) }, func() {
		// A history only adds a name, so an error does not matter.
		query := fanout.Query{Namespaces: namespaces, Limit: fanout.Limit / 4}
		histories = fanout.List(ctx, query, listersOf(g.api, historyResource), typed[v1alpha1.LeaseHistory])
	})
	g.facts.Workloads = map[string]*leadership.Workloads{}
	for _, namespace := range namespaces {
		read := all[namespace]
		read.LastTerms = map[string]v1alpha1.LeaseTerm{}
		for _, history := range histories[namespace].Items {
			if len(history.Status.Terms) > 0 {
				read.LastTerms[history.Name] = history.Status.Terms[0]
			}
		}
		for _, err := range read.Errs {
			g.recordFailureIn(namespace, checks.PartWorkloads, err)
		}
		read.Unknown, read.Forbidden = why(cmp.Or(read.Errs...)), apierrors.IsForbidden(cmp.Or(read.Errs...))
		g.facts.Workloads[namespace] = read.Workloads
	}
}

func (g *gatherer) readAdopters(ctx context.Context) {
	var err error
	g.facts.Adopters, err = snapshot.ListAdopters(ctx, g.api)
	g.recordFailure(checks.PartAdopters, err)
}
