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

package kubelet_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

func TestInitContainers(t *testing.T) {
	type state struct{ initialized, ready, startsAgain bool }
	plain := corev1.Container{Name: "init"}
	sidecar := corev1.Container{Name: "init", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}
	probed := sidecar
	probed.StartupProbe = &corev1.Probe{}
	for name, tc := range map[string]struct {
		container corev1.Container
		exit      *kubelet.Exit
		want      state
	}{
		"one that runs is waited for":               {plain, nil, state{}},
		"one that has failed starts again":          {plain, &kubelet.Failed, state{startsAgain: true}},
		"one that has succeeded is done":            {plain, &kubelet.Completed, state{initialized: true, ready: true}},
		"a sidecar need only run":                   {sidecar, nil, state{initialized: true, ready: true}},
		"a sidecar's startup probe is waited for":   {probed, nil, state{}},
		"a sidecar that has succeeded starts again": {sidecar, &kubelet.Completed, state{startsAgain: true}},
	} {
		t.Run(name, func(t *testing.T) {
			pod := object("a")
			pod.Spec.InitContainers = []corev1.Container{tc.container}
			p := kubelet.NewProbed(pod)
			p.Start("init", began)
			if tc.exit != nil {
				p.Exit("init", *tc.exit, began)
			}
			status := p.Relist(true, began).Status
			_, due := p.StartsAt("init")
			if got := (state{p.Initialized("init"), status.InitContainerStatuses[0].Ready, due}); got != tc.want {
				t.Errorf("got %+v, want %+v", got, tc.want)
			}
			if status.Phase != corev1.PodPending {
				t.Errorf("the Pod is %s before its container has started", status.Phase)
			}
		})
	}
}
