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
	"time"

	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// discoveryProgress caches the responses of an unfinished API discovery, so that the next attempt continues at the request that failed. A
// busy API server may never answer all requests in a row. It is not safe for concurrent use.
type discoveryProgress struct {
	request discovery.Get
	// responses maps a request path to its response body.
	responses      map[string][]byte
	lastResponseAt time.Time
}

func newDiscoveryProgress(request discovery.Get) *discoveryProgress {
	return &discoveryProgress{request: request, responses: map[string][]byte{}}
}

// get implements discovery.Get. It returns a cached response if there is one, and otherwise sends the request.
func (p *discoveryProgress) get(ctx context.Context, path string) ([]byte, error) {
	if time.Since(p.lastResponseAt) > rediscoverAfter {
		// The cache is stale: the API server may have restarted, and may serve different resources now.
		p.reset()
	}
	if response, ok := p.responses[path]; ok {
		return response, nil
	}
	response, err := p.request(ctx, path)
	if err == nil {
		p.responses[path] = response
		p.lastResponseAt = time.Now()
	}
	return response, err
}

func (p *discoveryProgress) reset() { clear(p.responses) }
