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

package pods

import (
	"context"
	"fmt"
	goruntime "runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/test/support/fakelist"
)

// fullNode has the 50 images that a kubelet reports at most.
func fullNode(i int) corev1.Node {
	name := fmt.Sprintf("ip-10-0-%d-%d.ec2.internal", i/250, i%250)
	n := corev1.Node{Name: name, ResourceVersion: "1", Labels: map[string]string{corev1.LabelHostname: name}}
	n.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "10.0.0.1"}, {Type: corev1.NodeInternalDNS, Address: name}}
	for image := range 50 {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{
			fmt.Sprintf("registry.example.com/team/image-%d@sha256:%s", image, strings.Repeat("0", 64)), fmt.Sprintf("registry.example.com/team/image-%d:1.0.0", image),
		}})
	}
	return n
}

func servedNodes(count int) *fakelist.Server {
	server := &fakelist.Server{}
	for i := range count {
		server.Put(new(fullNode(i)))
	}
	return server
}

// A taint cordons the Node of a candidate that knows only its host name. Status reports cost the ledger nothing.
func TestWatchNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		l, updates := ledger.New("coordinator", true), 0
		settings := &policy.Settings{DrainCordoned: true, CordonTaints: []string{"karpenter.sh/disrupted"}}
		meta := &metav1.ObjectMeta{Namespace: "ns", Name: "ip-10-0-1-7_0b1c2d3e-0000-4000-8000-000000000000", ResourceVersion: "1"}
		l.SeeCandidate(strategy.NewCandidate(meta, strategy.Spec{LeaseName: "l"}), true, time.Now())
		w := &Watcher{Settings: func() *policy.Settings { return settings }, Update: func(f func(*ledger.Ledger, time.Time)) {
			mu.Lock()
			defer mu.Unlock()
			updates++
			f(l, time.Now())
		}}
		server := servedNodes(600)
		w.Watches = listwatch.NewSet(server, listwatch.Hooks{})
		go w.watchNodes(t.Context())
		expect := func(what string, wantUpdates, wantDecisions int, cordoned bool) {
			t.Helper()
			<-time.After(time.Second)
			mu.Lock()
			defer mu.Unlock()
			c, decisions := l.Snapshot(types.NamespacedName{Namespace: "ns", Name: "l"}, settings, time.Now()).Candidates[0], len(l.Ready().Decide)
			if c.Node != "ip-10-0-1-7.ec2.internal" || c.Cordoned.IsZero() == cordoned || updates != wantUpdates || decisions != wantDecisions {
				t.Errorf("%s: node %q, cordoned since %v, %d updates, %d decisions", what, c.Node, c.Cordoned, updates, decisions)
			}
		}
		send := func(i int, taints ...corev1.Taint) {
			n := fullNode(i)
			n.Spec.Taints = taints
			server.Put(&n)
		}
		expect("listed", 1, 2, false)
		send(257, corev1.Taint{Key: "gpu"})
		expect("another taint", 1, 0, false)
		send(3, corev1.Taint{Key: "karpenter.sh/disrupted"})
		expect("another node", 2, 0, false)
		send(257, corev1.Taint{Key: "karpenter.sh/disrupted"})
		expect("tainted", 3, 1, true)
		send(257)
		expect("no longer", 4, 1, false)
	})
}

// BenchmarkWatchNodes reports the live heap that 5,000 Nodes take, while they are listed and afterwards, beside that of the whole objects.
func BenchmarkWatchNodes(b *testing.B) {
	const count = 5000
	live := func() int64 {
		var m goruntime.MemStats
		goruntime.GC()
		goruntime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	for b.Loop() {
		var peak atomic.Int64
		empty, server := live(), servedNodes(count)
		server.Log = func(string) { peak.Store(max(peak.Load(), live())) }
		before, l, seen := live(), ledger.New("coordinator", true), make(chan struct{})
		w := &Watcher{Settings: func() *policy.Settings { return &policy.Settings{} }, Update: func(f func(*ledger.Ledger, time.Time)) {
			f(l, time.Now())
			close(seen)
		}}
		ctx, cancel := context.WithCancel(b.Context())
		w.Watches = listwatch.NewSet(server, listwatch.Hooks{})
		go w.watchNodes(ctx)
		<-seen
		kept := live()
		cancel()
		b.ReportMetric(float64(peak.Load()-before)/(1<<20), "MiB-listing")
		b.ReportMetric(float64(kept-before)/(1<<20), "MiB-kept")
		b.ReportMetric(float64(before-empty)/(1<<20), "MiB-whole")
	}
}
