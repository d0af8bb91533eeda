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

package leaseapi

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestKindOf(t *testing.T) {
	for _, test := range []struct{ group, version, kind, want string }{
		{"coordination.k8s.io", "v1beta1", "LeaseCandidate", "coordination.k8s.io/v1beta1 LeaseCandidate"},
		{"coordination.k8s.io", "v1alpha2", "LeaseCandidate", "coordination.k8s.io/v1alpha2 LeaseCandidate"},
		{"coordination.k8s.io", "v1", "LeaseCandidate", "coordination.k8s.io/v1 LeaseCandidate"},
		{"lease-coordinator.dev", "v1alpha1", "LeaseCandidate", "lease-coordinator.dev/v1alpha1 LeaseCandidate"},
		{"lease-coordinator.dev", "v1", "LeaseCandidate", ""},
		{"coordination.k8s.io", "v1alpha1", "LeaseCandidate", ""},
		{"coordination.k8s.io", "v1beta1", "Lease", ""},
		{"example.com", "v1beta1", "LeaseCandidate", ""},
	} {
		kind := KindOf(schema.GroupVersionKind{Group: test.group, Version: test.version, Kind: test.kind})
		if got := ""; kind != nil {
			got = kind.String()
			if got != test.want {
				t.Errorf("%+v: %s", test, got)
			}
			if kind.Candidate(kind.New()) == nil {
				t.Errorf("%s does not parse its own objects", got)
			}
		} else if test.want != got {
			t.Errorf("%+v: none", test)
		}
	}
}

// An object that a custom resource's schema admits and that its type does not, is listed with the others, and says what
// is wrong with it.
func TestUnreadableCandidate(t *testing.T) {
	kind := KindOf(v1alpha1.SchemeGroupVersion.WithKind("LeaseCandidate"))
	object := func(name string, renewTime any) client.Object {
		u := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"leaseName": "l", "binaryVersion": "1.37.0", "renewTime": renewTime}}}
		u.SetGroupVersionKind(kind.GroupVersionKind())
		u.SetNamespace("ns")
		u.SetName(name)
		return u
	}
	renewed := time.Date(2026, 2, 3, 4, 5, 6, 0, time.UTC)
	for name, test := range map[string]struct {
		renewTime  any
		renewed    time.Time
		unreadable string
	}{
		"as it should be":  {"2026-02-03T04:05:06.000000Z", renewed, ""},
		"without fraction": {"2026-02-03T04:05:06Z", renewed, ""},
		"no such day":      {"2026-02-31T04:05:06.000000Z", time.Time{}, `spec.renewTime: "2026-02-31T04:05:06.000000Z" is not an RFC 3339 time`},
		"no time":          {int64(5), time.Time{}, "spec.renewTime: 5 is not a string"},
		"none":             {nil, time.Time{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			list := kind.NewList()
			if _, untyped := list.(*unstructured.UnstructuredList); !untyped {
				t.Fatalf("it is listed as %T, which has either all objects or none", list)
			}
			candidate := Compact(kind.Candidate(object("c", test.renewTime)))
			if candidate == nil || candidate.LeaseName != "l" || candidate.Binary.Text != "1.37.0" || !candidate.Renewed.Equal(test.renewed) ||
				!strings.HasPrefix(candidate.Unreadable, test.unreadable) || (test.unreadable == "") != (candidate.Unreadable == "") {
				t.Errorf("%+v", candidate)
			}
		})
	}
}
