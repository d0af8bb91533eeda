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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

// coordinator has the parts, and connects them: what one reports, it passes on to others.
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

// mayWrite reports whether this coordinator writes what no election depends on.
func (c *coordinator) mayWrite() bool {
	done, active := c.leadership.Act()
	if active {
		done()
	}
	return active && !c.DryRun()
}

// These implement controller.Process.

func (c *coordinator) Act() (done func(), active bool) { return c.leadership.Act() }
func (c *coordinator) Settings() *policy.Settings      { return c.configuration.Settings() }
func (c *coordinator) DryRun() bool                    { return c.configuration.Configuration().DryRun }
func (c *coordinator) LacksSomeNamespaces() bool       { return c.prober.Partial() }
func (c *coordinator) Reprobe()                        { c.prober.Wake() }

func (c *coordinator) PoliciesTouched(keys []types.NamespacedName) { c.policies.Touch(keys...) }

func (c *coordinator) Reported(ctx context.Context, r ledger.Report) {
	switch o := r.Outcome.(type) {
	case ledger.Began, ledger.Lost:
		c.history.Changed(r.Key)
	case ledger.Written:
		// The coordinator says only afterwards how the holder of an adopted lease came to lead.
		if o.Reason == election.ReasonAcquired {
			c.history.Changed(r.Key)
		}
	case ledger.Rested:
		c.history.Rested(r.Key, o.Decision)
	case ledger.Forgotten:
		c.history.Forget(r.Key)
	case ledger.Restored:
		c.watches.Relist()
		c.tell(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.ServerRestored(lock) })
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

// Follow implements capabilities.Worker. The coordinator competes for its lock only after this, once it has seen candidates.
func (c *coordinator) Follow(ctx context.Context, kinds []leaseapi.CandidateKind) (late []leaseapi.CandidateKind) {
	c.policies.AwaitAnswer(ctx)
	return c.reconciler.Follow(ctx, kinds)
}

// elected catches up with all that a standby leaves undone.
func (c *coordinator) elected() {
	c.reconciler.Update((*ledger.Ledger).Activated)
	c.history.CatchUp()
	c.policies.TouchAll()
}

// restored tells the ledger what a watch has found.
func (c *coordinator) restored(known, shown uint64) {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) {
		l.SeeRestore(c.lock, ledger.Restored{Known: known, Shown: shown}, now)
	})
}

func (c *coordinator) readLock(ctx context.Context) error {
	return c.reader.Get(ctx, c.lock, &coordinationv1.Lease{})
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
	c.policies.TouchAll()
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

// tellCertificate emits the event of when the client certificate expires, and logs it if the certificate is due for renewal.
func (c *coordinator) tellCertificate(ctx context.Context, expiry time.Time, due bool) {
	if due {
		c.logger.Info("Client certificate is due for renewal; generate the kubeconfig again", "expiry", expiry.UTC().Format(time.RFC3339))
	}
	// Without a name, the event still has its reporting instance.
	host, _ := os.Hostname()
	c.tell(ctx, func(lock *coordinationv1.Lease) { c.reconciler.Outcomes.Events.Certificate(lock, host, expiry, due) })
}

// tell emits an event on the coordinator's own lock.
func (c *coordinator) tell(ctx context.Context, emit func(*coordinationv1.Lease)) {
	ctx, cancel := context.WithTimeout(ctx, transport.RequestTimeout)
	defer cancel()
	lock := &coordinationv1.Lease{}
	if err := c.reader.Get(ctx, c.lock, lock); err != nil {
		// Without a UID, kubectl describe does not show the event, but kubectl events does.
		lock = &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: c.lock.Namespace, Name: c.lock.Name}}
		// Events on the same version of an object are merged into one, with the note of the first.
		lock.ResourceVersion = strconv.FormatInt(time.Now().UnixNano(), 10)
	}
	emit(lock)
}

// lockFailed tells the ledger of a possible outage or restore, and probes the API server if a right to the lock is missing.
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

// lockWritten tells the ledger how fast the API server is.
func (c *coordinator) lockWritten(took time.Duration) {
	c.reconciler.Update(func(l *ledger.Ledger, now time.Time) { l.SeeLockWritten(took, now) })
}

// problem returns what keeps the coordinator from its work, on standbys too: missing rights, failing reads and watches, or a
// lock that cannot be written.
func (c *coordinator) problem() error {
	blind, _ := c.watches.Faults()
	return errors.Join(c.prober.Problem(), blind, c.watchdog.Problem(), c.leadership.Refused())
}

// conditions says what the API server supports, and which of the optional watches are missing.
func (c *coordinator) conditions() []string {
	lines := c.prober.Found().Conditions()
	if _, optional := c.watches.Faults(); optional != nil && lines != nil {
		lines = append(lines, "working without: "+optional.Error())
	}
	return lines
}
