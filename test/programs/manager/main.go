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

// Command manager is a controller-runtime manager with its stock leader election. It stamps a file every 20 ms while it leads.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"golang.org/x/sys/unix"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/manager/signals"

	"github.com/lease-coordinator/coordinator/test/internal/worklog"
)

func main() {
	started := monotonic()
	o := manager.Options{LeaderElection: true}
	o.Metrics.BindAddress = "0"
	flag.StringVar(&o.LeaderElectionNamespace, "namespace", "", "namespace of the Lease")
	flag.StringVar(&o.LeaderElectionID, "lease", "l", "name of the Lease")
	flag.BoolVar(&o.LeaderElectionReleaseOnCancel, "release-on-cancel", true, "release the lease when told to end")
	o.LeaseDuration = flag.Duration("lease-duration", 15*time.Second, "lease duration")
	o.RenewDeadline = flag.Duration("renew-deadline", 10*time.Second, "renew deadline")
	o.RetryPeriod = flag.Duration("retry-period", 2*time.Second, "retry period")
	journal := flag.String("work-log", "", "file to append the stamps to")
	flag.Parse()
	m, err := manager.New(config.GetConfigOrDie(), o)
	if err == nil {
		err = m.Add(manager.RunnableFunc(func(ctx context.Context) error { return work(ctx, *journal, started) }))
	}
	if err == nil {
		err = m.Start(signals.SetupSignalHandler())
	}
	if err != nil {
		log.Fatal(err)
	}
}

// work writes stamps as test/programs/candidate does: the time, the host, and when this process started.
func work(ctx context.Context, journal string, started int64) error {
	host, _ := os.Hostname()
	file, err := os.OpenFile(journal, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	for ticks := time.Tick(20 * time.Millisecond); err == nil && ctx.Err() == nil; <-ticks {
		err = worklog.Stamp(file, monotonic(), host, fmt.Sprint(started))
	}
	return err
}

func monotonic() int64 {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		log.Fatal(err)
	}
	return now.Nano()
}
