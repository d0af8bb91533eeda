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

package podinfo

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
)

// SignOfLifeHint explains why the Lease probably only shows that some replica is up; "" if there is no sign of that. holderPod may be nil.
func SignOfLifeHint(lease *coordinationv1.Lease, holderPod *corev1.Pod) string {
	// Kubernetes' own coordinator removes acquireTime, and its appointee keeps renewing without one.
	mayHaveBeenAppointed := lease.Spec.Strategy != nil || holderPod != nil && IsControlPlaneElection(lease, holderPod)
	if !lease.Spec.AcquireTime.IsZero() || mayHaveBeenAppointed {
		return ""
	}
	return "it has no acquireTime, so it may be no election, but a sign of life that each replica overwrites"
}

// InitContainerHint explains why an init container of the Pod, which has exited, probably left the Lease behind; "" if there is no sign of
// that. It compares only timestamps of the Pod's own node. holderPod may be nil.
func InitContainerHint(lease *coordinationv1.Lease, holderPod *corev1.Pod) string {
	if holderPod == nil || lease.Spec.RenewTime == nil {
		return ""
	}
	// The kubelet reports whole seconds.
	renewed := lease.Spec.RenewTime.Truncate(time.Second)
	mayHaveRenewed := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && !s.State.Running.StartedAt.After(renewed)
	}
	if slices.ContainsFunc(holderPod.Status.ContainerStatuses, mayHaveRenewed) {
		return ""
	}
	for _, s := range holderPod.Status.InitContainerStatuses {
		if run := s.State.Terminated; run != nil && !renewed.Before(run.StartedAt.Time) && !renewed.After(run.FinishedAt.Time) {
			return "it was last renewed while init container " + s.Name + " of Pod " + holderPod.Name + " ran, which has exited"
		}
	}
	return ""
}
