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
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestDefaultStrategiesOfAControlPlane(t *testing.T) {
	for _, test := range []struct{ owner, enabled, want string }{
		{"v1 Node", "*", "OldestMinorVersion OldestEmulationVersion"},
		{"v1 Node", "Rollout", ""},
		{"apps/v1 DaemonSet", "*", "OldestMinorVersion OldestEmulationVersion Rollout Sticky"},
		{"apps/v1 DaemonSet", "Rollout", "Rollout"},
	} {
		enabled, err := strategy.Select(strategy.BuiltIn(), []string{test.enabled})
		if err != nil {
			t.Fatal(err)
		}
		registry, err := strategy.NewRegistry(enabled...)
		if err != nil {
			t.Fatal(err)
		}
		w := &workload{isControlPlane: true, holderPod: &corev1.Pod{
			Labels: map[string]string{"component": "cloud-controller-manager"}, OwnerReferences: controllerNamed(test.owner)}}
		var got []string
		for _, name := range w.defaultStrategies(&policy.Settings{Strategies: registry}) {
			got = append(got, shortName(name))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
