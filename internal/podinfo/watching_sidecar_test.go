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
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestOnlyAWatchingSidecarIsExempt(t *testing.T) {
	for _, test := range []struct {
		command, args string
		isExempt      bool
	}{
		{"", "sidecar --election=op --watch --http=:4040 --service=op:8080", true},
		{"/candidate", "sidecar --watch=true --election op -v 2", true},
		{"/program/candidate sidecar --election=op", "--watch", true},
		{"", "sidecar --election=op", false},
		{"", "sidecar --election=op --watch --watch=false", false},
		{"", "sidecar --election=op --watch=$(WATCH)", false},
		{"", "sidecar --election=op --watch $(MORE)", false},
		{"", "sidecar --election --watch", false},
		{"", "sidecar --watch", false},
		{"", "sidecar --election=op --watch --leader-elect", false},
		{"", "exec --election=op -- worker --watch", false},
		{"/manager", "sidecar --election=op --watch", false},
		{"sh -c", "candidate sidecar --election=op --watch", false},
		{"", "", false},
	} {
		// Its name and its image are those of the sample in every case.
		sidecar := corev1.Container{
			Name: "candidate", Image: "lease-candidate", Command: strings.Fields(test.command), Args: strings.Fields(test.args),
			RestartPolicy: new(corev1.ContainerRestartPolicyAlways),
		}
		pod := &corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{sidecar}, Containers: []corev1.Container{{Name: "controller"}}}}
		if got := PossibleContainers(pod, "controller"); slices.Contains(got, "candidate") == test.isExempt {
			t.Errorf("%q %q: the elector may run in %q", test.command, test.args, got)
		}
	}
}
