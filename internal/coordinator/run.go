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

// Package coordinator wires the parts of a running coordinator together, and runs them. Each part has a package of its own:
// internal/config, internal/coordinator/transport, internal/coordinator/capabilities, internal/coordinator/leaderlock, internal/controller.
package coordinator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime/debug"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/controller"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/controller/pods"
	"github.com/lease-coordinator/coordinator/internal/controller/policies"
	"github.com/lease-coordinator/coordinator/internal/controller/shutdowns"
	"github.com/lease-coordinator/coordinator/internal/controller/workloads"
	"github.com/lease-coordinator/coordinator/internal/coordinator/capabilities"
	"github.com/lease-coordinator/coordinator/internal/coordinator/leaderlock"
	"github.com/lease-coordinator/coordinator/internal/coordinator/transport"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	clientsets "github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// Run runs the coordinator until ctx is done, and logs to log. It returns an error if the manager cannot run. If the API
// server is unreachable, refuses requests or lacks something, the coordinator waits, and says so in the log and in /readyz.
func Run(ctx context.Context, o *config.Configuration, log io.Writer) error {
	logger, setVerbosity := newLogger(log, o.LogFormat, o.Verbosity)
	ctrllog.SetLogger(logger)
	klog.SetLoggerWithOptions(logger.WithName("client-go"), klog.ContextualLogger(true))

	if os.Getenv("GOGC") == "" {
		// The heap is nearly all long-lived, and Go's default would double it.
		debug.SetGCPercent(40)
	}
	// The release of the lock may take half the renew deadline.
	return abandonAfter(ctx, o.RenewDeadline/2+3*time.Second, logger, func() error { return run(ctx, o, logger, setVerbosity) })
}

// abandonAfter returns what work returns, but waits only for grace once ctx is done. Not all can be cancelled, such as reading a
// kubeconfig from a file system that hangs.
func abandonAfter(ctx context.Context, grace time.Duration, logger logr.Logger, work func() error) error {
	result := make(chan error, 1)
	go func() { result <- work() }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-result:
		return err
	case <-time.After(grace):
		logger.Info("Coordinator did not stop in time; exiting, and leaving its lock to expire", "waited", grace.String())
		return nil
	}
}

// run is the whole start-up. The parts call each other only through the methods of coordinator, and none runs before the manager starts.
func run(ctx context.Context, o *config.Configuration, logger logr.Logger, setVerbosity func(int)) error {
	c := &coordinator{lock: o.LockKey(), logger: logger, setVerbosity: setVerbosity, prober: capabilities.NewProber()}
	scope := controller.Scope{Namespaces: o.Namespaces, Shard: o.Shard(), Lock: c.lock}
	identity, err := leaderlock.NewIdentity()
	if err != nil {
		return err
	}

	// The connection, the manager and the clients.
	server, err := transport.NewServer(func() (*rest.Config, error) { return restConfig(o) }, c.prober.Wake)
	if err != nil {
		return err
	}
	certificate := &certificateMonitor{Validity: server.CertificateValidity, Tell: c.tellCertificate}
	mgr, err := newManager(server.Config(), logger, metricsOptions(o, telemetry.Handler(metrics.Registry, c.monitored)))
	if err != nil {
		return err
	}
	api, err := newClients(mgr)
	if err != nil {
		return err
	}
	c.metrics = telemetry.NewMetrics(metrics.Registry)
	c.metrics.CertificateExpiry(server.CertificateExpiry)
	if c.configuration, err = config.NewReloader(o, c.metrics, logger); err != nil {
		return err
	}
	c.configuration.Told, c.configuration.Changed = c.tellConfiguration, c.configurationChanged

	// The prober finds out which kinds of LeaseCandidate are served, and calls Follow. Nothing is watched until it has found the
	// permissions in place.
	c.prober.Discovery, c.prober.Leases = discovery.NewDiscovery(discovery.Through(api.leases.RESTClient())), api.leases
	c.prober.Reviews, c.prober.Worker, c.prober.Logger = discovery.Reviews{Client: api.reviews}, c, logger
	c.prober.Scope = func() rbac.Scope { return rbac.Scope{Lock: c.lock, Namespaces: o.Namespaces, DryRun: c.DryRun()} }
	c.watches = listwatch.NewSet(api.objects, listwatch.Hooks{Usable: c.prober.Usable(), Failed: c.prober.Wake, Restored: c.restored})
	objects := c.watches.Expecting(api.objects)
	c.reader = objects
	c.watchdog = &transport.Watchdog{Server: server, Events: c.watches.Events, Logger: logger, Read: c.readLock, Recovered: c.watches.RestartSilent}

	// The controllers. The first holds the elections.
	c.reconciler = &controller.Reconciler{
		Client: objects, Watches: c.watches, Scope: scope, Ledger: ledger.New(identity, true), Process: c,
		Outcomes: &telemetry.Sink{Events: telemetry.Events{Recorder: telemetry.Unhurried(mgr.GetEventRecorder("lease-coordinator"))}, Metrics: c.metrics},
	}
	c.history = &history.Recorder{
		Client: api.histories, Active: c.isActive, Coordinated: c.reconciler.Coordinated, Terms: c.reconciler.Terms,
	}
	c.policies = &policies.Controller{
		Client: objects, Watches: c.watches, Scope: scope, WatchesPods: o.WatchPods, Settings: c.Settings, Update: c.reconciler.Update,
		Active: func() bool { return c.isActive() && c.reconciler.Ready() == nil }, DryRun: c.DryRun,
	}
	c.metrics.ShowPolicies(c.policies.Readiness)
	podWatcher := &pods.Watcher{Watches: c.watches, Scope: scope, Settings: c.Settings, Update: c.reconciler.Update}
	err = errors.Join(c.reconciler.SetupWithManager(mgr), c.history.SetupWithManager(mgr), c.policies.SetupWithManager(mgr))
	if o.WatchPods {
		err = errors.Join(err, podWatcher.SetupWithManager(mgr),
			mgr.Add(&workloads.Reader{API: api.workloads, Settings: c.Settings, Update: c.reconciler.Update, Active: c.isActive}))
	}
	if o.DrainOnAPIServerShutdown {
		err = errors.Join(err, mgr.Add(&shutdowns.Watcher{
			Watches: c.watches, Credentials: server.Credentials, Settings: c.Settings, Update: c.reconciler.Update, Active: c.mayWrite,
		}))
	}
	if err != nil {
		return fmt.Errorf("setting up the controllers: %w", err)
	}

	// The controllers run in every replica. Only the one that holds the lock acts.
	if c.leadership, err = c.newLeadership(o, server.Config(), identity); err != nil {
		return err
	}
	c.leadership.Ready, c.leadership.Elected = c.reconciler.Ready, c.elected

	explanations := explain.Handler(c.reconciler.Explanations, podWatcher.Labelled)
	err = errors.Join(
		mgr.Add(c.prober), mgr.Add(c.watchdog), mgr.Add(c.configuration), mgr.Add(c.leadership), mgr.Add(certificate),
		mgr.AddMetricsServerExtraHandler(explain.HandlerPath, explanations), mgr.AddMetricsServerExtraHandler(explain.HandlerPath+"/", explanations),
	)
	if o.HealthAddress != "0" {
		err = errors.Join(err, mgr.Add(healthServer(o.HealthAddress, c.watchdog.NeedsRestart, c.problem, c.conditions)))
	}
	if err != nil {
		return fmt.Errorf("adding to the manager: %w", err)
	}

	logger.Info("Coordinator starting; while it holds its lock, it appoints and replaces holders of Leases", "version", version.String(),
		"server", server.Config().Host, "lock", c.lock.String(), "inTree", o.InTree, "dryRun", o.DryRun, "identity", identity)
	if err := mgr.Start(logr.NewContext(ctx, logger)); err != nil {
		return fmt.Errorf("running the manager: %w", err)
	}
	logger.Info("Coordinator stopped")
	return nil
}

func (c *coordinator) newLeadership(o *config.Configuration, api *rest.Config, identity string) (*leaderlock.Leadership, error) {
	if !o.LeaderElect {
		return leaderlock.Alone(c.metrics, c.logger), nil
	}
	return leaderlock.New(leaderlock.Config{
		Lock: c.lock, Identity: identity, Replace: o.Replaces(),
		LeaseDuration: o.LeaseDuration, RenewDeadline: o.RenewDeadline, RetryPeriod: o.RetryPeriod,
		Settings: c.configuration.Record,
	}, api, leaderlock.Watch{Seen: c.reconciler.Seen, Failed: c.lockFailed, Written: c.lockWritten, Returned: c.watches.Expect}, c.metrics, c.logger)
}

func newManager(config *rest.Config, logger logr.Logger, metrics metricsserver.Options) (manager.Manager, error) {
	m, err := manager.New(config, manager.Options{
		Scheme: leaseapi.NewScheme(),
		// The default mapper asks the API server, and cannot even be created while that is unreachable.
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return leaseapi.NewMapper(), nil },
		Logger:         logger,
		Metrics:        metrics,
		// Served by healthServer.
		HealthProbeBindAddress: "0",
	})
	if err != nil {
		return nil, fmt.Errorf("creating the manager: %w", err)
	}
	return m, nil
}

// clients are those of a coordinator. None has a cache: what the coordinator has seen is in its ledger.
type clients struct {
	objects   client.WithWatch
	leases    *coordinationv1client.CoordinationV1Client
	reviews   *authorizationv1client.AuthorizationV1Client
	histories client.Client
	workloads *clientsets.Set
}

func newClients(mgr manager.Manager) (c clients, _ error) {
	var errs [5]error
	config, connections := mgr.GetConfig(), mgr.GetHTTPClient()
	c.objects, errs[0] = client.NewWithWatch(config, client.Options{HTTPClient: connections, Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	c.leases, errs[1] = coordinationv1client.NewForConfigAndClient(config, connections)
	c.reviews, errs[2] = authorizationv1client.NewForConfigAndClient(config, connections)
	c.histories, errs[3] = history.NewClient(config)
	c.workloads, errs[4] = clientsets.New(config)
	if err := errors.Join(errs[:]...); err != nil {
		return clients{}, fmt.Errorf("creating the clients: %w", err)
	}
	return c, nil
}
