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

package adopt

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestIsKubeVIPLease(t *testing.T) {
	pod := &corev1.Pod{}
	pod.Spec.Containers = []corev1.Container{{Env: []corev1.EnvVar{{Name: "vip_leasename", Value: "api"}, {Name: "LEASE", Value: "other"}}}}
	for name, want := range map[string]bool{"plndr-cp-lock": true, "plndr-svcs-lock": true, "kubevip-web": true, "api": true, "other": false} {
		if got := isKubeVIPLease(name, pod); got != want {
			t.Errorf("%s: %t, want %t", name, got, want)
		}
	}
}
