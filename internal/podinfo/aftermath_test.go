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

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestAftermath: the container of holder n1 is reported to have exited at second 15.
func TestAftermath(t *testing.T) {
	exited := ran("main", 5, 15)
	for name, test := range map[string]struct {
		holder   string
		renewals []float64
		then     corev1.ContainerStatus
		want     Survival
	}{
		"no renewal":                              {"n1", nil, after(exited, runs("main", 30)), NoSurvival},
		"a renewal in the second of the exit":     {"n1", []float64{15.9}, after(exited, runs("main", 30)), NoSurvival},
		"renewals of another holder":              {"n2", []float64{17, 25}, after(exited, runs("main", 30)), NoSurvival},
		"renewals, and a report that may be late": {"n1", []float64{17, 21}, exited, NoSurvival},
		"renewals for longer than that":           {"n1", []float64{17, 22}, exited, SurvivalSuspected},
		"a restart that explains them":            {"n1", []float64{17, 25}, after(exited, runs("main", 17)), NoSurvival},
		"a restart after them":                    {"n1", []float64{17}, after(exited, runs("main", 20)), SurvivalProven},
		"a start that is stamped late":            {"n1", []float64{17}, after(exited, runs("main", 18)), NoSurvival},
		"two restarts, which hide the first":      {"n1", []float64{17}, after(ran("main", 19, 20), runs("main", 30)), NoSurvival},
	} {
		a, l := Aftermath{holder: "n1", podUID: string(hostPod("a").UID), containers: []string{"main"}, exitTime: exited.State.Terminated.FinishedAt.Time}, protocol.Lease{Holder: test.holder}
		for _, at := range test.renewals {
			l.Renewed = protocol.Stamp(at * 1e6)
			a.See(l, []*corev1.Pod{hostPod("a", exited)})
		}
		if got := a.See(l, []*corev1.Pod{hostPod("a", test.then)}); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}

// Another Pod of the name may be on another node, so it refutes nothing. The next Pod of the node that the identity names does.
func TestAftermathAndOtherPods(t *testing.T) {
	exited := ran("main", 5, 15)
	own, other := hostPod("a", exited), hostPod("another", runs("main", 30))
	for name, pods := range map[string][]*corev1.Pod{"beside its Pod": {other, own}, "in place of its Pod": {other}} {
		for holder, want := range map[string]Survival{"web": NoSurvival, "n1": SurvivalProven} {
			a := Aftermath{holder: holder, podUID: string(own.UID), containers: []string{"main"}, exitTime: exited.State.Terminated.FinishedAt.Time}
			if got := a.See(protocol.Lease{Holder: holder, Renewed: protocol.Stamp(17e6)}, pods); got != want {
				t.Errorf("holder %s, %s: got %d, want %d", holder, name, got, want)
			}
		}
	}
}

// A Pod that was never reported may have written the renewal, between the Pod that exited and the one that runs now.
func TestAftermathOfAPodThatCameAndWent(t *testing.T) {
	a := Aftermath{holder: "n1", podUID: "first", containers: []string{"main"}, exitTime: ran("main", 5, 15).State.Terminated.FinishedAt.Time}
	renewal := protocol.Lease{Holder: "n1", Renewed: protocol.Stamp(17e6)}
	a.See(renewal, []*corev1.Pod{hostPod("second")})
	if got := a.See(renewal, []*corev1.Pod{hostPod("third", runs("main", 30))}); got != NoSurvival {
		t.Errorf("got %d, want no survival", got)
	}
}
