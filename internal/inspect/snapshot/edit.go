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
	"maps"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Edit changes annotations of a Lease or a LeaseCandidate.
type Edit struct {
	// Lease names the Lease, unless the edit is of a Candidate.
	Lease     types.NamespacedName
	Candidate *strategy.Candidate
	// Annotations are the new values; nil removes an annotation.
	Annotations map[string]*string
	// Labels are written likewise, and change no prediction.
	Labels map[string]*string
	// Optional is set if the edit changes nobody's rank today, so that it may be refused without harm.
	Optional bool
}

// With returns the cluster as it will be once the edits are written.
func (c *Cluster) With(edits ...Edit) *Cluster {
	next := *c
	next.leases, next.candidates, next.pods = maps.Clone(c.leases), maps.Clone(c.candidates), maps.Clone(c.pods)
	for _, e := range edits {
		if e.Candidate != nil && e.Candidate.Pod != nil {
			next.editPod(e)
		} else if e.Candidate != nil {
			id := e.Candidate.ID()
			next.candidates[id] = next.candidates[id].Annotated(e.of(next.candidates[id].Annotations))
		} else if lease := next.leases[e.Lease].DeepCopy(); lease != nil {
			lease.Annotations = e.of(lease.Annotations)
			next.leases[e.Lease] = lease
		}
	}
	return &next
}

// of returns the annotations as they will be.
func (e Edit) of(annotations map[string]string) map[string]string {
	next := map[string]string{}
	maps.Copy(next, annotations)
	for name, value := range e.Annotations {
		if value == nil {
			delete(next, name)
		} else {
			next[name] = *value
		}
	}
	return next
}

// Around returns the part of the cluster that decides whether a lease without LeaseCandidates can be adopted with these Pods. Unlike
// the whole, it is cheap to evaluate for each of many leases.
func (c *Cluster) Around(key types.NamespacedName, selection protocol.PodSelection) *Cluster {
	part := NewCluster()
	part.Coordinator, part.hasBinding, part.fieldsKept = c.Coordinator, c.hasBinding, c.fieldsKept
	part.leases[key] = c.leases[key]
	for p := range c.PolicyIndex().Matching(key) {
		part.addPolicy(c.Policy(p.Key))
	}
	_, pods := c.selectPods(key.Namespace, selection)
	for _, pod := range pods {
		part.addPod(pod)
		if node := c.nodes[pod.Spec.NodeName]; node != nil {
			part.nodes[node.Name] = node
		}
	}
	return part
}
