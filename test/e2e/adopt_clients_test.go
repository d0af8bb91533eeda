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
	"encoding/json"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// The real API server records what each client writes, and adopt and the coordinator draw the same conclusion from it. Each lease has a
// standby that is barred, and that a reservation would refuse. The simulation shows what the electors then do.
func TestClientsAreRecognisedByTheirWrites(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	const unreserved = "no Pod is refused"
	for _, test := range []struct {
		name string
		// In manager, POD is replaced. acquires is the kind of patch that begins a term, and precision that of the timestamps.
		manager   string
		acquires  types.PatchType
		precision time.Duration
		code      int
		says      string
		reserved  bool
	}{
		{name: "client-go", manager: "manager", acquires: types.MergePatchType, precision: time.Microsecond, reserved: true},
		{name: "kube-leader-election", manager: "POD", acquires: types.MergePatchType, precision: time.Microsecond, says: unreserved},
		{name: "kubert", manager: "kubert", acquires: types.ApplyPatchType, precision: time.Microsecond, says: unreserved},
		{
			name: "spring", manager: "Kubernetes Java Client", acquires: types.MergePatchType, precision: time.Millisecond,
			code: cmdbase.ExitRefused, says: "official Java client",
		},
	} {
		a, app := f.about(f.ns, test.name), form{workload: test.name}
		holder, barred := f.pod(app, cordonedNode), f.pod(app, drainedNode)
		f.pod(app, quietNode)
		unbarred := barred.DeepCopy()
		metav1.SetMetaDataAnnotation(&barred.ObjectMeta, v1alpha1.IneligibleAnnotation, "testing")
		f.must(f.cluster.Client().Patch(f.ctx, barred, client.MergeFrom(unbarred)))

		// The API server keeps no managedFields for an object that was created without any field.
		lease := &coordinationv1.Lease{Namespace: f.ns, Name: test.name, Labels: holder.Labels}
		f.createAll(lease)
		now := func() *metav1.MicroTime {
			return new(metav1.NewMicroTime(time.Now().Truncate(2 * test.precision).Add(test.precision)))
		}
		write := func(kind types.PatchType, spec coordinationv1.LeaseSpec) {
			patch, err := json.Marshal(coordinationv1.Lease{APIVersion: "coordination.k8s.io/v1", Kind: "Lease", Spec: spec})
			f.must(err)
			manager := client.FieldOwner(strings.ReplaceAll(test.manager, "POD", holder.Name))
			f.must(f.cluster.Client().Patch(f.ctx, lease, client.RawPatch(kind, patch), manager))
		}
		acquired := now()
		write(test.acquires, coordinationv1.LeaseSpec{HolderIdentity: &holder.Name, AcquireTime: acquired, RenewTime: acquired, LeaseDurationSeconds: new(int32(600))})
		f.observe(10 * time.Millisecond)
		write(types.MergePatchType, coordinationv1.LeaseSpec{RenewTime: now()})

		a.prints(test.code, test.says, "adopt", a.lease, "--strategy=Rollout", "--yes")
		if test.code != 0 {
			f.createAll(f.policy(test.name, "leases: ["+test.name+"], pods: {selector: {matchLabels: {app: "+test.name+"}}}"))
			f.waitReadiness(test.name, true, v1alpha1.PolicyOnlyObserved, test.says)
		}
		a.eventually("the Lease to be marked", func() bool { return protocol.Steered(a.get()) })
		if successors := protocol.ReservationOf(a.get()).Successors; (successors != "") != test.reserved {
			t.Errorf("%s: the Lease is reserved for %q", test.name, successors)
		}
	}
}
