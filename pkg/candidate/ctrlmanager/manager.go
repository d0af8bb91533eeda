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

// Package ctrlmanager makes a controller-runtime manager that is a candidate of package candidate. An operator changes one call:
//
//	mgr, err := ctrl.NewManager(restConfig, options)
//
// becomes
//
//	mgr, err := ctrlmanager.New(candidate.Config{BinaryVersion: version}, restConfig, options)
//
// Replicas with either call compete for the same Lease, so the change can be rolled out, and rolled back, as usual.
//
// The process must exit when its term ends. For a process that keeps running, see candidate.RunManager. This is a separate package
// so that other users of package candidate do not link controller-runtime.
package ctrlmanager

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// Manager is a controller-runtime manager whose leader election is that of package candidate. Create it with New.
type Manager struct {
	manager.Manager
	// lock is nil without leader election.
	lock *candidate.ResourceLock
	// told is the context of Start.
	told context.Context
}

// New replaces ctrl.NewManager. The manager registers as a candidate once its caches have synced, and starts its controllers when it
// leads. With LeaderElection, New adds the readiness check "can-lead", which calls candidate.ResourceLock.CanLead.
//
// The manager's options configure the election, as they do for ctrl.NewManager:
//
//   - Without LeaderElection, the manager is an ordinary one, and config is not used.
//   - LeaderElectionID and LeaderElectionNamespace name the Lease. The namespace defaults to the Pod's.
//   - LeaderElectionConfig, or else restConfig, says how to reach the Lease.
//   - LeaseDuration, RenewDeadline and RetryPeriod apply to the candidate. LeaseDuration must be whole seconds.
//   - GracefulShutdownTimeout, 30s by default, is the candidate's DrainLimit. A leader whose runnables have not stopped by then
//     exits without releasing the lease. The timeout must not be zero. If it is negative, config must have a DrainLimit, since
//     the kubelet does not end a process that hangs in a hand-off.
//   - LeaderElectionReleaseOnCancel is always on. So nothing that needs leadership may be done after Start has returned.
//   - LeaderElectionResourceLockInterface and LeaderElectionLabels are refused: the candidate is the lock, and it writes no labels
//     on the Lease.
//
// config holds the other settings, of which only BinaryVersion is required. Logger defaults to the manager's logger. RestConfig,
// Namespace, LeaseName, LeaseDuration, RenewDeadline, RetryPeriod and Lead must not be set.
//
// config.Strategy defaults to v1alpha1.Rollout, under which a new replica never replaces a running leader. A strategy that prefers a
// version stops the leader's manager, and with it the webhook server, before the replica that replaces it is ready. With a negative
// FallbackAfter, the default is OldestEmulationVersion, the only strategy that kube-apiserver's own coordinator has.
func New(config candidate.Config, restConfig *rest.Config, options manager.Options) (*Manager, error) {
	var lock *candidate.ResourceLock
	if options.LeaderElection {
		config, err := candidateConfig(config, restConfig, options)
		if err != nil {
			return nil, fmt.Errorf("validating the manager's leader election: %w", err)
		}
		if lock, err = candidate.NewResourceLock(config); err != nil {
			return nil, err
		}
		options.LeaderElectionResourceLockInterface = lock
		options.LeaderElectionReleaseOnCancel = true
		options.GracefulShutdownTimeout = new(shutdownTimeout(config))
	}
	mgr, err := manager.New(restConfig, options)
	if err != nil {
		return nil, fmt.Errorf("making the manager: %w", err)
	}
	m := &Manager{Manager: mgr, lock: lock}
	if lock != nil {
		if err := mgr.Add(candidacy{lock.Runnable(), m}); err != nil {
			return nil, fmt.Errorf("adding the candidate to the manager: %w", err)
		}
		if err := mgr.AddReadyzCheck("can-lead", func(*http.Request) error { return lock.CanLead() }); err != nil {
			return nil, fmt.Errorf("adding the candidate's readiness check to the manager: %w", err)
		}
	}
	return m, nil
}

// candidacy runs the lock, and tells a manager that fails from one that was told to stop. A runnable's own context ends in both cases.
type candidacy struct {
	*candidate.Runnable
	manager *Manager
}

func (c candidacy) Start(ctx context.Context) error {
	running, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(ctx, func() {
		if told := c.manager.told; told != nil && told.Err() == nil {
			stop(protocol.Failed)
		}
		stop(nil)
	})()
	return c.Runnable.Start(running)
}

// Start runs the manager until ctx is done, and then returns nil. If leadership ends before that, it returns an error, as with plain
// leader election. After a hand-off, that error wraps candidate.ErrEndOfTerm. Either way the process must exit. In a Deployment, the
// container is restarted as a standby.
func (m *Manager) Start(ctx context.Context) error {
	m.told = ctx
	err := m.Manager.Start(ctx)
	// The manager returns an Aggregate only if its shutdown failed too.
	_, failedToStop := errors.AsType[utilerrors.Aggregate](err)
	if ctx.Err() != nil && errors.Is(err, candidate.ErrEndOfTerm) && !failedToStop {
		// The hand-off coincided with a shutdown.
		return nil
	}
	return err
}

// Term returns the current term, like Candidate.Term. The term has the fencing token for the controllers' writes. Without leader election
// there is no term.
func (m *Manager) Term() (candidate.Term, bool) {
	if m.lock == nil {
		return candidate.Term{}, false
	}
	return m.lock.Term()
}

// Check is a liveness check for AddHealthzCheck, like Candidate.Check. Without leader election it always passes.
func (m *Manager) Check(r *http.Request) error {
	if m.lock == nil {
		return nil
	}
	return m.lock.Check(r)
}
