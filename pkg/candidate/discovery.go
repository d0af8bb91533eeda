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

// discoveryProgress keeps the responses of an unfinished discovery, so that the next attempt continues at the request that
// failed. A busy API server may never answer all of them in a row. It is not safe for concurrent use.
type discoveryProgress struct {
	request discovery.Get
	// responses are by path. The latest arrived at advancedAt.
	responses  map[string][]byte
	advancedAt time.Time
}

func newDiscoveryProgress(request discovery.Get) *discoveryProgress {
	return &discoveryProgress{request: request, responses: map[string][]byte{}}
}

// get is a discovery.Get that requests only what has not been answered yet.
func (p *discoveryProgress) get(ctx context.Context, path string) ([]byte, error) {
	if time.Since(p.advancedAt) > rediscoverAfter {
		// The API server may have been restarted with other kinds.
		p.reset()
	}
	if response, ok := p.responses[path]; ok {
		return response, nil
	}
	response, err := p.request(ctx, path)
	if err == nil {
		p.responses[path] = response
		p.advancedAt = time.Now()
	}
	return response, err
}

func (p *discoveryProgress) reset() { clear(p.responses) }
