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
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
)

// lossy is a listener whose connections can be lost silently: nothing arrives at either end any more.
type lossy struct {
	net.Listener
	mu    sync.Mutex
	conns []*lossyConn
}

type lossyConn struct {
	net.Conn
	lost chan struct{}
}

func (l *lossy) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	conn := &lossyConn{c, make(chan struct{})}
	l.conns = append(l.conns, conn)
	return conn, nil
}

// lose loses all present connections.
func (l *lossy) lose() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		close(c.lost)
	}
	l.conns = nil
}

func (c *lossyConn) Write(b []byte) (int, error) {
	select {
	case <-c.lost:
		return len(b), nil
	default:
		return c.Conn.Write(b)
	}
}

func (c *lossyConn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		select {
		case <-c.lost:
			if err != nil {
				return 0, err
			}
		default:
			return n, err
		}
	}
}

// getFrom returns a function that sends requests to the server as the coordinator does.
func getFrom(t *testing.T, server *httptest.Server) func(ctx context.Context, query string) (*http.Response, error) {
	t.Helper()
	config := &rest.Config{Host: server.URL, Insecure: true}
	transport, err := newTransport(config, &links{})
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Transport: transport}
	return func(ctx context.Context, query string) (*http.Response, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+query, nil)
		if err != nil {
			t.Fatal(err)
		}
		return client.Do(request)
	}
}

// If connections are silently lost while a watch is open, it ends, and the next request is answered before a lease runs out.
func TestLostConnections(t *testing.T) {
	t.Parallel()
	for name, http2 := range map[string]bool{"HTTP/2": true, "HTTP/1.1": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = fmt.Fprintln(w, r.Proto)
				if r.URL.Query().Has("watch") {
					_ = http.NewResponseController(w).Flush()
					<-r.Context().Done()
				}
			}))
			network := &lossy{Listener: server.Listener}
			server.Listener, server.EnableHTTP2 = network, http2
			server.StartTLS()
			defer server.Close()
			defer server.CloseClientConnections()
			get := getFrom(t, server)
			watch, err := get(t.Context(), "?watch=true")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = watch.Body.Close() }()
			lines := bufio.NewReader(watch.Body)
			if line, err := lines.ReadString('\n'); err != nil || line != map[bool]string{true: "HTTP/2.0\n", false: "HTTP/1.1\n"}[http2] {
				t.Fatalf("%q, %v", line, err)
			}
			if other, err := get(t.Context(), ""); err != nil {
				t.Fatal(err)
			} else if _, err := io.Copy(io.Discard, other.Body); err != nil || other.Body.Close() != nil {
				t.Fatal(err)
			}
			network.lose()
			lost := time.Now()
			if http2 {
				// With HTTP/1.1 the kernel notices, if the other end is gone, too.
				if _, err := lines.ReadString('\n'); err == nil {
					t.Error("the watch goes on")
				}
				if took := time.Since(lost); took > 2*silence+time.Second {
					t.Errorf("the watch ended only after %s", took)
				}
			} else {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				if _, err := get(ctx, ""); err == nil {
					t.Error("a lost connection answers")
				}
				cancel()
			}
			answer, err := get(t.Context(), "")
			if err != nil {
				t.Fatalf("%s after the loss: %v", time.Since(lost), err)
			}
			_ = answer.Body.Close()
		})
	}
}

// A server that loses its etcd stays behind its load balancer's established connections and answers nothing. A request that runs
// out of time there ends the connection, with its watches, unless others were answered meanwhile.
func TestServerWithoutAnswers(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ stuck, busy, ends, watches bool }{
		"all requests wait":       {stuck: true, ends: true},
		"one request waits":       {ends: true},
		"a watch does not begin":  {stuck: true, ends: true, watches: true},
		"one of many waits":       {busy: true},
		"all wait, a watch works": {stuck: true, busy: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var first atomic.Value
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				query := r.URL.Query()
				first.CompareAndSwap(nil, r.RemoteAddr)
				old := first.Load() == r.RemoteAddr
				if query.Has("watch") && !query.Has("slow") {
					_, _ = fmt.Fprintln(w, "begun")
					for r.Context().Err() == nil {
						if test.busy {
							_, _ = fmt.Fprintln(w, "changed")
						}
						_ = http.NewResponseController(w).Flush()
						select {
						case <-r.Context().Done():
						case <-time.After(10 * time.Millisecond):
						}
					}
				}
				if old && (query.Has("slow") || test.stuck) {
					<-r.Context().Done()
				}
			}))
			server.EnableHTTP2 = true
			server.StartTLS()
			defer server.Close()
			defer server.CloseClientConnections()
			from := getFrom(t, server)
			get := func(limit time.Duration, query string) (*http.Response, error) {
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				t.Cleanup(cancel)
				return from(ctx, query)
			}
			watch, err := get(time.Minute, "?watch=true")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = watch.Body.Close() }()
			lines := bufio.NewReader(watch.Body)
			if _, err := lines.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
			ended := make(chan error, 1)
			go func() {
				_, err := io.Copy(io.Discard, lines)
				ended <- err
			}()
			if test.watches {
				// It ends by itself.
				if _, err := get(time.Minute, "?slow=true&watch=true"); err == nil {
					t.Fatal("the watch has begun")
				}
			} else if _, err := get(500*time.Millisecond, "?slow=true"); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("the slow request ended with %v", err)
			}
			if !test.ends {
				select {
				case err := <-ended:
					t.Errorf("the watch ended: %v", err)
				case <-time.After(100 * time.Millisecond):
				}
				return
			}
			if err := <-ended; err == nil {
				t.Error("the watch ended as if it were over")
			}
			answer, err := get(time.Minute, "")
			if err != nil {
				t.Fatal(err)
			}
			_ = answer.Body.Close()
		})
	}
}

// A request without a deadline gets one, and a watch one until it has begun.
func TestDeadlines(t *testing.T) {
	for name, test := range map[string]struct {
		query   string
		answers bool
		lasts   time.Duration
	}{
		"no answer":           {"", false, RequestTimeout},
		"no end of an answer": {"", true, RequestTimeout},
		"no watch":            {"?watch=true", false, RequestTimeout},
		"a watch":             {"?watch=true", true, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				transport := deadlines{next: roundTrip(func(r *http.Request) (*http.Response, error) {
					if !test.answers {
						<-r.Context().Done()
						return nil, r.Context().Err()
					}
					return &http.Response{Body: untilDone{r.Context()}}, nil
				})}
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				if test.lasts < time.Hour {
					ctx = t.Context()
				}
				request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://server/leases"+test.query, nil)
				if err != nil {
					t.Fatal(err)
				}
				began := time.Now()
				response, err := transport.RoundTrip(request)
				if err == nil {
					_, err = response.Body.Read(make([]byte, 1))
					_ = response.Body.Close()
				}
				if took := time.Since(began); err == nil || took != test.lasts {
					t.Errorf("ended after %s with %v, want %s", took, err, test.lasts)
				}
			})
		})
	}
}

// untilDone is a response that does not end before the request's context is done.
type untilDone struct{ context.Context }

func (u untilDone) Read([]byte) (int, error) {
	<-u.Done()
	return 0, u.Err()
}

func (untilDone) Close() error { return nil }

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// A watch that begins again before its time was over is noticed. One that lasted as long as it should is not.
func TestCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var noticed int
		var failure error
		c := newCutOff(roundTrip(func(*http.Request) (*http.Response, error) { return nil, failure }), func() { noticed++ })
		send := func(ctx context.Context, path string, want int) {
			t.Helper()
			r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://server"+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = c.RoundTrip(r)
			if noticed != want {
				t.Errorf("%s: noticed %d times, want %d", path, noticed, want)
			}
			noticed = 0
		}
		const leases, candidates = "/leases?watch=true&timeoutSeconds=400&resourceVersion=", "/leasecandidates?watch=true&timeoutSeconds=400&resourceVersion="
		send(t.Context(), leases+"1", 0)
		send(t.Context(), candidates+"1", 0)
		elapse(400 * time.Second)
		send(t.Context(), leases+"2", 0)
		elapse(399 * time.Second)
		send(t.Context(), candidates+"2", 0)
		send(t.Context(), leases+"3", 1)
		send(t.Context(), "/leases", 0)
		failure = errors.New("connection refused")
		send(t.Context(), "/leases", 1)
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		send(ended, "/leases", 0)
	})
}

func TestImpatient(t *testing.T) {
	for says, want := range map[string]string{
		"": "", "0": "0", "1": "1", "2": "1", "32": "1",
		// client-go does not understand it, and does not wait.
		"Wed, 21 Oct 2026 07:28:00 GMT": "Wed, 21 Oct 2026 07:28:00 GMT",
	} {
		transport := impatient{roundTrip(func(*http.Request) (*http.Response, error) {
			response := &http.Response{StatusCode: http.StatusTooManyRequests, Header: http.Header{}}
			if says != "" {
				response.Header.Set("Retry-After", says)
			}
			return response, nil
		})}
		response, err := transport.RoundTrip(httptest.NewRequest(http.MethodGet, "/", nil))
		if err != nil {
			t.Fatal(err)
		}
		if got := response.Header.Get("Retry-After"); got != want {
			t.Errorf("Retry-After %q became %q, want %q", says, got, want)
		}
	}
	failure := errors.New("connection refused")
	if _, err := (impatient{roundTrip(func(*http.Request) (*http.Response, error) { return nil, failure })}).RoundTrip(nil); !errors.Is(err, failure) {
		t.Errorf("%v", err)
	}
}

// client-go itself waits no longer than that.
func TestImpatientClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sent := 0
		config := &rest.Config{Host: "https://server", Transport: impatient{roundTrip(func(*http.Request) (*http.Response, error) {
			recorder := httptest.NewRecorder()
			if sent++; sent < 3 {
				recorder.Header().Set("Retry-After", "30")
				recorder.WriteHeader(http.StatusTooManyRequests)
			}
			return recorder.Result(), nil
		})}}
		config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
		client, err := rest.UnversionedRESTClientFor(config)
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if err := client.Get().AbsPath("/").Do(t.Context()).Error(); err != nil || sent != 3 {
			t.Errorf("%d requests, %v", sent, err)
		}
		if took := time.Since(began); took > 2*longestWait*time.Second {
			t.Errorf("took %s", took)
		}
	})
}

// elapse lets that much virtual time pass.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}
