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

package framework

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"testing"
)

// maxIdle bounds the clusters that wait for a test, since an idle kube-apiserver still uses the CPU.
const maxIdle = 3

// pool passes clusters from one test to the next. A reset costs a fraction of the CPU time of a start.
type pool struct {
	mu sync.Mutex
	// idle has the cluster first that has waited longest.
	idle []*Cluster
}

var thePool pool

// reusable reports whether clusters with these options go into the pool. Any other option is too rare, or leaves state that a reset
// cannot reach, such as the memory of the in-tree coordinator.
func (o Options) reusable() bool {
	return reflect.DeepEqual(o, Options{NoLeaseCandidateAPI: o.NoLeaseCandidateAPI, NoAudit: o.NoAudit})
}

// lend gives a test a cluster, and takes it back when the test ends.
func (p *pool) lend(t testing.TB, opts Options) *Cluster {
	t.Helper()
	c, err := p.get(t.Context(), opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.keepIfFailed(t)
		if err := p.takeBack(t, c); err != nil {
			t.Errorf("stopping the cluster: %v", err)
		}
	})
	return c
}

// takeBack resets the cluster of a test that has ended, or else stops it.
func (p *pool) takeBack(t testing.TB, c *Cluster) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), StartTimeout)
	defer cancel()
	if c.baseline == nil || t.Failed() {
		return c.Stop(ctx)
	}
	if err := c.stopClients(ctx); err != nil {
		return errors.Join(err, c.stopServers(ctx))
	}
	next, err := c.reset(ctx)
	if err != nil {
		t.Logf("the cluster is not reused: %v", err)
		return c.stopServers(ctx)
	}
	return p.put(ctx, next)
}

// get returns an idle cluster with these options, or else starts one.
func (p *pool) get(ctx context.Context, opts Options) (*Cluster, error) {
	if !opts.reusable() {
		return startInTurn(ctx, opts)
	}
	if c := p.takeIdle(opts); c != nil {
		return c, nil
	}
	endTurn, err := AwaitTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer endTurn()
	// Another test may have ended during the wait.
	if c := p.takeIdle(opts); c != nil {
		return c, nil
	}
	c, err := startWithTimeout(ctx, opts)
	if err != nil {
		return nil, err
	}
	endTurn()
	if c.baseline, err = c.readBaseline(ctx); err != nil {
		return nil, errors.Join(err, StopAll(ctx, c))
	}
	return c, nil
}

func (p *pool) takeIdle(opts Options) *Cluster {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, c := range p.idle {
		sameOptions := c.opts.NoLeaseCandidateAPI == opts.NoLeaseCandidateAPI && c.opts.NoAudit == opts.NoAudit
		if sameOptions && !slices.ContainsFunc(c.servers(), (*Process).disturbed) {
			p.idle = slices.Delete(p.idle, i, i+1)
			return c
		}
	}
	return nil
}

// put adds a cluster that has been reset. The error is from stopping the cluster that it displaces.
func (p *pool) put(ctx context.Context, c *Cluster) error {
	p.mu.Lock()
	p.idle = append(p.idle, c)
	p.mu.Unlock()
	return p.shrink(ctx, maxIdle)
}

// shrink stops the clusters that have waited longest, until at most size are left.
func (p *pool) shrink(ctx context.Context, size int) error {
	p.mu.Lock()
	surplus := slices.Clone(p.idle[:max(0, len(p.idle)-size)])
	p.idle = slices.Delete(p.idle, 0, len(surplus))
	p.mu.Unlock()
	return StopAll(ctx, surplus...)
}
