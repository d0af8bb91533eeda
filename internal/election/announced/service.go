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

package announced

import (
	"slices"
	"time"
)

// nodesInService returns the nodes whose kube-apiserver is in the EndpointSlice and has not failed a recent probe. It returns nil if the
// node of any address is unknown, because that server could run on any node.
func (s *Servers) nodesInService(plane ControlPlane, now time.Time) (nodes []string) {
	for _, address := range s.listed {
		node := plane.NodeAt(address)
		if node == "" {
			return nil
		}
		failed := slices.ContainsFunc(s.answers, func(a Answer) bool { return a.Address == address && a.State != Serving })
		if !failed || now.Sub(s.answeredAt) > answerLifetime {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// IsOutOfService reports whether other nodes have a serving kube-apiserver, and this node has none. A component on this node probably
// cannot acquire a lease, but that is not certain enough to move a leader away.
func (s Survey) IsOutOfService(node string) bool {
	return node != "" && len(s.inService) > 0 && !slices.Contains(s.inService, node)
}
