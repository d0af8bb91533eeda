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
	"testing"

	corev1 "k8s.io/api/core/v1"
)

const random = "0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f"

func TestBestFits(t *testing.T) {
	pod := func(name, node string, hostNetwork bool, env ...corev1.EnvVar) *corev1.Pod {
		return &corev1.Pod{
			Name: name,
			Spec: corev1.PodSpec{NodeName: node, HostNetwork: hostNetwork, Containers: []corev1.Container{{Env: env}}},
		}
	}
	nodeName := corev1.EnvVar{Name: "NODE", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "spec.nodeName"}}}
	pods := []*corev1.Pod{
		pod("web-1", "n1", false), pod("web-1-canary", "n1", false), pod("lease", "n1", false), pod("agent", "n2", false, nodeName),
		pod("operator", "ip-10-0-0-1.ec2.internal", true), pod("old", "n3", true), pod("new", "n3", true),
	}
	for identity, want := range map[string][]string{
		"web-1": {"web-1"}, "web-1_" + random: {"web-1"}, "web-1-external-cert-manager-controller": {"web-1"}, "WEB-1": {"web-1"},
		"web-1-canary_" + random: {"web-1-canary"}, "n2": {"agent"},
		"ip-10-0-0-1.ec2.internal-x7k2m9qpzb": {"operator"}, "ip-10-0-0-1-ec2-internal": {"operator"}, "ip-10-0-0-1_" + random: {"operator"},
		"n3_" + random: {"old", "new"},
		"web-10":       nil, "web": nil, "": nil, "n1_" + random: nil, "ip-10-0-0-10": nil, "1700000000001-1-driver": nil, "lease-coordinator.dev/revoked": nil,
	} {
		var got []string
		best, _ := BestFits(identity, pods, HostsOf)
		for _, p := range best {
			got = append(got, p.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q fits %q, want %q", identity, got, want)
		}
	}
}

func TestPerProcess(t *testing.T) {
	for _, test := range []struct {
		identity, host, uid string
		want                bool
	}{
		{"web_" + random, "web", "u", true},
		{"web", "web", "u", false},
		{"web_" + random, "web", random, false},
		{"node-" + random, "node-" + random, "u", false},
	} {
		if got := IsPerProcessIdentity(test.identity, []string{test.host}, test.uid); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

func TestSplittingIdentities(t *testing.T) {
	for _, test := range []struct {
		identity, hostPart       string
		hasSuffix, namesHostWeb0 bool
	}{
		{"web-0", "web-0", false, true},
		{"web-0_1f2e", "web-0", true, true},
		{"web-0_a_b", "web-0", true, true},
		{"web-0-1f2e", "web-0-1f2e", false, true},
		{"web-01_1f2e", "web-01", false, false},
		{"", "", false, false},
	} {
		if got := HostPart(test.identity); got != test.hostPart {
			t.Errorf("HostPart(%q) = %q, want %q", test.identity, got, test.hostPart)
		}
		if got := HasHostAndSuffix(test.identity, "web-0"); got != test.hasSuffix {
			t.Errorf("HasHostAndSuffix(%q, web-0) = %t", test.identity, got)
		}
		if got := NamesHost(test.identity, "web-0"); got != test.namesHostWeb0 {
			t.Errorf("NamesHost(%q, web-0) = %t", test.identity, got)
		}
	}
}
