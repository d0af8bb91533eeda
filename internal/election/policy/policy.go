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

// Package policy resolves how each lease is coordinated, from the coordinator's settings, the LeasePolicies and the Lease's annotations.
// It is pure, and decides no election.
package policy

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Policy is the spec of a LeasePolicy, parsed once. It is read-only after Parse.
type Policy struct {
	Key        types.NamespacedName
	Generation int64
	Created    time.Time
	// Invalid says why the policy has no effect; "" if it is valid.
	Invalid string
	// KeepsUnadopted is set if the policy is there to keep standing adoption off its lease.
	KeepsUnadopted bool

	Leases []strategy.Pattern
	// Pods selects the Pods that compete for the leases. Its selector is empty if the policy adopts no lease.
	Pods protocol.PodSelection
	// Strategy is the strategy's full name. This field and the fields below are zero if the policy does not set them.
	Strategy      coordinationv1.CoordinatedLeaseStrategy
	MinTerm       *time.Duration
	Preemption    v1alpha1.LeasePreemption
	IgnoreCordons *bool

	FollowAnnouncedStops *bool
	FastFailover         *bool
}

// AsksForAnnouncedStops reports whether the policy, which may be nil, has its leases follow announced stops.
func (p *Policy) AsksForAnnouncedStops() bool {
	return p != nil && ptr.Deref(p.FollowAnnouncedStops, false)
}

// DisablesFastFailover reports whether the policy, which may be nil, forbids acting on a kubelet's report of a leader's exit. No other
// source has this setting.
func (p *Policy) DisablesFastFailover() bool { return p != nil && !ptr.Deref(p.FastFailover, true) }

// Parse parses a LeasePolicy. It reports an invalid spec in Policy.Invalid rather than as an error.
func Parse(object *v1alpha1.LeasePolicy) *Policy {
	spec := object.Spec
	p := &Policy{
		Key: types.NamespacedName{Namespace: object.Namespace, Name: object.Name}, Generation: object.Generation, Created: object.CreationTimestamp.Time,
		Strategy: strategy.FullName(spec.Strategy), Preemption: spec.Preemption, IgnoreCordons: spec.IgnoreCordons,
		FollowAnnouncedStops: spec.FollowAnnouncedStops, FastFailover: spec.FastFailover,
	}
	if spec.MinTerm != nil {
		p.MinTerm = &spec.MinTerm.Duration
	}
	for _, text := range spec.Leases {
		pattern, err := strategy.ParsePattern(text)
		if err != nil {
			p.Invalid = "spec.leases: " + err.Error()
			return p
		}
		p.Leases = append(p.Leases, pattern)
	}
	if spec.Pods == nil {
		p.KeepsUnadopted = object.Labels[v1alpha1.StandingAdoptionLabel] == "true"
		return p
	}
	selector, err := selectorText(&spec.Pods.Selector)
	if err != nil {
		p.Invalid = "spec.pods.selector: " + err.Error()
		return p
	}
	p.Pods = protocol.PodSelection{Selector: selector, Container: spec.Pods.Container}
	if spec.Pods.Namespace != object.Namespace {
		p.Pods.Namespace = spec.Pods.Namespace
	}
	return p
}

// selectorText returns the selector in kubectl's syntax. It validates labels in sorted order, so that the error is deterministic.
func selectorText(labelSelector *metav1.LabelSelector) (string, error) {
	for _, key := range slices.Sorted(maps.Keys(labelSelector.MatchLabels)) {
		if _, err := metav1.LabelSelectorAsSelector(&metav1.LabelSelector{MatchLabels: map[string]string{key: labelSelector.MatchLabels[key]}}); err != nil {
			return "", fmt.Errorf("label %q: %w", key, err)
		}
	}
	selector, err := metav1.LabelSelectorAsSelector(labelSelector)
	if err != nil {
		return "", err
	}
	_, err = protocol.ParseSelector(selector.String())
	return selector.String(), err
}

// Matches reports whether the policy names the lease, or has a pattern that matches it.
func (p *Policy) Matches(lease types.NamespacedName) bool {
	matches := func(pattern strategy.Pattern) bool { return pattern.Matches(lease.Name) }
	return lease.Namespace == p.Key.Namespace && slices.ContainsFunc(p.Leases, matches)
}

// Index finds the policies that match a lease. It is immutable, and safe for concurrent use. A nil Index has no policies.
type Index struct {
	policies []*Policy
	// byName holds the entries that name one lease, and byNamespace the entries with wildcards. Each slice is in order of precedence.
	byName      map[types.NamespacedName][]policyEntry
	byNamespace map[string][]policyEntry
}

// policyEntry is one item of a policy's spec.leases.
type policyEntry struct {
	pattern strategy.Pattern
	policy  *Policy
}

// NewIndex indexes the valid policies, which may be in any order.
func NewIndex(policies []*Policy) *Index {
	var entries []policyEntry
	for _, p := range policies {
		for _, pattern := range p.Leases {
			if p.Invalid == "" {
				entries = append(entries, policyEntry{pattern, p})
			}
		}
	}
	// The older policy wins a tie, so that a new policy does not take over a lease by accident. What unadopt has left wins none.
	yields := map[bool]int{true: 1}
	slices.SortFunc(entries, func(a, b policyEntry) int {
		return cmp.Or(b.pattern.CompareSpecificity(a.pattern), yields[a.policy.KeepsUnadopted]-yields[b.policy.KeepsUnadopted],
			a.policy.Created.Compare(b.policy.Created), cmp.Compare(a.policy.Key.Name, b.policy.Key.Name))
	})
	index := &Index{policies: policies, byName: map[types.NamespacedName][]policyEntry{}, byNamespace: map[string][]policyEntry{}}
	for _, entry := range entries {
		if namespace := entry.policy.Key.Namespace; entry.pattern.IsName() {
			lease := types.NamespacedName{Namespace: namespace, Name: string(entry.pattern)}
			index.byName[lease] = append(index.byName[lease], entry)
		} else {
			index.byNamespace[namespace] = append(index.byNamespace[namespace], entry)
		}
	}
	return index
}

// ChangedSince returns an Index of the policies that were added or removed since previous. Policies are compared by pointer.
func (index *Index) ChangedSince(previous *Index) *Index {
	if previous == nil {
		return index
	}
	occurrences := map[*Policy]int{}
	combined := slices.Concat(index.policies, previous.policies)
	for _, p := range combined {
		occurrences[p]++
	}
	return NewIndex(slices.DeleteFunc(combined, func(p *Policy) bool { return occurrences[p] > 1 }))
}

// Matching yields the policies that match a lease, in order of precedence. A policy is yielded once for each of its matching entries.
func (index *Index) Matching(lease types.NamespacedName) iter.Seq[*Policy] {
	return func(yield func(*Policy) bool) {
		if index == nil {
			return
		}
		for _, entries := range [...][]policyEntry{index.byName[lease], index.byNamespace[lease.Namespace]} {
			for _, entry := range entries {
				if entry.pattern.Matches(lease.Name) && !yield(entry.policy) {
					return
				}
			}
		}
	}
}

// For returns the policy that applies to a lease, which is the match with the highest precedence; nil if no policy matches.
func (index *Index) For(lease types.NamespacedName) *Policy {
	for p := range index.Matching(lease) {
		return p
	}
	return nil
}
