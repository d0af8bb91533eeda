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
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// parsedPolicy returns a policy of the namespace "shop" that was created at that second.
func parsedPolicy(t *testing.T, name string, created int64, spec string) *Policy {
	t.Helper()
	object := &v1alpha1.LeasePolicy{Namespace: "shop", Name: name, CreationTimestamp: metav1.Unix(created, 0)}
	if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &object.Spec); err != nil {
		t.Fatal(err)
	}
	return Parse(object)
}

func TestResolve(t *testing.T) {
	key := types.NamespacedName{Namespace: "shop", Name: "web"}
	type name = coordinationv1.CoordinatedLeaseStrategy
	type pods = protocol.PodSelection
	const byPolicy, byAnnotation = strategy.SourceLeasePolicy, strategy.SourceLeaseAnnotation
	annotated := map[string]string{
		v1alpha1.AdoptAnnotation: "by=annotation", v1alpha1.StrategyOverrideAnnotation: "Spread",
		v1alpha1.PreemptionAnnotation: "never", v1alpha1.IgnoreCordonsAnnotation: "true",
	}
	fromAnnotations := Resolved{
		Pods: Setting[pods]{pods{Selector: "by=annotation"}, byAnnotation}, Strategy: Setting[name]{v1alpha1.Spread, byAnnotation},
		NeverPreempt: Setting[bool]{true, byAnnotation}, IgnoreCordons: Setting[bool]{true, byAnnotation},
	}
	const everything = `pods: {namespace: ops, selector: {matchLabels: {by: policy}}, container: main},
		strategy: Sticky, minTerm: 1m, preemption: Allowed, ignoreCordons: false`
	elsewhere := pods{Namespace: "ops", Selector: "app=web", Container: "main"}

	for test, c := range map[string]struct {
		annotations map[string]string
		// spec is that of the policy; "" for none.
		spec     string
		settings func(*Settings)
		declared Declared
		want     Resolved
	}{
		"nothing is set":                                {},
		"annotations count, with short names":           {annotations: annotated, want: fromAnnotations},
		"annotations fill in what a policy leaves out":  {annotations: annotated, spec: "leases: [web]", want: fromAnnotations},
		"a policy's unknown strategy counts as not set": {annotations: annotated, spec: "strategy: Stickie", want: fromAnnotations},
		"a policy comes before annotations": {annotations: annotated, spec: everything, want: Resolved{
			Pods:     Setting[pods]{pods{Namespace: "ops", Selector: "by=policy", Container: "main"}, byPolicy},
			Strategy: Setting[name]{v1alpha1.Sticky, byPolicy}, MinTerm: Setting[time.Duration]{time.Minute, byPolicy},
			NeverPreempt: Setting[bool]{false, byPolicy}, IgnoreCordons: Setting[bool]{false, byPolicy},
		}},
		"the coordinator's settings come before a policy": {
			spec: everything,
			settings: func(s *Settings) {
				flag, _ := strategy.ParseOverride("w*=NewestBinaryVersion")
				file, _ := strategy.ParseOverride("shop/web=Spread")
				s.Overrides, _ = strategy.NewOverrides([]strategy.Override{flag}, []strategy.Override{file})
				s.Adopted, s.MinTerm, s.DrainCordoned = map[types.NamespacedName]pods{key: {Selector: "by=file"}}, time.Second, false
			},
			want: Resolved{
				Pods:     Setting[pods]{pods{Selector: "by=file"}, strategy.SourceConfigFile},
				Strategy: Setting[name]{v1alpha1.NewestBinaryVersion, strategy.SourceFlag}, MinTerm: Setting[time.Duration]{time.Second, strategy.SourceCoordinator},
				NeverPreempt: Setting[bool]{false, byPolicy}, IgnoreCordons: Setting[bool]{true, strategy.SourceCoordinator},
			},
		},
		"a policy's own namespace is no other": {
			spec: "pods: {namespace: shop, selector: {matchLabels: {app: web}}}", want: Resolved{Pods: Setting[pods]{pods{Selector: "app=web"}, byPolicy}},
		},
		"an annotated namespace counts with the binding's UID": {
			annotations: elsewhere.Request("uid"), declared: Declared{AdmissionUID: "uid"}, want: Resolved{Pods: Setting[pods]{elsewhere, byAnnotation}},
		},
		"it does not count with another UID":   {annotations: elsewhere.Request("guessed"), declared: Declared{AdmissionUID: "uid"}},
		"it does not count without a binding":  {annotations: elsewhere.Request("")},
		"what is published counts for nothing": {annotations: elsewhere.Notes()},
		"except for tools": {
			annotations: elsewhere.Notes(), declared: Declared{Published: true}, want: Resolved{Pods: Setting[pods]{elsewhere, strategy.SourceCoordinator}},
		},
	} {
		t.Run(test, func(t *testing.T) {
			registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
			if err != nil {
				t.Fatal(err)
			}
			settings := &Settings{Strategies: registry, DrainCordoned: true}
			if c.settings != nil {
				c.settings(settings)
			}
			if c.spec != "" {
				c.declared.Policy = parsedPolicy(t, "p", 0, c.spec)
				c.want.Policy = c.declared.Policy
			}
			lease := &coordinationv1.Lease{Annotations: c.annotations}
			if got := Resolve(key, lease, settings, c.declared); !reflect.DeepEqual(got, c.want) {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
		})
	}
}

func TestNoPolicyCountsForACoordinatorsLock(t *testing.T) {
	lock := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new(v1alpha1.CoordinatorIdentityPrefix + "a")}}
	policy := parsedPolicy(t, "all", 0, `leases: ["*"], pods: {selector: {matchLabels: {a: b}}}`)
	if got := Resolve(types.NamespacedName{}, lock, &Settings{DrainCordoned: true}, Declared{Policy: policy}); got != (Resolved{}) {
		t.Errorf("got %+v", got)
	}
}

func TestWhichPolicyCounts(t *testing.T) {
	all := []*Policy{
		parsedPolicy(t, "any", 1, `leases: ["*"]`),
		parsedPolicy(t, "prefix", 2, `leases: ["web-*", "db-?"]`),
		parsedPolicy(t, "name", 4, `leases: [web-1]`),
		parsedPolicy(t, "a-later-name", 5, `leases: [web-1, job]`),
		parsedPolicy(t, "b-as-old", 5, `leases: [job]`),
		parsedPolicy(t, "invalid", 0, `leases: [web-1], pods: {selector: {matchLabels: {a: "not a value"}}}`),
	}
	for range 2 {
		index := NewIndex(all)
		for lease, want := range map[string]string{"web-1": "name", "web-2": "prefix", "db-1": "prefix", "db-10": "any", "job": "a-later-name"} {
			if got := index.For(types.NamespacedName{Namespace: "shop", Name: lease}).Key.Name; got != want {
				t.Errorf("%s: got %s, want %s", lease, got, want)
			}
		}
		if got := index.For(types.NamespacedName{Namespace: "other", Name: "web-1"}); got != nil {
			t.Errorf("%s counts in another namespace", got.Key)
		}
		slices.Reverse(all)
	}
}

func TestInvalidPolicies(t *testing.T) {
	for spec, want := range map[string]string{
		`leases: ["web-["]`:    "spec.leases: lease pattern",
		`leases: [shop/web]`:   "spec.leases: lease",
		`pods: {selector: {}}`: "spec.pods.selector: the selector is empty",
		`pods: {selector: {matchLabels: {b: "x,c=d", a: "y z"}}}`:             `spec.pods.selector: label "a"`,
		`pods: {selector: {matchExpressions: [{key: a, operator: Similar}]}}`: "spec.pods.selector: ",
	} {
		if got := parsedPolicy(t, "p", 0, spec).Invalid; !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", spec, got, want)
		}
	}
}

func TestEachBuiltInStrategyHasAShortName(t *testing.T) {
	for _, s := range strategy.BuiltIn() {
		short := strings.TrimPrefix(string(s.Name()), v1alpha1.Group+"/")
		if got := strategy.FullName(short); got != s.Name() || strategy.FullName(string(got)) != got {
			t.Errorf("%s stands for %s", short, got)
		}
	}
}
