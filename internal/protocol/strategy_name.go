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

// StrategyName returns the full name of a built-in strategy that is given by its short name, such as "Sticky". Any other text is
// returned as it is. Only full names are written to Leases and LeaseCandidates.
func StrategyName(text string) coordinationv1.CoordinatedLeaseStrategy {
	switch full := coordinationv1.CoordinatedLeaseStrategy(v1alpha1.Group + "/" + text); full {
	case v1alpha1.NewestBinaryVersion, v1alpha1.OldestMinorVersion, v1alpha1.Rollout, v1alpha1.Spread, v1alpha1.Sticky:
		return full
	}
	return coordinationv1.CoordinatedLeaseStrategy(text)
}
