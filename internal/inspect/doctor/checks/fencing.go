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
	"cmp"
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
)

var fencingLeaseMissing = &Outcome{
	ID: "fencing-lease-missing", Severity: Error,
	When:   "A binding of an admission policy refers to a Lease that does not exist.",
	Impact: "No client can create or change the objects that the binding covers. If the binding has `parameterNotFoundAction: Allow`, the opposite happens: every client can write them, including former leaders.",
	Remedy: "If the application that used the Lease is gone, delete the binding. Otherwise find out why the application has no leader, or correct `paramRef` in the binding.",
}

var fencingUnmatched = &Outcome{
	ID: "fencing-matches-nothing", Severity: Error,
	When:   "A fencing policy matches no objects. Either it names a resource that the cluster does not serve, or it selects a cluster-scoped resource by namespace.",
	Impact: "Former leaders can still write the objects that the policy was meant to protect.",
	Remedy: "Delete the policy and its bindings, and generate it again with `coordinator fencing-policy` and `--service-account`. Spell the resource as `kubectl api-resources -o name` prints it. For a cluster-scoped resource, leave out `--namespaces`.",
}

var fencingChecks = []Check{
	{ID: "fencing", Question: "Does each fencing policy refer to a Lease and to resources that exist, and does it recognize the current leader?", Outcomes: []*Outcome{fencingLeaseMissing, fencingUnmatched, fencingLockout}, needs: parts(PartPolicies, PartLeases), run: checkFencing},
}

func checkFencing(x *examination, f *findings) {
	all := slices.SortedFunc(slices.Values(x.Policies.Fencing), func(a, b Fencing) int { return cmp.Compare(a.Binding, b.Binding) })
	switch {
	case x.Policies.Unknown != "":
		f.unchecked(cluster, x.Policies.Unknown)
		return
	case len(all) == 0:
		f.fine("no policy compares requests with a Lease")
		return
	case x.Leases.Unknown != "":
		f.unchecked(cluster, x.Leases.Unknown)
		return
	}
	missing := map[object][]string{}
	var leases []object
	for _, b := range all {
		// Those of nodes are not read.
		seen := b.Lease.Namespace != corev1.NamespaceNodeLease && (x.Leases.Only == "" || x.Leases.Only == b.Lease.Namespace)
		if !seen || slices.ContainsFunc(x.Leases.List, func(l *coordinationv1.Lease) bool { return l.Namespace == b.Lease.Namespace && l.Name == b.Lease.Name }) {
			continue
		}
		about := object{"Lease", b.Lease.Namespace, b.Lease.Name}
		if missing[about] == nil {
			leases = append(leases, about)
		}
		missing[about] = append(missing[about], b.Binding)
	}
	for _, about := range leases {
		f.add(fencingLeaseMissing, about, fmt.Sprintf("does not exist, and is referred to by %s", strings.Join(missing[about], ", ")))
	}
	for _, u := range x.Policies.Unmatched {
		f.add(fencingUnmatched, object{kind: "ValidatingAdmissionPolicy", name: u.Policy}, "matches no "+u.Resource)
	}
	checkLockouts(x, f)
	if len(f.list) == 0 {
		f.fine(fmt.Sprintf("%s to Leases, none of which is known to be missing", plural(len(all), "binding")))
	}
}
