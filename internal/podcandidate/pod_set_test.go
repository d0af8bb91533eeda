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

package podcandidate

import (
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// Sharing changes no result, even where the lease's name chooses the container.
func TestPodSetShares(t *testing.T) {
	elects := []string{"--leader-elect"}
	set := NewPodSet([]*corev1.Pod{
		{Name: "b", Spec: corev1.PodSpec{Containers: []corev1.Container{
			{Name: "csi-attacher", Image: "attacher:1.0.0", Args: elects}, {Name: "csi-resizer", Image: "resizer:2.0.0", Args: elects},
		}}},
		{Name: "a", Spec: corev1.PodSpec{Containers: []corev1.Container{
			{Name: "proxy", Image: "proxy:3.0.0"}, {Name: "main", Image: "main:4.0.0", Args: elects},
		}}},
	})
	for _, lease := range []string{"attacher-1", "resizer-1", "attacher-2", "resizer-2"} {
		for _, container := range []string{"", "proxy", "csi-resizer"} {
			if got, want := set.Candidates(lease, container), FromPods(set.Pods(), lease, container); !reflect.DeepEqual(got, want) {
				t.Errorf("lease %s, container %q: got %+v, want %+v", lease, container, got, want)
			}
		}
	}
	if set.Candidates("attacher-1", "")[0].Pod != set.Candidates("attacher-2", "")[0].Pod {
		t.Error("two leases with the same containers have parsed a Pod twice")
	}
}
