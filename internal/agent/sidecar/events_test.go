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

package sidecar

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

func TestEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, func(_ *settings, e *election) { e.stands = false })
		p.see("pod-b")
		expect := func(r *reader, id, name string) {
			t.Helper()
			if got, want := r.said(), fmt.Sprintf("id: %s\ndata: {\"name\":%q,", id, name); !strings.HasPrefix(got, want) {
				t.Errorf("the client was told %q, want %q", got, want)
			}
		}
		client := p.open("GET", "/events")
		expect(client, "1", "pod-b")
		p.see("pod-c")
		expect(client, "2", "pod-c")
		p.changed()
		pass(time.Minute)
		if said := client.said(); said != "" {
			t.Errorf("without a change, the client was told %q", said)
		}
		client.close()

		// Whoever comes back is told what it has missed.
		client = p.open("GET", "/events", "Last-Event-ID", "2")
		if said := client.said(); said != "" {
			t.Errorf("a client that knows everything was told %q", said)
		}
		p.set(func() { p.holder = candidate.Holder{Stale: true} })
		p.changed()
		expect(client, "", "")
		client.close()
		client = p.open("GET", "/events", "Last-Event-ID", "1")
		expect(client, "", "")
		client.close()

		synctest.Wait()
		if _, metrics := p.ask("GET", "/metrics"); !strings.Contains(metrics, `_sidecar_clients{lease="l",namespace="ns",path="events"} 0`) {
			t.Errorf("handlers are left without clients:\n%s", metrics)
		}
		// synctest fails if a goroutine is left.
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}

// A client that reads nothing is given up after a while, and delays nobody.
func TestSlowClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		slow, err := p.net.dial(t.Context(), "", "")
		if err != nil {
			t.Fatal(err)
		}
		defer slow.Close()
		if _, err := slow.Write([]byte("GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n")); err != nil {
			t.Fatal(err)
		}
		client := p.open("GET", "/events")
		client.said()
		for _, who := range []string{"pod-b", "pod-c"} {
			p.see(who)
			if said := client.said(); !strings.Contains(said, who) {
				t.Errorf("the other client was told %q", said)
			}
		}
		if open := p.metrics.streams.Load(); open != 2 {
			t.Errorf("%d streams are open", open)
		}
		pass(patience)
		if open := p.metrics.streams.Load(); open != 1 {
			t.Errorf("%d streams are open", open)
		}
		client.close()
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}
