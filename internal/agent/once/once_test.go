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

package once

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func newOnce(t *testing.T, api http.RoundTripper, attempts int) *Once {
	t.Helper()
	flags := Flags{Key: "migration", Attempts: attempts}
	o, err := flags.Once(candidate.Config{
		RestConfig: &rest.Config{Host: "http://api", Transport: api}, Namespace: "ns", LeaseName: "l", Logger: logr.Discard(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// world has what several replicas share: an API server, and an election that lets one of them lead at a time.
type world struct {
	t      *testing.T
	api    *fakeapi.Server
	random *rand.Rand
	lead   chan struct{}

	mu sync.Mutex
	// begun counts attempts, and running those that run now.
	begun, running int
	succeeded      bool
	// exits are the exit codes of the next attempts; after the last one, the command succeeds.
	exits []int
}

func newWorld(t *testing.T, seed uint64, exits ...int) *world {
	random := rand.New(rand.NewPCG(seed, 0))
	w := &world{t: t, api: fakeapi.New(), random: random, lead: make(chan struct{}, 1), exits: exits}
	w.api.Latency = 0
	w.api.Appoint("somebody")
	return w
}

// renew is a write of somebody else, and returns the version before it.
func (w *world) renew() (version string) {
	w.api.Edit("leases", "l", func(l fakeapi.Object) {
		version = fakeapi.Meta(l)["resourceVersion"].(string)
		fakeapi.Spec(l)["holderIdentity"] = version
	})
	return version
}

func (w *world) chance(percent int) bool {
	w.api.Lock()
	defer w.api.Unlock()
	return w.random.IntN(100) < percent
}

// command takes a second, and is told to stop when ctx is done. Then it ends with 0, as many programs do.
func (w *world) command(ctx context.Context) error {
	w.mu.Lock()
	w.begun++
	if w.running++; w.running > 1 {
		w.t.Error("it runs twice at once")
	}
	w.mu.Unlock()
	defer func() {
		w.mu.Lock()
		w.running--
		w.mu.Unlock()
	}()
	if sleep(ctx, time.Second) != nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.exits) > 0 {
		code := w.exits[0]
		w.exits = w.exits[1:]
		return console.Ended{Code: code}
	}
	w.succeeded = true
	return nil
}

// replica takes part until it is done, and returns what it exits with. In some percent of its terms there is a planned hand-off.
func (w *world) replica(ctx context.Context, o *Once, handOffs int) error {
	return o.Await(ctx, func(ctx context.Context) error {
		for {
			select {
			case w.lead <- struct{}{}:
			case <-ctx.Done():
				return nil
			}
			term, end := context.WithCancel(ctx)
			if w.chance(handOffs) {
				time.AfterFunc(time.Second/2, end)
			}
			err := o.during(term, w.renew(), w.command)
			own := term.Err() == nil
			end()
			<-w.lead
			if own {
				return err
			}
		}
	})
}

func TestOthersExitWhenItIsDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		var replicas sync.WaitGroup
		begun := time.Now()
		for range 5 {
			replicas.Go(func() {
				if err := w.replica(t.Context(), newOnce(t, w.api, 3), 0); err != nil {
					t.Error(err)
				}
				if took := time.Since(begun); took != time.Second {
					t.Errorf("it exits after %s", took)
				}
			})
		}
		replicas.Wait()
		// Who comes later does not even stand for election.
		err := newOnce(t, w.api, 3).Await(t.Context(), func(context.Context) error { return errors.New("it takes part") })
		if err != nil || w.begun != 1 {
			t.Errorf("it has begun %d times; who comes later: %v", w.begun, err)
		}
	})
}

func TestAllExitAfterTheLastFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 4, 5)
		codes := make(chan int, 4)
		for range 4 {
			go func() { codes <- codeOf(w.replica(t.Context(), newOnce(t, w.api, 2), 0)) }()
		}
		count := map[int]int{}
		for range 4 {
			count[<-codes]++
		}
		// The first one fails with 3, and the second with 4, as do those that wait.
		if fmt.Sprint(count) != "map[3:1 4:3]" || w.begun != 2 {
			t.Errorf("exit codes %v after %d attempts", count, w.begun)
		}
		// Processes that start later begin a new round, after the back-off.
		began := time.Now()
		for range 3 {
			o := newOnce(t, w.api, 2)
			o.backoff = 10 * time.Second
			go func() { codes <- codeOf(w.replica(t.Context(), o, 0)) }()
		}
		clear(count)
		for range 3 {
			count[<-codes]++
		}
		if took := time.Since(began); fmt.Sprint(count) != "map[0:2 5:1]" || w.begun != 4 || took != (20+1+10+1)*time.Second {
			t.Errorf("the next round ends with %v after %d attempts in all, and %s", count, w.begun, took)
		}
	})
}

func TestPlannedEndIsNoSuccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		o := newOnce(t, w.api, 1)
		term, end := context.WithCancel(t.Context())
		time.AfterFunc(time.Second/2, end)
		if err := o.during(term, w.renew(), w.command); err != nil {
			t.Error(err)
		}
		if w.succeeded {
			t.Fatal("the command was not cut short")
		}
		// That was no attempt, so that there is one left.
		if err := w.replica(t.Context(), o, 0); err != nil || !w.succeeded {
			t.Errorf("the next leader: %v", err)
		}
	})
}

func TestUnreadableAnnotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		w.api.Edit("leases", "l", func(l fakeapi.Object) { fakeapi.Meta(l)["annotations"] = fakeapi.Object{v1alpha1.OnceAnnotation: "{"} })
		if err := w.replica(t.Context(), newOnce(t, w.api, 1), 0); !errors.Is(err, errUnreadable) || codeOf(err) != 125 || w.begun > 0 {
			t.Errorf("%d attempts, %v", w.begun, err)
		}
	})
}

// mortal is the way of one process to the API server.
type mortal struct {
	*fakeapi.Server
	dead atomic.Bool
}

var errKilled = errors.New("killed")

func (m *mortal) RoundTrip(r *http.Request) (*http.Response, error) {
	if m.dead.Load() {
		return nil, errKilled
	}
	return m.Server.RoundTrip(r)
}

// process is a replica that may be killed in the middle of its work, when nobody is left to write how that has ended.
func (w *world) process(ctx context.Context, attempts int) error {
	ctx, kill := context.WithCancel(ctx)
	defer kill()
	way := &mortal{Server: w.api}
	if w.chance(30) {
		time.AfterFunc(1500*time.Millisecond, func() { way.dead.Store(true); kill() })
	}
	err := w.replica(ctx, newOnce(w.t, way, attempts), 30)
	if way.dead.Load() {
		return errKilled
	}
	return err
}

// Whatever happens to replicas, requests and terms, the command succeeds, and does not begin again once that is written.
func TestRandomly(t *testing.T) {
	for seed := range uint64(30) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, seed, 7, 7)
			w.api.SetFault(func(r fakeapi.Request) fakeapi.Fault {
				return fakeapi.Fault{Refused: w.random.IntN(5) == 0, Done: r.Verb != "WATCH" && w.random.IntN(2) == 0}
			})
			const attempts = 50
			ctx, stop := context.WithCancel(t.Context())
			go func() {
				for sleep(ctx, 500*time.Millisecond) == nil {
					w.renew()
				}
			}()
			var replicas sync.WaitGroup
			for range 3 {
				replicas.Go(func() {
					for restarts := 0; ; restarts++ {
						err := w.process(ctx, attempts)
						if err == nil {
							return
						}
						if restarts > attempts {
							t.Errorf("seed %d: it does not end: %v", seed, err)
							return
						}
					}
				})
			}
			replicas.Wait()
			if !w.succeeded {
				t.Errorf("seed %d: they exit with 0 after %d attempts without success", seed, w.begun)
			}
			before := w.begun
			if err := w.replica(ctx, newOnce(t, w.api, attempts), 0); err != nil || w.begun != before {
				t.Errorf("seed %d: it runs again: %v", seed, err)
			}
			stop()
		})
	}
}

// Also with a record that was restored from an older cluster.
func TestReplicasBackOffTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, begun := newWorld(t, 1, 1, 1), time.Now()
		w.api.Patch("leases", "l", fakeapi.Object{"metadata": fakeapi.Object{"annotations": fakeapi.Object{v1alpha1.OnceAnnotation: `{"migration":{"token":"999999"}}`}}})
		var replicas sync.WaitGroup
		for range 3 {
			o := newOnce(t, w.api, 3)
			o.backoff = 10 * time.Second
			replicas.Go(func() { _ = w.replica(t.Context(), o, 0) })
		}
		if replicas.Wait(); !w.succeeded || time.Since(begun) != (3+10+20)*time.Second {
			t.Errorf("succeeded: %t, after %s", w.succeeded, time.Since(begun))
		}
	})
}

func TestAFullLeaseRefusesOnlyNewKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1)
		all := records{}
		for i := range mostKeys - 1 {
			all[fmt.Sprint("key-", i)] = protocol.OnceRecord{Attempts: 1, Code: new(0)}
		}
		w.api.Edit("leases", "l", func(l fakeapi.Object) {
			fakeapi.Meta(l)["annotations"] = map[string]any{v1alpha1.OnceAnnotation: all.with("last", record{Attempts: 1, Code: new(0)})}
		})
		for key, want := range map[string]error{"key-0": nil, "new": errFull} {
			flags := Flags{Key: key, Attempts: 1}
			o, err := flags.Once(candidate.Config{RestConfig: &rest.Config{Host: "http://api", Transport: w.api}, Namespace: "ns", LeaseName: "l", Logger: logr.Discard()})
			if err != nil {
				t.Fatal(err)
			}
			if err := w.replica(t.Context(), o, 0); !errors.Is(err, want) || w.begun > 0 {
				t.Errorf("%s: %v after %d runs, want %v and none", key, err, w.begun, want)
			}
		}
	})
}
