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

package strategy

import (
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func TestVersionsOfPods(t *testing.T) {
	none := protocol.Unreleased("")
	for _, test := range []struct{ image, label, args, binary, emulation string }{
		{"example.com:5000/app:v1.37.2@sha256:0a", "", "", "1.37.2", "1.37.0"},
		{"app:1.2.3", "2.0.1", "", "2.0.1", "2.0.0"},
		{"app:1.2.3_k3s1", "main", "", "1.2.3+k3s1", "1.2.0"},
		{"app:1.37.2", "", "--emulated-version 1.36", "1.37.2", "1.36.0"},
		{"app:1.37.2", "", "--emulated-version=other=1.1,kube=1.35", "1.37.2", "1.35.0"},
		{"example.com:5000/app", "", "", none, none},
		{"app:20260101", "", "", none, none},
	} {
		pod := &corev1.Pod{}
		pod.Labels = map[string]string{"app.kubernetes.io/version": test.label}
		pod.Spec.Containers = []corev1.Container{{Image: "proxy:9.9.9", Name: "proxy"}, {Name: "app", Image: test.image, Args: strings.Fields("--leader-elect " + test.args)}}
		if c := FromPod(pod, "l"); c.Binary.Text != test.binary || c.Emulation.Text != test.emulation {
			t.Errorf("%+v: got %s and %s", test, c.Binary.Text, c.Emulation.Text)
		}
	}
}

func TestPodsThatMayNotCompete(t *testing.T) {
	notReady := func(reason string) []corev1.PodCondition {
		return []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: reason}}
	}
	for _, test := range []struct {
		name, command, args string
		conditions          []corev1.PodCondition
		unready             bool
		want                Pod
	}{
		{name: "an image's own command", args: "--v=2", want: Pod{Program: "app"}},
		{name: "a subcommand", args: "webhook --v=2", want: Pod{Program: "app webhook"}},
		{name: "another command", command: "/bin/sleep", args: "1.5", want: Pod{Program: "sleep"}},
		{name: "no election", args: "--leader-elect=false", want: Pod{Program: "app", Unavailable: "has leader election turned off"}},
		{name: "a lost node", conditions: notReady(""), want: Pod{Program: "app", NodeLost: true}},
		{name: "a readiness gate", conditions: notReady("ReadinessGatesNotReady"), want: Pod{Program: "app"}},
		{name: "ready only as the leader", conditions: notReady(""), unready: true, want: Pod{Program: "app"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			pod := &corev1.Pod{}
			pod.Spec.Containers = []corev1.Container{{Image: "example.com:5000/team/app:1.2@sha256:0a", Command: strings.Fields(test.command), Args: strings.Fields(test.args)}}
			pod.Status.Conditions = test.conditions
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Ready: !test.unready, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
			got := *FromPod(pod, "l").Pod
			if got.Hosts = nil; !reflect.DeepEqual(got, test.want) {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestIdentitiesOfPods(t *testing.T) {
	for _, hostNetwork := range []bool{false, true} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{HostNetwork: hostNetwork, NodeName: "n1.example.com"}}
		pod.Name = "web-1"
		for identity, want := range map[string]bool{
			"web-1": true, "web-1_0b7f": true, "web-10": false, "web-10_0b7f": false, "web": false, "": false,
			"n1_0b7f": hostNetwork, "n1.example.com_0b7f": hostNetwork,
		} {
			if got := FromPod(pod, "l").Pod.Holds(identity); got != want {
				t.Errorf("hostNetwork %t: Holds(%q) = %t", hostNetwork, identity, got)
			}
		}
	}
}
