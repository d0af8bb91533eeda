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
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/agent/health"
)

// checkTimeout ends a check that hangs. Usually the kubelet ends the check earlier, by closing its request after timeoutSeconds.
const checkTimeout = time.Minute

// check is the liveness check or the readiness check of the wrapped command.
type check struct {
	run health.Check
	log logr.Logger
	// semaphore lets one check run at a time, so that probe requests cannot fill the container with processes.
	semaphore chan struct{}
	failing   atomic.Bool

	mu sync.Mutex
	// current is the attempt that a request joins; nil if there is none.
	current *attempt
}

// attempt is one run of a check, whose result all requests share that come before it ends. It is cancelled when the last of them is gone.
type attempt struct {
	cancel  context.CancelFunc
	waiting int
	// err is final once done is closed.
	done chan struct{}
	err  error
}

func newCheck(run health.Check, log logr.Logger) *check {
	return &check{run: run, log: log, semaphore: make(chan struct{}, 1)}
}

func (c *check) runOnce(ctx context.Context) error {
	a := c.join(ctx)
	defer c.leave(a)
	select {
	case <-a.done:
		return a.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *check) join(ctx context.Context) *attempt {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkTimeout)
		c.current = &attempt{cancel: cancel, done: make(chan struct{})}
		go c.perform(ctx, c.current)
	}
	c.current.waiting++
	return c.current
}

func (c *check) perform(ctx context.Context, a *attempt) {
	// An attempt that was cancelled may still be ending.
	select {
	case c.semaphore <- struct{}{}:
		a.err = c.run(ctx)
		<-c.semaphore
	case <-ctx.Done():
		a.err = ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forget(a)
	close(a.done)
}

func (c *check) leave(a *attempt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a.waiting--; a.waiting == 0 {
		c.forget(a)
		a.cancel()
	}
}

func (c *check) forget(a *attempt) {
	if c.current == a {
		c.current = nil
	}
}

// passes runs the check for a probe request, and logs when the result changes. The check passes if the command is stopping or has exited.
func (c *check) passes(requestCtx, commandCtx context.Context) bool {
	ctx, cancel := context.WithCancel(requestCtx)
	defer cancel()
	defer context.AfterFunc(commandCtx, cancel)()
	err := c.runOnce(ctx)
	if commandCtx.Err() != nil {
		return true
	}
	if err != nil && requestCtx.Err() != nil {
		err = errors.New("no result within the probe's timeout")
	}
	switch wasFailing := c.failing.Swap(err != nil); {
	case err != nil && !wasFailing:
		c.log.Info("The command fails its check", "reason", err.Error())
	case err == nil && wasFailing:
		c.log.Info("The command passes its check again")
	}
	return err == nil
}

// waitUntilPassing repeats the check every second until it passes, or ctx is done.
func (c *check) waitUntilPassing(ctx context.Context) {
	for ctx.Err() == nil && c.runOnce(ctx) != nil {
		sleep(ctx, time.Second)
	}
}

// sleep returns after the given duration, or when ctx is done.
func sleep(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}
