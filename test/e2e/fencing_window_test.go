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
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// kube-apiserver knows a Lease by a watch, which is behind. docs/tasks/fencing.md says for how long, and what is refused even so.
func TestFencingWindow(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{Nodes: 2})
	// The second one reads Leases, and only those, through a connection that can be held.
	proxy, err := framework.StartEtcdProxy(cluster)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proxy.Close)
	if err := cluster.Nodes[1].APIServer.Reconfigure(t.Context(), func(o *framework.Options) {
		o.APIServerArgs = append(slices.Clone(o.APIServerArgs), "--etcd-servers-overrides=coordination.k8s.io/leases#http://"+proxy.Address())
	}); err != nil {
		t.Fatal(err)
	}
	app := newArenaOn(t, cluster).fencedApp(t, "l")
	ctx := app.ctx
	app.must(cluster.Client().Create(ctx, heldLease(app.ns, "l")))
	app.hold(app.a)

	// The application's Pods, as clients of each kube-apiserver.
	clients := map[string][]client.Client{}
	for _, p := range []inPod{app.a, app.b} {
		for _, n := range cluster.Nodes {
			config := rest.CopyConfig(p.config)
			config.Host = n.Config().Host
			clients[p.Name] = append(clients[p.Name], clientOf(t, config))
		}
	}
	create := func(c client.Client) error { return c.Create(ctx, configMap(app.ns, "probe", ""), client.DryRunAll) }
	cost := func() time.Duration {
		var took []time.Duration
		for range 200 {
			began := time.Now()
			app.must(create(clients["a"][0]))
			took = append(took, time.Since(began))
		}
		return middle(took)
	}
	without := cost()
	app.fence("--resources=configmaps")
	app.fence("--resources=secrets", "--by=token")
	app.eventually("the policies are enforced", func() bool {
		return app.fencedBy(create(clients["b"][0]), "fencing-pods") && app.fencedBy(create(clients["b"][1]), "fencing-pods") &&
			app.fencedBy(clients["b"][1].Create(ctx, secret(app.ns, "probe", ""), client.DryRunAll), "fencing-tokens")
	})
	t.Logf("a request takes %s without a policy, and %s with fencing-pods", without, cost())

	// How long each kube-apiserver goes by what was.
	late, early := make([][]time.Duration, 2), make([][]time.Duration, 2)
	for round := range 30 {
		former, leader := app.a, app.b
		if round%2 == 1 {
			former, leader = leader, former
		}
		app.hold(leader)
		changed := time.Now()
		var asking sync.WaitGroup
		until := func(into *time.Duration, c client.Client, refused bool) {
			asking.Go(func() {
				for began := time.Now(); (create(c) != nil) != refused && ctx.Err() == nil; began = time.Now() {
					*into = began.Sub(changed)
				}
			})
		}
		var accepted, refused [2]time.Duration
		for i := range cluster.Nodes {
			until(&accepted[i], clients[former.Name][i], true)
			until(&refused[i], clients[leader.Name][i], false)
		}
		asking.Wait()
		for i := range cluster.Nodes {
			late[i], early[i] = append(late[i], accepted[i]), append(early[i], refused[i])
		}
	}
	for i, which := range []string{"the kube-apiserver that wrote the Lease", "another one"} {
		t.Logf("after a change of leader, %s accepts the former one's requests for %s (longest %s), and refuses the new one's for %s (longest %s)",
			which, middle(late[i]), slices.Max(late[i]), middle(early[i]), slices.Max(early[i]))
	}

	// A watch that lags by any time: b leads, and the second kube-apiserver does not know.
	former := app.hold(app.a)
	app.eventually("both know that a leads", func() bool { return create(clients["a"][0]) == nil && create(clients["a"][1]) == nil })
	app.must(clients["a"][0].Create(ctx, secret(app.ns, "written", former)))
	proxy.Hold()
	token := app.hold(app.b)
	app.eventually("the first one knows that b leads", func() bool { return create(clients["b"][0]) == nil })
	app.must(clients["b"][0].Update(ctx, secret(app.ns, "written", token)))
	app.allowed("a request of the former leader's Pod", create(clients["a"][1]))
	app.allowed("a new object with the former leader's token", clients["a"][1].Create(ctx, secret(app.ns, "new", former)))
	app.refused("an object that the successor has written", clients["a"][1].Update(ctx, secret(app.ns, "written", former)), "fencing-marks")
	proxy.Restore()
	app.eventually("the second one knows that b leads", func() bool {
		return app.fencedBy(create(clients["a"][1]), "fencing-pods") &&
			app.fencedBy(clients["a"][1].Update(ctx, secret(app.ns, "new", former)), "fencing-tokens")
	})
}

// middle returns the median.
func middle(all []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(all))[len(all)/2].Round(10 * time.Microsecond)
}
