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

package election

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func TestStoppedElector(t *testing.T) {
	const proxy = "istio-proxy"
	pod := func(first, second string, secondRuns bool) *corev1.Pod {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		p := &corev1.Pod{
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: first}, {Name: second}}},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: first, State: running}, {Name: second}}},
		}
		if secondRuns {
			p.Status.ContainerStatuses[1].State = running
		}
		return p
	}
	for name, test := range map[string]struct {
		first, second       string
		inStandby, inHolder bool
		named, want         string
	}{
		"all run":                               {"first", "second", true, true, "", ""},
		"the standby lacks one":                 {"first", "second", false, true, "", "second"},
		"the holder leads without it":           {"first", "second", false, false, "", ""},
		"another one is named":                  {"first", "second", false, true, "first", "second"},
		"a proxy is named":                      {proxy, "second", false, true, proxy, "second"},
		"a proxy is down beside the named one":  {"first", proxy, false, true, "first", ""},
		"a proxy is down, and nothing is named": {"first", proxy, false, true, "", proxy},
	} {
		standby, holder := pod(test.first, test.second, test.inStandby), pod(test.first, test.second, test.inHolder)
		pods := podcandidate.FromPods([]*corev1.Pod{standby, holder}, "lock", test.named)
		if got := stoppedElector(pods[0].Pod, pods[1].Pod); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestSkewBesideAStandbyWithAContainerDown(t *testing.T) {
	s := replicas(t, "n1 1.37.0", "n2 1.36.0")
	s.Adoption = &Adoption{PodSelection: protocol.PodSelection{Selector: "app=web"}}
	s.Candidates[0].Pod = &strategy.Pod{State: strategy.PodRunning, Hosts: []string{"n1"}}
	s.Candidates[1].Pod = &strategy.Pod{State: strategy.PodRunning, Hosts: []string{"n2"}, StoppedContainers: []string{"sidecar"}}
	x := Explain(s)
	if want := "leader n1 (1.37.0) is newer than candidate n2 (1.36.0)"; x.Skew() != want {
		t.Errorf("skew: %q, want %q", x.Skew(), want)
	}
	if skew := x.SkewBesideLive(); skew != "" {
		t.Errorf("adopt would promise to replace the leader, since %s", skew)
	}
}

func TestSkewBesideABlamedStandby(t *testing.T) {
	s := replicas(t, "n1 1.37.0", "n2 1.36.0")
	s.Adoption = &Adoption{PodSelection: protocol.PodSelection{Selector: "app=web"}}
	for i, name := range []string{"n1", "n2"} {
		s.Candidates[i].Pod = &strategy.Pod{State: strategy.PodRunning, Hosts: []string{name}, Started: at(0)}
	}
	s.Observed.Absences = []absence{absenceOf(&s.Candidates[1], s.Now)}
	if x := Explain(s); x.Skew() == "" || x.SkewBesideLive() != "" {
		t.Errorf("skew: %q; beside live Pods: %q", x.Skew(), x.SkewBesideLive())
	}
}
