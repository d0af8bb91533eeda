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

// Command observer runs on a control-plane node of a test's cluster and prints, one JSON object to a line, what package observe
// sees there, until it is ended or its input is.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

// How often processes and logs are read, and the kube-apiserver asked. The end of a process has no time of its own.
const (
	nodeInterval   = 200 * time.Millisecond
	serverInterval = 500 * time.Millisecond
)

func main() {
	node := &observe.Node{Proc: "/proc"}
	var programs, leases, kubeconfig, address string
	flag.StringVar(&node.Logs, "logs", "/var/log/pods", "folder with the logs of Pods")
	flag.StringVar(&node.Keep, "keep", "/var/log/observer", "folder for second names of the logs, on the same file system")
	flag.StringVar(&programs, "programs", "kube-apiserver,kube-controller-manager,kube-scheduler,coordinator", "programs to watch")
	flag.StringVar(&leases, "leases", "kube-system/kube-controller-manager,kube-system/kube-scheduler", "Leases whose holders are told")
	flag.StringVar(&kubeconfig, "kubeconfig", "/etc/kubernetes/admin.conf", "an administrator's kubeconfig")
	flag.StringVar(&address, "server", "https://127.0.0.1:6443", "the node's own kube-apiserver")
	flag.Parse()
	node.Programs = strings.Split(programs, ",")

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, node, kubeconfig, address, strings.Split(leases, ",")); err != nil {
		fmt.Fprintf(os.Stderr, "observer: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, node *observe.Node, kubeconfig, address string, leases []string) error {
	if err := os.MkdirAll(node.Keep, 0o755); err != nil {
		return fmt.Errorf("making a folder for logs: %w", err)
	}
	server, err := observe.Connect(kubeconfig, address, leases...)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	// Whoever runs a program in a container cannot end it there, and can end its input.
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel(nil)
	}()
	var mu sync.Mutex
	out := json.NewEncoder(os.Stdout)
	say := func(lines []observe.Line) {
		mu.Lock()
		defer mu.Unlock()
		for _, line := range lines {
			if err := out.Encode(line); err != nil {
				cancel(fmt.Errorf("printing: %w", err))
			}
		}
	}
	var background sync.WaitGroup
	defer background.Wait()
	background.Go(func() {
		every(ctx, serverInterval, func() { say(server.Ask(ctx)) })
	})
	every(ctx, nodeInterval, func() {
		lines, err := node.Poll(time.Now())
		if err != nil {
			fmt.Fprintf(os.Stderr, "observer: %v\n", err)
		}
		say(lines)
	})
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func every(ctx context.Context, interval time.Duration, do func()) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		do()
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}
