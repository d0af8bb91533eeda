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

package podinfo

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestCSIHolder(t *testing.T) {
	controller := func(name, node string, driverArgs ...string) *corev1.Pod {
		return &corev1.Pod{Name: name, Spec: corev1.PodSpec{NodeName: node, HostNetwork: true, Containers: []corev1.Container{
			{Name: "driver", Args: driverArgs},
			{Name: "provisioner", Image: "example.com/sig-storage/csi-provisioner:v6.2.0"},
			{Name: "csi-resizer"},
		}}}
	}
	pods := []*corev1.Pod{
		controller("csi-nfs-controller-a", "n1.example.com"), controller("csi-smb-controller-a", "n1.example.com"),
		controller("storage-a", "n1.example.com", "--drivername=files.example.com"), controller("lone-a", "n2"),
	}
	for _, test := range []struct{ lease, identity, want string }{
		{"nfs-csi-k8s-io", "n1-example-com", "csi-nfs-controller-a"},
		{"external-resizer-smb-csi-k8s-io", "n1", "csi-smb-controller-a"},
		{"files-example-com", "n1", "storage-a"},
		{"external-resizer-disks-example-com", "n2", "lone-a"},
		// Any of three controllers may hold it.
		{"external-resizer-disks-example-com", "n1", ""},
		{"external-attacher-leader-nfs-csi-k8s-io", "n1", ""},
		{"plndr-cp-lock", "n2", ""},
		{"nfs-csi-k8s-io", "n1_x7k2p", ""},
		{"nfs-csi-k8s-io", "n3", ""},
	} {
		got := ""
		if pod := CSIHolder(test.lease, test.identity, pods); pod != nil {
			got = pod.Name
		}
		if got != test.want {
			t.Errorf("%s, held by %s: got %q, want %q", test.lease, test.identity, got, test.want)
		}
	}
}
