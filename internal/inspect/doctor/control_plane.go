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

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/apiserver"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// readControlPlane reads the control plane's Pods if a check needs them, and its addresses if the coordinator follows announced stops.
func (g *gatherer) readControlPlane(ctx context.Context) {
	followsStops := g.Settings != nil && len(g.Settings.DrainOnShutdown) > 0
	if !followsStops && len(g.facts.Pods.Static) == 0 && len(g.facts.Guards.Pods) == 0 {
		return
	}
	plane := &g.facts.ControlPlane
	err := discovery.List(ctx, metav1.ListOptions{}, func(pod *corev1.Pod) {
		switch component := podinfo.ControlPlaneComponent(pod); {
		case podinfo.IsCoreComponent(component):
			plane.Components = append(plane.Components, pod)
		case announced.IsServer(pod):
			plane.Servers = append(plane.Servers, pod)
		}
	}, g.api.Core.Pods(metav1.NamespaceSystem).List)
	g.recordFailure(checks.PartControlPlane, err)
	plane.Unknown = why(err)
	if err != nil || !followsStops {
		return
	}
	err = g.readServerAddresses(ctx)
	g.recordFailure(checks.PartControlPlane, err)
	plane.AddressesUnknown = why(err)
}

func (g *gatherer) readServerAddresses(ctx context.Context) error {
	slice, err := g.api.Endpoints.EndpointSlices(metav1.NamespaceDefault).Get(ctx, apiserver.EndpointSlice, metav1.GetOptions{})
	if err != nil {
		return err
	}
	var nodes []podcandidate.Node
	err = discovery.List(ctx, metav1.ListOptions{}, func(node *corev1.Node) {
		nodes = append(nodes, podcandidate.NodeOf(node, nil))
	}, g.api.Core.Nodes().List)
	g.facts.ControlPlane.Addresses = apiserver.Addresses(slice)
	g.facts.ControlPlane.Nodes = podcandidate.NewNodes(nodes)
	return err
}
