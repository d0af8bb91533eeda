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
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/inspect/report"
)

// FetchTerms reads the history of the only lease that is given, or else those of the namespace.
func (o *Objects) FetchTerms(ctx context.Context, only []types.NamespacedName) error {
	api, err := history.NewClient(o.API.Config)
	if err != nil {
		return err
	}
	ctx, cancel := o.WithAnswerTimeout(ctx)
	defer cancel()
	if len(only) == 1 {
		o.Terms[only[0]], err = history.Read(ctx, api, only[0])
		return err
	}
	var list v1alpha1.LeaseHistoryList
	if err := api.List(ctx, &list, client.InNamespace(cmp.Or(o.Namespace, o.Only))); err != nil {
		return fmt.Errorf("listing LeaseHistories: %w", err)
	}
	for _, h := range list.Items {
		o.Terms[client.ObjectKeyFromObject(&h)] = h.Status.Terms
	}
	return nil
}

// Report reports on leases whose histories have been read, from a time on.
func (o *Objects) Report(ctx context.Context, keys []types.NamespacedName, from time.Time) *report.Report {
	if o.API == nil && len(o.Terms) == 0 {
		return report.Unread(keys, "the dump has no LeaseHistory", o.Now)
	}
	var histories []report.History
	for _, x := range o.Explain(ctx, keys) {
		lease := o.View().Ledger.Known(x.Key).Lease
		if o.Coordinator.DryRun && o.Coordinator.WatchesPods {
			// The estimate needs the outlook that would apply without the dry run.
			x.Failover = o.View().Ledger.Explain(x.Key, o.View().Settings, o.Now).Failover
		}
		histories = append(histories, report.HistoryOf(x, o.Verdict(x), history.UpToDate(o.Terms[x.Key], lease, x), o.Coordinator.DryRun))
	}
	return report.Of(histories, from, o.Now)
}
