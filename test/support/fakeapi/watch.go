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

package fakeapi

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// fakeWatch writes the changes of one object to a response.
type fakeWatch struct {
	resource, name string
	next           int
	woken          chan struct{}
	// dead is a connection on which nothing arrives any more.
	dead bool
	end  chan struct{}
}

func (w *fakeWatch) wake() {
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

func (a *Server) watch(r *http.Request, resource, name string) *http.Response {
	from := protocol.Number(r.URL.Query().Get("resourceVersion"))
	if there := a.Objects[resource][name]; from == 0 && there != nil {
		from = protocol.Number(Meta(there)["resourceVersion"].(string)) - 1
	}
	limit, err := strconv.Atoi(r.URL.Query().Get("timeoutSeconds"))
	if err != nil {
		return refusal(r, 400, "BadRequest")
	}
	w := &fakeWatch{resource: resource, name: name, woken: make(chan struct{}, 1), end: make(chan struct{})}
	w.next = slices.IndexFunc(a.history, func(c Change) bool { return c.version > from })
	if w.next < 0 {
		w.next = len(a.history)
	}
	w.wake()
	a.watches = append(a.watches, w)
	reader, writer := io.Pipe()
	go a.feed(r.Context(), w, writer, time.Duration(limit)*time.Second)
	response := answer(r, 200, nil)
	response.Body, response.ContentLength = reader, -1
	return response
}

func (a *Server) feed(ctx context.Context, w *fakeWatch, out *io.PipeWriter, limit time.Duration) {
	defer func() {
		a.Lock()
		defer a.Unlock()
		a.watches = slices.DeleteFunc(a.watches, func(o *fakeWatch) bool { return o == w })
	}()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for {
		select {
		case <-w.woken:
		case <-w.end:
			_ = out.Close()
			return
		case <-timer.C:
			if a.isDead(w) {
				<-ctx.Done()
			}
			_ = out.Close()
			return
		case <-ctx.Done():
			_ = out.CloseWithError(ctx.Err())
			return
		}
		for {
			a.Lock()
			if w.dead || w.next == len(a.history) {
				a.Unlock()
				break
			}
			c := a.history[w.next]
			w.next++
			a.Unlock()
			if c.resource != w.resource || c.name != w.name {
				continue
			}
			if _, err := out.Write(append(encode(Object{"type": c.kind, "object": c.obj}), '\n')); err != nil {
				return
			}
		}
	}
}

func (a *Server) isDead(w *fakeWatch) bool {
	a.Lock()
	defer a.Unlock()
	return w.dead
}

// BreakWatches makes every present watch a dead connection; endWatches ends them, as a restart of the server does.
func (a *Server) BreakWatches() {
	a.Lock()
	defer a.Unlock()
	for _, w := range a.watches {
		w.dead = true
	}
}

func (a *Server) EndWatches() {
	a.Lock()
	defer a.Unlock()
	for _, w := range a.watches {
		close(w.end)
	}
	a.watches = nil
}

func (a *Server) OpenWatches() int {
	a.Lock()
	defer a.Unlock()
	return len(a.watches)
}
