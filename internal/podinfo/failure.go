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
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// startFailures are the reasons of a waiting container that the kubelet has tried to start, and could not.
var startFailures = []string{"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError", "CreateContainerError"}

// Failure says how a container of the Pod keeps exiting, or why it cannot start; "" if there is none, or if the Pod is being deleted.
func Failure(pod *corev1.Pod, now time.Time) string {
	if pod.DeletionTimestamp != nil || Finished(pod) {
		return ""
	}
	for _, s := range pod.Status.ContainerStatuses {
		loop := CrashLoopOf(s)
		switch {
		case s.State.Waiting != nil && slices.Contains(startFailures, s.State.Waiting.Reason):
			return fmt.Sprintf("container %s cannot start (%s)", s.Name, s.State.Waiting.Reason)
		case loop.Exit != nil && !s.Ready && loop.LastsAt(now):
			return fmt.Sprintf("container %s crashes with exit code %d (%s, %s)", s.Name, loop.Exit.ExitCode, cmp.Or(loop.Exit.Reason, "Error"), protocol.Plural(int(s.RestartCount), "restart"))
		}
	}
	return ""
}
