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
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestEvidentContainer(t *testing.T) {
	for _, test := range []struct {
		name string
		// containers are a name, and then flags.
		containers []string
		onlyLease  bool
		want       string
	}{
		{"a flag beside a log shipper", []string{"manager --leader-elect", "logs"}, true, "manager"},
		{"no flag beside proxies", []string{"manager", "istio-proxy", "kube-rbac-proxy"}, false, "manager"},
		{"two elect, and only one has a flag", []string{"manager --leader-elect", "reloader"}, false, ""},
		{"the flag names this Lease", []string{"manager --leader-election-id=l", "other --leader-elect"}, false, "manager"},
		{"the flag names another Lease", []string{"manager --leader-election-id=other", "reloader"}, true, ""},
		{"the flag turns the election off", []string{"manager --leader-elect=false", "reloader"}, true, ""},
		{"two flags", []string{"attacher --leader-election", "resizer --leader-election"}, true, ""},
		{"a sidecar elects for the program", []string{"program", "leader-elector --leader-election-id=l"}, true, ""},
	} {
		pod := &corev1.Pod{}
		for _, text := range test.containers {
			words := strings.Fields(text)
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: words[0], Args: words[1:]})
		}
		if got, _ := EvidentContainer(pod, "l", test.onlyLease); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestResumes(t *testing.T) {
	for identity, want := range map[string]bool{
		"web": true, "n1": true, "web-external-cert-manager-controller": true, "web_a": true, "web_" + random: false, "n1-x7kq2bzp9f": false,
	} {
		if got := Resumes(identity, hostPod("a")); got != want {
			t.Errorf("%s: got %t", identity, got)
		}
	}
}
