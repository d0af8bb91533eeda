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

package candidate

import (
	"context"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// slowness says how long the API server takes for a request, that long after it became slow.
type slowness func(r request, since time.Duration) time.Duration

// writes is a server of which only writes are slow: something that has to admit them does not answer.
func writes(d func(since time.Duration) time.Duration) slowness {
	return func(r request, since time.Duration) time.Duration {
		if r.Verb == "LIST" || r.Verb == "WATCH" || r.Verb == "GET" {
			return 0
		}
		return d(since)
	}
}

func constant(d time.Duration) func(time.Duration) time.Duration {
	return func(time.Duration) time.Duration { return d }
}

// heavyTail is mostly quick and now and then very slow, up to 9 s.
func heavyTail(seed uint64) func(time.Duration) time.Duration {
	r := rand.New(rand.NewPCG(seed, 1))
	return func(time.Duration) time.Duration {
		return min(time.Duration(0.1*float64(time.Second)/math.Pow(1-r.Float64(), 1.2)), 9*time.Second)
	}
}

// A slow server is survived at least as long as client-go's elector survives it.
func TestSlowServer(t *testing.T) {
	rising := func(since time.Duration) time.Duration { return min(100*time.Millisecond+since/30, 9*time.Second) }
	all := func(d func(time.Duration) time.Duration) slowness {
		return func(_ request, since time.Duration) time.Duration { return d(since) }
	}
	tests := map[string]slowness{"writes that rise": writes(rising)}
	for _, d := range []time.Duration{100 * time.Millisecond, time.Second, 2400 * time.Millisecond, 2600 * time.Millisecond, 3 * time.Second,
		4 * time.Second, 5 * time.Second, 7 * time.Second, 7900 * time.Millisecond, 9 * time.Second} {
		tests["always writes of "+d.String()] = writes(constant(d))
		// A claim that was made a RetryPeriod before leaves no more time than that when it comes suddenly.
		if d < DefaultRenewDeadline-DefaultRetryPeriod {
			tests["writes of "+d.String()] = writes(constant(d))
		}
		// When the server is as slow to say what there is, nothing tells when a write was carried out but that it was sent.
		if 2*d < DefaultRenewDeadline {
			tests["all of "+d.String()] = all(constant(d))
		}
	}
	for seed := range uint64(20) {
		tests["heavy-tailed writes "+string(rune('a'+seed))] = writes(heavyTail(seed))
		tests["heavy-tailed, all "+string(rune('a'+seed))] = all(heavyTail(seed))
	}
	for name, slow := range tests {
		t.Run(name, func(t *testing.T) {
			kept := clientGoKeeps(t, slow)
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				var a *player
				if strings.HasPrefix(name, "always") {
					slowDown(api, slow)
					a = join(t, api, "a")
					pass(25 * time.Second)
					api.Appoint("a")
					pass(20 * time.Second)
					a.only("starts")
				} else {
					a = leading(t, api, "a")
					slowDown(api, slow)
				}
				pass(5 * time.Minute)
				lost := len(a.times("told to stop"))
				t.Logf("client-go's elector keeps the lease: %t; the candidate lost it %d times, with %d renewals", kept, lost, len(renewals(api)))
				if kept && lost > 0 {
					t.Error("client-go's elector survives what the candidate does not")
				}
				api.SetFault(nil)
				pass(10 * time.Second)
				if err := a.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// plainElector returns an elector of client-go that takes a lease by itself.
func plainElector(t *testing.T, api *fakeapi.Server, identity string, callbacks leaderelection.LeaderCallbacks) *leaderelection.LeaderElector {
	t.Helper()
	client, err := coordinationclient.NewForConfig(&rest.Config{Host: "http://fake", Transport: api, QPS: -1,
		ContentType: "application/json"})
	if err != nil {
		t.Fatal(err)
	}
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{LeaseMeta: metav1.ObjectMeta{Namespace: "ns", Name: "l"}, Client: client,
			LockConfig: resourcelock.ResourceLockConfig{Identity: identity}},
		LeaseDuration: DefaultLeaseDuration, RenewDeadline: DefaultRenewDeadline, RetryPeriod: DefaultRetryPeriod, Callbacks: callbacks,
	})
	if err != nil {
		t.Fatal(err)
	}
	return elector
}

// clientGoKeeps reports whether client-go's elector, with the same durations, keeps a lease through that.
func clientGoKeeps(t *testing.T, slow slowness) (kept bool) {
	t.Helper()
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		stopped := make(chan struct{})
		elector := plainElector(t, api, "a", leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) {}, OnStoppedLeading: func() { close(stopped) }})
		ctx, cancel := context.WithCancel(t.Context())
		go elector.Run(ctx)
		pass(time.Second)
		if !elector.IsLeader() {
			t.Fatal("client-go's elector does not lead")
		}
		slowDown(api, slow)
		select {
		case <-stopped:
		case <-time.After(5 * time.Minute):
			kept = true
		}
		cancel()
		<-stopped
	})
	return kept
}

func slowDown(api *fakeapi.Server, slow slowness) {
	began := time.Now()
	api.SetFault(func(r request) fault { return fault{Stalls: slow(r, time.Since(began))} })
}
