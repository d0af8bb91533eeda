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

package checks

import (
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// fenced adds the Lease apps/op with a fencing policy. The application has one Pod, op-1 on node n1.
func fenced(by Recognition, holder string, age time.Duration, change ...func(*coordinationv1.Lease)) func(*Facts) {
	return func(f *Facts) {
		key := types.NamespacedName{Namespace: "apps", Name: "op"}
		f.Leases.List = append(f.Leases.List, newLease(key.Namespace, key.Name, holder, age, change...))
		f.Policies.Fencing = []Fencing{{"p", key}}
		f.Policies.Fences = []Fence{{Policy: "p", Lease: key, Recognition: by, Pods: []PodPlacement{{"op-1", "n1"}}}}
	}
}

func TestLockouts(t *testing.T) {
	token, recorded := withAnnotation(v1alpha1.FencingTokenAnnotation, "7"), withAnnotation(v1alpha1.HolderPodAnnotation, "x op-1 u1")
	steered := func(l *coordinationv1.Lease) { l.Labels[v1alpha1.SteeredLabel] = "true" }
	appointed := func(l *coordinationv1.Lease) { l.Spec.AcquireTime = l.Spec.RenewTime }
	forbidden := func(f *Facts) { f.Policies.Fences[0].PodsUnknown = "forbidden" }
	for name, test := range map[string]struct {
		change func(*Facts)
		want   Severity
		says   string
	}{
		"named by its Pod":             {fenced(ByUIDOrName, "op-1_x", 0), OK, ""},
		"named by its node":            {fenced(ByUIDOrName, "n1_x", 0), OK, ""},
		"matched by the coordinator":   {fenced(ByUIDOrName, "x", 0, withAnnotation(v1alpha1.MatchedPodAnnotation, "x op-1")), OK, ""},
		"named by neither":             {fenced(ByUIDOrName, "x", 0), Error, `p refuses the leader "x": its identity names neither`},
		"its Pod is gone":              {fenced(ByUIDOrName, "op-0_x", 8*time.Second), OK, ""},
		"Pods cannot be read":          {all(fenced(ByUIDOrName, "x", 0), forbidden), Unchecked, "forbidden"},
		"vacant":                       {fenced(ByUID, "", 0), OK, ""},
		"revoked":                      {fenced(ByUID, v1alpha1.RevokedHolder, 0), OK, ""},
		"an earlier release's policy":  {fenced(ByUID, "op-1_x", 0), Error, "earlier release"},
		"the same for a recorded Pod":  {fenced(ByUID, "x", 0, token, recorded), OK, ""},
		"registered":                   {fenced(ByUIDOrName, "x", 0, token, recorded), OK, ""},
		"registered, without a Pod":    {fenced(ByUIDOrName, "op-1", 0, token), Error, "has not recorded its Pod"},
		"only appointed":               {fenced(ByUIDOrName, "op-1", 0, token, appointed), OK, ""},
		"by token":                     {fenced(ByToken, "x", 0, token), OK, ""},
		"by token, without one":        {fenced(ByToken, "op-1_x", 0), Error, "no fencing token"},
		"by token, with an unused one": {fenced(ByToken, "op-1_x", 0, token, steered), Error, "no fencing token"},
	} {
		t.Run(name, func(t *testing.T) {
			facts := healthy()
			test.change(facts)
			found := slices.DeleteFunc(Examine(facts), func(f Finding) bool { return f.Check != "fencing" })
			if len(found) != 1 || found[0].Severity != test.want || !strings.Contains(found[0].Found, test.says) {
				t.Errorf("found %+v, want one finding of severity %s that says %q", found, test.want, test.says)
			}
		})
	}
}
