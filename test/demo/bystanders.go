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

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

const (
	// bystanderLeases is how many there are of each election. One plain election is a race that often ends well.
	bystanderLeases = 12
	// samplePeriod is how often their leaders are compared with the kube-apiservers.
	samplePeriod = 50 * time.Millisecond
)

// bystander is a lease with a client-go elector on each node. These run, stop and release as that node's kube-scheduler does. No drain
// concerns them, so both elections go through exactly the same steps.
type bystander struct {
	name     string
	election upgrade.Election

	mu sync.Mutex
	// term is the context of the last leader's work, and version is that leader's.
	term    context.Context
	version string
	skewed  time.Duration
}

// bystanders are all of them.
type bystanders struct {
	script  *upgrade.Script
	leases  []*bystander
	running sync.WaitGroup
	end     context.CancelCauseFunc
	ended   context.Context
}

func startBystanders(ctx context.Context, script *upgrade.Script) *bystanders {
	b := &bystanders{script: script}
	b.ended, b.end = context.WithCancelCause(ctx)
	for _, election := range []upgrade.Election{upgrade.Plain, upgrade.Coordinated} {
		for n := range bystanderLeases {
			b.leases = append(b.leases, &bystander{name: fmt.Sprint(election, "-", n), election: election})
		}
	}
	scheduler := verdictOn(script.Judge(), framework.SchedulerKind, upgrade.Plain).Component
	for node, instance := range scheduler.Instances {
		b.running.Go(func() { b.follow(b.ended, node, instance.Process) })
	}
	last := time.Now()
	b.running.Go(func() {
		every(b.ended, samplePeriod, func() {
			b.countSkew(time.Since(last))
			last = time.Now()
		})
	})
	return b
}

// follow runs a node's electors during each run of the process, at its version.
func (b *bystanders) follow(ctx context.Context, node int, p *framework.Process) {
	config := b.script.WayOf(node).Config()
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		b.end(err)
		return
	}
	await := func(done func() bool) bool {
		return framework.WaitFor(ctx, p.Name(), func(context.Context) (bool, error) { return done(), nil }) == nil && ctx.Err() == nil
	}
	for await(p.Running) {
		info := p.Info()
		run, stop := context.WithCancel(ctx)
		for n, lease := range b.leases {
			// At first, each node leads as many leases.
			delay := time.Duration((n+node)%upgrade.Nodes) * 200 * time.Millisecond
			b.running.Go(func() {
				if framework.Pause(run, delay) != nil {
					return
				}
				if err := lease.compete(run, client, info); err != nil {
					b.end(err)
				}
			})
		}
		await(func() bool { return !p.Running() || p.Info().Run != info.Run })
		stop()
	}
}

// compete takes part in the election until ctx is done.
func (l *bystander) compete(ctx context.Context, client kubernetes.Interface, as framework.ProcessInfo) error {
	identity, full := fmt.Sprintf("%s-%s-%d", l.name, as.Node, as.Run), as.Emulation+".0"
	if l.election == upgrade.Coordinated {
		candidate, _, err := leaderelection.NewCandidate(client, metav1.NamespaceDefault, identity, l.name, full, full, coordinationv1.OldestEmulationVersion)
		if err != nil {
			return err
		}
		go candidate.Run(ctx)
	}
	for ctx.Err() == nil {
		elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: l.name},
				Client:    client.CoordinationV1(), LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
			},
			LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
			ReleaseOnCancel: true, Coordinated: l.election == upgrade.Coordinated,
			Callbacks: leaderelection.LeaderCallbacks{OnStoppedLeading: func() {}, OnStartedLeading: func(term context.Context) {
				l.mu.Lock()
				defer l.mu.Unlock()
				l.term, l.version = term, as.Emulation
			}},
		})
		if err != nil {
			return err
		}
		elector.Run(ctx)
	}
	return nil
}

// countSkew adds that much time to each lease whose leader is newer than a kube-apiserver that runs.
func (b *bystanders) countSkew(d time.Duration) {
	anyOlder := false
	for _, node := range b.script.Cluster.Nodes {
		anyOlder = anyOlder || version(node.APIServer.Process) == b.script.Older
	}
	for _, l := range b.leases {
		l.mu.Lock()
		if anyOlder && l.version == b.script.Newer && l.term.Err() == nil {
			l.skewed += d
		}
		l.mu.Unlock()
	}
}

// stop ends the electors. It returns an error if one could not run, or if a lease was never led, which would look like no skew.
func (b *bystanders) stop() error {
	b.end(nil)
	b.running.Wait()
	if err := context.Cause(b.ended); !errors.Is(err, context.Canceled) {
		return err
	}
	for _, l := range b.leases {
		if l.term == nil {
			return fmt.Errorf("lease %s never had a leader", l.name)
		}
	}
	return nil
}

// skewOf says in how many leases of that election the leader was too new, and for how long in all. Call it after stop.
func (b *bystanders) skewOf(election upgrade.Election) (leases string, total time.Duration) {
	count := 0
	for _, l := range b.leases {
		if l.election == election && l.skewed > 0 {
			count++
			total += l.skewed
		}
	}
	return fmt.Sprintf("%d of %d", count, bystanderLeases), total
}
