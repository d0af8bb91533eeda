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
			list.Items = append(list.Items, coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: names[i]}})
		}
		return list, nil
	}
}

func refuses(err error) Lister[*coordinationv1.LeaseList] {
	return func(context.Context, metav1.ListOptions) (*coordinationv1.LeaseList, error) { return nil, err }
}

func TestList(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "", errors.New("everywhere"))
	narrower := apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "", errors.New("in one"))
	for name, test := range map[string]struct {
		lists []Lister[*coordinationv1.LeaseList]
		names string
		which int
		fails string
	}{
		"nothing":                   {[]Lister[*coordinationv1.LeaseList]{leases(false)}, "", 0, ""},
		"pages":                     {[]Lister[*coordinationv1.LeaseList]{leases(false, "a", "b", "c")}, "a b c", 0, ""},
		"a page expires":            {[]Lister[*coordinationv1.LeaseList]{leases(true, "a", "b", "c")}, "a b c", 0, ""},
		"the first that may be":     {[]Lister[*coordinationv1.LeaseList]{refuses(forbidden), leases(false, "a")}, "a", 1, ""},
		"none may be":               {[]Lister[*coordinationv1.LeaseList]{refuses(forbidden), refuses(narrower)}, "", 1, "in one"},
		"another error ends it":     {[]Lister[*coordinationv1.LeaseList]{refuses(errors.New("away")), leases(false, "a")}, "", 0, "away"},
		"the first is all it takes": {[]Lister[*coordinationv1.LeaseList]{leases(false, "a"), refuses(forbidden)}, "a", 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var names []string
			which, err := List(t.Context(), metav1.ListOptions{}, func(l *coordinationv1.Lease) { names = append(names, l.Name) }, test.lists...)
			if got := strings.Join(names, " "); got != test.names || which != test.which {
				t.Errorf("%q by list %d", got, which)
			}
			if (err != nil) != (test.fails != "") || err != nil && !strings.Contains(err.Error(), test.fails) {
				t.Errorf("error %v", err)
			}
		})
	}
}
