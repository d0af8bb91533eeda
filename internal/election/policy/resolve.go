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

package policy

import (
	"cmp"
	"iter"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Declared holds the inputs to Resolve other than the coordinator's settings and the Lease itself.
type Declared struct {
	// Policy is the LeasePolicy that applies to the lease; nil if no policy matches.
	Policy *Policy
	// AdmissionUID is the UID of the ValidatingAdmissionPolicyBinding named protocol.AdoptionPolicy; "" if the binding does not exist.
	AdmissionUID types.UID
	// Published is set if the Pod selection that a coordinator has published on the Lease overrides all other sources. Command-line tools set
	// it, because they may not know the coordinator's settings.
	Published bool
}

// Setting is a value with its source. Both are zero if no source sets the value.
type Setting[T comparable] struct {
	Value  T
	Source strategy.Source
}

// Resolved holds the effective settings for one lease.
type Resolved struct {
	// Policy is the LeasePolicy that applies to the lease; nil if there is none.
	Policy *Policy
	// Pods selects the Pods that compete for the lease. Its selector is empty unless the lease is to be adopted.
	Pods Setting[protocol.PodSelection]
	// Strategy is zero if no source sets a strategy. The strategy then depends on the candidates.
	Strategy      Setting[coordinationv1.CoordinatedLeaseStrategy]
	MinTerm       Setting[time.Duration]
	NeverPreempt  Setting[bool]
	IgnoreCordons Setting[bool]
}

// Resolve returns the effective settings for a lease. It takes each setting from the first source that sets it: the coordinator's flags,
// the configuration file, the LeasePolicy, and the annotations of the Lease. A strategy that this coordinator lacks counts as not set, so
// that a typo does not leave a lease without a leader. lease and settings may be nil.
func Resolve(key types.NamespacedName, lease *coordinationv1.Lease, settings *Settings, declared Declared) Resolved {
	settings = cmp.Or(settings, &noSettings)
	var resolved Resolved
	var annotations map[string]string
	if lease != nil {
		annotations = lease.Annotations
	}
	policy := &noPolicy
	if declared.Policy != nil && (lease == nil || protocol.IsElection(lease)) {
		policy = declared.Policy
		resolved.Policy = declared.Policy
	}
	const byPolicy, byAnnotation = strategy.SourceLeasePolicy, strategy.SourceLeaseAnnotation

	resolved.Pods = cmp.Or(
		settingIfNonZero(settings.Adopted[key], strategy.SourceConfigFile),
		settingIfNonZero(policy.Pods, byPolicy),
		settingIfNonZero(protocol.RequestedSelection(annotations, declared.AdmissionUID), byAnnotation),
	)
	if declared.Published && lease != nil {
		if published := protocol.PublishedSelection(lease); published.Selector != "" && published != resolved.Pods.Value {
			resolved.Pods = settingIfNonZero(published, strategy.SourceCoordinator)
		}
	}
	for set := range resolved.Strategies(key, lease, settings) {
		resolved.Strategy = set
		break
	}
	resolved.MinTerm = cmp.Or(
		settingIfNonZero(settings.MinTerm, strategy.SourceCoordinator),
		settingIfNonZero(ptr.Deref(policy.MinTerm, 0), byPolicy),
	)
	resolved.NeverPreempt = cmp.Or(
		settingIf(policy.Preemption != "", policy.Preemption == v1alpha1.LeasePreemptionNever, byPolicy),
		settingIfNonZero(annotations[v1alpha1.PreemptionAnnotation] == v1alpha1.PreemptionNever, byAnnotation),
	)
	resolved.IgnoreCordons = cmp.Or(
		settingIfNonZero(!settings.DrainCordoned, strategy.SourceCoordinator),
		settingIf(policy.IgnoreCordons != nil, ptr.Deref(policy.IgnoreCordons, false), byPolicy),
		settingIfNonZero(annotations[v1alpha1.IgnoreCordonsAnnotation] == "true", byAnnotation),
	)
	return resolved
}

// Strategies yields every strategy that an operator has set for the lease, in order of precedence. The first is r.Strategy. The arguments
// are those of Resolve.
func (r Resolved) Strategies(key types.NamespacedName, lease *coordinationv1.Lease, settings *Settings) iter.Seq[Setting[coordinationv1.CoordinatedLeaseStrategy]] {
	return func(yield func(Setting[coordinationv1.CoordinatedLeaseStrategy]) bool) {
		settings := cmp.Or(settings, &noSettings)
		yieldIfSet := func(name coordinationv1.CoordinatedLeaseStrategy, source strategy.Source) bool {
			return name == "" || yield(settingIfNonZero(name, source))
		}
		for override, source := range settings.Overrides.All {
			if override.Matches(key.Namespace, key.Name) && !yieldIfSet(override.Strategy, source) {
				return
			}
		}
		if !yieldIfSet(settings.Recorded[key], strategy.SourceRecorded) {
			return
		}
		if r.Policy != nil && !yieldIfSet(settings.IfKnown(r.Policy.Strategy), strategy.SourceLeasePolicy) {
			return
		}
		if lease != nil && !yieldIfSet(settings.IfKnown(strategy.FullName(lease.Annotations[v1alpha1.StrategyOverrideAnnotation])), strategy.SourceLeaseAnnotation) {
			return
		}
		yieldIfSet(settings.Strategy, strategy.SourceCoordinator)
	}
}

// noPolicy and noSettings stand in for a nil policy and nil settings, and set no value. Read-only.
var (
	noPolicy   Policy
	noSettings = Settings{DrainCordoned: true}
)

// settingIfNonZero returns a Setting with the value and its source, or the zero Setting if the value is zero.
func settingIfNonZero[T comparable](value T, source strategy.Source) Setting[T] {
	var zero T
	return settingIf(value != zero, value, source)
}

func settingIf[T comparable](isSet bool, value T, source strategy.Source) Setting[T] {
	if !isSet {
		return Setting[T]{}
	}
	return Setting[T]{value, source}
}

// Origin returns a human-readable phrase that says where a strategy was set.
func Origin(source strategy.Source, policyName string) string {
	switch source {
	case strategy.SourceFlag:
		return "set by --lease-strategy"
	case strategy.SourceCoordinator:
		return "set for all leases"
	case strategy.SourceConfigFile:
		return "set by the configuration file"
	case strategy.SourceLeaseAnnotation:
		return "set by the Lease's annotation " + v1alpha1.StrategyOverrideAnnotation
	case strategy.SourceLeasePolicy:
		return "set by LeasePolicy " + policyName
	case strategy.SourcePolicyDefault:
		return "the default of LeasePolicy " + policyName
	case strategy.SourceRecorded:
		return "as recorded by the coordinator"
	case strategy.SourceCandidates:
		return "requested by its candidates"
	}
	return string(source)
}
