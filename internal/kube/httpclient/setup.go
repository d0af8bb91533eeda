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

// Setup is a request's wait for its connection.
type Setup struct {
	mu sync.Mutex
	// began is zero until the request asks for a connection, and ended until it has one.
	began, ended time.Time
}

// ObserveSetup returns the context for a request, and the Setup that observes it.
func ObserveSetup(ctx context.Context) (context.Context, *Setup) {
	s := &Setup{}
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GetConn: s.begin, GotConn: s.end}), s
}

func (s *Setup) begin(string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// HTTP/2 asks once more when the connection is ready.
	if s.began.IsZero() || !s.ended.IsZero() {
		s.began = time.Now()
		s.ended = time.Time{}
	}
}

func (s *Setup) end(httptrace.GotConnInfo) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = time.Now()
}

// TookMostTime reports whether the request has no connection, or has waited longer for it than on it. The lack of an answer is
// then no reason to close any connection. Even closing the idle ones would cancel the setup that the next request needs.
func (s *Setup) TookMostTime() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended.IsZero() {
		return true
	}
	// HTTP/2 does not always ask for a connection that it already has.
	return !s.began.IsZero() && s.ended.Sub(s.began) > time.Since(s.ended)
}
