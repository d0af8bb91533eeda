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
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func planned(app string, change ...func(*Planned)) Planned {
	p := Planned{Namespace: "shop", Policy: &v1alpha1.LeasePolicy{Namespace: "shop", Name: "orders", Spec: v1alpha1.LeasePolicySpec{
		Leases: []string{"orders"}, Pods: &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}},
	}}}
	for _, apply := range change {
		apply(&p)
	}
	return p
}

func wrote(manager, fields string) metav1.ManagedFieldsEntry {
	return metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: metav1.NewFieldsV1(fields)}
}

// written returns the policy as the API server stores it.
func written(p *v1alpha1.LeasePolicy) *v1alpha1.LeasePolicy {
	p = p.DeepCopy()
	p.Generation++
	p.ManagedFields = []metav1.ManagedFieldsEntry{wrote(FieldManager, `{"f:spec":{}}`), wrote("coordinator", `{"f:status":{}}`)}
	return p
}

func own(change ...func(*Stored)) Stored {
	p := planned("v1").Policy
	s := Stored{LeasePolicy: written(marked(p, p.Spec))}
	for _, apply := range change {
		apply(&s)
	}
	return s
}

func TestDecide(t *testing.T) {
	var (
		gone       = func(s *Stored) { s.Workload = Gone }
		superseded = func(s *Stored) { s.IsSuperseded = true }
		edited     = func(s *Stored) { s.Generation++ }
		applied    = func(s *Stored) { s.ManagedFields = append(s.ManagedFields, wrote("helm", `{"f:spec":{}}`)) }
		annotated  = func(s *Stored) { s.ManagedFields = append(s.ManagedFields, wrote("kubectl", `{"f:metadata":{}}`)) }
		unlabelled = func(s *Stored) { s.Labels = nil }
		tombstone  = func(s *Stored) { s.Spec.Pods = nil }
		renamed    = func(s *Stored) { s.Name = "mine" }

		ofControlPlane = func(p *Planned) { p.IsControlPlane = true }

		v1, v2 = []Planned{planned("v1")}, []Planned{planned("v2")}
		shop   = []string{"shop"}
	)
	for name, test := range map[string]struct {
		facts        Facts
		isIncomplete bool
		want         Verb
	}{
		"a new controller":                   {facts: Facts{Planned: v1}, want: Create},
		"a new one while a list fails":       {facts: Facts{Planned: v1}, isIncomplete: true, want: Create},
		"at rest":                            {facts: Facts{Stored: []Stored{own()}}},
		"the same plan":                      {facts: Facts{Planned: v1, Stored: []Stored{own()}}},
		"another selector":                   {facts: Facts{Planned: v2, Stored: []Stored{own()}}, want: Replace},
		"another selector, the old one gone": {facts: Facts{Planned: v2, Stored: []Stored{own(gone)}}, want: Replace},
		"another selector, and annotated":    {facts: Facts{Planned: v2, Stored: []Stored{own(annotated)}}, want: Replace},
		"another selector, but edited":       {facts: Facts{Planned: v2, Stored: []Stored{own(edited)}}},
		"another selector, but applied":      {facts: Facts{Planned: v2, Stored: []Stored{own(applied)}}},
		"another selector, but superseded":   {facts: Facts{Planned: v2, Stored: []Stored{own(superseded)}}, want: Delete},
		"after unadopt":                      {facts: Facts{Planned: v2, Stored: []Stored{own(tombstone, gone)}}},
		"a user's policy of another name":    {facts: Facts{Planned: v1, Stored: []Stored{own(unlabelled, renamed)}}},
		"a setting covers it":                {facts: Facts{Planned: []Planned{planned("v1", func(p *Planned) { p.CoveredBy = "a pause" })}}},

		"the control plane":            {facts: Facts{Planned: []Planned{planned("v1", ofControlPlane)}}},
		"the control plane, if asked":  {facts: Facts{Scope: Scope{ControlPlane: true}, Planned: []Planned{planned("v1", ofControlPlane)}}, want: Create},
		"a matching pattern":           {facts: Facts{Scope: Scope{Namespaces: []string{"sh*"}}, Planned: v1}, want: Create},
		"another namespace":            {facts: Facts{Scope: Scope{Namespaces: []string{"team-*"}}, Planned: v1}},
		"included and excluded":        {facts: Facts{Scope: Scope{Namespaces: shop, ExcludeNamespaces: []string{"s*"}}, Planned: v1}},
		"opted out":                    {facts: Facts{OptedOut: shop, Planned: v1}},
		"the Pods' namespace is out":   {facts: Facts{OptedOut: []string{"ops"}, Planned: []Planned{planned("v1", func(p *Planned) { p.PodsNamespace = "ops" })}}},
		"opted out after the adoption": {facts: Facts{OptedOut: shop, Planned: v1, Stored: []Stored{own()}}, want: Delete},

		"missing at one look":     {facts: Facts{Stored: []Stored{own(func(s *Stored) { s.Workload = Missing })}}},
		"gone":                    {facts: Facts{Stored: []Stored{own(gone)}}, want: Delete},
		"gone while a list fails": {facts: Facts{Stored: []Stored{own(gone, superseded)}, OptedOut: shop}, isIncomplete: true},
		"gone, but edited":        {facts: Facts{Stored: []Stored{own(gone, edited)}}},
		"gone, but a user's":      {facts: Facts{Stored: []Stored{own(gone, unlabelled)}}},
		"gone, but out of scope":  {facts: Facts{Scope: Scope{ExcludeNamespaces: shop}, Stored: []Stored{own(gone)}}},
	} {
		t.Run(name, func(t *testing.T) {
			f := test.facts
			f.IsComplete = !test.isIncomplete
			var got Verb
			changes := Decide(f)
			for _, c := range changes {
				got += c.Verb
			}
			if got != test.want {
				t.Fatalf("got %q, want %q", got, test.want)
			}
			if got == Create || got == Replace {
				stored := written(changes[0].Policy)
				if !Owns(stored) || !equality.Semantic.DeepEqual(stored.Spec, f.Planned[0].Policy.Spec) {
					t.Errorf("it writes %+v", stored)
				}
				f.Stored = []Stored{{LeasePolicy: stored}}
				if again := Decide(f); len(again) > 0 {
					t.Errorf("then it goes on with %+v", again)
				}
			}
		})
	}
}
