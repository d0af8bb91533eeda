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
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/controller"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/controller/pods"
	"github.com/lease-coordinator/coordinator/internal/controller/policies"
	"github.com/lease-coordinator/coordinator/internal/coordinator/capabilities"
	"github.com/lease-coordinator/coordinator/internal/coordinator/leaderlock"
	"github.com/lease-coordinator/coordinator/internal/coordinator/transport"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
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

func run(ctx context.Context, o *config.Configuration, logger logr.Logger, setVerbosity func(int)) error {
	prober := capabilities.NewProber()
	server, err := transport.NewServer(func() (*rest.Config, error) { return restConfig(o) }, prober.Wake)
	if err != nil {
		return err
	}
	identity, err := leaderlock.NewIdentity()
	if err != nil {
		return err
	}
	c := &coordinator{lock: o.LockKey(), logger: logger, setVerbosity: setVerbosity, prober: prober}
	if err := c.wire(o, server, identity); err != nil {
		return err
	}
	logger.Info("Coordinator starting; while it holds its lock, it appoints and replaces holders of Leases", "version", version.String(),
		"server", server.Config().Host, "lock", c.lock.String(), "inTree", o.InTree, "dryRun", o.DryRun, "identity", identity)
	if err := c.manager.Start(logr.NewContext(ctx, logger)); err != nil {
		return fmt.Errorf("running the manager: %w", err)
	}
	logger.Info("Coordinator stopped")
	return nil
}

// coordinator has the parts, and connects them: what one reports, it passes on to others.
type coordinator struct {
	lock         types.NamespacedName
	logger       logr.Logger
	setVerbosity func(int)

	manager       manager.Manager
	configuration *config.Reloader
	watchHealth   *transport.WatchHealth
	watchdog      *transport.Watchdog
	leadership    *leaderlock.Leadership
	prober        *capabilities.Prober
	reconciler    *controller.Reconciler
	history       *history.Recorder
	pods          pods.Watcher
	policies      *policies.Controller
	metrics       *telemetry.Metrics
}

func (c *coordinator) wire(o *config.Configuration, server *transport.Server, identity string) (err error) {
	cfg := server.Config()
	scheme := leaseapi.NewScheme()
	c.watchHealth = transport.NewWatchHealth(scheme, c.notSeen)
	c.watchHealth.Only, c.watchHealth.SkipsForbidden = selection(o), c.prober.Partial
	c.watchHealth.ListsLeases = func() { c.reconciler.Update(func(l *ledger.Ledger, _ time.Time) { l.SeeLeasesListed() }) }
	if c.manager, err = newManager(cfg, scheme, c.logger, metricsOptions(o, telemetry.Handler(metrics.Registry, c.monitored)),
		cacheOptions(o, c.watchFailed, c.watchHealth)); err != nil {
		return err
	}
	c.metrics = telemetry.NewMetrics(metrics.Registry)
	c.metrics.CertificateExpiry(server.CertificateExpiry)
	c.watchdog = &transport.Watchdog{Server: server, Events: c.watchHealth.Events, Logger: c.logger, Read: func(ctx context.Context) error {
		return c.manager.GetAPIReader().Get(ctx, c.lock, &coordinationv1.Lease{})
	}}
	c.reconciler = &controller.Reconciler{
		Client: c.manager.GetClient(), Reader: c.manager.GetAPIReader(), Ledger: ledger.New(identity, true), Process: c,
		Outcomes: &telemetry.Sink{Events: telemetry.Events{Recorder: telemetry.Unhurried(c.manager.GetEventRecorder("lease-coordinator"))}, Metrics: c.metrics},
	}
	if c.configuration, err = config.NewReloader(o, c.metrics, c.logger); err != nil {
		return err
	}
	c.configuration.Told, c.configuration.Changed = c.tellConfiguration, c.configurationChanged
	if err := c.remember(cfg); err != nil {
		return err
	}
	if err := c.followPolicies(o, cfg); err != nil {
		return err
	}
	if err := c.compete(o, cfg, identity); err != nil {
		return err
	}
	if err := c.probe(o, cfg); err != nil {
		return err
	}
	if err := errors.Join(
		c.manager.Add(c.prober),
		c.manager.Add(c.watchdog),
		c.manager.Add(c.configuration),
		c.serveExplanations(),
		c.watchPods(o, cfg),
	); err != nil {
		return fmt.Errorf("adding to the manager: %w", err)
	}
	if o.HealthAddress != "0" {
		if err := c.manager.Add(healthServer(o.HealthAddress, c.watchdog.NeedsRestart, c.problem, func() []string { return c.prober.Found().Conditions() })); err != nil {
			return fmt.Errorf("adding the health endpoints to the manager: %w", err)
		}
	}
	return nil
}

func newManager(config *rest.Config, scheme *runtime.Scheme, logger logr.Logger, metrics metricsserver.Options, cache cache.Options) (manager.Manager, error) {
	m, err := manager.New(config, manager.Options{
		Scheme: scheme,
		// The default mapper asks the API server, and cannot even be created while that is unreachable.
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return leaseapi.NewMapper(), nil },
		Logger:         logger,
		Metrics:        metrics,
		// Served by healthServer.
		HealthProbeBindAddress: "0",
		Cache:                  cache,
	})
	if err != nil {
		return nil, fmt.Errorf("creating the manager: %w", err)
	}
	return m, nil
}

// serveExplanations adds explanations to the metrics server, which asks the API server who may read them.
func (c *coordinator) serveExplanations() error {
	handler := explain.Handler(c.reconciler.Explanations, c.pods.Labelled)
	return errors.Join(
		c.manager.AddMetricsServerExtraHandler(explain.HandlerPath, handler),
		c.manager.AddMetricsServerExtraHandler(explain.HandlerPath+"/", handler),
	)
}

func (c *coordinator) watchPods(o *config.Configuration, config *rest.Config) error {
	if !o.WatchPods {
		return nil
	}
	core, err := corev1client.NewForConfigAndClient(config, c.manager.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating the client for Pods: %w", err)
	}
	c.pods = pods.Watcher{Core: core.RESTClient(), Namespaces: o.Namespaces, Settings: c.Settings, Update: c.reconciler.Update}
	c.pods.Await()
	return c.manager.Add(&c.pods)
}

// followPolicies sets up the controller of LeasePolicies.
func (c *coordinator) followPolicies(o *config.Configuration, config *rest.Config) error {
	api, err := dynamic.NewForConfigAndClient(config, c.manager.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating the client for LeasePolicies: %w", err)
	}
	c.policies = &policies.Controller{
		API: api, Namespaces: o.Namespaces, InShard: o.Shard().Has, WatchesPods: o.WatchPods, Settings: c.Settings, Update: c.reconciler.Update,
		Active: func() bool { return c.mayWrite() && c.watchHealth.Useless() == nil },
	}
	c.metrics.ShowPolicies(c.policies.Readiness)
	return nil
}

// mayWrite reports whether this coordinator writes what no election depends on.
func (c *coordinator) mayWrite() bool {
	done, active := c.leadership.Act()
	if active {
		done()
	}
	return active && !c.DryRun()
}

// compete sets up leadership, which decides whether this coordinator is the active one.
func (c *coordinator) compete(o *config.Configuration, config *rest.Config, identity string) (err error) {
	c.leadership = leaderlock.Alone(c.metrics, c.logger)
	if o.LeaderElect {
		if c.leadership, err = leaderlock.New(leaderlock.Config{
			Lock: c.lock, Identity: identity, Replace: o.Replaces(),
			LeaseDuration: o.LeaseDuration, RenewDeadline: o.RenewDeadline, RetryPeriod: o.RetryPeriod,
		}, config, leaderlock.Watch{Seen: c.reconciler.Seen, Failed: c.lockFailed}, c.metrics, c.logger); err != nil {
			return err
		}
	}
	c.leadership.Useless = c.watchHealth.Useless
	c.leadership.Elected = func() {
		c.reconciler.Update((*ledger.Ledger).Activated)
		c.history.CatchUp()
	}
	return nil
}

// remember sets up the recorder of who has led each lease.
func (c *coordinator) remember(config *rest.Config) error {
	api, err := history.NewClient(config)
	c.history = &history.Recorder{
		Client:      api,
		Leases:      c.manager.GetCache(),
		Active:      c.mayWrite,
		Coordinated: c.reconciler.Coordinated,
		Explain:     c.reconciler.Explain,
	}
	return err
}

// probe sets up the prober, which finds out what the API server supports.
func (c *coordinator) probe(o *config.Configuration, config *rest.Config) error {
	leases, err := coordinationv1client.NewForConfigAndClient(config, c.manager.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating the client for Leases: %w", err)
	}
	reviews, err := authorizationv1client.NewForConfigAndClient(config, c.manager.GetHTTPClient())
	if err != nil {
		return fmt.Errorf("creating the client for access reviews: %w", err)
	}
	c.prober.Discovery, c.prober.Leases = discovery.NewDiscovery(discovery.Through(leases.RESTClient())), leases
	c.prober.Reviews = discovery.Reviews{Client: reviews}
	c.prober.Scope = func() rbac.Scope {
		return rbac.Scope{Lock: c.lock, Namespaces: o.Namespaces, DryRun: c.DryRun()}
	}
	c.prober.Worker, c.prober.Logger = c, c.logger
	return nil
}

// These implement controller.Process.

func (c *coordinator) Act() (done func(), active bool) { return c.leadership.Act() }
func (c *coordinator) Settings() *policy.Settings      { return c.configuration.Settings() }
func (c *coordinator) DryRun() bool                    { return c.configuration.Configuration().DryRun }
func (c *coordinator) Reprobe()                        { c.prober.Wake() }

func (c *coordinator) LeaseChanged(before, after *coordinationv1.Lease) { c.history.Saw(before, after) }

func (c *coordinator) Reported(ctx context.Context, r ledger.Report) {
	switch o := r.Outcome.(type) {
	case ledger.Written:
		c.history.Heard(r.Key, o.Decision, cmp.Or(o.Before, &coordinationv1.Lease{}).Annotations)
	case ledger.Rested:
		c.history.Rested(r.Key, o.Decision)
	case ledger.Lost:
		c.history.Rested(r.Key, o.Attempt.Decision)
	case ledger.Forgotten:
		c.history.Forget(r.Key)
	case ledger.Restored:
		c.watchHealth.Relist()
		c.policies.Relist()
		c.tell(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.ServerRestored(lock) })
	}
}

// Begin implements capabilities.Worker: it starts the controller.
func (c *coordinator) Begin(ctx context.Context) error {
	c.policies.Watch(ctx)
	if err := errors.Join(c.reconciler.SetupWithManager(c.manager), c.history.SetupWithManager(c.manager), c.manager.Add(c.policies)); err != nil {
		return err
	}
	if err := c.manager.Add(c.leadership); err != nil {
		return fmt.Errorf("adding leader election to the manager: %w", err)
	}
	return nil
}

// KeepFields implements capabilities.Worker.
func (c *coordinator) KeepFields(kept bool) bool {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) {
		l.SetFieldsKept(kept, now)
		kept = l.FieldsKept()
	})
	c.metrics.FieldsKept(kept)
	return kept
}

// Follow implements capabilities.Worker.
func (c *coordinator) Follow(ctx context.Context, kinds []leaseapi.CandidateKind) (late []leaseapi.CandidateKind, err error) {
	if err := c.reconciler.Follow(ctx, c.manager.GetCache(), kinds); err != nil {
		return nil, err
	}
	return c.reconciler.Late(), nil
}

// Changed implements capabilities.Worker.
func (c *coordinator) Changed(ctx context.Context, note string) {
	c.tell(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.ServerChanged(lock, note) })
}

// monitored yields the explanations that the metrics of single leases are computed from. On a standby there are none.
func (c *coordinator) monitored(yield func(*election.Explanation) bool) {
	if done, active := c.leadership.Act(); active {
		done()
		c.reconciler.Explanations(yield)
	}
}

// configurationChanged enqueues every lease, and probes the API server, since the rights that are needed may have changed.
func (c *coordinator) configurationChanged(o *config.Configuration) {
	c.setVerbosity(o.Verbosity)
	c.reconciler.Update(func(l *ledger.Ledger, _ time.Time) { l.DecideAll() })
	c.policies.Outdate()
	c.prober.Wake()
}

// tellConfiguration emits the event of a changed configuration file.
func (c *coordinator) tellConfiguration(ctx context.Context, inForce bool, note string) {
	c.tell(ctx, func(lock *coordinationv1.Lease) {
		if inForce {
			c.reconciler.Outcomes.Events.ConfigurationReloaded(lock, note)
		} else {
			c.reconciler.Outcomes.Events.ConfigurationRefused(lock, note)
		}
	})
}

// tell emits an event on the coordinator's own lock.
func (c *coordinator) tell(ctx context.Context, emit func(*coordinationv1.Lease)) {
	ctx, cancel := context.WithTimeout(ctx, transport.RequestTimeout)
	defer cancel()
	lock := &coordinationv1.Lease{}
	if err := c.manager.GetAPIReader().Get(ctx, c.lock, lock); err != nil {
		// Without a UID, kubectl describe does not show the event, but kubectl events does.
		lock = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: c.lock.Namespace, Name: c.lock.Name}}
		// Events on the same version of an object are merged into one, with the note of the first.
		lock.ResourceVersion = strconv.FormatInt(time.Now().UnixNano(), 10)
	}
	emit(lock)
}

// cacheOptions chooses the Leases that are watched: those of all namespaces except kube-node-lease, or those of the chosen
// namespaces and the in-tree coordinator's lock, which shows whether that coordinator is active.
func cacheOptions(o *config.Configuration, watchFailed toolscache.WatchErrorHandlerWithContext, watchHealth *transport.WatchHealth) cache.Options {
	watched := cache.Options{
		NewInformer:              watchHealth.NewInformer,
		DefaultTransform:         leaseapi.Compact,
		DefaultWatchErrorHandler: watchFailed,
	}
	if len(o.Namespaces) == 0 {
		watched.ByObject = map[client.Object]cache.ByObject{
			&coordinationv1.Lease{}: {Field: leaseapi.NotOfNodes},
		}
		return watched
	}
	watched.DefaultNamespaces = map[string]cache.Config{}
	leases := map[string]cache.Config{
		v1alpha1.InTreeLockNamespace: {FieldSelector: fields.OneTermEqualSelector("metadata.name", v1alpha1.InTreeLockName)},
	}
	for _, namespace := range o.Namespaces {
		watched.DefaultNamespaces[namespace], leases[namespace] = cache.Config{}, cache.Config{}
	}
	watched.ByObject = map[client.Object]cache.ByObject{&coordinationv1.Lease{}: {Namespaces: leases}}
	return watched
}

// selection returns the shard's part of all objects, with the two locks that each coordinator follows; nil for the whole cluster.
func selection(o *config.Configuration) *transport.Selection {
	shard := o.Shard()
	if shard == (sharding.Shard{}) {
		return nil
	}
	inTree, own := types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}, o.LockKey()
	return &transport.Selection{
		Selector: shard.Selector(inTree.Namespace, own.Namespace),
		Has: func(object metav1.Object) bool {
			key := types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}
			return shard.Has(key.Namespace) || key == inTree || key == own
		},
	}
}

// watchFailed logs a failed watch in one line, and probes the API server for the reason. client-go retries the watch.
func (c *coordinator) watchFailed(_ context.Context, r *toolscache.Reflector, err error) {
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) || errors.Is(err, io.EOF) {
		// This is how a watch usually ends.
		c.logger.V(2).Info("Watch ended; restarting", "kind", r.TypeDescription(), "why", err.Error())
		return
	}
	c.notSeen(r.TypeDescription(), err)
}

// notSeen logs a list or watch that failed and will be retried, and probes the API server for the reason.
func (c *coordinator) notSeen(kind string, err error) {
	c.logger.Error(err, "Watch failed; retrying", "kind", kind)
	c.prober.Wake()
}

// lockFailed tells the ledger of a possible outage, and probes the API server if a right to the lock is missing.
func (c *coordinator) lockFailed(err error) {
	c.reconciler.Update(func(l *ledger.Ledger, _ time.Time) { l.SeeFailure(err) })
	if apierrors.IsForbidden(err) {
		c.prober.Wake()
	}
}

// problem returns what keeps the coordinator from its work, on standbys too: missing rights, failing reads and watches, or a
// lock that cannot be written.
func (c *coordinator) problem() error {
	return errors.Join(c.prober.Problem(), c.watchHealth.Blind(), c.watchdog.Problem(), c.leadership.Refused())
}
