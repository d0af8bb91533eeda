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

// Package httpserver serves HTTP to whoever can reach a Pod, within limits that leave room for the kubelet's probes.
package httpserver

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
)

// What clients may ask for.
const (
	MaxConnections = 4096
	MaxHeader      = 8 << 10
	maxBody        = 4 << 10
	// Patience is how long a client may take to send a request, or to accept an answer.
	Patience = 10 * time.Second
	// IdleTimeout is how long a connection may be unused.
	IdleTimeout = time.Minute
)

// New returns a server for a handler that needs no request's body. A handler that takes long must set its own write deadline.
func New(handler http.Handler, log logr.Logger) *http.Server {
	var open atomic.Int64
	return &http.Server{
		Handler:        withoutBody(handler),
		MaxHeaderBytes: MaxHeader, ReadHeaderTimeout: Patience, WriteTimeout: 2 * Patience, IdleTimeout: IdleTimeout,
		ConnState: func(c net.Conn, state http.ConnState) {
			switch state {
			case http.StateNew:
				if open.Add(1) > MaxConnections {
					_ = c.Close()
				}
			case http.StateClosed:
				open.Add(-1)
			}
		},
		ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(log.V(1)), slog.LevelInfo),
	}
}

// withoutBody reads what a client sends along, which no path needs. The server notices the end of a connection only after that.
func withoutBody(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Body != http.NoBody {
			control := http.NewResponseController(w)
			_ = control.SetReadDeadline(time.Now().Add(Patience))
			if _, err := io.Copy(io.Discard, http.MaxBytesReader(w, r.Body, maxBody)); err != nil {
				// Nobody waits for the rest.
				_ = control.SetReadDeadline(time.Now())
				http.Error(w, "reading the body, which has to be short and complete: "+err.Error(), http.StatusBadRequest)
				return
			}
			_ = control.SetReadDeadline(time.Time{})
		}
		next.ServeHTTP(w, r)
	})
}
