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

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"syscall"
)

// startSlots bounds how many tests start a cluster at once. A starting kube-apiserver keeps two cores busy, and several of them would
// starve the servers of tests that are watching the clock.
var startSlots = make(chan struct{}, max(1, runtime.NumCPU()/2))

// AwaitTurn waits until a test may start a cluster. New and Shared do that themselves. endTurn may be called more than once.
func AwaitTurn(ctx context.Context) (endTurn func(), err error) {
	select {
	case startSlots <- struct{}{}:
		return sync.OnceFunc(func() { <-startSlots }), nil
	case <-ctx.Done():
		return nil, fmt.Errorf("waiting for other clusters to start: %w", ctx.Err())
	}
}

// startInTurn starts a cluster for a test. StartTimeout counts from its turn.
func startInTurn(ctx context.Context, opts Options) (*Cluster, error) {
	endTurn, err := AwaitTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer endTurn()
	return startWithTimeout(ctx, opts)
}

func startWithTimeout(ctx context.Context, opts Options) (*Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, StartTimeout)
	defer cancel()
	return Start(ctx, opts)
}

// sharedNiceness gives a process about nine times the usual share of a busy machine.
const sharedNiceness = -10

// Favour gives the present run of a process that serves many tests the CPU share of as many. It does nothing for a user who may
// not raise priorities.
func (p *Process) Favour() error {
	// Its process group, because Linux has a priority for each thread.
	err := syscall.Setpriority(syscall.PRIO_PGRP, p.Info().PID, sharedNiceness)
	if err != nil && !errors.Is(err, os.ErrPermission) {
		return fmt.Errorf("raising the priority of %s: %w", p.Name(), err)
	}
	return nil
}
