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
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// declarations is what operators have declared in the cluster.
type declarations struct {
	policies *policy.Index
	// admissionUID is that of the binding protocol.AdoptionPolicy.
	admissionUID types.UID
}

// SeePolicies records all LeasePolicies. changed has those that are new or gone, and both versions of each that has changed.
func (l *Ledger) SeePolicies(all, changed *policy.Index) {
	l.policies = all
	var keys []types.NamespacedName
	for key, of := range l.leases { //ordered: sorted below
		if changed.For(key) == nil {
			continue
		}
		l.mark(key, of)
		keys = append(keys, key)
	}
	slices.SortFunc(keys, CompareKeys)
	for _, key := range keys {
		l.reconsider(key, l.leases[key])
	}
}

// SeeAdoptionPolicy records the UID of the binding protocol.AdoptionPolicy, or with "" that there is none.
func (l *Ledger) SeeAdoptionPolicy(uid types.UID) { l.admissionUID = uid }

func (l *Ledger) declared(key types.NamespacedName) policy.Declared {
	return policy.Declared{Policy: l.policies.For(key), AdmissionUID: l.admissionUID, Published: l.explains}
}

// selection returns the Pods that the operator has named for a lease, whether or not it has LeaseCandidates.
func (l *Ledger) selection(key types.NamespacedName, settings *policy.Settings) protocol.PodSelection {
	lease := l.Known(key).Lease
	if lease == nil {
		return protocol.PodSelection{}
	}
	return policy.Resolve(key, lease, settings, l.declared(key)).Pods.Value
}

// selected returns the leases that the configuration adopts, in order.
func (*Ledger) selected(settings *policy.Settings) []types.NamespacedName {
	return slices.SortedFunc(maps.Keys(settings.Adopted), CompareKeys)
}

// adoptedByPolicy reports whether the policy of a lease names Pods.
func (l *Ledger) adoptedByPolicy(key types.NamespacedName) bool {
	p := l.policies.For(key)
	return p != nil && p.Pods.Selector != ""
}

// touch reports that the status of a lease's policies may have changed.
func (l *Ledger) touch(key types.NamespacedName) {
	for p := range l.policies.Matching(key) {
		l.ready.Policies = append(l.ready.Policies, p.Key)
	}
}

// gist is what a decision may change about a status without any event.
type gist struct {
	reason   election.Reason
	obstacle protocol.NoProof
}

// touchIfNews is touch after a decision. Most decisions only confirm, when a deadline has come, that a holder has renewed.
func (l *Ledger) touchIfNews(of *lease, a *Attempt) {
	if a.Snapshot.Declared.Policy == nil {
		return
	}
	if now := (gist{a.Reason, l.outlook(a.Key(), of, a.Snapshot.Now).Obstacle()}); now != of.gist {
		of.gist = now
		l.touch(a.Key())
	}
}

// LeasesOf returns the leases that a policy names, and those that exist and match one of its patterns, in order.
func (l *Ledger) LeasesOf(p *policy.Policy) []types.NamespacedName {
	if p.Invalid != "" {
		return nil
	}
	var keys []types.NamespacedName
	for _, pattern := range p.Leases {
		if pattern.IsName() {
			keys = append(keys, types.NamespacedName{Namespace: p.Key.Namespace, Name: string(pattern)})
		}
	}
	if hasPatterns := len(keys) < len(p.Leases); hasPatterns {
		for key, of := range l.leases { //ordered: sorted below
			if of.Lease != nil && p.Matches(key) && protocol.IsElection(of.Lease) {
				keys = append(keys, key)
			}
		}
	}
	slices.SortFunc(keys, CompareKeys)
	return slices.Compact(keys)
}
