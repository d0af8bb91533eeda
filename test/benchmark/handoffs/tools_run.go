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
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

const (
	// gatesPrefix begins the namespaces of the components with gates.
	gatesPrefix = "gates"
	// settleTime is from the last set-up to the first step. The coordinator learns the holders' pace meanwhile, and new Pods cease to be new.
	settleTime = 35 * time.Second
	// ownServerTime is about how long it takes to start an API server with its coordinator and its replicas.
	ownServerTime = time.Minute
)

// toolRun is one run of all upgrades. Those with the tools' defaults share two API servers, and begin together. Guards and announced stops
// move only the two leases of a real control plane, so each set-up needs an API server of its own. Those begin as late as they can without
// making the run longer, when the short upgrades have made room.
type toolRun struct {
	ctx         context.Context
	fail        context.CancelCauseFunc
	coordinator string
	leases      int
	// ours is shared by all ways of electing but the in-tree coordinator. inTree is nil if that undergoes none of the upgrades.
	ours, inTree *framework.Cluster
	// starting is held while an API server starts, which takes a core.
	starting sync.Mutex

	mu      sync.Mutex
	results toolResults
}

func measureTools(ctx context.Context, upgrades []toolUpgrade, leases int) (err error) {
	began := time.Now()
	commit := measuredCommit(ctx)
	// The electors run in this process, and each would report every outage.
	klog.SetLogger(logr.Discard())
	r := &toolRun{leases: leases, results: toolResults{}}
	r.ctx, r.fail = context.WithCancelCause(ctx)
	defer r.fail(nil)
	defer func() { err = errors.Join(err, framework.StopAll(ctx, r.ours, r.inTree)) }()
	say("building, and starting the control planes")
	if err := r.startSharedServers(upgrades); err != nil {
		return err
	}
	if err := r.whileLockIsOurs(r.ours, func() { r.play(upgrades) }); err != nil {
		return err
	}
	say("commit %s, took %s", commit, time.Since(began).Round(time.Second))
	if err := printTools(upgrades, r.results); err != nil || r.inTree == nil {
		return err
	}
	return checkInTreeLock(ctx, r.inTree)
}

// components returns the leases of all ways of electing that undergo the upgrade and pass a test.
func (r *toolRun) components(u toolUpgrade, chosen func(election) bool) (components []*component) {
	for _, e := range elections {
		if chosen(e) && u.isPlayedWith(e) {
			for range r.leases {
				components = append(components, &component{election: e})
			}
		}
	}
	return components
}

func isInTree(e election) bool { return e.inTree }

// startSharedServers starts them with their coordinators. The caller must stop the clusters, also after an error.
func (r *toolRun) startSharedServers(upgrades []toolUpgrade) (err error) {
	options := framework.Options{CoordinatedLeaderElection: true, NoAudit: true}
	if r.coordinator, err = framework.BuildShippedCoordinator(r.ctx, framework.ShippedVersion); err != nil {
		return err
	}
	inTreeLeases := 0
	for _, u := range upgrades {
		inTreeLeases += len(r.components(u, isInTree))
	}
	if inTreeLeases > 0 {
		binary, err := framework.BuildInTree(r.ctx)
		if err != nil {
			return err
		}
		if r.inTree, err = framework.Start(r.ctx, options); err != nil {
			return err
		}
		if err := startInTree(r.ctx, r.inTree, binary, inTreeLeases); err != nil {
			return err
		}
	}
	if r.ours, err = framework.Start(r.ctx, options); err != nil {
		return err
	}
	return r.startAsStaticPod(r.ours, "--lease-strategy="+gatesPrefix+"-*/l=OldestMinorVersion")
}

// startAsStaticPod starts a coordinator with the permissions and flags of config/static-pod, and further flags.
func (r *toolRun) startAsStaticPod(cluster *framework.Cluster, flags ...string) error {
	args, err := framework.StaticPodArgs()
	if err != nil {
		return err
	}
	for _, folder := range []string{"config/crd", "config/static-pod/rbac", "config/static-pod/apiserver-shutdown"} {
		if err := cluster.ApplyKustomization(r.ctx, folder); err != nil {
			return err
		}
	}
	return cluster.Nodes[0].Coordinate(r.ctx, framework.CoordinatorOptions{
		Binary: r.coordinator, User: framework.StaticPodUser, Args: append(args, flags...), Restart: true,
	})
}

// whileLockIsOurs plays upgrades, and returns the run's first error, or one if kube-apiserver's coordinator has been active meanwhile.
func (r *toolRun) whileLockIsOurs(cluster *framework.Cluster, play func()) error {
	lock, err := cluster.Record(r.ctx, framework.RecorderOptions{Namespaces: []string{v1alpha1.InTreeLockNamespace}})
	if err != nil {
		return err
	}
	active := time.Now()
	play()
	return cmp.Or(context.Cause(r.ctx), lock.Timeline().LockStayedOurs(active))
}

func (r *toolRun) newPlane(cluster *framework.Cluster, name string, tool tools.Tool, components []*component) *controlPlane {
	return &controlPlane{cluster: cluster, ctx: r.ctx, fail: r.fail, name: name, tool: tool, components: components, machines: map[string]*machine{}}
}

// play plays all upgrades side by side.
func (r *toolRun) play(upgrades []toolUpgrade) {
	var all sync.WaitGroup
	planes := make([][]*controlPlane, len(upgrades))
	var longest time.Duration
	for i, u := range upgrades {
		longest = max(longest, u.tool.Duration())
		name := fmt.Sprint("c", i)
		planes[i] = []*controlPlane{r.newPlane(r.ours, name, u.tool, r.components(u, func(e election) bool { return !e.inTree && !e.setUp }))}
		if components := r.components(u, isInTree); len(components) > 0 {
			planes[i] = append(planes[i], r.newPlane(r.inTree, name, u.tool, components))
		}
		for _, p := range planes[i] {
			all.Go(func() { p.setUp(u.change.From) })
		}
	}
	all.Wait()

	// All begin together: the coordinator waits while nodes keep being cordoned, and does not know that these are many clusters.
	say("upgrading")
	begin := framework.Monotonic()
	for i, u := range upgrades {
		for _, p := range planes[i] {
			all.Go(func() { r.upgrade(p, u, begin) })
		}
		for _, e := range elections {
			if e.setUp && u.isPlayedWith(e) {
				all.Go(func() {
					if err := r.playSetUp(u, e, longest-u.tool.AsInManual().Duration()-ownServerTime); err != nil {
						r.fail(fmt.Errorf("%s: %s: %w", u, e.name, err))
					}
				})
			}
		}
	}
	all.Wait()
}

// upgrade upgrades a control plane that was ready at a moment, and records the results.
func (r *toolRun) upgrade(p *controlPlane, u toolUpgrade, ready time.Duration) {
	defer p.tearDown()
	p.due = ready
	p.Wait(settleTime)
	course := p.tool.Upgrade(p, u.change)
	for _, c := range p.components {
		result := course.Judge(c.termsUntilNow())
		r.mu.Lock()
		if r.results[u.String()] == nil {
			r.results[u.String()] = map[election][]tools.Result{}
		}
		r.results[u.String()][c.election] = append(r.results[u.String()][c.election], result)
		r.mu.Unlock()
	}
}

// playSetUp waits for a time, and then upgrades a cluster that is set up as the manual says, on an API server of its own.
func (r *toolRun) playSetUp(u toolUpgrade, e election, wait time.Duration) (err error) {
	if err := framework.Pause(r.ctx, wait); err != nil {
		return err
	}
	r.starting.Lock()
	cluster, err := framework.Start(r.ctx, framework.Options{CoordinatedLeaderElection: e.gates, NoAudit: true})
	r.starting.Unlock()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(r.ctx, cluster)) }()
	p := r.newPlane(cluster, "c", u.tool.AsInManual(), nil)
	play := func() {
		p.setUp(u.change.From)
		r.upgrade(p, u, framework.Monotonic())
	}
	if !e.isOurs() {
		p.tool = p.tool.WithoutGuard()
		p.components = r.components(u, func(other election) bool { return other == e })
		play()
		return nil
	}
	var flags []string
	for _, lease := range ledger.ControlPlaneLeases() {
		p.components = append(p.components, &component{election: e, lease: lease})
		if e.gates {
			flags = append(flags, "--lease-strategy="+lease.String()+"=OldestMinorVersion")
		}
	}
	if p.tool.ShutdownDelay > 0 {
		if p.announcers, err = startAnnouncers(r.ctx, cluster); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, p.announcers.close()) }()
		flags = append(flags, "--drain-on-apiserver-shutdown")
	}
	if err := r.startAsStaticPod(cluster, flags...); err != nil {
		return err
	}
	return r.whileLockIsOurs(cluster, play)
}
