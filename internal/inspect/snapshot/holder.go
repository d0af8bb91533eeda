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

package snapshot

import (
	"context"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// FetchHolderPod reads the Pods that HolderPod chooses from. Most identities begin with the name of a Pod or node, so it tries those two
// field selectors before it lists the whole namespace.
func (c *Cluster) FetchHolderPod(ctx context.Context, api corev1client.PodsGetter, l *coordinationv1.Lease) error {
	host := podinfo.HostPart(protocol.HolderOf(l))
	for _, selector := range []fields.Selector{fields.OneTermEqualSelector(metav1.ObjectNameField, host), fields.OneTermEqualSelector("spec.nodeName", host), fields.Everything()} {
		if host == "" || slices.Contains(c.searched, l.Namespace) || c.HolderPod(l) != nil {
			return nil
		}
		if err := c.FetchPods(ctx, api, l.Namespace, metav1.ListOptions{FieldSelector: selector.String()}); err != nil {
			return err
		}
	}
	c.searched = append(c.searched, l.Namespace)
	return nil
}

// HolderPod returns the Pod, in the Lease's namespace, of a holder that uses plain election. It returns nil if the Pod is not known.
func (c *Cluster) HolderPod(l *coordinationv1.Lease) *corev1.Pod {
	host := podinfo.HostPart(protocol.HolderOf(l))
	if pod := c.pods[l.Namespace][host]; pod != nil {
		return pod
	}
	pods, _ := podinfo.EvidentHolders(l, protocol.HolderOf(l), c.Pods(l.Namespace))
	if len(pods) != 1 {
		return nil
	}
	return pods[0]
}
