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

package leadership

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Workloads holds the workloads and all Pods of one namespace.
type Workloads struct {
	// Unknown says why some could not be read. Forbidden is set if the cause is a missing permission.
	Unknown   string
	Forbidden bool
	List      []Workload
	Pods      []*corev1.Pod
	// LastTerms has the newest term in the history of each lease, which names a replica.
	LastTerms map[string]v1alpha1.LeaseTerm
}

// Workload is a Deployment, a StatefulSet, a DaemonSet, or a ReplicaSet that belongs to no Deployment.
type Workload struct {
	Kind, Name string
	// Replicas is the desired number of Pods.
	Replicas int
	Template corev1.PodTemplateSpec
}

// runsOnce reports whether the lease is that of a command which is meant to end, such as a migration with "candidate exec --once".
func runsOnce(x *election.Explanation) bool {
	return x.Lease != nil && x.Lease.Annotations[v1alpha1.OnceAnnotation] != ""
}

// WantedBy names what wants a replica for a lease; "" if nothing does.
func (all *Workloads) WantedBy(x *election.Explanation) string { return newCase(x, all).wantedBy }

// demandFor names what wants a replica for a lease, or returns "", and finds the replicas' Pods. No object records this link, so it is
// inferred from the selector of an adopted lease, from the names of the last replicas, or from a command line that names the lease.
func (all *Workloads) demandFor(x *election.Explanation) (wantedBy string, pods []*corev1.Pod) {
	replicaNames := all.replicaNames(x)
	var owners []Workload
	for _, w := range all.List {
		campaigns := campaignsFor(x.Key, podinfo.LongRunning(&w.Template.Spec))
		if w.Replicas > 0 && (selects(x, w.Template.Labels) || slices.ContainsFunc(replicaNames, w.couldOwnPod) || campaigns) {
			owners = append(owners, w)
			wantedBy = cmp.Or(wantedBy, fmt.Sprintf("%s %s wants %s", w.Kind, w.Name, protocol.Plural(w.Replicas, "replica")))
		}
	}
	for _, pod := range all.Pods {
		wasReplica := !x.IsAdopted() && slices.Contains(replicaNames, pod.Name)
		if wasReplica && !podinfo.HasLeft(pod) {
			wantedBy = cmp.Or(wantedBy, "Pod "+pod.Name+" is meant to run")
		}
		isOwned := slices.ContainsFunc(owners, func(w Workload) bool { return w.couldOwnPod(pod.Name) })
		if wasReplica || isOwned || x.Replicas.AreEssential && podinfo.ControlPlaneComponent(pod) == x.Key.Name {
			pods = append(pods, pod)
		}
	}
	if all.needsNoLeader(x, replicaNames) {
		wantedBy = ""
	}
	return wantedBy, pods
}

// needsNoLeader reports whether the replicas need the lease only while they start, or on request. A process that still wants it would be
// a candidate.
func (all *Workloads) needsNoLeader(x *election.Explanation, replicaNames []string) bool {
	isReleased := x.Lease != nil && protocol.HolderOf(x.Lease) == ""
	servesOn := func(pod *corev1.Pod) bool {
		return slices.Contains(replicaNames, pod.Name) && !podinfo.HasLeft(pod) && podinfo.UnreadySince(pod).IsZero()
	}
	campaignsOnlyAtStart := func(w Workload) bool {
		return campaignsFor(x.Key, w.Template.Spec.InitContainers) && !campaignsFor(x.Key, podinfo.LongRunning(&w.Template.Spec))
	}
	movedOn := !x.IsAdopted() && isReleased && slices.ContainsFunc(all.Pods, servesOn)
	return runsOnce(x) || movedOn || slices.ContainsFunc(all.List, campaignsOnlyAtStart)
}

// selects reports whether Pods with these labels compete for an adopted lease.
func selects(x *election.Explanation, podLabels labels.Set) bool {
	if !x.IsAdopted() {
		return false
	}
	selector, err := protocol.ParseSelector(x.Adoption.Selector)
	return err == nil && selector.Matches(podLabels)
}

// replicaNames returns the possible Pod names of a lease's candidates and most recent leaders.
func (all *Workloads) replicaNames(x *election.Explanation) []string {
	change, _ := protocol.LastChange(x.Lease)
	identities := []string{x.Identity, protocol.Read(x.Lease).Revoked, change.From, all.LastTerms[x.Key.Name].Holder, all.lastPod(x)}
	for _, s := range x.Ranking {
		identities = append(identities, s.Name)
	}
	for i, identity := range identities {
		identities[i] = PodOfIdentity(identity)
	}
	return identities
}

// lastPod returns the name of the last leader's Pod; "" if none is recorded.
func (all *Workloads) lastPod(x *election.Explanation) string {
	// The annotation begins with the holder's identity and its Pod's name, and may outlast the holder's term.
	if words := strings.Fields(protocol.Read(x.Lease).HolderPod); len(words) > 1 {
		return words[1]
	}
	return all.LastTerms[x.Key.Name].Pod
}

// ranInPod reports whether a candidate is known to have had a Pod in this namespace. Without such evidence, a missing Pod says nothing.
func (all *Workloads) ranInPod(x *election.Explanation, candidate string) bool {
	name := PodOfIdentity(candidate)
	return all.lastPod(x) != "" || PodOfDeployment.MatchString(name) || slices.ContainsFunc(all.List, func(w Workload) bool { return w.couldOwnPod(name) })
}
