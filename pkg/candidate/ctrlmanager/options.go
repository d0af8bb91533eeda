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

package ctrlmanager

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/record"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// defaultShutdownTimeout is controller-runtime's default of GracefulShutdownTimeout.
const defaultShutdownTimeout = 30 * time.Second

// candidateConfig completes a candidate's configuration from the manager's options, and returns all conflicts between the two.
func candidateConfig(c candidate.Config, restConfig *rest.Config, o manager.Options) (candidate.Config, error) {
	faults := conflicts(c, o)

	c.RestConfig = cmp.Or(o.LeaderElectionConfig, restConfig)
	c.Strategy = cmp.Or(c.Strategy, defaultStrategy(c))
	var leaseErr, drainErr error
	c.Namespace, c.LeaseName, leaseErr = plainLease(c.RestConfig, o)
	c.DrainLimit, drainErr = drainLimit(c.DrainLimit, o.GracefulShutdownTimeout)
	faults = append(faults, leaseErr, drainErr)

	timing := func(name string, option *time.Duration, standard time.Duration) time.Duration {
		if option == nil {
			return standard
		}
		if *option <= 0 {
			faults = append(faults, fmt.Errorf("option %s %s must be positive", name, *option))
		}
		return *option
	}
	c.LeaseDuration = timing("LeaseDuration", o.LeaseDuration, candidate.DefaultLeaseDuration)
	c.RenewDeadline = timing("RenewDeadline", o.RenewDeadline, candidate.DefaultRenewDeadline)
	c.RetryPeriod = timing("RetryPeriod", o.RetryPeriod, candidate.DefaultRetryPeriod)

	if c.Logger.IsZero() {
		if o.Logger.IsZero() {
			o.Logger = log.Log
		}
		c.Logger = o.Logger.WithName("candidate")
	}
	return c, errors.Join(faults...)
}

// defaultStrategy leaves a running leader alone, since its manager stops with its term. Sticky would not: it lets a release replace a
// build without a version.
func defaultStrategy(c candidate.Config) coordinationv1.CoordinatedLeaseStrategy {
	if c.FallbackAfter < 0 {
		// This candidate leads only if it is appointed, and kube-apiserver appoints by no other strategy.
		return v1alpha1.OldestEmulationVersion
	}
	return v1alpha1.Rollout
}

// conflicts returns the settings that would have no effect. Replicas that still call ctrl.NewManager know only the options, so those
// alone describe the Lease.
func conflicts(c candidate.Config, o manager.Options) []error {
	var faults []error
	for _, field := range []struct {
		set          bool
		name, option string
	}{
		{c.RestConfig != nil, "RestConfig", "LeaderElectionConfig"},
		{c.Namespace != "", "Namespace", "LeaderElectionNamespace"},
		{c.LeaseName != "", "LeaseName", "LeaderElectionID"},
		{c.LeaseDuration != 0, "LeaseDuration", "LeaseDuration"},
		{c.RenewDeadline != 0, "RenewDeadline", "RenewDeadline"},
		{c.RetryPeriod != 0, "RetryPeriod", "RetryPeriod"},
	} {
		if field.set {
			faults = append(faults, fmt.Errorf("candidate.Config.%s must not be set: use the manager's option %s", field.name, field.option))
		}
	}
	if o.LeaderElectionResourceLockInterface != nil {
		faults = append(faults, errors.New("option LeaderElectionResourceLockInterface must not be set: the candidate is the lock"))
	}
	if len(o.LeaderElectionLabels) > 0 {
		faults = append(faults, errors.New("option LeaderElectionLabels must not be set: a candidate writes no labels on the Lease; "+
			"candidate.Config.Labels has those of its LeaseCandidate"))
	}
	return faults
}

// plainLease returns the Lease that ctrl.NewManager would use. It asks controller-runtime, so that the two cannot disagree. It makes no
// request.
func plainLease(restConfig *rest.Config, o manager.Options) (namespace, name string, err error) {
	if restConfig == nil {
		return "", "", errors.New("a rest.Config is required")
	}
	lock, err := leaderelection.NewResourceLock(rest.CopyConfig(restConfig), noEvents{}, leaderelection.Options{
		LeaderElection:             true,
		LeaderElectionResourceLock: o.LeaderElectionResourceLock,
		LeaderElectionNamespace:    o.LeaderElectionNamespace,
		LeaderElectionID:           o.LeaderElectionID,
	})
	if err != nil {
		return "", "", fmt.Errorf("finding the Lease by LeaderElectionID, LeaderElectionNamespace and LeaderElectionResourceLock: %w", err)
	}
	return strings.TrimSuffix(lock.Describe(), "/"+o.LeaderElectionID), o.LeaderElectionID, nil
}

// noEvents is the event recorder of a lock that is never used.
type noEvents struct{ recorder.Provider }

func (noEvents) GetEventRecorderFor(string) record.EventRecorder { return nil }

// drainLimit returns how long a leader's runnables may take to stop, given candidate.Config.DrainLimit and GracefulShutdownTimeout.
func drainLimit(limit time.Duration, timeout *time.Duration) (time.Duration, error) {
	switch {
	case timeout == nil:
		return cmp.Or(limit, defaultShutdownTimeout), nil
	case *timeout == 0:
		return 0, errors.New("option GracefulShutdownTimeout must not be 0: the lease is handed over only after the controllers have stopped")
	case *timeout < 0 && limit == 0:
		return 0, errors.New("a negative GracefulShutdownTimeout requires candidate.Config.DrainLimit: a controller that hangs would keep the lease for ever")
	case *timeout < 0:
		return limit, nil
	case limit != 0 && limit != *timeout:
		return 0, fmt.Errorf("option GracefulShutdownTimeout %s and candidate.Config.DrainLimit %s differ: set only one", *timeout, limit)
	}
	return *timeout, nil
}

// shutdownTimeout returns when the manager may give up waiting for its runnables. It then releases the lease, so the claim must have
// expired: renewals end at DrainLimit. The limit is for standbys, which DrainLimit does not end.
func shutdownTimeout(c candidate.Config) time.Duration { return c.DrainLimit + c.LeaseDuration }
