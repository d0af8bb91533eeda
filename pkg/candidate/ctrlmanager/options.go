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
func candidateConfig(config candidate.Config, restConfig *rest.Config, options manager.Options) (candidate.Config, error) {
	errs := conflictingSettings(config, options)

	config.RestConfig = cmp.Or(options.LeaderElectionConfig, restConfig)
	config.Strategy = cmp.Or(config.Strategy, defaultStrategy(config))
	var leaseErr, drainErr error
	config.Namespace, config.LeaseName, leaseErr = plainElectionLease(config.RestConfig, options)
	config.DrainLimit, drainErr = drainLimit(config.DrainLimit, options.GracefulShutdownTimeout)
	errs = append(errs, leaseErr, drainErr)

	durationOption := func(name string, option *time.Duration, defaultValue time.Duration) time.Duration {
		if option == nil {
			return defaultValue
		}
		if *option <= 0 {
			errs = append(errs, fmt.Errorf("option %s %s must be positive", name, *option))
		}
		return *option
	}
	config.LeaseDuration = durationOption("LeaseDuration", options.LeaseDuration, candidate.DefaultLeaseDuration)
	config.RenewDeadline = durationOption("RenewDeadline", options.RenewDeadline, candidate.DefaultRenewDeadline)
	config.RetryPeriod = durationOption("RetryPeriod", options.RetryPeriod, candidate.DefaultRetryPeriod)

	if config.Logger.IsZero() {
		if options.Logger.IsZero() {
			options.Logger = log.Log
		}
		config.Logger = options.Logger.WithName("candidate")
	}
	return config, errors.Join(errs...)
}

// defaultStrategy returns a strategy that does not replace a running leader, because the manager stops when its term ends. Sticky is not
// enough: it lets a released version replace a build without a version.
func defaultStrategy(config candidate.Config) coordinationv1.CoordinatedLeaseStrategy {
	if config.FallbackAfter < 0 {
		// This candidate leads only if it is appointed, and kube-apiserver's coordinator supports only this strategy.
		return v1alpha1.OldestEmulationVersion
	}
	return v1alpha1.Rollout
}

// conflictingSettings returns an error for each setting that would have no effect. Only the manager's options may describe the Lease,
// because replicas that still call ctrl.NewManager have no candidate.Config.
func conflictingSettings(config candidate.Config, options manager.Options) []error {
	var errs []error
	for _, field := range []struct {
		isSet        bool
		name, option string
	}{
		{config.RestConfig != nil, "RestConfig", "LeaderElectionConfig"},
		{config.Namespace != "", "Namespace", "LeaderElectionNamespace"},
		{config.LeaseName != "", "LeaseName", "LeaderElectionID"},
		{config.LeaseDuration != 0, "LeaseDuration", "LeaseDuration"},
		{config.RenewDeadline != 0, "RenewDeadline", "RenewDeadline"},
		{config.RetryPeriod != 0, "RetryPeriod", "RetryPeriod"},
	} {
		if field.isSet {
			errs = append(errs, fmt.Errorf("candidate.Config.%s must not be set: use the manager's option %s", field.name, field.option))
		}
	}
	if options.LeaderElectionResourceLockInterface != nil {
		errs = append(errs, errors.New("option LeaderElectionResourceLockInterface must not be set: the candidate is the lock"))
	}
	if len(options.LeaderElectionLabels) > 0 {
		errs = append(errs, errors.New("option LeaderElectionLabels must not be set: a candidate writes no labels on the Lease; "+
			"candidate.Config.Labels has those of its LeaseCandidate"))
	}
	return errs
}

// plainElectionLease returns the Lease that ctrl.NewManager would use. It calls controller-runtime's own code, so that the result is always
// the same. It makes no API request.
func plainElectionLease(restConfig *rest.Config, options manager.Options) (namespace, name string, err error) {
	if restConfig == nil {
		return "", "", errors.New("a rest.Config is required")
	}
	lock, err := leaderelection.NewResourceLock(rest.CopyConfig(restConfig), noopRecorderProvider{}, leaderelection.Options{
		LeaderElection:             true,
		LeaderElectionResourceLock: options.LeaderElectionResourceLock,
		LeaderElectionNamespace:    options.LeaderElectionNamespace,
		LeaderElectionID:           options.LeaderElectionID,
	})
	if err != nil {
		return "", "", fmt.Errorf("finding the Lease by LeaderElectionID, LeaderElectionNamespace and LeaderElectionResourceLock: %w", err)
	}
	return strings.TrimSuffix(lock.Describe(), "/"+options.LeaderElectionID), options.LeaderElectionID, nil
}

// noopRecorderProvider provides no event recorder. It is for a lock that is never acquired.
type noopRecorderProvider struct{ recorder.Provider }

func (noopRecorderProvider) GetEventRecorderFor(string) record.EventRecorder { return nil }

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

// shutdownTimeout returns how long the manager waits for its runnables to stop. The manager then releases the lease, so the claim must have
// expired by then: renewals end at DrainLimit, and the last renewal lasts for LeaseDuration. The timeout is finite for the sake of
// standbys, to which DrainLimit does not apply.
func shutdownTimeout(config candidate.Config) time.Duration {
	return config.DrainLimit + config.LeaseDuration
}
