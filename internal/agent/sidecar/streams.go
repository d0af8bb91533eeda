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
	"io"
	"net"
	"net/http"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// stream is a response that lasts, in the format of server-sent events.
type stream struct {
	http.ResponseWriter
	control *http.ResponseController
	// patience is how long the client may take to accept something; 0 for as long as it is there.
	patience time.Duration
}

func newStream(w http.ResponseWriter, patience time.Duration) *stream {
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	return &stream{w, http.NewResponseController(w), patience}
}

func (s *stream) send(text string) error {
	var deadline time.Time
	if s.patience > 0 {
		deadline = time.Now().Add(s.patience)
	}
	if err := s.control.SetWriteDeadline(deadline); err != nil {
		return err
	}
	if _, err := io.WriteString(s, text); err != nil {
		return err
	}
	return s.control.Flush()
}

// silence is a comment, which clients ignore.
const silence = ":\n\n"

// serveEvents tells a client who leads, and then each change. Changes that it is too slow for are skipped.
func (s *sidecar) serveEvents(w http.ResponseWriter, r *http.Request) {
	// This moment counts, not that of the last change.
	s.refresh()
	out := newStream(w, patience)
	ping := time.NewTicker(keepAlive)
	defer ping.Stop()
	now := s.latest.Load()
	text := now.text
	if now.id != "" && now.id == r.Header.Get("Last-Event-ID") {
		text = silence
	}
	for out.send(text) == nil {
		select {
		case <-now.old:
			now = s.latest.Load()
			text = now.text
		case <-ping.C:
			text = silence
		case <-r.Context().Done():
			return
		}
	}
}

// serveLead responds once this Pod leads and the client's turn has come, and tells it when its term ends. However the request
// ends, that says that the client's work has stopped.
func (s *sidecar) serveLead(w http.ResponseWriter, r *http.Request) {
	c := &client{turn: make(chan fencing.Token, 1), end: make(chan ending, 1), extended: make(chan ending, 1), closed: make(chan struct{})}
	if s.kills {
		var err error
		if c.peer, err = peerOf(r.Context().Value(connection{}).(net.Conn)); err != nil {
			http.Error(w, "identifying the client's process for --kill: "+err.Error(), http.StatusForbidden)
			return
		}
	}
	s.report(func(o *office) { o.ask(c) })
	defer func() {
		s.report(func(o *office) { o.leave(c) })
		close(c.closed)
	}()
	select {
	case token := <-c.turn:
		w.Header().Set(fencing.Header, fencing.Mandate{Lease: s.lease.String(), Token: token}.String())
	case <-s.leaving.Done():
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(patience))
		http.Error(w, "this Pod has left the election", http.StatusServiceUnavailable)
		return
	case <-r.Context().Done():
		return
	}
	// A client that accepts nothing may still be working.
	out := newStream(w, 0)
	ping := time.NewTicker(pulse)
	defer ping.Stop()
	text := fmt.Sprintf("event: leading\ndata: %s\n\n", encode(s.current()))
	// No extension may precede the end.
	var extended <-chan ending
	for out.send(text) == nil {
		select {
		case e := <-c.end:
			text, extended = fmt.Sprintf("event: end\ndata: %s\n\n", encode(e)), c.extended
		case e := <-extended:
			text = fmt.Sprintf("event: extended\ndata: %s\n\n", encode(e))
		case <-ping.C:
			text = silence
		case <-r.Context().Done():
			return
		}
	}
}

// standAside is for how long a Pod does not stand after POST /resign, unless the client says so: longer than Pods usually
// take to end.
const standAside = time.Minute

// serveResign makes the candidate withdraw for a while, and responds once this Pod has nothing to do with the lease any more.
// If the client does not wait for that, it happens nevertheless.
func (s *sidecar) serveResign(w http.ResponseWriter, r *http.Request) {
	pause := standAside
	if wanted := r.URL.Query().Get("for"); wanted != "" {
		var err error
		if pause, err = time.ParseDuration(wanted); err != nil || pause < 0 {
			http.Error(w, fmt.Sprintf("for=%s: must be a duration such as 90s", wanted), http.StatusBadRequest)
			return
		}
	}
	freed := make(chan struct{})
	s.report(func(o *office) {
		o.aside, o.spent = time.Now().Add(pause), true
		s.freed = append(s.freed, freed)
	})
	time.AfterFunc(pause, s.refresh)
	select {
	case <-freed:
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(patience))
		reply(w, http.StatusOK, s.current())
	case <-r.Context().Done():
	}
}
