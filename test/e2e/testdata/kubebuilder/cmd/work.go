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

package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// The flags that the test framework gives a worker.
var (
	namespace = flag.String("namespace", "", "namespace of the Lease")
	name      = flag.String("name", "", "name in the stamps")
	workLog   = flag.String("work-log", "", "file to append the stamps to")
	drain     = flag.Duration("drain", 0, "how long the work takes to stop")
	_         = flag.String("lease", "", "not used")
	_         = flag.String("binary-version", "", "not used")
	_         = flag.String("emulation-version", "", "not used")
)

// work stands for the operator's controllers. It writes stamps as test/internal/worklog does, without the padding.
var work = manager.RunnableFunc(func(ctx context.Context) error {
	file, err := os.OpenFile(*workLog, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	drained, stop := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { time.AfterFunc(*drain, stop) })
	for ticks := time.Tick(20 * time.Millisecond); err == nil && drained.Err() == nil; <-ticks {
		var now unix.Timespec
		if err = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err == nil {
			_, err = fmt.Fprintf(file, "%d %s\n", now.Nano(), *name)
		}
	}
	return err
})
