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
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// writePatience is how long doctor waits for a dry-run write. By default, a webhook that hangs delays a write by ten seconds.
const writePatience = 4 * time.Second

// timeWrite runs a dry-run write. It returns the time until the answer or the timeout, and the error message if the write failed.
func timeWrite(ctx context.Context, write func(context.Context) error) (elapsed time.Duration, failure string) {
	ctx, cancel := context.WithTimeout(ctx, writePatience)
	defer cancel()
	start := time.Now()
	switch err := write(ctx); {
	case errors.Is(err, context.DeadlineExceeded):
		failure = "the API server did not answer a dry run in time"
	case err != nil:
		failure = why(err)
	}
	return time.Since(start), failure
}

// timeUpdates times a dry-run update of each sampled Lease, because a webhook may cover only updates, or only some namespaces.
func (g *gatherer) timeUpdates(ctx context.Context) {
	g.facts.Updates = make([]checks.Update, len(g.Sample))
	var requests sync.WaitGroup
	for i, key := range g.Sample {
		requests.Go(func() {
			update := func(ctx context.Context) error {
				_, err := g.api.Coordination.Leases(key.Namespace).Patch(ctx, key.Name, types.MergePatchType, []byte("{}"), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
				return err
			}
			elapsed, failure := timeWrite(ctx, update)
			if elapsed >= checks.SlowWrite {
				// One slow request may be a coincidence, so measure again.
				elapsed, failure = timeWrite(ctx, update)
			}
			g.facts.Updates[i] = checks.Update{Lease: key, Took: elapsed, Failure: failure}
		})
	}
	requests.Wait()
}

func (g *gatherer) readWebhooks(ctx context.Context) {
	webhooks := &g.facts.Webhooks
	for _, resource := range []string{"mutatingwebhookconfigurations", "validatingwebhookconfigurations"} {
		// Mutating configurations decode into this type too, as both kinds have the fields that are needed here.
		if _, err := discovery.List(ctx, metav1.ListOptions{}, as(func(c *admissionregistrationv1.ValidatingWebhookConfiguration) {
			for _, hook := range c.Webhooks {
				webhooks.List = append(webhooks.List, checks.Webhook{Kind: c.Kind, Configuration: c.Name, Name: hook.Name, Rules: hook.Rules})
			}
		}), g.api.Dynamic.Resource(admissionregistrationv1.SchemeGroupVersion.WithResource(resource)).List); err != nil {
			webhooks.Unknown = why(err)
		}
	}
}
