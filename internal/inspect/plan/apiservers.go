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

package plan

import (
	"slices"

	"github.com/blang/semver/v4"

	"github.com/lease-coordinator/coordinator/internal/inspect/apiservers"
)

// controlPlaneVersion returns the minor version of a node's oldest kube-controller-manager or kube-scheduler, or nil if the node runs
// neither. The node's kube-apiserver may be just as old.
func (w *world) controlPlaneVersion(node string) (oldest *semver.Version) {
	for _, l := range w.leases {
		for _, p := range l.processes {
			if !apiservers.SkewPolicyApplies(l.key) || !p.alive || !p.is(node) {
				continue
			}
			if v := p.minor(); v != nil && (oldest == nil || v.LT(*oldest)) {
				oldest = v
			}
		}
	}
	return oldest
}

// passedBeyond reports whether the current step gave kube-controller-manager or kube-scheduler a leader whose minor version is newer than
// the given version.
func (w *world) passedBeyond(version *semver.Version) bool {
	return slices.ContainsFunc(w.leases, func(l *lease) bool {
		return apiservers.SkewPolicyApplies(l.key) && slices.ContainsFunc(w.step.Changes, func(c *Change) bool {
			if c.Lease != l.name {
				return false
			}
			v := l.process(c.To).minor()
			return v != nil && v.GT(*version)
		})
	})
}

// minor returns the major and minor parts of the process's emulation version, or else of its binary version. It returns nil if p is nil or
// has no valid version.
func (p *process) minor() *semver.Version {
	if p == nil || p.plain {
		return nil
	}
	v, valid := p.ruling()
	if !valid {
		return nil
	}
	return &semver.Version{Major: v.Semver.Major, Minor: v.Semver.Minor}
}
