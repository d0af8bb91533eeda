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

package cmdbase

import (
	"context"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// chooseSettings sets objects.Settings. It uses the settings that the coordinator responsible for scope has recorded on its own Lease,
// overridden by the user's flags. If --config was passed or no settings are recorded, it uses configuration instead.
func (r *Reading) chooseSettings(ctx context.Context, objects *Objects, configuration *config.Configuration, scope snapshot.Scope) (err error) {
	ctx, cancel := context.WithTimeout(ctx, PodsTimeout)
	defer cancel()
	if objects.API != nil {
		objects.FetchLocks(ctx, objects.API.Coordination, configuration.LockKey())
	}
	recordedConfig, unknownCause := r.recordedSettings(objects, scope.Namespace)
	if recordedConfig != nil {
		objects.Coordinator = snapshot.Coordinator{Recorded: true, WatchesPods: recordedConfig.WatchPods, DryRun: recordedConfig.DryRun}
	}
	objects.Coordinator.NeedsNoLock = !configuration.LeaderElect
	switch {
	case r.options.ConfigFile != "":
	case recordedConfig != nil:
		configuration = recordedConfig
	case unknownCause != "":
		objects.Coordinator.Assumed = "assuming default settings for the coordinator (pass its own as flags, or with --config): " + unknownCause
	default:
		objects.Coordinator.Absent = true
	}
	objects.Settings, err = configuration.ElectionSettings(nil)
	return err
}

// recordedSettings returns the active coordinator's settings, or else a message that explains why they are unknown. Both results are empty
// if the cluster has no active coordinator.
func (r *Reading) recordedSettings(objects *Objects, namespace string) (_ *config.Configuration, unknownCause string) {
	switch locks := objects.Locks(objects.Now); {
	case len(locks) > 0:
		recordedConfig, err := r.options.LoadRecorded(locks, namespace)
		if err != nil {
			return nil, err.Error()
		}
		return recordedConfig, ""
	case objects.API == nil:
		return nil, "the dump has no Lease of an active coordinator"
	case !objects.NoCoordinator():
		return nil, "its own Lease, on which it records them, could not be read"
	}
	return nil, ""
}

// WarnIfAssumed prints a warning if predictions use default settings because the coordinator's settings are unknown.
func (r *Reading) WarnIfAssumed(objects *Objects) {
	if objects.Coordinator.Assumed != "" {
		Warn(r.Streams, "%s", objects.Coordinator.Assumed)
	}
}
