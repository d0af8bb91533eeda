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
	"errors"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

// errUnsure says that a request was sent more than once, so that it may have conflicted with itself.
var errUnsure = errors.New("one of several attempts may have succeeded")

// persist makes a request to a server that may be slow, over a connection that may be dead. Waiting does not tell which it
// is. So the first attempt goes on for as long as a leader can wait for it, and from time to time another one is started in
// parallel, over another connection. The first answer counts.
//
// A conflict after several attempts may be one with an attempt that was carried out, and whose answer was lost. The error
// then wraps errUnsure.
func persist[T any](ctx context.Context, a *api, do func(context.Context) (T, error)) (T, error) {
	type answer struct {
		value T
		err   error
	}
	var attempts sync.WaitGroup
	defer attempts.Wait()
	ctx, cancel := context.WithTimeout(ctx, a.patience)
	defer cancel()
	answers := make(chan answer)
	attempt := func() *httpclient.Setup {
		observed, setup := httpclient.ObserveSetup(ctx)
		attempts.Go(func() {
			value, err := do(observed)
			select {
			case answers <- answer{value, err}:
			case <-ctx.Done():
			}
		})
		return setup
	}
	latest := attempt()
	again := time.NewTicker(a.timeout)
	defer again.Stop()
	for open, repeated := 1, false; ; {
		select {
		case got := <-answers:
			open--
			switch {
			case got.err == nil:
				return got.value, nil
			case repeated && outcomeOf(got.err, candidacy.Conflicted) == candidacy.Conflicted:
				return got.value, errors.Join(errUnsure, got.err)
			case open == 0:
				return got.value, a.noted(got.err, latest)
			}
		case <-again.C:
			// Idle connections are most likely dead, too.
			a.unanswered(latest)
			latest = attempt()
			open, repeated = open+1, true
		case <-ctx.Done():
			var none T
			return none, a.noted(ctx.Err(), latest)
		}
	}
}
