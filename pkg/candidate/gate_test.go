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

package candidate

import (
	"context"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/transport"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// receiver is a transport to a server that takes down what it gets, and answers after a while.
type receiver struct {
	got []string
	// before is called before a request is sent, and takes is how long the answer takes.
	before func()
	takes  time.Duration
}

func (s *receiver) RoundTrip(r *http.Request) (*http.Response, error) {
	if s.before != nil {
		s.before()
	}
	body := []byte{}
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	s.got = append(s.got, strings.TrimSpace(r.Method+" "+string(body)))
	select {
	case <-time.After(s.takes):
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("done"))}, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// write makes a write through a gate, and returns its error.
func write(ctx context.Context, gate transport.WrapperFunc, to http.RoundTripper) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://receiver/api/v1/namespaces/ns/configmaps/c", strings.NewReader("data"))
	if err != nil {
		return err
	}
	response, err := (&http.Client{Transport: gate(to)}).Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.ReadAll(response.Body)
	return err
}

func TestWriteGate(t *testing.T) {
	for _, test := range []struct {
		method, path string
		always       bool
	}{
		{http.MethodGet, "/api/v1/configmaps?watch=1", true},
		{http.MethodHead, "/anything", true},
		{http.MethodGet, "/api/v1/namespaces/ns/configmaps/exec", true},
		{http.MethodPost, "/apis/authorization.k8s.io/v1/subjectaccessreviews", true},
		{http.MethodPost, "/apis/authorization.k8s.io/v1/namespaces/ns/localsubjectaccessreviews", true},
		{http.MethodPost, "/apis/authentication.k8s.io/v1/tokenreviews", true},
		{http.MethodPost, "/apis/rbac.authorization.k8s.io/v1/clusterroles", false},
		{http.MethodPost, "/api/v1/namespaces/ns/events", false},
		{http.MethodGet, "/api/v1/namespaces/ns/pods/p/exec?command=rm", false},
		{http.MethodPut, "/", false},
		{http.MethodPatch, "/", false},
		{http.MethodDelete, "/", false},
	} {
		t.Run(test.method+" "+test.path, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				ask := func(c *Candidate) error {
					r, err := http.NewRequestWithContext(t.Context(), test.method, "http://receiver"+test.path, nil)
					if err != nil {
						t.Fatal(err)
					}
					response, err := (&http.Client{Transport: c.WriteGate()(&receiver{})}).Do(r)
					if err == nil {
						response.Body.Close()
					}
					return err
				}
				standby := join(t, api, "b")
				if err := ask(standby.Candidate); errors.Is(err, ErrNotLeading) == test.always || test.always != (err == nil) {
					t.Errorf("on a standby: %v", err)
				}
				leader := leading(t, api, "a")
				if err := ask(leader.Candidate); err != nil {
					t.Errorf("on the leader: %v", err)
				}
				for _, p := range []*player{standby, leader} {
					if err := p.end(); err != nil {
						t.Error(err)
					}
				}
			})
		})
	}
}

// A process that was suspended writes nothing more, wherever it was: neither what it has not begun, nor what is about to be sent.
func TestWriteGateAfterSuspension(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a")
		to := &receiver{before: func() { a.jump(time.Minute) }}
		for _, when := range []string{"before it is sent", "before it is begun"} {
			if err := write(t.Context(), a.WriteGate(), to); !errors.Is(err, ErrNotLeading) {
				t.Errorf("suspended %s: %v", when, err)
			}
		}
		if len(to.got) > 0 {
			t.Errorf("the receiver got %q", to.got)
		}
		pass(2 * time.Second)
		a.only("deadline")
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestWriteGateAtTheEndOfATerm(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(p *player, _ *Config) { p.drain = 3 * time.Second })
		first := a.terms()[0]
		// Work that outlives its context, as that of a manager may.
		late := context.WithValue(t.Context(), termKey{}, first)
		api.Prefer("b")
		pass(time.Second)
		if err := write(late, a.WriteGate(), &receiver{}); err != nil {
			t.Errorf("while the work is stopping: %v", err)
		}
		begun, slow := time.Now(), &receiver{takes: time.Minute}
		if err := write(t.Context(), a.WriteGate(), slow); !errors.Is(err, ErrNotLeading) || len(slow.got) != 1 {
			t.Errorf("what was in progress when the work stopped: %v", err)
		}
		within(t, "cutting it off", time.Since(begun), 2*time.Second)

		pass(time.Second)
		api.Appoint("a")
		pass(time.Second)
		for name, err := range map[string]error{
			"by its context": write(late, a.WriteGate(), &receiver{}),
			"by its gate":    write(t.Context(), first.WriteGate(), &receiver{}),
		} {
			if !errors.Is(err, ErrNotLeading) {
				t.Errorf("a write of the former term, known %s: %v", name, err)
			}
		}
		if err := write(t.Context(), a.WriteGate(), &receiver{}); err != nil {
			t.Errorf("a write of the new term: %v", err)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// Whatever a transport makes of it, a write that is cut off says why, and one that is not sent does not arrive.
func TestWriteGateOfRealTransports(t *testing.T) {
	for name, http2 := range map[string]bool{"HTTP/1.1": false, "HTTP/2": true} {
		t.Run(name, func(t *testing.T) {
			arrived := make(chan string, 10)
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if _, err := io.ReadAll(r.Body); err != nil {
					return
				}
				arrived <- r.Proto
				if r.Header.Get("Hang") != "" {
					<-r.Context().Done()
					// Returning would send a response, which the client may still read while it closes the connection.
					panic(http.ErrAbortHandler)
				}
			}))
			server.EnableHTTP2 = http2
			server.Config.ErrorLog = log.New(io.Discard, "", 0)
			server.StartTLS()
			defer server.Close()
			var now atomic.Int64
			term := newTerm(candidacy.Term{Token: "7"}, &Candidate{clock: func() time.Duration { return time.Duration(now.Load()) }}, time.Second)
			put := func(body io.Reader, header string) error {
				r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, server.URL, body)
				if err != nil {
					t.Fatal(err)
				}
				r.Header.Set("Hang", header)
				response, err := (&http.Client{Transport: term.WriteGate()(server.Client().Transport)}).Do(r)
				if err == nil {
					response.Body.Close()
				}
				return err
			}
			if err := put(strings.NewReader("data"), ""); err != nil {
				t.Fatal(err)
			}
			if proto := <-arrived; !strings.HasPrefix(proto, name) {
				t.Fatalf("the request came by %s", proto)
			}
			go func() {
				<-arrived
				term.claim.cut()
			}()
			if err := put(strings.NewReader("data"), "yes"); !errors.Is(err, errCutOff) {
				t.Errorf("cut off: %v", err)
			}
			term = newTerm(candidacy.Term{Token: "7"}, term.claim.candidate, time.Second)
			defer term.claim.cut()
			// The claim ends once the request is being written.
			if err := put(readerFunc(func(p []byte) (int, error) {
				now.Store(int64(time.Minute))
				return copy(p, "data"), io.EOF
			}), ""); !errors.Is(err, ErrNotLeading) {
				t.Errorf("not sent: %v", err)
			}
			if len(arrived) > 0 {
				t.Error("a write has arrived although the claim had ended before it was sent")
			}
		})
	}
}

func BenchmarkWriteGate(b *testing.B) {
	term := newTerm(candidacy.Term{Token: "7"}, &Candidate{clock: sinceBoot}, sinceBoot()+time.Hour)
	defer term.claim.cut()
	answered := &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody}
	gate := term.WriteGate()(roundTripper(func(*http.Request) (*http.Response, error) { return answered, nil }))
	r, err := http.NewRequestWithContext(b.Context(), http.MethodPut, "http://receiver/api/v1/namespaces/ns/configmaps/c", strings.NewReader("data"))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		response, err := gate.RoundTrip(r)
		if err != nil {
			b.Fatal(err)
		}
		_ = response.Body.Close()
		answered.Body = http.NoBody
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
