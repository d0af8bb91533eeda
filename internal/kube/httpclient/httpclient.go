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
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
)

// ErrNoCredentials is in the error of a request that ended before its credentials were there.
var ErrNoCredentials = errors.New("the credential plugin or the token file has not answered")

// maxAbandoned bounds the goroutines that a hanging plugin can hold. Further requests fail at once.
const maxAbandoned = 64

// MayBlock reports whether requests may have to wait for their credentials.
func MayBlock(config *rest.Config) bool {
	return config.ExecProvider != nil || config.AuthProvider != nil || config.BearerTokenFile != ""
}

// TransportFor is rest.TransportFor.
func TransportFor(config *rest.Config) (http.RoundTripper, error) {
	next, err := rest.TransportFor(config)
	if err != nil || !MayBlock(config) {
		return next, err
	}
	return &cancellable{next: next}, nil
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
	inner, outer := rest.CopyConfig(config), rest.AnonymousClientConfig(config)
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

type cancellable struct {
	next      http.RoundTripper
	abandoned atomic.Int32
}

func (c *cancellable) RoundTrip(r *http.Request) (*http.Response, error) {
	if c.abandoned.Load() >= maxAbandoned {
		return nil, ErrNoCredentials
	}
	type result struct {
		response *http.Response
		err      error
	}
	var authenticated atomic.Bool
	ctx := httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GetConn: func(string) { authenticated.Store(true) }})
	// client-go adds its header to the request that it is given, perhaps after the caller has taken it back.
	r = r.Clone(ctx)
	results := make(chan result, 1)
	go func() {
		response, err := c.next.RoundTrip(r) //nolint:bodyclose // It is passed on to the caller.
		results <- result{response, err}
	}()
	select {
	case got := <-results:
		return got.response, got.err
	case <-ctx.Done():
	}
	c.abandoned.Add(1)
	go func() {
		defer c.abandoned.Add(-1)
		if got := <-results; got.err == nil {
			_ = got.response.Body.Close()
		}
	}()
	if !authenticated.Load() && errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return nil, fmt.Errorf("%w: %w", ErrNoCredentials, context.DeadlineExceeded)
	}
	return nil, ctx.Err()
}

// WrappedRoundTripper lets client-go find the transport below.
func (c *cancellable) WrappedRoundTripper() http.RoundTripper { return c.next }
