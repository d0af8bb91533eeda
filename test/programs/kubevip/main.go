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

// Command kubevip elects as kube-vip does for a control plane in ARP mode, and touches no network interface. A log stands for the interface:
// like a real address, its last line outlives a process that is killed.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// requestTimeout is kube-vip's, whatever its renew deadline is.
const requestTimeout = 10 * time.Second

func main() {
	lock := &resourcelock.LeaseLock{}
	election := leaderelection.LeaderElectionConfig{Lock: lock, ReleaseOnCancel: true}
	kubeconfig := flag.String("kubeconfig", "", "kubeconfig file")
	addressLog := flag.String("address-log", "", "file that gets a line whenever the address is added or deleted")
	flag.StringVar(&lock.LockConfig.Identity, "node", "", "name of the node, which is the whole holder identity")
	flag.StringVar(&lock.LeaseMeta.Namespace, "namespace", "", "namespace of the Lease")
	flag.StringVar(&lock.LeaseMeta.Name, "lease", "", "name of the Lease")
	flag.DurationVar(&election.LeaseDuration, "lease-duration", 0, "lease duration")
	flag.DurationVar(&election.RenewDeadline, "renew-deadline", 0, "renew deadline")
	flag.DurationVar(&election.RetryPeriod, "retry-period", 0, "retry period")
	flag.Parse()

	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	if err != nil {
		log.Fatal(err)
	}
	config.Timeout = requestTimeout
	lock.Client = kubernetes.NewForConfigOrDie(config).CoordinationV1()
	device, err := os.OpenFile(*addressLog, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	setAddress := func(present bool) {
		if _, err := fmt.Fprintln(device, time.Now().UnixNano(), present); err != nil {
			log.Fatal(err)
		}
	}
	election.Callbacks = leaderelection.LeaderCallbacks{
		OnStartedLeading: func(context.Context) { setAddress(true) },
		OnStoppedLeading: func() { setAddress(false) },
	}

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	// An earlier process may have left the address behind.
	setAddress(false)
	// The exit code is 0, also after a lost lease.
	leaderelection.RunOrDie(ctx, election)
}
