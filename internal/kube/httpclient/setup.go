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

package httpclient

import (
	"context"
	"net/http/httptrace"
	"sync"
	"time"
)

// Setup measures how long a request waits for its connection.
type Setup struct {
	mu sync.Mutex
	// requestedAt is when the request asked for a connection, and connectedAt is when it got one. Each is zero until then.
	requestedAt, connectedAt time.Time
}

// ObserveSetup returns a context to use for one request, and the Setup that measures that request.
func ObserveSetup(ctx context.Context) (context.Context, *Setup) {
	s := &Setup{}
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GetConn: s.onGetConn, GotConn: s.onGotConn}), s
}

func (s *Setup) onGetConn(string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Ignore the second call that HTTP/2 makes when the connection is ready.
	if s.requestedAt.IsZero() || !s.connectedAt.IsZero() {
		s.requestedAt = time.Now()
		s.connectedAt = time.Time{}
	}
}

func (s *Setup) onGotConn(httptrace.GotConnInfo) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.connectedAt = time.Now()
}

// TookMostTime reports whether the request has no connection yet, or spent more time connecting than waiting for the response. In that case
// a timeout is no reason to close connections: even closing idle ones would cancel the setup that the next request needs.
func (s *Setup) TookMostTime() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.connectedAt.IsZero() {
		return true
	}
	// requestedAt can be zero, because HTTP/2 does not always call GetConn when it reuses a connection.
	return !s.requestedAt.IsZero() && s.connectedAt.Sub(s.requestedAt) > time.Since(s.connectedAt)
}
