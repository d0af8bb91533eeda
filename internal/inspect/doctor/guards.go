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

package doctor

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
)

// readGuards reads the Pods that have the guard's label and, if there are any, the control-plane nodes.
func (g *gatherer) readGuards(ctx context.Context) {
	guards := &g.facts.Guards
	var err error
	guards.Pods, _, err = discovery.CollectIn(ctx, metav1.ListOptions{LabelSelector: v1alpha1.GuardLabel + "=true"}, discovery.Reach{Namespace: announced.GuardNamespace}, snapshot.PodListers(g.api.Core), discovery.Whole[*corev1.Pod])
	g.recordFailure(checks.PartGuards, err)
	guards.Unknown = why(err)
	if len(guards.Pods) == 0 {
		return
	}
	err = discovery.List(ctx, metav1.ListOptions{LabelSelector: "node-role.kubernetes.io/control-plane"}, func(node *corev1.Node) {
		guards.Nodes = append(guards.Nodes, podcandidate.NodeOf(node, nil))
	}, g.api.Core.Nodes().List)
	g.recordFailure(checks.PartGuards, err)
	guards.NodesUnknown = why(err)
}
