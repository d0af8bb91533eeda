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

package probe

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
)

func TestSimultaneousProbesShareOneCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs atomic.Int32
		c := newCheck(func(ctx context.Context) error {
			runs.Add(1)
			sleep(ctx, 50*time.Millisecond)
			return ctx.Err()
		}, logr.Discard())
		var probes sync.WaitGroup
		for i := range 200 {
			probes.Go(func() {
				// Every other client gives up early, which must not end the check for the rest.
				isPatient := i%2 == 0
				ctx, cancel := context.WithTimeout(t.Context(), map[bool]time.Duration{true: time.Second, false: time.Millisecond}[isPatient])
				defer cancel()
				if err := c.runOnce(ctx); (err == nil) != isPatient {
					t.Errorf("probe %d: %v", i, err)
				}
			})
		}
		if probes.Wait(); runs.Load() != 1 {
			t.Errorf("the check ran %d times", runs.Load())
		}
	})
}
