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

// Package httpclient makes clients for the API server whose requests end with their contexts, whatever the credentials. client-go
// waits for a credential plugin or a token file without looking at the request's context; these clients leave such a request behind.
package httpclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
)

// ErrNoCredentials is in the error of a request that was never sent, because the source of its credentials hangs.
var ErrNoCredentials = errors.New("no credentials")

// hangsAfter is how long no request must have got its credentials before their source is blamed. Less proves nothing: a request
// may have been nearly out of time when it began.
const hangsAfter = time.Second

// maxAbandoned bounds the goroutines that a hanging plugin can hold. Further requests fail at once.
const maxAbandoned = 64

// MayBlock reports whether requests may have to wait for their credentials.
func MayBlock(config *rest.Config) bool { return blockingSource(config) != "" }

// blockingSource names what requests may have to wait for, in client-go's order of precedence; "" if there is nothing.
func blockingSource(config *rest.Config) string {
	switch {
	case config.BearerTokenFile != "":
		return "the token file " + config.BearerTokenFile
	case config.ExecProvider != nil:
		return "the credential plugin " + config.ExecProvider.Command
	case config.AuthProvider != nil:
		return "the auth provider " + config.AuthProvider.Name
	}
	return ""
}

// TransportFor is rest.TransportFor.
func TransportFor(config *rest.Config) (http.RoundTripper, error) {
	if !MayBlock(config) {
		return rest.TransportFor(config)
	}
	observed := *config
	// client-go puts this below the wrappers that add credentials.
	observed.Wrap(func(next http.RoundTripper) http.RoundTripper { return authenticated{next} })
	next, err := rest.TransportFor(&observed)
	if err != nil {
		return nil, err
	}
	return &cancellable{next: next, blame: fmt.Errorf("%w: %s has not answered", ErrNoCredentials, blockingSource(config))}, nil
}

// For is rest.HTTPClientFor.
func For(config *rest.Config) (*http.Client, error) {
	transport, err := TransportFor(config)
	if err != nil {
		return nil, err
	}
	return &http.Client{Transport: transport, Timeout: config.Timeout}, nil
}

// Config returns a configuration for code that makes its own clients. If credentials may block, it hides them in a transport, of
// which each client gets its own, with its own connections.
func Config(config *rest.Config) *rest.Config {
	if !MayBlock(config) {
		return config
	}
	inner := rest.CopyConfig(config)
	outer := rest.AnonymousClientConfig(config)
	if inner.Dial == nil {
		// client-go shares connections between equal configurations, and one with a dialer equals no other.
		inner.Dial = (&net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}).DialContext
	}
	outer.WrapTransport = func(http.RoundTripper) http.RoundTripper {
		transport, err := TransportFor(inner)
		if err != nil {
			return failing{err}
		}
		return transport
	}
	return outer
}

// failing stands in for a transport that could not be created.
type failing struct{ err error }

func (f failing) RoundTrip(*http.Request) (*http.Response, error) { return nil, f.err }

// authenticated tells cancellable that a request has its credentials. httptrace cannot: HTTP/2 omits GetConn for some requests.
type authenticated struct{ next http.RoundTripper }

// leaveKey is the key, in a request's context, of the function that takes the request out of its queue.
type leaveKey struct{}

func (a authenticated) RoundTrip(r *http.Request) (*http.Response, error) {
	if leave, ok := r.Context().Value(leaveKey{}).(func()); ok {
		leave()
	}
	return a.next.RoundTrip(r)
}

// WrappedRoundTripper lets client-go find the transport below.
func (a authenticated) WrappedRoundTripper() http.RoundTripper { return a.next }

// queue counts the requests that wait for credentials.
type queue struct {
	mu      sync.Mutex
	waiting int
	// moved is when a request last left the queue, or entered the empty one.
	moved time.Time
}

func (q *queue) enter() (leave func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting++; q.waiting == 1 {
		q.moved = time.Now()
	}
	return sync.OnceFunc(func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.waiting = q.waiting - 1
		q.moved = time.Now()
	})
}

// stuck returns how many requests wait for a source that hangs.
func (q *queue) stuck() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.moved) < hangsAfter {
		return 0
	}
	return q.waiting
}

type cancellable struct {
	next  http.RoundTripper
	blame error
	queue queue
}

func (c *cancellable) RoundTrip(r *http.Request) (*http.Response, error) {
	if c.queue.stuck() >= maxAbandoned {
		return nil, c.blame
	}
	type result struct {
		response *http.Response
		err      error
	}
	var passed atomic.Bool
	ctx := r.Context()
	// client-go adds its header to the request that it is given, perhaps after the caller has taken it back.
	r = r.Clone(ctx)
	results := make(chan result)
	go func() {
		// Only now: on a slow node, a goroutine can wait long for its turn, which is not the fault of the credentials.
		leave := c.queue.enter()
		pass := func() { passed.Store(true); leave() }
		response, err := c.next.RoundTrip(r.WithContext(context.WithValue(ctx, leaveKey{}, pass)))
		leave()
		select {
		case results <- result{response, err}:
		case <-ctx.Done():
			if err == nil {
				_ = response.Body.Close()
			}
		}
	}()
	select {
	case got := <-results:
		return got.response, got.err
	case <-ctx.Done():
	}
	if !passed.Load() && c.queue.stuck() > 0 && errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return nil, fmt.Errorf("%w: %w", c.blame, context.DeadlineExceeded)
	}
	return nil, ctx.Err()
}

// WrappedRoundTripper lets client-go find the transport below.
func (c *cancellable) WrappedRoundTripper() http.RoundTripper { return c.next }
