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
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// link is a connection to an API server that knows when it last brought an answer.
//
// With HTTP/2, all requests and watches share one connection, and a load balancer keeps it with the server that it chose.
// If that server loses its etcd, as each does when a control plane is upgraded node by node, it still accepts requests and
// answers HTTP/2's pings, but no request ends, and no watch shows a change. Load balancers take such a server out, but only
// for new connections. So the connection has to be given up here. The kubelet does the same when its heartbeats fail.
type link struct {
	net.Conn
	answered atomic.Pointer[time.Time]
	set      *links
}

// Close implements net.Conn.
func (l *link) Close() error {
	l.set.mu.Lock()
	delete(l.set.open, l)
	l.set.mu.Unlock()
	return l.Conn.Close()
}

// links holds the open links to an API server. The zero value has none.
type links struct {
	mu   sync.Mutex
	open map[*link]struct{}
}

// linking returns dial with connections that are links of the set.
func (s *links) linking(dial func(ctx context.Context, network, address string) (net.Conn, error)) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		l := &link{Conn: conn, set: s}
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.open == nil {
			s.open = map[*link]struct{}{}
		}
		s.open[l] = struct{}{}
		return l, nil
	}
}

func (s *links) all() []*link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.open))
}

// CloseAll closes every link.
func (s *links) CloseAll() {
	for _, l := range s.all() {
		_ = l.Close()
	}
}

// linkAddr lets linkOf see through the connections that wrap a link: that of TLS, and those by which client-go rotates
// credentials, which have no way to unwrap them.
type linkAddr struct {
	net.Addr
	link *link
}

// LocalAddr implements net.Conn.
func (l *link) LocalAddr() net.Addr { return linkAddr{l.Conn.LocalAddr(), l} }

// linkOf returns the link below a connection; nil if there is none.
func linkOf(conn net.Conn) *link {
	address, _ := conn.LocalAddr().(linkAddr)
	return address.link
}

// usage is the use of a link by one request.
type usage struct {
	began time.Time
	link  atomic.Pointer[link]
}

// use returns the request with its usage.
func use(r *http.Request) (*http.Request, *usage) {
	u := &usage{began: time.Now()}
	trace := &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) { u.link.Store(linkOf(info.Conn)) }}
	return r.WithContext(httptrace.WithClientTrace(r.Context(), trace)), u
}

// answers records that the server has sent something.
func (u *usage) answers() {
	if l := u.link.Load(); l != nil {
		now := time.Now()
		l.answered.Store(&now)
	}
}

// ranOut records that the request ran out of time without an answer. If nothing else was answered on the link meanwhile, it
// is closed, so that the next request, and each watch, begins again on another. A single slow request, such as one that
// waits for a webhook, ends nothing while others are answered.
func (u *usage) ranOut() {
	l := u.link.Load()
	if l == nil {
		return
	}
	if last := l.answered.Load(); last == nil || last.Before(u.began) {
		_ = l.Close()
	}
}
