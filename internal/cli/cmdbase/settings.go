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
)

// chooseSettings gives the objects the settings that the coordinator of the namespace has recorded, beneath the user's flags. With
// --config, or without a record, it uses the given configuration.
func (r *Reading) chooseSettings(ctx context.Context, on *Objects, configuration *config.Configuration, namespace string) (err error) {
	if on.API != nil {
		ctx, cancel := context.WithTimeout(ctx, PodsTimeout)
		defer cancel()
		on.FetchLocks(ctx, on.API.Coordination, configuration.LockKey())
	}
	const assuming = "assuming default settings for the coordinator (pass its own as flags, or with --config): "
	switch locks := on.Locks(on.Now); {
	case r.options.ConfigFile != "":
	case len(locks) > 0:
		if recorded, err := r.options.LoadRecorded(locks, namespace); err == nil {
			configuration = recorded
		} else {
			on.assumed = assuming + err.Error()
		}
	case on.API != nil && !on.NoCoordinator():
		on.assumed = assuming + "its own Lease, on which it records them, could not be read"
	}
	on.Settings, err = configuration.ElectionSettings(nil)
	return err
}

// WarnIfAssumed tells the user if predictions are not based on the coordinator's settings.
func (r *Reading) WarnIfAssumed(on *Objects) {
	if on.assumed != "" {
		Warn(r.Streams, "%s", on.assumed)
	}
}
