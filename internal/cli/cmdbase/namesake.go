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
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// HoldsFromElsewhere reports whether the Pod, which has the holder's name but runs in an unexpected namespace, is the holder. A random name
// is proof enough. Any other name may also be that of a holder which is gone, so it waits for a renewal, for up to 27 s after readAt, and
// checks that no other Pod has the name. api is nil for saved objects.
func HoldsFromElsewhere(ctx context.Context, api *clients.Set, lease *coordinationv1.Lease, pod *corev1.Pod, readAt time.Time) (bool, error) {
	if isUnique := podinfo.NamesOnlyPod(protocol.HolderOf(lease), pod); isUnique || api == nil {
		return isUnique, nil
	}
	// The longest wait covers OpenShift's retry period of 26 s, and fits into AnswerTimeout.
	const pollInterval, longestWait = 500 * time.Millisecond, 27 * time.Second
	before := protocol.Read(lease)
	deadline := readAt.Add(min(before.Duration/2, longestWait))
	ctx, cancel := context.WithTimeout(ctx, longestWait+max(AnswerTimeout, api.Config.Timeout))
	defer cancel()
	for now := before; now.Renewed == before.Renewed; {
		list, err := api.Coordination.Leases(lease.Namespace).List(ctx, listOptionsForName(lease.Name))
		if err != nil {
			return false, Failed(fmt.Errorf("waiting for a renewal of Lease %s/%s: %w", lease.Namespace, lease.Name, err))
		}
		if len(list.Items) == 0 {
			return false, nil
		}
		switch now = protocol.Read(&list.Items[0]); {
		case now.Holder != before.Holder, now.Renewed == before.Renewed && time.Now().After(deadline):
			return false, nil
		case now.Renewed == before.Renewed:
			// The next request fails if ctx has ended.
			select {
			case <-ctx.Done():
			case <-time.After(pollInterval):
			}
		}
	}
	namesakes, err := api.Core.Pods(metav1.NamespaceAll).List(ctx, listOptionsForName(pod.Name))
	if apierrors.IsForbidden(err) {
		return true, nil
	} else if err != nil {
		return false, Failed(fmt.Errorf("listing the Pods called %s: %w", pod.Name, err))
	}
	return len(namesakes.Items) == 1, nil
}
