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

package coordinator

import (
	"context"
	"errors"
	"os"
	"strconv"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/controller"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/controller/policies"
	"github.com/lease-coordinator/coordinator/internal/coordinator/capabilities"
	"github.com/lease-coordinator/coordinator/internal/coordinator/leaderlock"
	"github.com/lease-coordinator/coordinator/internal/coordinator/transport"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// coordinator holds the components of the process, and forwards notifications between them.
type coordinator struct {
	lock         types.NamespacedName
	logger       logr.Logger
	setVerbosity func(int)

	reader        client.Reader
	configuration *config.Reloader
	watches       *listwatch.Set
	watchdog      *transport.Watchdog
	leadership    *leaderlock.Leadership
	prober        *capabilities.Prober
	reconciler    *controller.Reconciler
	history       *history.Recorder
	policies      *policies.Controller
	metrics       *telemetry.Metrics
}

// isActive reports whether this coordinator holds its lock.
func (c *coordinator) isActive() bool {
	done, active := c.leadership.Act()
	if active {
		done()
	}
	return active
}

// mayWrite reports whether this coordinator may write more than histories and statuses: it is active, and not in a dry run.
func (c *coordinator) mayWrite() bool { return c.isActive() && !c.DryRun() }

// The following methods implement controller.Process.

func (c *coordinator) Act() (done func(), active bool) { return c.leadership.Act() }
func (c *coordinator) Settings() *policy.Settings      { return c.configuration.Settings() }
func (c *coordinator) DryRun() bool                    { return c.configuration.Configuration().DryRun }
func (c *coordinator) LacksSomeNamespaces() bool       { return c.prober.Partial() }
func (c *coordinator) Reprobe()                        { c.prober.Wake() }

func (c *coordinator) PoliciesTouched(keys []types.NamespacedName) { c.policies.Touch(keys...) }

func (c *coordinator) Reported(ctx context.Context, report ledger.Report) {
	switch outcome := report.Outcome.(type) {
	case ledger.Began, ledger.Lost:
		c.history.Changed(report.Key)
	case ledger.Written:
		// For an adopted lease, the coordinator records why the holder leads only after the term has begun.
		if outcome.Reason == election.ReasonAcquired {
			c.history.Changed(report.Key)
		}
	case ledger.Rested:
		c.history.Rested(report.Key, outcome.Decision)
	case ledger.Forgotten:
		c.history.Forget(report.Key)
	case ledger.Restored:
		c.watches.Relist()
		c.emitOnLock(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.ServerRestored(lock) })
	}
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

// Follow implements capabilities.Worker. The coordinator competes for its lock only after Follow has listed the candidates.
func (c *coordinator) Follow(ctx context.Context, kinds []leaseapi.CandidateKind) (late []leaseapi.CandidateKind) {
	c.policies.AwaitAnswer(ctx)
	return c.reconciler.Follow(ctx, kinds)
}

// elected is called when this coordinator becomes active. It triggers the work that a standby coordinator skips.
func (c *coordinator) elected() {
	c.reconciler.Update((*ledger.Ledger).Activated)
	c.history.CatchUp()
	c.policies.TouchAll()
}

// restored notifies the ledger that a watch has detected a restore of etcd.
func (c *coordinator) restored(seenVersion, serverVersion uint64) {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) {
		l.SeeRestore(c.lock, ledger.Restored{Known: seenVersion, Shown: serverVersion}, now)
	})
}

func (c *coordinator) readLock(ctx context.Context) error {
	return c.reader.Get(ctx, c.lock, &coordinationv1.Lease{})
}

// Changed implements capabilities.Worker.
func (c *coordinator) Changed(ctx context.Context, note string) {
	c.emitOnLock(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.ServerChanged(lock, note) })
}

// monitored yields the explanations from which the per-lease metrics are computed. It yields nothing on a standby coordinator.
func (c *coordinator) monitored(yield func(*election.Explanation) bool) {
	if c.isActive() {
		c.reconciler.Explanations(yield)
	}
}

// configurationChanged enqueues every lease, and probes the API server, since the required permissions may have changed.
func (c *coordinator) configurationChanged(configuration *config.Configuration) {
	c.setVerbosity(configuration.Verbosity)
	c.reconciler.Update(func(l *ledger.Ledger, _ time.Time) { l.DecideAll() })
	c.policies.TouchAll()
	c.prober.Wake()
}

// tellConfiguration emits an event that says whether a changed configuration file was applied or rejected.
func (c *coordinator) tellConfiguration(ctx context.Context, applied bool, note string) {
	if !applied {
		// The next renewal records the refusal on the lock. Whoever reacts to the event then finds it in status and doctor.
		select {
		case <-time.After(c.configuration.Configuration().RetryPeriod + time.Second):
		case <-ctx.Done():
		}
	}
	c.emitOnLock(ctx, func(lock *coordinationv1.Lease) {
		if applied {
			c.reconciler.Outcomes.Events.ConfigurationReloaded(lock, note)
		} else {
			c.reconciler.Outcomes.Events.ConfigurationRefused(lock, note)
		}
	})
}

// tellCertificate emits an event with the expiry of the client certificate, and also logs the expiry if renewal is due.
func (c *coordinator) tellCertificate(ctx context.Context, expiry time.Time, dueForRenewal bool) {
	if dueForRenewal {
		c.logger.Info("Client certificate is due for renewal; generate the kubeconfig again", "expiry", expiry.UTC().Format(time.RFC3339))
	}
	// If the host name is unavailable, the event's reportingInstance still identifies this coordinator.
	host, _ := os.Hostname()
	c.emitOnLock(ctx, func(lock *coordinationv1.Lease) {
		c.reconciler.Outcomes.Events.Certificate(lock, host, expiry, dueForRenewal)
	})
}

// emitOnLock calls emit with the coordinator's own lock, which is the Lease that events about the coordinator refer to.
func (c *coordinator) emitOnLock(ctx context.Context, emit func(*coordinationv1.Lease)) {
	ctx, cancel := context.WithTimeout(ctx, transport.RequestTimeout)
	defer cancel()
	lock := &coordinationv1.Lease{}
	if err := c.reader.Get(ctx, c.lock, lock); err != nil {
		// Without a UID, kubectl describe does not show the event, but kubectl events does.
		lock = &coordinationv1.Lease{Namespace: c.lock.Namespace, Name: c.lock.Name}
		// Make up a unique resourceVersion. Otherwise the recorder merges these events, and keeps only the first note.
		lock.ResourceVersion = strconv.FormatInt(time.Now().UnixNano(), 10)
	}
	emit(lock)
}

// lockFailed handles a failed request for the lock. It notifies the ledger, since the error may indicate an outage or a restore of etcd,
// and probes the API server if a permission is missing.
func (c *coordinator) lockFailed(err error) {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) {
		if l.SeeFailure(err, now); leaseapi.Conflict(err) {
			l.SeeConflict(c.lock)
		}
	})
	if apierrors.IsForbidden(err) {
		c.prober.Wake()
	}
}

// lockWritten reports the latency of a write of the lock to the ledger.
func (c *coordinator) lockWritten(latency time.Duration) {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLockWritten(latency, now) })
}

// problem returns why the coordinator, active or standby, cannot work: missing permissions, failing reads or watches, or a lock that cannot
// be written.
func (c *coordinator) problem() error {
	watchErr, _ := c.watches.Faults()
	return errors.Join(c.prober.Problem(), watchErr, c.watchdog.Problem(), c.leadership.Refused())
}

// conditions returns lines that describe what the API server supports, and which optional watches are failing.
func (c *coordinator) conditions() []string {
	lines := c.prober.Found().Conditions()
	if _, optionalErr := c.watches.Faults(); optionalErr != nil && lines != nil {
		lines = append(lines, "working without: "+optionalErr.Error())
	}
	return lines
}
