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

package e2e

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// OpenShift checks who may set owner references. Candidates and histories get their owners there, and a history that has lost
// its owner, as in a restore from a backup, is still written.
func TestOwnerReferencesEnforced(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{
		NoLeaseCandidateAPI: true, APIServerArgs: []string{"--enable-admission-plugins=OwnerReferencesPermissionEnforcement"},
	})
	if err := cluster.ApplyKustomization(t.Context(), "config/crd"); err != nil {
		t.Fatal(err)
	}
	a := newArenaOn(t, cluster)
	a.allowWorkers()
	startCoordinators(t, a.ctx, a.node, 1)
	const podUID = "7b1f0c1e-52a4-4d0b-9c55-0d6f3f3a9e10"
	first := a.worker("first", "1.36", func(o *framework.WorkerOptions) {
		o.Env = append(o.Env, "POD_NAME=first", "POD_UID="+podUID, "POD_NAMESPACE="+a.ns)
	})
	a.waitLeader("first", patience)
	if owners := a.waitKinds("first", patience, ourKind).GetOwnerReferences(); len(owners) != 1 || owners[0].UID != podUID {
		t.Errorf("the candidate's owners are %v", owners)
	}
	a.waitTerms("first")

	api, err := history.NewClient(a.node.Config())
	a.must(err)
	stored := &v1alpha1.LeaseHistory{}
	a.must(api.Get(a.ctx, types.NamespacedName{Namespace: a.ns, Name: "l"}, stored))
	if owners := stored.OwnerReferences; len(owners) != 1 || owners[0].UID != a.get().UID {
		t.Errorf("the history's owners are %v", owners)
	}
	a.must(api.Patch(a.ctx, stored, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`))))
	a.worker("second", "1.36")
	a.must(first.Stop(a.ctx))
	a.waitTerms("second", "first")
}
