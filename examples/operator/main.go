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

// Command operator is a small controller-runtime operator that leads by lease-coordinator. It stamps the ConfigMaps that
// ask for it with its version and the fencing token of its term. It shows both ways of leading: with one manager, at the
// end of whose term the process ends; or, with --per-term-manager, with a manager for each term in a process that lives on.
// It is an example, and not part of the product.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/candidate/ctrlmanager"
)

// version is set by -ldflags "-X main.version=1.2.3".
var version = "0.1.0"

// untilStopped makes a manager wait for its controllers as long as it takes; DrainLimit bounds that. A manager that gives
// up waiting would hand over while its controllers are still at work.
const untilStopped = time.Duration(-1)

// operator is what the flags say.
type operator struct {
	namespace, lease, identity, version string
	interval                            time.Duration
	perTerm                             bool
	probes, metrics                     string
	logging                             zap.Options
}

func (o *operator) addFlags(flags *flag.FlagSet) {
	namespace := os.Getenv("POD_NAMESPACE")
	if namespace == "" {
		namespace = "default"
	}
	flags.StringVar(&o.namespace, "namespace", namespace, "namespace of the Lease and of the ConfigMaps")
	flags.StringVar(&o.lease, "lease-name", "example-operator", "name of the Lease")
	flags.StringVar(&o.identity, "identity", "", "holder identity (default: the name of the host, which is that of the Pod)")
	flags.StringVar(&o.version, "binary-version", version, "version to register and to stamp with")
	flags.DurationVar(&o.interval, "interval", 10*time.Second, "time between two stamps of a ConfigMap")
	flags.BoolVar(&o.perTerm, "per-term-manager", false, "run a manager for each term, and live on when one ends")
	flags.StringVar(&o.probes, "health-probe-bind-address", ":8081", "where to serve /healthz and /readyz; 0: nowhere")
	flags.StringVar(&o.metrics, "metrics-bind-address", "0", "where to serve /metrics, without authentication; 0: nowhere")
	o.logging.BindFlags(flags)
}

func main() {
	var o operator
	o.addFlags(flag.CommandLine)
	flag.Parse()
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&o.logging)))

	if err := o.run(ctrl.SetupSignalHandler()); err != nil {
		ctrl.Log.Error(err, "Exiting")
		os.Exit(1)
	}
}

func (o *operator) run(ctx context.Context) error {
	restConfig, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("finding the API server: %w", err)
	}
	if o.identity == "" {
		if o.identity, err = os.Hostname(); err != nil {
			return fmt.Errorf("finding the host's name: %w", err)
		}
	}
	if o.perTerm {
		return o.runManagerPerTerm(ctx, restConfig)
	}
	return o.runManager(ctx, restConfig)
}

func (o *operator) candidate() candidate.Config {
	return candidate.Config{
		Identity:      o.identity,
		BinaryVersion: o.version,
		Logger:        ctrl.Log.WithName("candidate"),
	}
}

// runManager runs one manager with leader election. A standby keeps its caches warm, so that it can begin at once when it
// leads. The default strategy leaves the leader's manager running until its Pod is stopped.
func (o *operator) runManager(ctx context.Context, restConfig *rest.Config) error {
	mgr, err := ctrlmanager.New(o.candidate(), restConfig, manager.Options{
		LeaderElection:          true,
		LeaderElectionID:        o.lease,
		LeaderElectionNamespace: o.namespace,
		Cache:                   o.cache(),
		Controller:              ctrlconfig.Controller{EnableWarmup: new(true)},
		HealthProbeBindAddress:  o.probes,
		Metrics:                 server.Options{BindAddress: o.metrics},
	})
	if err != nil {
		return err
	}
	// The manager has a readiness check already, which passes once this replica has shown that it can lead.
	if err := mgr.AddHealthzCheck("candidate", mgr.Check); err != nil {
		return fmt.Errorf("adding the liveness check: %w", err)
	}
	term := func(context.Context) (candidate.Term, bool) { return mgr.Term() }
	if err := o.setUp(mgr, term); err != nil {
		return err
	}
	return mgr.Start(ctx)
}

// runManagerPerTerm runs a manager that is always there, for what every replica serves, and within it a manager for each
// term.
func (o *operator) runManagerPerTerm(ctx context.Context, restConfig *rest.Config) error {
	always, err := manager.New(restConfig, manager.Options{
		GracefulShutdownTimeout: new(untilStopped),
		HealthProbeBindAddress:  o.probes,
		Metrics:                 server.Options{BindAddress: o.metrics},
	})
	if err != nil {
		return fmt.Errorf("making the manager: %w", err)
	}
	if err := always.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return fmt.Errorf("adding the liveness check: %w", err)
	}
	newManager := func(ctx context.Context) (candidate.Manager, error) {
		mgr, err := manager.New(restConfig, manager.Options{
			// The controllers' contexts carry the term. The manager cancels them, in the right order.
			BaseContext:             func() context.Context { return context.WithoutCancel(ctx) },
			GracefulShutdownTimeout: new(untilStopped),
			Cache:                   o.cache(),
			// The next term has controllers of the same names.
			Controller:             ctrlconfig.Controller{SkipNameValidation: new(true)},
			HealthProbeBindAddress: "0",
			Metrics:                server.Options{BindAddress: "0"},
		})
		if err != nil {
			return nil, err
		}
		return mgr, o.setUp(mgr, func(ctx context.Context) (candidate.Term, bool) {
			term, ok := candidate.TermFromContext(ctx)
			return term, ok && term.Valid()
		})
	}
	config := o.candidate()
	config.RestConfig, config.Namespace, config.LeaseName = restConfig, o.namespace, o.lease
	// A new version may take over at once, since the end of a term stops nothing that serves requests.
	config.Strategy = v1alpha1.NewestBinaryVersion
	runner, err := candidate.NewManagerRunner(config, newManager)
	if err != nil {
		return err
	}
	canLead := func(*http.Request) error { return runner.CanLead() }
	if err := errors.Join(always.Add(runner), always.AddReadyzCheck("can-lead", canLead)); err != nil {
		return fmt.Errorf("adding the candidate: %w", err)
	}
	return always.Start(ctx)
}

// cache restricts the caches to what this operator needs, and may read.
func (o *operator) cache() cache.Options {
	return cache.Options{
		DefaultNamespaces: map[string]cache.Config{o.namespace: {}},
		ByObject: map[client.Object]cache.ByObject{
			&corev1.ConfigMap{}: {Label: labels.SelectorFromSet(labels.Set{stampLabel: "true"})},
		},
	}
}
