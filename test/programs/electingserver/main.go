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

// Command electingserver is a controller that knows nothing of this project, and is ready only while it leads: it listens on port 8080
// only then. With --leader-elect, it competes for a Lease by client-go's plain election. Without, it leads at once.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
	"uuid"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func main() {
	elect := flag.Bool("leader-elect", false, "compete for the Lease web, and listen only as its holder")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	run := serve
	if *elect {
		run = serveAsLeader
	}
	err := run(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// serve answers until the context ends.
func serve(ctx context.Context) error {
	server := &http.Server{Addr: ":8080", ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// serveAsLeader returns when the context or the term ends. Like most controllers, it leaves its Lease to expire.
func serveAsLeader(ctx context.Context) error {
	config, configErr := rest.InClusterConfig()
	host, hostErr := os.Hostname()
	namespace, namespaceErr := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	if err := errors.Join(configErr, hostErr, namespaceErr); err != nil {
		return err
	}
	client, err := coordinationv1.NewForConfig(config)
	if err != nil {
		return err
	}
	leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  metav1.ObjectMeta{Namespace: string(namespace), Name: "web"},
			Client:     client,
			LockConfig: resourcelock.ResourceLockConfig{Identity: host + "_" + uuid.New().String()},
		},
		LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(term context.Context) {
				if err := serve(term); err != nil {
					log.Fatal(err)
				}
			},
			OnStoppedLeading: func() {},
		},
	})
	return nil
}
