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

package transport

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
)

// A load balancer with HTTP/1.1 accepts no connection for a while. The watches' connections may still work, so they stay open, and the end
// of the stall is reported once.
func TestEndOfAStallIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stall = 25 * time.Second
		network := &slowNetwork{conns: make(chan net.Conn), closed: make(chan struct{})}
		api := &httptest.Server{Listener: network, Config: &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(serveWatches)}}
		api.StartTLS()
		defer api.Close()
		var stalled atomic.Bool
		dial := func(ctx context.Context, protocol, address string) (net.Conn, error) {
			if stalled.Load() {
				elapse(stall)
				return nil, context.DeadlineExceeded
			}
			return network.dial(ctx, protocol, address)
		}
		server, err := NewServer(func() (*rest.Config, error) {
			return &rest.Config{Host: api.URL, Dial: dial, Insecure: true}, nil
		}, func() {})
		if err != nil {
			t.Fatal(err)
		}
		connections := &reloadingTransport{server: server}
		read := func(ctx context.Context, path string) error {
			r, err := http.NewRequestWithContext(ctx, http.MethodGet, api.URL+path, nil)
			if err != nil {
				return err
			}
			response, err := connections.RoundTrip(r)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			_, err = io.Copy(io.Discard, response.Body)
			return err
		}
		ctx, stop := context.WithCancel(t.Context())
		defer func() {
			stop()
			server.connections.CloseAll()
			elapse(time.Minute)
		}()
		forgotten, alive := make(chan error, 1), make(chan error, 1)
		go func() { forgotten <- read(ctx, "/forgotten?watch=true") }()
		go func() { alive <- read(ctx, "/alive?watch=true") }()
		w := &Watchdog{Server: server, Events: func() uint64 { return 0 }, Read: func(ctx context.Context) error { return read(ctx, "/") }, Logger: logr.Discard()}
		recovered := make(chan time.Time, 2)
		w.Recovered = func(failingSince time.Time) { recovered <- failingSince }
		go func() { _ = w.Start(ctx) }()

		elapse(time.Second)
		stalledAt := time.Now()
		stalled.Store(true)
		if elapse(stall); w.Problem() == nil || len(forgotten)+len(alive)+len(recovered) > 0 {
			t.Errorf("during the stall, %d watches ended; problem: %v", len(forgotten)+len(alive), w.Problem())
		}
		stalled.Store(false)
		if elapse(RequestTimeout + checkPeriod); w.Problem() != nil || len(recovered) != 1 || len(alive) != 0 {
			t.Fatalf("after the stall, %d recoveries were reported, and %d live watches ended; problem: %v", len(recovered), len(alive), w.Problem())
		}
		if since := (<-recovered).Sub(stalledAt); since < 0 || since > stall {
			t.Errorf("reads are said to have failed from %s after the stall began, which lasted %s", since, stall)
		}
	})
}

// serveWatches begins every watch, and sends events only to that of /alive.
func serveWatches(w http.ResponseWriter, r *http.Request) {
	for r.URL.Query().Has("watch") && r.Context().Err() == nil {
		if r.URL.Path == "/alive" {
			_, _ = io.WriteString(w, "event")
		}
		_ = http.NewResponseController(w).Flush()
		<-time.After(time.Second)
	}
}
