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

package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var now = time.Unix(1000, 0)

func lease(name, holder string) checks.JudgedLease {
	x := &election.Explanation{
		Key: types.NamespacedName{Namespace: "ns", Name: name}, Now: now, NotBefore: now.Add(time.Second), Strategy: v1alpha1.Sticky,
		Lease: &coordinationv1.Lease{Annotations: map[string]string{}, Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder}},
	}
	return checks.JudgedLease{Explanation: x, Verdict: leadership.Of(x, nil)}
}

func TestHealth(t *testing.T) {
	active, led := []Coordinator{{Lock: "ns/lock"}}, []checks.JudgedLease{lease("a", "n1")}
	vacant := []checks.Finding{{Severity: checks.Error, Outcome: "lease-vacant"}}
	in := func(state leadership.State) []checks.JudgedLease {
		return []checks.JudgedLease{{Explanation: lease("b", "").Explanation, Verdict: leadership.Verdict{State: state}}}
	}
	for name, test := range map[string]struct {
		facts Facts
		want  Health
	}{
		"all is well":                   {Facts{Coordinators: active, Leases: led}, Healthy},
		"a lease is idle":               {Facts{Coordinators: active, Leases: in(leadership.Idle)}, Healthy},
		"a lease changes hands":         {Facts{Coordinators: active, Leases: in(leadership.Moving)}, Healthy},
		"a workload cannot be read":     {Facts{Coordinators: active, Leases: in(leadership.Unknown)}, Unknown},
		"a policy has no status yet":    {Facts{Coordinators: active, Findings: []checks.Finding{{Severity: checks.Unchecked}}}, Unknown},
		"the namespace does not exist":  {Facts{Coordinators: active, Namespace: "nss", NamespaceIsMissing: true}, Unhealthy},
		"a tenant cannot read the lock": {Facts{CoordinatorsUnknown: "no", Namespace: "ns", Leases: led}, Healthy},
		"no coordinator":                {Facts{Leases: led}, Unhealthy},
		"a lease has no leader":         {Facts{Coordinators: active, Findings: vacant}, Unhealthy},
		"a shard has no coordinator":    {Facts{Coordinators: []Coordinator{{Lock: "ns/lock-1-of-2"}}}, Unhealthy},
		"a namespace has none":          {Facts{Coordinators: active, Leases: led, Unhandled: []string{"ns"}}, Unhealthy},
		"a tenant's shard has one":      {Facts{Coordinators: []Coordinator{{Lock: "ns/lock-1-of-2"}}, Namespace: "ns"}, Healthy},
		"the lock cannot be read":       {Facts{CoordinatorsUnknown: "no", Leases: led}, Unknown},
		"the same, and a vacant lease":  {Facts{CoordinatorsUnknown: "no", Findings: vacant}, Unhealthy},
		"some leases cannot be read":    {Facts{Coordinators: active, LeasesUnknown: "no"}, Unknown},
	} {
		if got := Of(test.facts).Health; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestFitsOneScreen(t *testing.T) {
	f := Facts{Now: now}
	for i := range 100 {
		x := lease(fmt.Sprint("l", i), "")
		x.Drains = []protocol.Drain{{Node: fmt.Sprint("n", i%10)}}
		x.Lease.Annotations[v1alpha1.HandoffToAnnotation] = "n2"
		x.Decision.Reason = election.ReasonPaused
		f.Leases = append(f.Leases, x)
		f.Findings = append(f.Findings, checks.Finding{Object: "Lease " + x.Key.String(), Found: "no leader", Remedy: "See `kubectl lease-coordinator explain " + x.Key.String() + "`."})
	}
	text := fmt.Sprint(Of(f).Rows(3))
	for _, want := range []string{"100 coordinated: 100 Vacant", "Lease ns/l1: no leader] [Next: kubectl lease-coordinator explain ns/l1]", "98 further reasons", "No leader: ns/l0; ns/l1; ns/l2; and 97 more", "n2 until undrain; and 7 more", "ns/l0 to n2"} {
		if !strings.Contains(text, want) || len(text) > 24*80/2 {
			t.Errorf("%q is missing, or this is too long: %s", want, text)
		}
	}
}
