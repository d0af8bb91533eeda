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

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// movedTo detects that a Pod of a vacant adopted lease has switched to another Lease, and returns the names of both, or empty strings.
// Holding another Lease is not proof enough: the Pod may run two elections, one of which is down.
func (x *examination) movedTo(c *contest) (pod, lease string) {
	if c.podNamedBy(c.explanation.Identity) != nil {
		return "", ""
	}
	for _, other := range x.Leases.List {
		key := other.Namespace + "/" + other.Name
		nearby := other.Namespace == c.key.Namespace || other.Namespace == c.explanation.PodNamespace()
		if !nearby || lease != "" && key > lease || !x.renews(other) {
			continue
		}
		if holder := c.podNamedBy(protocol.HolderOf(other)); holder != nil && !x.mayHaveFailingElector(c, holder) && isReplacementLease(other, c.lease, holder) {
			pod = holder.Name
			lease = key
		}
	}
	return pod, lease
}

// mayHaveFailingElector reports whether a failing container can explain why the Pod renews another Lease, but not this one.
func (x *examination) mayHaveFailingElector(c *contest, pod *corev1.Pod) bool {
	sidecars := slices.DeleteFunc(slices.Clone(pod.Status.InitContainerStatuses), podinfo.HasCompleted)
	containers := slices.Concat(sidecars, pod.Status.ContainerStatuses)
	if len(containers) == 1 {
		// This container renews the other Lease, so its restarts explain nothing.
		return podinfo.IsFailing(containers[0])
	}
	isElector := func(s corev1.ContainerStatus) bool { return s.Name == c.explanation.Resolved.Pods.Value.Container }
	if i := slices.IndexFunc(containers, isElector); i >= 0 {
		containers = containers[i : i+1]
	}
	return slices.ContainsFunc(containers, func(s corev1.ContainerStatus) bool {
		return podinfo.IsFailing(s) || podinfo.CrashLoopOf(s).LastsAt(x.Now)
	})
}

// podNamedBy returns the Pod whose name begins the holder identity, or nil. It skips terminating and finished Pods. An identity that names
// only a node matches no Pod, since it could belong to any Pod on that node.
func (c *contest) podNamedBy(identity string) *corev1.Pod {
	name := c.explanation.NameOf(identity)
	if i := slices.IndexFunc(c.pods, func(p *corev1.Pod) bool { return p.Name == name && !podinfo.HasLeft(p) }); i >= 0 && strings.HasPrefix(identity, name) {
		return c.pods[i]
	}
	return nil
}

// isReplacementLease reports whether a rollout seems to have switched from oldLease to newLease, which holder renews. The two
// Leases may be in use together only during that rollout.
func isReplacementLease(newLease, oldLease *coordinationv1.Lease, holder *corev1.Pod) bool {
	created := newLease.CreationTimestamp.Time
	oldCreated := oldLease.CreationTimestamp.Time
	// Two Leases of the same release are created at most podinfo.LongestStart apart.
	isMuchYounger := created.Sub(oldCreated) > podinfo.LongestStart
	cameWithYoungerPod := holder.CreationTimestamp.After(oldCreated) && !holder.CreationTimestamp.After(created)
	usedTogetherFor := protocol.Read(leaseByServerClock(oldLease)).Renewed.Time().Sub(created)
	return (isMuchYounger || cameWithYoungerPod) && usedTogetherFor <= podinfo.LongestStart
}
