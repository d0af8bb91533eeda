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
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A newer Pod leads beside an older standby. Only a silent kubelet keeps the coordinator from replacing it, and adopt says so beforehand.
func TestAdoptForeseesWhatANodeDecides(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	for ready, wantReplaced := range map[corev1.ConditionStatus]bool{corev1.ConditionUnknown: false, corev1.ConditionFalse: true, corev1.ConditionTrue: true} {
		name := "ready-" + strings.ToLower(string(ready))
		f.createAll(&corev1.Node{Name: name, Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}},
		}})
		leader := f.pod(form{workload: name}, quietNode)
		standby := framework.NewPod(f.ns, name+"-old", "1.1.0")
		standby.Labels = leader.Labels
		standby.OwnerReferences = leader.OwnerReferences
		standby.Spec.NodeName = name
		f.must(f.cluster.ReportStarted(f.ctx, standby))
		lease := f.heldLease(name, leader.Name+aUUID)

		_, said := f.leasectlAsAdmin("adopt", "--all", "--strategy=OldestEmulationVersion", "--timeout=1s", "--dry-run")
		if foreseen := strings.Contains(said, name+": the leader will be replaced"); foreseen != wantReplaced {
			t.Errorf("Ready=%s: want a replacement to be foreseen: %t\n%s", ready, wantReplaced, said)
		}
		f.renew(lease)
		code, said := f.leasectlAsAdmin("adopt", name, "--strategy=OldestEmulationVersion", "--yes")
		if isDoubted := strings.Contains(said, "No leader is stopped for "+standby.Name); code != 0 || isDoubted == wantReplaced {
			t.Errorf("Ready=%s: exit code %d:\n%s", ready, code, said)
		}
		if wantReplaced {
			f.eventually("the revocation of "+name, func() bool {
				// The coordinator revokes no leader before it has seen it renew.
				f.renew(lease)
				return protocol.HolderOf(f.reread(lease)) == v1alpha1.RevokedHolder
			})
		} else if _, said = f.leasectlAsAdmin("explain", name); protocol.HolderOf(f.reread(lease)) != leader.Name+aUUID || !strings.Contains(said, "no live candidate ranks above it") {
			t.Errorf("Ready=%s: the leader does not stay:\n%s", ready, said)
		}
	}
}
