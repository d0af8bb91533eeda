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

package candidate_test

import (
	"context"
	"log/slog"
	"os"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/candidate/ctrlmanager"
)

// Code that the manual prints is repeated here, so that it compiles: hack/verify compares them. Names that the reader has are
// parameters.

// What replaces leaderelection.RunOrDie.
func ExampleNew_fromClientGo() {
	_ = func(ctx context.Context, restConfig *rest.Config, id, version string, run func(context.Context)) error {
		c, err := candidate.New(candidate.Config{
			RestConfig: restConfig, Namespace: "default", LeaseName: "my-controller", Identity: id,
			BinaryVersion: version,
			Lead:          func(ctx context.Context) error { run(ctx); return nil },
		})
		if err != nil {
			return err
		}
		return c.Run(ctx)
	}
}

// An operator's manager.
func Example_fromControllerRuntime() {
	mgr, err := ctrlmanager.New(candidate.Config{BinaryVersion: "1.0.0"}, ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection:   true,
		LeaderElectionID: "my-operator",
	})
	if err != nil || mgr.Start(ctrl.SetupSignalHandler()) != nil {
		os.Exit(1)
	}
}

// A process that was suspended sends nothing late.
func ExampleCandidate_WriteGate() {
	_ = func(restConfig *rest.Config, c *candidate.Candidate) {
		restConfig.Wrap(c.WriteGate()) // or lock.WriteGate(), before the manager is made and only with leader election
	}
}

// What strategies and people want to know of a candidate.
func ExampleConfig_labels() {
	_ = func(config *candidate.Config) {
		config.Labels = map[string]string{corev1.LabelTopologyZone: os.Getenv("ZONE")}
		config.Logger = logr.FromSlogHandler(slog.Default().Handler())
	}
}

// Without this package, a controller survives a stall of the API server by longer timings. Adopted, it still fails over in seconds.
func Example_longerTimings() {
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection:   true,
		LeaderElectionID: "billing",
		LeaseDuration:    new(60 * time.Second),
		RenewDeadline:    new(50 * time.Second),
		RetryPeriod:      new(2 * time.Second),
	})
	if err != nil || mgr.Start(ctrl.SetupSignalHandler()) != nil {
		os.Exit(1)
	}
}
