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

package coordinator

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
)

func TestShutdownIsBounded(t *testing.T) {
	const stopAt, grace = time.Minute, 8 * time.Second
	failure := errors.New("failure")
	for _, tt := range []struct {
		name           string
		works, returns time.Duration
		want           error
	}{
		{"work that fails by itself", time.Second, time.Second, failure},
		{"work that ends within the grace period", stopAt + grace - 1, stopAt + grace - 1, failure},
		{"work that hangs", stopAt + grace + 1, stopAt + grace, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), stopAt)
			defer cancel()
			began := time.Now()
			err := abandonAfter(ctx, grace, logr.Discard(), func() error {
				select {
				case <-time.After(tt.works):
				case <-t.Context().Done():
				}
				return failure
			})
			if !errors.Is(err, tt.want) || time.Since(began) != tt.returns {
				t.Errorf("%s: got %v after %s", tt.name, err, time.Since(began))
			}
		})
	}
}
