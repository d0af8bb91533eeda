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

// Command intree is the coordinator inside kube-apiserver, as a process of its own, so that it can be measured beside others on the same
// events. What it runs is what kube-apiserver runs with the feature gate CoordinatedLeaderElection.
package main

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/kubernetes/pkg/controlplane/controller/leaderelection"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "`file` that says where the API server is")
	health := flag.String("health-probe-bind-address", "", "`host:port` that answers once the informers have begun")
	metrics := flag.String("metrics-bind-address", "", "`host:port` of the metrics")
	workers := flag.Int("workers", 0, "run that `number` of workers and take no lock; 0 is one worker behind the lock, as in kube-apiserver")
	// Whoever starts this project's coordinator can start this one as well.
	for _, ignored := range []string{"metrics-secure", "log-format", "v"} {
		flag.String(ignored, "", "ignored")
	}
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *kubeconfig, *health, *metrics, *workers); err != nil {
		fmt.Fprintf(os.Stderr, "intree: %v\n", err)
		os.Exit(1)
	}
}

// run does what k8s.io/kubernetes/pkg/controlplane/apiserver does in its hook
// start-kube-apiserver-coordinated-leader-election-controller, with the same numbers.
func run(ctx context.Context, kubeconfig, health, metrics string, workers int) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	config.ContentType = "application/vnd.kubernetes.protobuf"
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 10*time.Minute)
	leases, candidates := factory.Coordination().V1().Leases(), factory.Coordination().V1beta1().LeaseCandidates()
	_, _ = leases.Informer(), candidates.Informer()
	factory.Start(ctx.Done())

	server := &http.Server{Addr: health, ReadHeaderTimeout: time.Second, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	go func() { _ = server.ListenAndServe() }()
	defer server.Close()
	// The controller has no metrics of its own. A scrape gets an empty page, so it costs less than in kube-apiserver.
	metricsServer := &http.Server{Addr: metrics, ReadHeaderTimeout: time.Second, Handler: server.Handler}
	go func() { _ = metricsServer.ListenAndServe() }()
	defer metricsServer.Close()

	newRunner := func() (func(context.Context, int), error) {
		controller, err := leaderelection.NewController(leases, candidates, client.CoordinationV1(), client.CoordinationV1beta1())
		collector := leaderelection.NewLeaseCandidateGC(client, 30*time.Minute, candidates)
		return func(ctx context.Context, workers int) {
			var running sync.WaitGroup
			running.Go(func() { controller.Run(ctx, workers) })
			running.Go(func() { collector.Run(ctx) })
			running.Wait()
		}, err
	}
	if workers == 0 {
		timers := leaderelection.LeaderElectionTimers{LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second}
		leaderelection.RunWithLeaderElection(ctx, config, newRunner, timers)
		return nil
	}
	runWorkers, err := newRunner()
	if err != nil {
		return err
	}
	runWorkers(ctx, workers)
	return nil
}
