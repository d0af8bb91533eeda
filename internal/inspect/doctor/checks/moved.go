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
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// movedTo returns a Pod of a vacant adopted lease, and the Lease that this Pod renews instead; "" if nothing shows such a move. That a Pod
// holds another Lease is not enough, because it may run two elections, of which one is down.
func (x *examination) movedTo(c *contest) (pod, lease string) {
	if c.podNamedBy(c.explanation.Identity) != nil {
		return "", ""
	}
	for _, other := range x.Leases.List {
		key := other.Namespace + "/" + other.Name
		nearby := other.Namespace == c.key.Namespace || other.Namespace == c.podNamespace()
		if !nearby || lease != "" && key > lease || !x.renews(other) {
			continue
		}
		if holder := c.podNamedBy(protocol.HolderOf(other)); holder != nil && !hasFailed(holder) && replaces(other, c.lease, holder) {
			pod = holder.Name
			lease = key
		}
	}
	return pod, lease
}

// podNamedBy returns the remaining Pod whose own name is in the identity, or nil. An identity that names only a node may be that of any Pod
// on it.
func (c *contest) podNamedBy(identity string) *corev1.Pod {
	name := c.explanation.NameOf(identity)
	if i := slices.IndexFunc(c.pods, func(p *corev1.Pod) bool { return p.Name == name && !HasLeft(p) }); i >= 0 && strings.HasPrefix(identity, name) {
		return c.pods[i]
	}
	return nil
}

// replaces reports whether a later release has brought the Lease next, which holder renews, and has given up the Lease former. Both are
// in use during that rollout, but no longer.
func replaces(next, former *coordinationv1.Lease, holder *corev1.Pod) bool {
	created := next.CreationTimestamp.Time
	formerCreated := former.CreationTimestamp.Time
	// The elections of one release begin together, or as far apart as its containers start.
	isMuchYounger := created.Sub(formerCreated) > longestStart
	cameWithYoungerPod := holder.CreationTimestamp.After(formerCreated) && !holder.CreationTimestamp.After(created)
	usedTogetherFor := protocol.Read(leaseByServerClock(former)).Renewed.Time().Sub(created)
	return (isMuchYounger || cameWithYoungerPod) && usedTogetherFor <= longestStart
}
