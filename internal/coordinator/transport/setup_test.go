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
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
)

// slowNetwork is a listener in memory. A dial takes lookup, and the server reads its first byte after handshake.
type slowNetwork struct {
	lookup, handshake time.Duration
	conns             chan net.Conn
	closed            chan struct{}
	closing           sync.Once
}

func (n *slowNetwork) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(n.lookup):
	}
	near, far := net.Pipe()
	time.AfterFunc(n.handshake, func() {
		select {
		case n.conns <- far:
		case <-n.closed:
			_ = far.Close()
		}
	})
	return near, nil
}

func (n *slowNetwork) Accept() (net.Conn, error) {
	select {
	case conn := <-n.conns:
		return conn, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

func (n *slowNetwork) Close() error {
	n.closing.Do(func() { close(n.closed) })
	return nil
}

func (*slowNetwork) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 443} }

// A connection that takes longer to set up than a request may last serves a later request, and the watchdog leaves it alone.
func TestSlowSetup(t *testing.T) {
	const answer = 100 * time.Millisecond
	for name, test := range map[string]struct {
		lookup, handshake time.Duration
		query             string
		http1             bool
	}{
		"lookup":                     {lookup: 12 * time.Second},
		"lookup, HTTP/1.1":           {lookup: 12 * time.Second, http1: true},
		"lookup for a watch":         {lookup: 13 * time.Second, query: "?watch=true"},
		"handshake":                  {handshake: 12 * time.Second},
		"no time left for an answer": {lookup: RequestTimeout - answer/2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := &slowNetwork{lookup: test.lookup, handshake: test.handshake, conns: make(chan net.Conn), closed: make(chan struct{})}
				api := &httptest.Server{Listener: network, EnableHTTP2: !test.http1, Config: &http.Server{
					ReadHeaderTimeout: time.Minute,
					Handler:           http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-time.After(answer) }),
				}}
				api.StartTLS()
				server, err := NewServer(func() (*rest.Config, error) {
					return &rest.Config{Host: api.URL, Dial: network.dial, Insecure: true}, nil
				}, func() {})
				if err != nil {
					t.Fatal(err)
				}
				defer func() {
					elapse(time.Minute)
					server.connections.CloseAll()
					elapse(time.Minute)
					api.Close()
				}()
				client := func() func(context.Context) error {
					connections := &reloadingTransport{server: server}
					return func(ctx context.Context) error {
						r, err := http.NewRequestWithContext(ctx, http.MethodGet, api.URL+test.query, nil)
						if err != nil {
							return err
						}
						response, err := connections.RoundTrip(r)
						if err != nil {
							return err
						}
						return response.Body.Close()
					}
				}
				get := client()
				if get(t.Context()) == nil {
					t.Fatal("the first request was answered")
				}
				if err := get(t.Context()); err != nil {
					t.Fatalf("the second request: %v", err)
				}
				watchdog := &Watchdog{Server: server, Read: client(), Recovered: func(time.Time) {}, Logger: logr.Discard()}
				watchdog.probe(t.Context())
				if watchdog.Problem() == nil {
					t.Error("the watchdog's read was answered")
				}
				began := time.Now()
				if err := get(t.Context()); err != nil || time.Since(began) != answer {
					t.Errorf("after the watchdog's read, a request ended after %s with %v", time.Since(began), err)
				}
			})
		})
	}
}
