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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// NameLabel is on the coordinator's Pods, with the value CoordinatorName, and on everything else that this project ships.
const NameLabel, CoordinatorName = "app.kubernetes.io/name", "lease-coordinator"

// ListCoordinatorPods lists the coordinator's Pods in all namespaces or, if that is forbidden, in the given one.
func ListCoordinatorPods(ctx context.Context, api corev1client.PodsGetter, namespace string) ([]*corev1.Pod, error) {
	options := metav1.ListOptions{LabelSelector: NameLabel + "=" + CoordinatorName}
	pods, _, err := discovery.CollectIn(ctx, options, discovery.Reach{Namespace: namespace}, PodListers(api), discovery.Whole[*corev1.Pod])
	return pods, err
}

// CoordinatorPods returns the coordinator's among the Pods that were read.
func (c *Cluster) CoordinatorPods() []*corev1.Pod {
	return slices.DeleteFunc(c.Pods(metav1.NamespaceAll), func(p *corev1.Pod) bool { return p.Labels[NameLabel] != CoordinatorName })
}
