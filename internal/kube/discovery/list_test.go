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

package discovery

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// leases lists one Lease for each of the names, page by page. If expires is set, further pages expire.
func leases(expires bool, names ...string) Lister[*coordinationv1.LeaseList] {
	return func(_ context.Context, options metav1.ListOptions) (*coordinationv1.LeaseList, error) {
		list := &coordinationv1.LeaseList{}
		from, _ := strconv.Atoi(options.Continue)
		if from > 0 && expires {
			return nil, apierrors.NewResourceExpired("too old")
		}
		for i := from; i < len(names); i++ {
			if options.Limit > 0 && i > from {
				// A page holds one.
				list.Continue = strconv.Itoa(i)
				break
			}
			list.Items = append(list.Items, coordinationv1.Lease{Name: names[i]})
		}
		return list, nil
	}
}

func refuses(err error) Lister[*coordinationv1.LeaseList] {
	return func(context.Context, metav1.ListOptions) (*coordinationv1.LeaseList, error) { return nil, err }
}

func TestCollectIn(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "", errors.New("everywhere"))
	narrower := apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "", errors.New("in one"))
	for name, test := range map[string]struct {
		all, one           Lister[*coordinationv1.LeaseList]
		alone              bool
		names, only, fails string
	}{
		"nothing":                   {all: leases(false)},
		"pages":                     {all: leases(false, "a", "b", "c"), names: "a b c"},
		"a page expires":            {all: leases(true, "a", "b", "c"), names: "a b c"},
		"the first that may be":     {all: refuses(forbidden), one: leases(false, "a"), names: "a", only: "ns"},
		"none may be":               {all: refuses(forbidden), one: refuses(narrower), fails: "in one"},
		"another error ends it":     {all: refuses(errors.New("away")), one: leases(false, "a"), fails: "away"},
		"the first is all it takes": {all: leases(false, "a"), one: refuses(forbidden), names: "a"},
		"one namespace is asked":    {all: leases(false, "a", "b"), one: leases(false, "a"), alone: true, names: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			listers := map[string]Lister[*coordinationv1.LeaseList]{metav1.NamespaceAll: test.all, "ns": test.one}
			names, only, err := CollectIn(t.Context(), metav1.ListOptions{}, Reach{Namespace: "ns", Alone: test.alone},
				func(namespace string) Lister[*coordinationv1.LeaseList] { return listers[namespace] },
				func(l *coordinationv1.Lease) (string, bool) { return l.Name, true })
			if got := strings.Join(names, " "); got != test.names || only != test.only {
				t.Errorf("got %q, only of namespace %q", got, only)
			}
			if (err != nil) != (test.fails != "") || err != nil && !strings.Contains(err.Error(), test.fails) {
				t.Errorf("error %v", err)
			}
		})
	}
}
