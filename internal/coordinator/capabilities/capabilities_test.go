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

package capabilities

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// kindsOf returns the kinds of those group versions.
func kindsOf(t *testing.T, text string) []leaseapi.CandidateKind {
	t.Helper()
	var list []leaseapi.CandidateKind
	for name := range strings.FieldsSeq(text) {
		gv := schema.GroupVersion{Group: "coordination.k8s.io", Version: name}
		if name == "own" {
			gv = schema.GroupVersion{Group: "lease-coordinator.dev", Version: "v1alpha1"}
		}
		kind := leaseapi.KindOf(gv.WithKind("LeaseCandidate"))
		if kind == nil {
			t.Fatalf("no kind %s", name)
		}
		list = append(list, kind)
	}
	return list
}

func namesOf(kinds []leaseapi.CandidateKind) string {
	var names []string
	for _, k := range kinds {
		if k.Kind() == strategy.Ours {
			names = append(names, "own")
		} else {
			names = append(names, k.GroupVersionKind().Version)
		}
	}
	return strings.Join(names, " ")
}

// Which kinds are followed as the API server's answers change, probe by probe: "served -> followed", with a "?" if the next
// probe should be soon.
func TestKindsFollowed(t *testing.T) {
	for name, course := range map[string][]string{
		"as it is": {"v1beta1 -> v1beta1", "v1beta1 -> v1beta1"},
		// v1beta1 is kept for as long as it is served, since another version would be no better.
		"a better version comes":              {"v1beta1 -> v1beta1", "v1 v1beta1 -> v1beta1", "v1 -> v1"},
		"the CRD is installed later":          {"v1beta1 -> v1beta1", "v1beta1 own -> v1beta1 own"},
		"the API group is enabled later":      {"own -> own", "v1beta1 own -> v1beta1 own"},
		"an upgrade to a server without it":   {"v1beta1 own -> v1beta1 own", "own -> v1beta1 own ?", "own -> v1beta1 own ?", "own -> own", "own -> own"},
		"two servers with different answers":  {"v1beta1 own -> v1beta1 own", "own -> v1beta1 own ?", "v1beta1 own -> v1beta1 own", "own -> v1beta1 own ?", "own -> v1beta1 own ?", "v1beta1 own -> v1beta1 own"},
		"all are gone, and one comes back":    {"v1beta1 -> v1beta1", " -> v1beta1 ?", " -> v1beta1 ?", " -> ", "own -> own"},
		"nothing, and then something":         {" -> ", " -> ", "v1alpha2 -> v1alpha2"},
		"the best of what is there at first":  {"v1 v1beta1 v1alpha2 own -> v1 own"},
		"another version in place of the one": {"v1alpha2 -> v1alpha2", "v1beta1 -> v1beta1"},
	} {
		t.Run(name, func(t *testing.T) {
			var choice kindChoice
			for i, step := range course {
				served, want, _ := strings.Cut(step, " -> ")
				follow, sure := choice.next(kindsOf(t, served))
				got := namesOf(follow)
				if !sure {
					got += " ?"
				}
				if got != want {
					t.Errorf("probe %d, %q served: %q is followed, want %q", i+1, served, got, want)
				}
			}
		})
	}
}

// A kind that may not be watched does not keep the other from being followed.
func TestAllowedKinds(t *testing.T) {
	kinds := kindsOf(t, "v1beta1 own")
	missing := func(verb, group string, in ...string) error {
		var rights []rbac.Right
		for _, namespace := range in {
			rights = append(rights, rbac.Right{Verb: verb, Group: group, Resource: "leasecandidates", Namespace: namespace})
		}
		return errors.Join(rbac.MissingError{Missing: rights}, nil)
	}
	for _, test := range []struct {
		problem    error
		namespaces []string
		want       string
	}{
		{nil, nil, "v1beta1 own"},
		{errors.New("away"), nil, "v1beta1 own"},
		{missing("list", "lease-coordinator.dev", ""), nil, "v1beta1"},
		{missing("watch", "coordination.k8s.io", ""), nil, "own"},
		{missing("delete", "coordination.k8s.io", ""), nil, "v1beta1 own"},
		// This happens when one namespace is deleted, with the Roles in it.
		{missing("list", "coordination.k8s.io", "b"), []string{"a", "b"}, "v1beta1 own"},
		{missing("list", "coordination.k8s.io", "a", "b"), []string{"a", "b"}, "own"},
	} {
		if got := namesOf(allowed(kinds, test.problem, test.namespaces)); got != test.want {
			t.Errorf("%v, namespaces %q: %q", test.problem, test.namespaces, got)
		}
	}
}

func TestConditions(t *testing.T) {
	for name, test := range map[string]struct {
		found *Capabilities
		want  []string
	}{
		"not known yet": {nil, nil},
		"both kinds, and fields in annotations": {&Capabilities{kinds: kindsOf(t, "v1beta1 own")}, []string{
			"spec.strategy and spec.preferredHolder of Leases: dropped by the API server; the coordinator keeps them in annotations",
			"candidates: coordination.k8s.io/v1beta1 LeaseCandidate, lease-coordinator.dev/v1alpha1 LeaseCandidate",
		}},
		"no candidates": {&Capabilities{fieldsKept: true, unsure: errors.New("refused")}, []string{
			"spec.strategy and spec.preferredHolder of Leases: kept by the API server; this is assumed, because the check failed",
			"candidates: none are served",
		}},
	} {
		if got := test.found.Conditions(); !slices.Equal(got, test.want) {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

// The coordinator works even if the API server refuses the requests that find out about fields.
func TestFindFields(t *testing.T) {
	key := types.NamespacedName{Namespace: "ns", Name: "lock"}
	refusal := errors.New("label team is required")
	for name, test := range map[string]struct {
		create, update error
		before         *Capabilities
		kept           bool
		unsure         bool
	}{
		"it says":                         {kept: true},
		"it creates no Lease":             {create: refusal, kept: true},
		"it writes no Lease":              {create: refusal, update: refusal, unsure: true},
		"it does not write them any more": {create: refusal, update: refusal, before: &Capabilities{fieldsKept: true}, kept: true, unsure: true},
	} {
		t.Run(name, func(t *testing.T) {
			lock := &coordinationv1.Lease{Namespace: key.Namespace, Name: key.Name}
			api := fake.NewClientset(lock)
			for verb, failure := range map[string]error{"create": test.create, "update": test.update} {
				api.PrependReactor(verb, "leases", func(clienttesting.Action) (bool, runtime.Object, error) { return failure != nil, nil, failure })
			}
			p := NewProber()
			p.Leases, p.Scope, p.Logger = api.CoordinationV1(), func() rbac.Scope { return rbac.Scope{Lock: key} }, logr.Discard()
			p.found.Store(test.before)
			found := p.findFields(t.Context())
			if found.fieldsKept != test.kept || (found.unsure != nil) != test.unsure {
				t.Errorf("%+v", found)
			}
		})
	}
}
