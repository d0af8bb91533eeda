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

package ledger

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// replicasOf returns the evidence of whether the lease should have a leader.
func (l *Ledger) replicasOf(s *election.Snapshot) election.Replicas {
	replicas := election.Replicas{Unread: s.Unread, AreEssential: slices.Contains(controlPlaneLeases, s.Key)}
	of := l.leases[s.Key]
	if of == nil {
		return replicas
	}
	switch replicas.Demand = of.demand; {
	case s.Adoption == nil:
		for _, c := range of.candidates {
			if pod := l.labelledPodOf(c.candidate); pod != nil {
				replicas.Pods = append(replicas.Pods, pod.Pod)
			}
		}
	case of.pods != nil:
		replicas.Pods = slices.Clone(of.pods.objects)
		replicas.Unread = cmp.Or(replicas.Unread, s.Adoption.Problem)
	}
	return replicas
}

// The time between two readings of a namespace's workloads is as long as a lease has had no replica, within these bounds.
const minWorkloadsPeriod, maxWorkloadsPeriod = 5 * time.Second, 2 * time.Minute

// desertion is the time in which a lease has no replica.
type desertion struct{ since, nextRead time.Time }

// followReplicas records whether the lease has lost its last replica, and for how long nothing has wanted one.
func (l *Ledger) followReplicas(key types.NamespacedName, state *lease, now time.Time) {
	hasReplica := slices.ContainsFunc(state.candidates, state.wantsLease)
	if state.pods != nil && len(state.candidates) == 0 {
		hasReplica = state.pods.Problem != "" || slices.ContainsFunc(state.pods.objects, func(pod *corev1.Pod) bool { return !podinfo.HasLeft(pod) })
	}
	switch _, wasDeserted := l.deserted[key]; {
	case hasReplica, state.Lease == nil, !state.coordinated() && !state.terms.HasTerms():
		delete(l.deserted, key)
		state.demand = election.Demand{}
	case !wasDeserted:
		l.deserted[key] = desertion{since: now}
	}
	// Without Pods to watch, nothing shows more than that the last replica has deleted its LeaseCandidate on purpose.
	mayBeWanted := state.demand.By != "" || l.watchesPods && !state.demand.IsKnown
	switch {
	case hasReplica || state.demand.By != "":
		state.terms.SeeDemand(true, now)
	case !mayBeWanted:
		state.terms.SeeDemand(false, cmp.Or(l.deserted[key].since, now))
	}
}

// WorkloadsToRead returns the namespaces whose workloads are due to be read and passed to SeeWorkloads, in order.
func (l *Ledger) WorkloadsToRead(now time.Time) (namespaces []string) {
	for key, d := range l.deserted { //ordered: sorted below
		// Somebody holds such a lease by plain election, as after unadopt.
		state := l.leases[key]
		isLedOtherwise := !state.coordinated() && now.Before(state.observed.NotBefore())
		if !now.Before(d.nextRead) && !isLedOtherwise {
			d.nextRead = now.Add(min(max(now.Sub(d.since), minWorkloadsPeriod), maxWorkloadsPeriod))
			l.deserted[key] = d
			namespaces = append(namespaces, l.podNamespaceOf(key))
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// SeeWorkloads records all workloads and Pods of a namespace.
func (l *Ledger) SeeWorkloads(namespace string, workloads *leadership.Workloads, settings *policy.Settings, now time.Time) {
	for _, key := range slices.SortedFunc(maps.Keys(l.deserted), CompareKeys) {
		if l.podNamespaceOf(key) != namespace {
			continue
		}
		state := l.of(key)
		demand := election.Demand{IsKnown: true, By: workloads.WantedBy(l.Explain(key, settings, now))}
		if demand == state.demand {
			continue
		}
		if state.demand.By != "" {
			// The idle time begins only now.
			l.deserted[key] = desertion{since: now, nextRead: l.deserted[key].nextRead}
		}
		state.demand = demand
		l.followReplicas(key, state, now)
		l.touch(key)
	}
}

func (l *Ledger) podNamespaceOf(key types.NamespacedName) string {
	return cmp.Or(cmp.Or(l.of(key).pods, &selectedPods{}).Namespace, key.Namespace)
}

// wantsLease reports whether a LeaseCandidate stands for a replica. client-go never deletes its own, so after a release it takes an
// answer to a ping to show that.
func (state *lease) wantsLease(c *candidate) bool {
	if c.candidate.ObeysAnnotations {
		return c.candidate.Resignation() != protocol.Withdrawn
	}
	return state.observed.Claim.Holder != "" || !c.observed.Moved.Before(state.observed.LastRelease.At)
}
