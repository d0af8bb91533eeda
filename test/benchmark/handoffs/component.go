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

package handoffs

import (
	"context"
	"slices"
	"sync"
	"time"
	"uuid"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// renewDeadline is that of a component.
const renewDeadline = 10 * time.Second

// component is one lease of a control plane. Its replicas are client-go's electors, set up as in kube-controller-manager: with the default
// lease duration and renew deadline, and without releasing the lease.
type component struct {
	election election
	// lease is zero until the control plane has made a namespace for it, unless it is one of a real control plane.
	lease types.NamespacedName

	mu sync.Mutex
	// terms has no End for one that still lasts.
	terms []tools.Span
}

// replica is one container of a component.
type replica struct {
	node, host, version string
	retryPeriod         time.Duration
	api                 *rest.Config
}

// compete is the life of a replica: until it loses the lease, or the context ends.
func (c *component) compete(ctx context.Context, r replica) error {
	ctx, exit := context.WithCancel(ctx)
	defer exit()
	identity := r.host + "_" + uuid.New().String()
	if c.election.gates {
		client, err := kubernetes.NewForConfig(r.api)
		if err != nil {
			return err
		}
		candidate, _, err := leaderelection.NewCandidate(client, c.lease.Namespace, identity, c.lease.Name,
			r.version, r.version, coordinationv1.OldestEmulationVersion)
		if err != nil {
			return err
		}
		go candidate.Run(ctx)
	}
	api := rest.CopyConfig(r.api)
	api.Timeout = renewDeadline / 2
	client, err := kubernetes.NewForConfig(api)
	if err != nil {
		return err
	}
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta: metav1.ObjectMeta{Namespace: c.lease.Namespace, Name: c.lease.Name}, Client: client.CoordinationV1(),
			LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
		},
		LeaseDuration: leaseDuration, RenewDeadline: renewDeadline, RetryPeriod: r.retryPeriod, Coordinated: c.election.gates,
		Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: func(ctx context.Context) { c.lead(ctx, r) }, OnStoppedLeading: func() {}},
	})
	if err != nil {
		return err
	}
	elector.Run(ctx)
	return nil
}

// lead records a term that lasts until the context ends.
func (c *component) lead(ctx context.Context, r replica) {
	c.mu.Lock()
	i := len(c.terms)
	c.terms = append(c.terms, tools.Span{Node: r.node, Version: r.version, Start: framework.Monotonic()})
	c.mu.Unlock()
	<-ctx.Done()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.terms[i].End = framework.Monotonic()
}

// termsUntilNow returns all times in which a replica has led, in order.
func (c *component) termsUntilNow() []tools.Span {
	c.mu.Lock()
	defer c.mu.Unlock()
	terms := slices.Clone(c.terms)
	for i := range terms {
		if terms[i].End == 0 {
			terms[i].End = framework.Monotonic()
		}
	}
	return terms
}
