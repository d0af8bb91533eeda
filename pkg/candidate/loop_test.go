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
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// The loop's timer is set anew after each input. An input that is not for the state machine must not swallow a deadline.
func TestEveryTurnOfTheLoopChecksTheDeadline(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		var working atomic.Bool
		c := config(api, "a")
		c.Lead = func(ctx context.Context) error {
			working.Store(true)
			<-ctx.Done()
			working.Store(false)
			return nil
		}
		candidate, err := New(c)
		if err != nil {
			t.Fatal(err)
		}
		var suspendedFor atomic.Int64
		begun := time.Now()
		candidate.clock = func() time.Duration { return time.Hour + time.Since(begun) + time.Duration(suspendedFor.Load()) }
		ctx, cancel := context.WithCancel(t.Context())
		l := newLoop(candidate, ctx, logr.Discard())
		result := make(chan error)
		go func() { result <- l.run(ctx) }()

		pass(100 * time.Millisecond)
		api.Appoint("a")
		pass(100 * time.Millisecond)
		if !working.Load() {
			t.Error("the appointed candidate does not work")
		}
		suspendedFor.Store(int64(candidate.config.RenewDeadline))
		l.note(func() {})
		synctest.Wait()
		if working.Load() {
			t.Error("the work goes on after the renew deadline")
		}

		cancel()
		if err := <-result; err != nil {
			t.Error(err)
		}
		candidate.api.close()
	})
}
