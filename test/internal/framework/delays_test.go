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
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/rest"
)

func TestParseDelays(t *testing.T) {
	const defaultSeed = 99
	for _, tt := range []struct {
		name, longest, seed string
		want                Delays
		wantErrorsAbout     []string
	}{
		{name: "there are no delays by default"},
		{name: "a seed alone turns nothing on", seed: "7"},
		{name: "the seed is optional", longest: "300ms", want: Delays{300 * time.Millisecond, defaultSeed}},
		{name: "a given seed is used", longest: "1s", seed: "0", want: Delays{time.Second, 0}},
		{name: "a negative delay is refused", longest: "-1s", wantErrorsAbout: []string{DelayEnv + "="}},
		{name: "both faults are reported", longest: "300", seed: "x", wantErrorsAbout: []string{DelayEnv + "=", DelaySeedEnv + "="}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got, err := parseDelays(tt.longest, tt.seed, defaultSeed)
			isUnnamed := func(variable string) bool { return !strings.Contains(fmt.Sprint(err), variable) }
			if got != tt.want || (err != nil) != (tt.wantErrorsAbout != nil) || slices.ContainsFunc(tt.wantErrorsAbout, isUnnamed) {
				t.Errorf("got %v and %v, want %v and errors about %q", got, err, tt.want, tt.wantErrorsAbout)
			}
		})
	}
}

func TestSeedSelectsTheDelays(t *testing.T) {
	draw := func(seed uint64, client string, connection int) [3]time.Duration {
		next := Delays{Max: time.Second, Seed: seed}.sequence(client, connection)
		return [3]time.Duration{next(), next(), next()}
	}
	first := draw(1, "a", 0)
	if again := draw(1, "a", 0); again != first {
		t.Errorf("one seed gives %v and %v", first, again)
	}
	if slices.Contains([][3]time.Duration{draw(2, "a", 0), draw(1, "b", 0), draw(1, "a", 1)}, first) {
		t.Errorf("another seed, client or connection also gives %v", first)
	}
}

type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) { f(p); return len(p), nil }

func TestDelaysKeepTheOrderOfEachStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parts := make(chan responsePart, 5)
		parts <- responsePart{[]byte("event 1"), 1, true}
		parts <- responsePart{[]byte("event 2"), 1, true}
		parts <- responsePart{[]byte("response"), 3, true}
		parts <- responsePart{[]byte("ping"), 0, false}
		parts <- responsePart{[]byte("event 3"), 1, true}
		close(parts)
		delays := []time.Duration{3 * time.Second, time.Second, 2 * time.Second, 4 * time.Second}
		nextDelay := func() time.Duration {
			delay := delays[0]
			delays = delays[1:]
			return delay
		}
		var got []string
		start := time.Now()
		deliverLate(writerFunc(func(p []byte) { got = append(got, fmt.Sprintf("%s at %s", p, time.Since(start))) }), parts, nextDelay)
		if want := []string{"ping at 0s", "response at 2s", "event 1 at 3s", "event 2 at 3s", "event 3 at 4s"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// Load only adds to a delay, so each check is a lower bound.
func TestDelaysOnARealCluster(t *testing.T) {
	t.Parallel()
	needControlPlane(t)
	const rounds = 10
	delays := Delays{Max: 400 * time.Millisecond, Seed: 1}
	// The expected sum is half of rounds times Max.
	leastSum := rounds * delays.Max / 8
	c := New(t, Options{Delays: delays, NoAudit: true})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	for protocol, name := range map[string]string{"h2": "HTTP/2.0", "http/1.1": "HTTP/1.1"} {
		t.Run("responses are late with "+protocol, func(t *testing.T) {
			node, err := c.Nodes[0].delayedFor(protocol)
			must(t, err)
			config := node.Config()
			config.NextProtos = []string{protocol}
			client, err := rest.HTTPClientFor(config)
			must(t, err)
			start := time.Now()
			for range rounds {
				_, err := httpGet(ctx, client, config.Host+"/version", "")
				must(t, err)
			}
			if took := time.Since(start); took < leastSum {
				t.Errorf("%d requests took %s, want at least %s", rounds, took, leastSum)
			}
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, config.Host+"/version", nil)
			must(t, err)
			response, err := client.Do(request)
			must(t, err)
			defer response.Body.Close()
			if response.Proto != name {
				t.Errorf("the protocol is %s, want %s", response.Proto, name)
			}
		})
	}

	t.Run("the recorder is late", func(t *testing.T) {
		ns := NewNamespace(t, c)
		recorder, err := c.Record(ctx, RecorderOptions{Namespaces: []string{ns}})
		must(t, err)
		defer recorder.Stop()
		var sum time.Duration
		for i := range rounds {
			must(t, c.Client().Create(ctx, &coordinationv1.Lease{Namespace: ns, Name: fmt.Sprint(i)}))
			created := now()
			must(t, recorder.WaitFor(ctx, "the new Lease", func(timeline Timeline) bool {
				index := slices.IndexFunc(timeline.Events, func(e Event) bool { return e.Lease == fmt.Sprint(ns, "/", i) })
				if index >= 0 {
					sum += timeline.Events[index].Time.Sub(created)
				}
				return index >= 0
			}))
		}
		if sum < leastSum {
			t.Errorf("%d events were late by %s in all, want at least %s", rounds, sum, leastSum)
		}
	})

	t.Run("a coordinator works through a relay", func(t *testing.T) {
		must(t, c.ApplyKustomization(ctx, "config/rbac"))
		coordinator, err := c.Nodes[0].StartCoordinator(ctx, CoordinatorOptions{})
		must(t, err)
		_, err = WaitActive(ctx, coordinator)
		must(t, err)
		if relay := c.relays[len(c.relays)-1].listener.Addr().String(); len(coordinator.LogLines("Coordinator starting", relay)) == 0 {
			t.Errorf("the coordinator does not use the relay at %s", relay)
		}
	})
}
