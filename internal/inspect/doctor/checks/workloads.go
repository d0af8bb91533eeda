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

	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// NamespacesInDoubt returns the namespaces whose Workloads the checks need: those of the Pods of leases whose state they decide, and of
// adoptions whose Lease does not exist.
func (f *Facts) NamespacesInDoubt() (namespaces []string) {
	exam := newExamination(f)
	for _, c := range slices.Concat(exam.contests, exam.deserted) {
		if f.covers(c.key.Namespace) && leadership.NeedsWorkloads(c.explanation) {
			namespaces = append(namespaces, c.explanation.PodNamespace())
		}
	}
	for _, adoption := range exam.adoptionsWithoutLease() {
		namespaces = append(namespaces, adoption.podNamespace())
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// competesElsewhere reports whether one of the replicas is a candidate for another lease, and has no failing container. In that case
// the application is running, and no longer uses this lease.
func (x *examination) competesElsewhere(c *contest) bool {
	return slices.ContainsFunc(c.verdict.Pods, func(pod *corev1.Pod) bool {
		return !podinfo.HasFailingContainer(pod) && slices.ContainsFunc(x.allCandidates(), func(other Candidate) bool {
			return other.Namespace == c.key.Namespace && other.LeaseName != c.key.Name && pod.Name == leadership.PodOfIdentity(other.Name)
		})
	})
}
