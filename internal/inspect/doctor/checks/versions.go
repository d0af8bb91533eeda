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

package checks

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const missingVersionsRemedy = election.VersionRemedy + " If versions do not matter, choose the strategy Rollout: `kubectl lease-coordinator adopt NAMESPACE/NAME --strategy Rollout`."

var (
	adoptedVersionsNeeded = &Outcome{
		ID: "adopted-versions-needed", Severity: Warning,
		When:   "Pods of an adopted lease have no version. Either they belong to the control plane and their strategy ranks by version, or the strategy is OldestMinorVersion or NewestBinaryVersion.",
		Impact: "Those Pods rank last, whatever they run. In an upgrade the wrong version may lead, and version skew is not noticed.",
		Remedy: missingVersionsRemedy,
	}
	adoptedVersionsMissing = &Outcome{
		ID: "adopted-versions-missing", Severity: Note,
		When:   "Pods of an adopted lease have no version, and adopted-versions-needed does not apply. Their strategy ranks by version, but may be a mere default, as OldestEmulationVersion is.",
		Impact: "Those Pods rank last, whatever they run.",
		Remedy: missingVersionsRemedy,
	}
)

// checkPodVersions reports Pods that have no version although their lease's strategy ranks by version.
func checkPodVersions(c *contest, f *findings) {
	missing := c.explanation.MissingVersions()
	switch {
	case missing == "" || !c.explanation.Managed():
	case c.reliesOnVersions():
		f.add(adoptedVersionsNeeded, c.about(), missing)
	default:
		f.add(adoptedVersionsMissing, c.about(), missing)
	}
}

// reliesOnVersions reports whether the lease belongs to the control plane, or has a strategy that is chosen only for its order of versions.
func (c *contest) reliesOnVersions() bool {
	lease := &metav1.ObjectMeta{Namespace: c.key.Namespace, Name: c.key.Name}
	isControlPlane := slices.ContainsFunc(c.pods, func(pod *corev1.Pod) bool { return podinfo.IsControlPlaneElection(lease, pod) })
	return isControlPlane || c.explanation.Strategy == v1alpha1.OldestMinorVersion || c.explanation.Strategy == v1alpha1.NewestBinaryVersion
}
