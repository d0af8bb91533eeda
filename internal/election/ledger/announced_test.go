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

package ledger

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
)

// followsStopsIn shows a Lease of that namespace, and then a policy that has it follow announced stops.
func (f *fixture) followsStopsIn(namespace string) *policy.Index {
	lease := f.lease("a")
	lease.Namespace = namespace
	f.SeeLease(lease, f.clock)
	index := policy.NewIndex([]*policy.Policy{policy.Parse(&v1alpha1.LeasePolicy{
		Namespace: namespace, Name: "p",
		Spec: v1alpha1.LeasePolicySpec{Leases: []string{lease.Name}, FollowAnnouncedStops: new(true)},
	})})
	f.SeePolicies(index, index)
	return index
}

// A coordinator may handle only a tenant's namespace, and then may not read the Pods of kube-system.
func TestWhichFollowersNeedTheServersPods(t *testing.T) {
	for name, test := range map[string]struct {
		namespace    string
		hasFlag      bool
		wantsWatched bool
	}{
		"a lease of kube-system": {metav1.NamespaceSystem, true, true},
		"without the flag":       {metav1.NamespaceSystem, false, false},
		"a tenant's lease":       {"team", true, false},
	} {
		f := newFixture(t)
		settings := *f.settings
		if test.hasFlag {
			settings.DrainOnShutdown = ControlPlaneLeases()
		}
		index := f.followsStopsIn(test.namespace)
		if _, watched := f.Adoptions(&settings)[serversKey]; watched != test.wantsWatched {
			t.Errorf("%s: the Pods are watched: %t", name, watched)
		}
		f.SeePolicies(nil, index)
		if _, watched := f.Adoptions(&settings)[serversKey]; watched || len(f.stopFollowers) > 0 {
			t.Errorf("%s: after the policy's deletion, the Pods are watched: %t, and the followers are %v", name, watched, f.stopFollowers)
		}
	}
}

func TestPolicyAloneCausesNoQuestion(t *testing.T) {
	const stays, leaves = "10.0.0.1:6443", "10.0.0.2:6443"
	f := newFixture(t)
	f.followsStopsIn("team")
	f.SeeAPIServers([]string{stays, leaves}, f.clock)
	f.SeeAPIServers([]string{stays}, f.clock)
	f.elapse(4 * announced.AskPeriod)
	settings := *f.settings
	if asked := f.APIServersToAsk(&settings, f.clock); len(asked) > 0 {
		t.Errorf("without the flag, %q are asked", asked)
	}
	settings.DrainOnShutdown = ControlPlaneLeases()
	if asked := f.APIServersToAsk(&settings, f.clock); !slices.Equal(asked, []string{stays, leaves}) {
		t.Errorf("with the flag, %q are asked, want each server once", asked)
	}
}
