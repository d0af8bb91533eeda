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

package plan

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// upgradeOf returns a function that plans an upgrade of three nodes, with that many leases in one namespace, all led on n1.
func upgradeOf(t testing.TB, leases int) func() *Plan {
	const lease = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"namespace":"ns","name":"l%[1]d"},
		"spec":{"holderIdentity":"n1_l%[1]d","leaseDurationSeconds":15,"renewTime":"2026-03-02T10:00:00.000000Z"}}`
	const candidate = `{"apiVersion":"coordination.k8s.io/v1beta1","kind":"LeaseCandidate",
		"metadata":{"namespace":"ns","name":"n%[2]d_l%[1]d","labels":{"kubernetes.io/hostname":"n%[2]d"}},
		"spec":{"leaseName":"l%[1]d","binaryVersion":"1.37.0","emulationVersion":"1.37.0","strategy":"OldestEmulationVersion","renewTime":"2026-03-02T10:00:00.000000Z"}}`
	var items []string
	for i := range leases {
		items = append(items, fmt.Sprintf(lease, i), fmt.Sprintf(candidate, i, 1), fmt.Sprintf(candidate, i, 2), fmt.Sprintf(candidate, i, 3))
	}
	c, err := snapshot.Read(strings.NewReader(`{"apiVersion":"v1","kind":"List","items":[` + strings.Join(items, ",") + `]}`))
	if err != nil {
		t.Fatal(err)
	}
	steps := make([]Step, 3)
	for i := range steps {
		if steps[i], err = ParseStep(fmt.Sprintf("n%d=1.38.0", i+1)); err != nil {
			t.Fatal(err)
		}
	}
	view := func() *snapshot.View { return c.At(c.Newest(), settings(t)) }
	return func() *Plan {
		p, err := Make(view(), c.Coordinated(""), steps, defaults)
		if err != nil {
			t.Fatal(err)
		}
		p.Improve(view, c.Coordinated(""), steps, defaults)
		return p
	}
}

func TestBetterOrderCountsAllLeases(t *testing.T) {
	const leases = sampleSize + 10
	want := &Order{Steps: []string{"n2=1.38.0", "n3=1.38.0", "n1=1.38.0"}, Total: leases}
	if p := upgradeOf(t, leases)(); p.Total != 3*leases || !reflect.DeepEqual(p.Better, want) {
		t.Errorf("%d changes, better %+v; want %d and %+v", p.Total, p.Better, 3*leases, want)
	}
}

// Ten times the leases should take ten times as long.
func BenchmarkUpgrade(b *testing.B) {
	for _, leases := range []int{1000, 10000} {
		b.Run(fmt.Sprint(leases), func(b *testing.B) {
			plan := upgradeOf(b, leases)
			for b.Loop() {
				plan()
			}
		})
	}
}
