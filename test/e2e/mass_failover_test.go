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

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// crowd is a number of leases with two candidates each, first and second, all of which live in this process. Each does what a
// candidate of client-go does: it answers pings, takes up the lease when it is named, and renews it. But it watches where that polls.
type crowd struct {
	client    kubernetes.Interface
	namespace string
	leases    int
	// writes are the names of the objects that are to be written, leases and candidates.
	writes workqueue.TypedInterface[string]

	mu sync.Mutex
	// firstDead is set once all first candidates are.
	firstDead  bool
	known      map[string]*coordinationv1.Lease
	candidates map[string]*coordinationv1beta1.LeaseCandidate
	pings      int
	// answered are those that have answered a ping since then, and asked those that were pinged all the same before they led.
	answered map[string]bool
	asked    []string
	// led is whom each lease was last taken up by, and since when.
	led map[string]leadership
}

type leadership struct {
	by    string
	since time.Time
}

const (
	// firstOnes and secondOnes are how the names of the candidates end.
	firstOnes, secondOnes = "-first", "-second"
	// crowdWriters is how many writes of a crowd are under way at once.
	crowdWriters = 16
	// Each lease is renewed every crowdRenewal, which a busy API server can keep up with for a thousand, and lasts for crowdLease.
	crowdRenewal = 12 * time.Second
	crowdLease   = 40 * time.Second
)

func (c *crowd) lease(i int) string { return fmt.Sprintf("lease-%04d", i) }

// lives reports whether there is a process behind that name. Whoever calls it holds the lock.
func (c *crowd) lives(candidate string) bool {
	return strings.HasSuffix(candidate, secondOnes) || strings.HasSuffix(candidate, firstOnes) && !c.firstDead
}

// start has the crowd react to what it sees, and renew, until the test ends.
func (c *crowd) start(t *testing.T) {
	t.Helper()
	c.writes = workqueue.NewTyped[string]()
	c.known, c.candidates, c.led = map[string]*coordinationv1.Lease{}, map[string]*coordinationv1beta1.LeaseCandidate{}, map[string]leadership{}
	c.answered = map[string]bool{}
	factory := informers.NewSharedInformerFactoryWithOptions(c.client, 0, informers.WithNamespace(c.namespace))
	for _, informer := range []cache.SharedInformer{
		factory.Coordination().V1().Leases().Informer(), factory.Coordination().V1beta1().LeaseCandidates().Informer(),
	} {
		if _, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc: c.see, UpdateFunc: func(_, now any) { c.see(now) },
		}); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	for range crowdWriters {
		running.Go(func() {
			for {
				name, ended := c.writes.Get()
				if ended {
					return
				}
				c.write(ctx, name)
				c.writes.Done(name)
			}
		})
	}
	running.Go(func() {
		// In turn, so that the API server is never asked for all of them at once.
		for i := 0; framework.Pause(ctx, crowdRenewal/time.Duration(c.leases)) == nil; i++ {
			c.writes.Add(c.lease(i % c.leases))
		}
	})
	t.Cleanup(func() {
		cancel()
		c.writes.ShutDown()
		running.Wait()
		factory.Shutdown()
	})
}

func (c *crowd) see(object any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch now := object.(type) {
	case *coordinationv1.Lease:
		c.known[now.Name] = now
		if holder := now.Spec.HolderIdentity; holder != nil && c.lives(*holder) && c.led[now.Name].by != *holder {
			c.writes.Add(now.Name)
		}
	case *coordinationv1beta1.LeaseCandidate:
		if before := c.candidates[now.Name]; before != nil && !before.Spec.PingTime.Equal(now.Spec.PingTime) {
			c.pings++
			if c.answered[now.Name] && c.led[now.Spec.LeaseName].by != now.Name {
				c.asked = append(c.asked, now.Name)
			}
		}
		if c.firstDead && now.Spec.PingTime != nil && !now.Spec.PingTime.After(now.Spec.RenewTime.Time) {
			c.answered[now.Name] = true
		}
		c.candidates[now.Name] = now
		if asked := now.Spec.PingTime; asked != nil && asked.After(now.Spec.RenewTime.Time) && c.lives(now.Name) {
			c.writes.Add(now.Name)
		}
	}
}

// write renews a lease whose holder lives, or a candidate that does.
func (c *crowd) write(ctx context.Context, name string) {
	patch := func(version string, spec map[string]any) []byte {
		spec["renewTime"] = metav1.NowMicro()
		p, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": version}, "spec": spec})
		if err != nil {
			panic(err)
		}
		return p
	}
	c.mu.Lock()
	lease, candidate := c.known[name], c.candidates[name]
	alive := lease != nil && lease.Spec.HolderIdentity != nil && c.lives(*lease.Spec.HolderIdentity) || candidate != nil && c.lives(name)
	c.mu.Unlock()
	switch {
	case !alive:
	case candidate != nil:
		_, _ = c.client.CoordinationV1beta1().LeaseCandidates(c.namespace).Patch(ctx, name, types.MergePatchType, patch(candidate.ResourceVersion, map[string]any{}), metav1.PatchOptions{})
	default:
		now, err := c.client.CoordinationV1().Leases(c.namespace).Patch(ctx, name, types.MergePatchType,
			patch(lease.ResourceVersion, map[string]any{"leaseDurationSeconds": int(crowdLease / time.Second)}), metav1.PatchOptions{})
		if err != nil {
			// What has changed is seen, and done again.
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if holder := *now.Spec.HolderIdentity; c.led[name].by != holder {
			c.led[name] = leadership{holder, time.Now()}
		}
	}
}

// register creates a candidate for each lease, that many at once.
func (c *crowd) register(t *testing.T, which string, atOnce int) (took time.Duration) {
	t.Helper()
	began := time.Now()
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i := range c.leases {
		group.Go(func() error {
			_, err := c.client.CoordinationV1beta1().LeaseCandidates(c.namespace).Create(t.Context(), liveCandidate(c.namespace, c.lease(i)+which, c.lease(i)), metav1.CreateOptions{})
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	return time.Since(began)
}

// waitLed waits until every lease is led by those candidates, and returns when the last of them was.
func (c *crowd) waitLed(t *testing.T, which string, within time.Duration) time.Time {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	var led int
	var last time.Time
	if err := framework.WaitFor(ctx, "all leases to be led by their"+which, func(context.Context) (bool, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		led = 0
		for _, l := range c.led {
			if strings.HasSuffix(l.by, which) {
				led++
				if l.since.After(last) {
					last = l.since
				}
			}
		}
		return led == c.leases, nil
	}); err != nil {
		t.Fatalf("%v: %d of %d are within %s", err, led, c.leases, within)
	}
	return last
}

// A thousand leases lose their leaders at once. They are all led again as soon as the API server can take the writes that this
// needs, and nobody is asked again who has answered. It has the machine for itself: beside other tests, a thousand candidates that
// answer through one API server would need longer than they have.
func TestMassFailover(t *testing.T) {
	cluster := framework.New(t, framework.Options{NoAudit: true})
	if err := cluster.ApplyKustomization(t.Context(), "config/rbac"); err != nil {
		t.Fatal(err)
	}
	// With the race detector it would be the coordinator that takes the time.
	binary, err := framework.BuildShippedCoordinator(t.Context(), framework.ShippedVersion)
	if err != nil {
		t.Fatal(err)
	}
	coordinator, err := cluster.Nodes[0].StartCoordinator(t.Context(), framework.CoordinatorOptions{Binary: binary})
	if err != nil {
		t.Fatal(err)
	}
	waitActive(t, t.Context(), coordinator)
	c := &crowd{client: cluster.Clientset(), namespace: framework.NewNamespace(t, cluster), leases: 1000}
	c.start(t)
	c.register(t, firstOnes, crowdWriters)
	c.waitLed(t, firstOnes, patience)
	// One write for each lease, of which four are under way at once, takes that long on this machine as it is now.
	round := c.register(t, secondOnes, 4)
	// By now their registration no longer counts as a sign of life, and all have to be asked.
	if err := framework.Pause(t.Context(), pingPatience); err != nil {
		t.Fatal(err)
	}

	c.mu.Lock()
	c.firstDead = true
	before := c.pings
	c.mu.Unlock()
	died := time.Now()
	// Two pings, an answer, an appointment and its taking up.
	const writes = 5
	limit := crowdLease + pingPatience + writes*round*12/10
	last := c.waitLed(t, secondOnes, limit+patience)
	c.mu.Lock()
	pings := c.pings - before
	c.mu.Unlock()
	t.Logf("all of %d leases are led %s after their leaders died, with %d pings; one write for each takes %s", c.leases, last.Sub(died).Round(time.Millisecond), pings, round.Round(time.Millisecond))
	if took := last.Sub(died); took > limit {
		t.Errorf("the last lease is led only after %s, more than %s", took, limit)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.asked) > 0 {
		t.Errorf("%d candidates had answered, and were asked again before their lease was decided: %s ...", len(c.asked), c.asked[0])
	}
}
