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

// Package httpclient builds API server clients whose requests always return when their context ends. client-go ignores the context while it
// waits for a credential plugin or a token file; these clients abandon such a request.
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

// ErrNoCredentials is wrapped in the error of a request that was never sent, because the source of its credentials hangs.
var ErrNoCredentials = errors.New("no credentials")

// hangThreshold is how long all requests must have been waiting for credentials before the source counts as hanging. A shorter wait proves
// nothing, because a request may have started just before its deadline.
const hangThreshold = time.Second

// maxAbandonedRequests limits the goroutines that a hanging plugin can block. Further requests fail at once.
const maxAbandonedRequests = 64

// MayBlock reports whether requests may have to wait for their credentials.
func MayBlock(config *rest.Config) bool { return blockingSource(config) != "" }

// blockingSource describes the credential source that may block requests, in client-go's order of precedence. It returns "" if none can.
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

// TransportFor is like rest.TransportFor, but requests can be cancelled while they wait for credentials.
func TransportFor(config *rest.Config) (http.RoundTripper, error) {
	if !MayBlock(config) {
		return rest.TransportFor(config)
	}
	wrappedConfig := *config
	// client-go places this wrapper below the wrappers that add credentials.
	wrappedConfig.Wrap(func(next http.RoundTripper) http.RoundTripper { return authenticatedTransport{next} })
	next, err := rest.TransportFor(&wrappedConfig)
	if err != nil {
		return nil, err
	}
	return &cancellableTransport{next: next, noCredentialsErr: fmt.Errorf("%w: %s has not answered", ErrNoCredentials, blockingSource(config))}, nil
}

// For is like rest.HTTPClientFor, but uses TransportFor.
func For(config *rest.Config) (*http.Client, error) {
	transport, err := TransportFor(config)
	if err != nil {
		return nil, err
	}
	return &http.Client{Transport: transport, Timeout: config.Timeout}, nil
}

// Config returns a configuration for code that builds its own clients. If the credentials may block, the result applies them through
// TransportFor, and each client gets its own transport and connections.
func Config(config *rest.Config) *rest.Config {
	if !MayBlock(config) {
		return config
	}
	credentialConfig := rest.CopyConfig(config)
	anonymousConfig := rest.AnonymousClientConfig(config)
	if credentialConfig.Dial == nil {
		// client-go shares connections between equal configurations. Setting a dialer makes this configuration unique.
		credentialConfig.Dial = (&net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}).DialContext
	}
	anonymousConfig.WrapTransport = func(http.RoundTripper) http.RoundTripper {
		transport, err := TransportFor(credentialConfig)
		if err != nil {
			return errorTransport{err}
		}
		return transport
	}
	return anonymousConfig
}

// errorTransport fails every request. It replaces a transport that could not be created.
type errorTransport struct{ err error }

func (f errorTransport) RoundTrip(*http.Request) (*http.Response, error) { return nil, f.err }

// authenticatedTransport notifies cancellableTransport that a request has obtained its credentials. httptrace cannot be used for this,
// because HTTP/2 omits GetConn for some requests.
type authenticatedTransport struct{ next http.RoundTripper }

// leaveQueueKey is the context key of the function that removes the request from the credentialQueue.
type leaveQueueKey struct{}

func (a authenticatedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if leave, ok := r.Context().Value(leaveQueueKey{}).(func()); ok {
		leave()
	}
	return a.next.RoundTrip(r)
}

// WrappedRoundTripper lets client-go find the transport below.
func (a authenticatedTransport) WrappedRoundTripper() http.RoundTripper { return a.next }

// credentialQueue counts the requests that are waiting for credentials.
type credentialQueue struct {
	mu      sync.Mutex
	waiting int
	// lastProgress is when a request last left the queue, or entered it while it was empty.
	lastProgress time.Time
}

func (q *credentialQueue) enter() (leave func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting++; q.waiting == 1 {
		q.lastProgress = time.Now()
	}
	return sync.OnceFunc(func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.waiting = q.waiting - 1
		q.lastProgress = time.Now()
	})
}

// stuckRequests returns the number of waiting requests if the credential source hangs, and otherwise 0.
func (q *credentialQueue) stuckRequests() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.lastProgress) < hangThreshold {
		return 0
	}
	return q.waiting
}

// cancellableTransport runs each request in a goroutine, so that RoundTrip can return while the request still waits for credentials.
type cancellableTransport struct {
	next             http.RoundTripper
	noCredentialsErr error
	queue            credentialQueue
}

func (c *cancellableTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if c.queue.stuckRequests() >= maxAbandonedRequests {
		return nil, c.noCredentialsErr
	}
	type result struct {
		response *http.Response
		err      error
	}
	var hasCredentials atomic.Bool
	ctx := r.Context()
	// Clone the request, because client-go may add its header after RoundTrip has returned.
	r = r.Clone(ctx)
	results := make(chan result)
	go func() {
		// Enter the queue inside the goroutine, so that scheduling delays on a slow node do not count as waiting for credentials.
		leave := c.queue.enter()
		onAuthenticated := func() { hasCredentials.Store(true); leave() }
		response, err := c.next.RoundTrip(r.WithContext(context.WithValue(ctx, leaveQueueKey{}, onAuthenticated)))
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
	case outcome := <-results:
		return outcome.response, outcome.err
	case <-ctx.Done():
	}
	if !hasCredentials.Load() && c.queue.stuckRequests() > 0 && errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return nil, fmt.Errorf("%w: %w", c.noCredentialsErr, context.DeadlineExceeded)
	}
	return nil, ctx.Err()
}

// WrappedRoundTripper lets client-go find the transport below.
func (c *cancellableTransport) WrappedRoundTripper() http.RoundTripper { return c.next }
