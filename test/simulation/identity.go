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

package simulation

import (
	"fmt"
	"strings"

	"github.com/lease-coordinator/coordinator/test/support/catalogue"
)

// Identity is the form of an elector's holderIdentity. {pod} and {node} stand for their names, {dashed-node} for the node's with dashes
// instead of dots, and {uuid} and {random} for what is new with each process.
type Identity string

// The forms that controllers use.
const (
	// PodAndRandom is controller-runtime's.
	PodAndRandom = Identity(catalogue.PodAndRandom)
	// PodName is that of ingress-nginx, Kyverno and most CSI sidecars.
	PodName = Identity(catalogue.PodName)
	// PodAndSuffix is cert-manager's.
	PodAndSuffix = Identity(catalogue.PodAndSuffix)
	// NodeAndRandom is controller-runtime's on the host network, and that of kube-scheduler and kube-controller-manager.
	NodeAndRandom Identity = "{node}_{uuid}"
	// NodeDashRandom is the Cilium operator's.
	NodeDashRandom = Identity(catalogue.NodeDashRandom)
	// NodeName is kube-vip's.
	NodeName = Identity(catalogue.NodeName)
	// DashedNode is that of CSI sidecars on the host network.
	DashedNode = Identity(catalogue.DashedNode)
	// Opaque names no Pod, as that of csi-provisioner before 6.2.
	Opaque = Identity(catalogue.Opaque)
)

// onHostNetwork reports whether the process takes its node's name for its own.
func (i Identity) onHostNetwork() bool { return strings.Contains(string(i), "node}") }

// outlivesNode reports whether a process on another node can have the same identity, as in a StatefulSet.
func (i Identity) outlivesNode() bool { return i == "" || i == PodName || i == PodAndSuffix }

// of returns the identity of the candidate's present process.
func (i Identity) of(c *Candidate) string {
	n := hash(fmt.Sprint(c.life, "/", c.podUID()))
	return strings.NewReplacer(
		"{pod}", c.Name, "{node}", c.host(), "{dashed-node}", strings.ReplaceAll(c.host(), ".", "-"),
		"{uuid}", fmt.Sprintf("%08x-0000-4000-8000-000000000000", uint32(n)), "{random}", fmt.Sprintf("%010x", n>>24),
	).Replace(string(i))
}
