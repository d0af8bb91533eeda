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

package doctor

import (
	"reflect"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

func TestNoteFence(t *testing.T) {
	g, lease := &gatherer{facts: &checks.Facts{}}, types.NamespacedName{Namespace: "kube-system", Name: "l"}
	note := func(name, variable, account string) {
		policy := &admissionregistrationv1.ValidatingAdmissionPolicy{}
		policy.Name, policy.Spec.Variables = name, []admissionregistrationv1.Variable{{Name: variable}}
		policy.Spec.MatchConditions = []admissionregistrationv1.MatchCondition{{Expression: "request.userInfo.username" + account}}
		g.noteFence(policy, lease)
	}
	const one, every = " == 'system:serviceaccount:shop:orders'", ".startsWith('system:serviceaccount:apps:')"
	note("fencing-pods.old", "holder", one)
	note("fencing-pods.old", "holder", one)
	note("fencing-pods.new", "byName", every)
	note("fencing-tokens.t", "token", one)
	note("handwritten", "holder", one)
	want := []checks.Fence{
		{Policy: "fencing-pods.old", Lease: lease, Recognition: checks.ByUID, Namespace: "shop"},
		{Policy: "fencing-pods.new", Lease: lease, Recognition: checks.ByUIDOrName, Namespace: "apps"},
		{Policy: "fencing-tokens.t", Lease: lease, Recognition: checks.ByToken, Namespace: "shop"},
	}
	if got := g.facts.Policies.Fences; !reflect.DeepEqual(got, want) {
		t.Errorf("noted %+v, want %+v", got, want)
	}
}
