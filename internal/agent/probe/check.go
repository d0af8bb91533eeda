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
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/agent/health"
)

// checkLimit ends a check that hangs. Usually the kubelet ends it before, by closing its request after timeoutSeconds.
const checkLimit = time.Minute

// check is one of the command's own checks.
type check struct {
	run health.Check
	log logr.Logger
	// turn lets one check run at a time, so that requests cannot fill the container with processes.
	turn    chan struct{}
	failing atomic.Bool
}

func newCheck(run health.Check, log logr.Logger) *check {
	return &check{run: run, log: log, turn: make(chan struct{}, 1)}
}

func (c *check) try(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkLimit)
	defer cancel()
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
		return c.run(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// passes runs the check for a probe, and logs a change of its result. A command that has been told to stop fails no check.
func (c *check) passes(request, running context.Context) bool {
	ctx, cancel := context.WithCancel(request)
	defer cancel()
	defer context.AfterFunc(running, cancel)()
	err := c.try(ctx)
	if running.Err() != nil {
		return true
	}
	if err != nil && request.Err() != nil {
		err = errors.New("no result within the probe's timeout")
	}
	switch failed := c.failing.Swap(err != nil); {
	case err != nil && !failed:
		c.log.Info("The command fails its check", "reason", err.Error())
	case err == nil && failed:
		c.log.Info("The command passes its check again")
	}
	return err == nil
}

// await returns when the check has passed, or ctx is done.
func (c *check) await(ctx context.Context) {
	for ctx.Err() == nil && c.try(ctx) != nil {
		sleep(ctx, time.Second)
	}
}

// sleep returns after that time, or when ctx is done.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
