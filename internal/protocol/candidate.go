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

package protocol

import (
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Resigning is the value of IneligibleAnnotation that candidates set themselves; any other is an operator's.
const Resigning = "resigning"

const lowest, highest = "0.0.1-0.unreleased", "999999999.0.0-unreleased"

// Unreleased returns the version under which a build without one registers. It comes last under the strategy that the build
// asks for, also for a coordinator that does not know IsUnreleased.
func Unreleased(strategy coordinationv1.CoordinatedLeaseStrategy) string {
	if strategy == v1alpha1.NewestBinaryVersion {
		return lowest
	}
	return highest
}

// IsUnreleased reports whether Unreleased has returned the version.
func IsUnreleased(version string) bool { return version == lowest || version == highest }
