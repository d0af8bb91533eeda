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

// Command journal is work of which every moment is known: it stamps a file every 20 ms for as long as it lives. Tests let
// `candidate exec` run it. With --sidecar it is a program beside `candidate sidecar`, and works while that one says so.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lease-coordinator/coordinator/test/internal/worklog"
)

// workInterval is how often the work is stamped; an overlap of two leaders that is shorter cannot be told from none.
const workInterval = 20 * time.Millisecond

func main() {
	file := flag.String("work-log", os.Getenv("WORK_LOG"), "file to append the stamps to")
	sidecar := flag.String("sidecar", "", "work only while the sidecar at this address says so")
	silence := flag.Duration("silence", 10*time.Second, "how long the sidecar may say nothing before the work has to stop: its renew deadline")
	stubborn := flag.Bool("stubborn", false, "do not end when told to")
	flag.Parse()
	if *stubborn {
		signal.Ignore(syscall.SIGTERM)
	}
	if err := run(*file, *sidecar, *silence); err != nil {
		fmt.Fprintln(os.Stderr, "journal:", err)
		os.Exit(1)
	}
}

func run(name, sidecar string, silence time.Duration) error {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	j := journal{file}
	if sidecar == "" {
		for range time.Tick(workInterval) {
			if err := j.stamp(); err != nil {
				return err
			}
		}
	}
	for {
		if err := j.term(sidecar, silence); err != nil {
			fmt.Fprintln(os.Stderr, "journal:", err)
		}
		// The sidecar may just be starting.
		time.Sleep(100 * time.Millisecond)
	}
}

type journal struct{ file *os.File }

// stamp does a piece of the work.
func (j journal) stamp() error {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		return err
	}
	return worklog.Stamp(j.file, now.Nano(), fmt.Sprint(os.Getpid()))
}

// term works for one term, if the sidecar has one for us. The end of the request says that the work has stopped.
func (j journal) term(sidecar string, silence time.Duration) error {
	ctx, stopped := context.WithCancel(context.Background())
	defer stopped()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+sidecar+"/lead", nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	said := make(chan string)
	go func() {
		defer close(said)
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			select {
			case said <- lines.Text():
			case <-ctx.Done():
				return
			}
		}
	}()
	heard := time.Now()
	for work := time.Tick(workInterval); ; {
		select {
		case line, connected := <-said:
			// What comes after a suspension may have been said long ago.
			if !connected || line == "event: end" || time.Since(heard) > silence {
				return nil
			}
			heard = time.Now()
		case <-work:
			if time.Since(heard) > silence {
				return errors.New("the sidecar says nothing any more")
			}
			if err := j.stamp(); err != nil {
				return err
			}
		}
	}
}
