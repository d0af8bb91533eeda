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
	"slices"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

// writePatience is how much longer than for a read doctor waits for a dry-run write. By default, a webhook that hangs delays a write by
// ten seconds.
const writePatience = 4 * time.Second

// timeWrite runs a dry-run write. It returns the time until the answer or the timeout, and the error message if the write failed.
func (g *gatherer) timeWrite(parent context.Context, write func(context.Context) error) (elapsed time.Duration, failure string) {
	ctx, cancel := context.WithTimeout(parent, g.readTook+writePatience)
	defer cancel()
	start := time.Now()
	switch err := write(ctx); {
	case errors.Is(err, context.DeadlineExceeded) && parent.Err() == nil:
		failure = "the API server did not answer a dry run in time"
	case err != nil:
		failure = why(err)
	}
	return time.Since(start), failure
}

// timeUpdates times a dry-run update of each sampled Lease, because a webhook may cover only updates, or only some namespaces. It reports
// whether any was slow.
func (g *gatherer) timeUpdates(ctx context.Context) (anySlow bool) {
	// All at once, since each may hang. The sample is small.
	g.facts.Updates = fanout.Map(len(g.Sample), g.Sample, func(key types.NamespacedName) checks.Update {
		update := func(ctx context.Context) error {
			_, err := g.api.Coordination.Leases(key.Namespace).Patch(ctx, key.Name, types.MergePatchType, []byte("{}"), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
			return err
		}
		elapsed, failure := g.timeWrite(ctx, update)
		if elapsed >= checks.SlowWrite && ctx.Err() == nil {
			// One slow request may be a coincidence, so measure again.
			elapsed, failure = g.timeWrite(ctx, update)
		}
		return checks.Update{Lease: key, Took: elapsed, Failure: failure}
	})
	return slices.ContainsFunc(g.facts.Updates, func(u checks.Update) bool { return u.Took >= checks.SlowWrite })
}

func (g *gatherer) readWebhooks(ctx context.Context) {
	webhooks := &g.facts.Webhooks
	for _, resource := range []string{"mutatingwebhookconfigurations", "validatingwebhookconfigurations"} {
		// Mutating configurations decode into this type too, as both kinds have the fields that are needed here.
		if err := discovery.List(ctx, metav1.ListOptions{}, as(func(c *admissionregistrationv1.ValidatingWebhookConfiguration) {
			for _, hook := range c.Webhooks {
				webhooks.List = append(webhooks.List, checks.Webhook{Kind: c.Kind, Configuration: c.Name, Name: hook.Name, Rules: hook.Rules})
			}
		}), g.api.Dynamic.Resource(admissionregistrationv1.SchemeGroupVersion.WithResource(resource)).List); err != nil {
			webhooks.Unknown = why(err)
		}
	}
}
