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

package standing

import (
	"bytes"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// FieldManager is the name under which standing adoption writes.
const FieldManager = "lease-coordinator-adopter"

// Owns reports whether standing adoption has created the policy, and no other client has written its spec. The generation shows a field that
// was removed, and the managers show a copy, or a manifest with the same spec.
func Owns(p *v1alpha1.LeasePolicy) bool {
	isOthers := func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager != FieldManager && e.FieldsV1 != nil && bytes.Contains(e.FieldsV1.GetRawBytes(), []byte(`"f:spec"`))
	}
	return p.Labels[v1alpha1.StandingAdoptionLabel] == "true" && p.Spec.Pods != nil && !slices.ContainsFunc(p.ManagedFields, isOthers) &&
		p.Annotations[v1alpha1.AdoptedGenerationAnnotation] == strconv.FormatInt(p.Generation, 10)
}

// Workload says what is known of the workload whose Pods a policy selects.
type Workload uint8

// The values of Workload.
const (
	// Present: a Pod or a workload's template matches the selector, so it may be scaled to zero. Or that is not known.
	Present Workload = iota
	// Missing: nothing matches it now, as for a moment while a workload is replaced.
	Missing
	// Gone: nothing matched it at the last look either.
	Gone
)

// Stored is a LeasePolicy of the cluster.
type Stored struct {
	*v1alpha1.LeasePolicy
	// Workload and IsSuperseded matter only if standing adoption owns the policy. IsSuperseded is set if another policy, or the
	// coordinator's adoptedLeases, is about its lease too.
	Workload     Workload
	IsSuperseded bool
}

// Planned is the policy that adopt --all would write for an election.
type Planned struct {
	Election
	Policy *v1alpha1.LeasePolicy
}

// Facts are the result of one look at the cluster.
type Facts struct {
	Scope    Scope
	OptedOut []string
	Stored   []Stored
	// Planned also has the elections whose own policy no longer fits, as if that did not exist.
	Planned []Planned
	// IsComplete is false if any list has failed.
	IsComplete bool
}

// Verb is what happens to a policy.
type Verb string

// The values of Verb.
const (
	Create  Verb = "Create"
	Replace Verb = "Replace"
	Delete  Verb = "Delete"
)

// Change is one write.
type Change struct {
	Verb Verb
	// Policy is the one to write, or to delete. Unless it is new, it has the identity and the generation that the write requires.
	Policy *v1alpha1.LeasePolicy
	// Why is for people.
	Why string
}

// Decide returns the writes that the facts call for. Once they are made, it returns none.
func Decide(f Facts) (changes []Change) {
	stored := map[types.NamespacedName]Stored{}
	namedByOthers := map[types.NamespacedName]bool{}
	for _, s := range f.Stored {
		stored[keyOf(s.LeasePolicy)] = s
		for _, lease := range s.Spec.Leases {
			// Even an invalid policy says that its author cares for the lease.
			key := types.NamespacedName{Namespace: s.Namespace, Name: lease}
			namedByOthers[key] = namedByOthers[key] || !Owns(s.LeasePolicy)
		}
	}
	fitsAgain := map[types.NamespacedName]bool{}
	for _, p := range f.Planned {
		key := keyOf(p.Policy)
		old, exists := stored[key]
		switch {
		case f.Scope.WhySkipped(p.Election, f.OptedOut) != "", namedByOthers[key]:
		case !exists:
			changes = append(changes, Change{Create, marked(p.Policy, p.Policy.Spec), "its Pods use plain leader election"})
		case Owns(old.LeasePolicy) && !old.IsSuperseded:
			if fitsAgain[key] = true; !equality.Semantic.DeepEqual(old.Spec, p.Policy.Spec) {
				changes = append(changes, Change{Replace, marked(old.LeasePolicy, p.Policy.Spec), "its workload has changed"})
			}
		}
	}
	for _, s := range f.Stored {
		if why := f.whyDelete(s); why != "" && !fitsAgain[keyOf(s.LeasePolicy)] {
			changes = append(changes, Change{Delete, s.LeasePolicy, why})
		}
	}
	return changes
}

// whyDelete returns "" for a policy that stays. One outside the scope does, since another installation may cover that namespace.
func (f Facts) whyDelete(s Stored) string {
	switch {
	case !f.IsComplete, !Owns(s.LeasePolicy), !f.Scope.covers(s.Namespace):
		return ""
	case slices.Contains(f.OptedOut, s.Namespace), slices.Contains(f.OptedOut, s.Spec.Pods.Namespace):
		return "its namespace has opted out"
	case s.IsSuperseded:
		return "another policy or setting covers its lease"
	case s.Workload == Gone:
		return "its workload is gone"
	}
	return ""
}

// marked returns a copy of the policy with that spec, and with the marks by which Owns knows it once it is written.
func marked(policy *v1alpha1.LeasePolicy, spec v1alpha1.LeasePolicySpec) *v1alpha1.LeasePolicy {
	p := policy.DeepCopy()
	p.Spec = spec
	metav1.SetMetaDataLabel(&p.ObjectMeta, v1alpha1.StandingAdoptionLabel, "true")
	metav1.SetMetaDataAnnotation(&p.ObjectMeta, v1alpha1.AdoptedGenerationAnnotation, strconv.FormatInt(p.Generation+1, 10))
	return p
}

func keyOf(p *v1alpha1.LeasePolicy) types.NamespacedName {
	return types.NamespacedName{Namespace: p.Namespace, Name: p.Name}
}
