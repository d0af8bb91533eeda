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

// Package httpclient makes clients for the API server whose requests end with their contexts, whatever the credentials.
package httpclient

import (
	"fmt"
	"net/http"

	"k8s.io/client-go/rest"
)

// maxWaiting bounds the goroutines that a hanging plugin can hold.
const maxWaiting = 64

// For is rest.HTTPClientFor. client-go waits for a credential plugin without looking at the request's context; this client
// leaves such a request behind.
func For(config *rest.Config) (*http.Client, error) {
	client, err := rest.HTTPClientFor(config)
	if err != nil || config.ExecProvider == nil {
		return client, err
	}
	client.Transport = &cancellable{client.Transport, make(chan struct{}, maxWaiting)}
	return client, nil
}

type cancellable struct {
	next  http.RoundTripper
	slots chan struct{}
}

func (c *cancellable) RoundTrip(r *http.Request) (*http.Response, error) {
	type result struct {
		response *http.Response
		err      error
	}
	results, done := make(chan result), r.Context().Done()
	select {
	case c.slots <- struct{}{}:
		go func() {
			response, err := c.next.RoundTrip(r)
			<-c.slots
			select {
			case results <- result{response, err}:
			case <-done:
				if err == nil {
					_ = response.Body.Close()
				}
			}
		}()
	case <-done:
	}
	select {
	case got := <-results:
		return got.response, got.err
	case <-done:
		return nil, fmt.Errorf("waiting for the credential plugin or the API server: %w", r.Context().Err())
	}
}

// WrappedRoundTripper lets client-go find the transport below.
func (c *cancellable) WrappedRoundTripper() http.RoundTripper { return c.next }
