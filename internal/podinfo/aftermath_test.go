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
	"time"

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
	own, other := hostPod("a", exited), hostPod("another", runs("main", 20))
	for name, pods := range map[string][]*corev1.Pod{"beside its Pod": {other, own}, "in place of its Pod": {other}} {
		for holder, want := range map[string]Survival{"web": NoSurvival, "n1": SurvivalProven} {
			a := afterExit(holder, own)
			a.See(protocol.Lease{Holder: holder, Renewed: protocol.Stamp(17e6)}, []*corev1.Pod{own})
			if got := a.See(protocol.Lease{Holder: holder, Renewed: protocol.Stamp(19e6)}, pods); got != want {
				t.Errorf("holder %s, %s: got %d, want %d", holder, name, got, want)
			}
		}
	}
}

// The last report of a deleted Pod never changes, so it must not keep its namesake's renewals under suspicion.
func TestSuspicionEndsWithANamesake(t *testing.T) {
	own := hostPod("a", ran("main", 5, 15))
	a, lease := afterExit("web", own), protocol.Lease{Holder: "web", Renewed: protocol.Stamp(17e6)}
	a.See(lease, []*corev1.Pod{own})
	lease.Renewed = protocol.Stamp(23e6)
	if got := a.See(lease, []*corev1.Pod{own}); got != SurvivalSuspected {
		t.Fatalf("with its own Pod alone: got %d, want %d", got, SurvivalSuspected)
	}
	if got := a.See(lease, []*corev1.Pod{own, hostPod("another", runs("main", 25))}); got != NoSurvival {
		t.Errorf("beside a namesake: got %d, want %d", got, NoSurvival)
	}
}

// A container that was never reported may have renewed. If a reboot has wiped it, only the restart count shows that it ran.
func TestAftermathOfAContainerThatCameAndWent(t *testing.T) {
	for restarts, want := range map[int32]Survival{1: SurvivalProven, 2: NoSurvival} {
		exited := ran("main", 5, 15)
		a := afterExit("n1", hostPod("a"))
		a.exitStatuses = []corev1.ContainerStatus{exited}
		next := after(exited, runs("main", 60))
		next.RestartCount = restarts
		if got := a.See(protocol.Lease{Holder: "n1", Renewed: protocol.Stamp(25e6)}, []*corev1.Pod{hostPod("a", next)}); got != want {
			t.Errorf("after %d restarts: got %d, want %d", restarts, got, want)
		}
	}
}

// afterExit returns the check for a holder that renews every 2 s, and whose container in the Pod has exited at second 15.
func afterExit(holder string, pod *corev1.Pod) Aftermath {
	return Aftermath{holder: holder, podUID: string(pod.UID), containers: []string{"main"}, exitTime: time.Unix(15, 0), renewalInterval: 2 * time.Second}
}

// A Pod that was never reported as running may have renewed, between the Pod that exited and the one that has run since second 30.
func TestAftermathOfAPodThatCameAndWent(t *testing.T) {
	steady := []float64{17, 19, 21, 23, 25, 27, 29}
	for name, test := range map[string]struct {
		between  []*corev1.Pod
		renewals []float64
		want     Survival
	}{
		"steady renewals, and no Pod in between": {renewals: steady, want: SurvivalProven},
		"a Pod in between":                       {between: []*corev1.Pod{hostPod("second")}, renewals: steady, want: NoSurvival},
		"renewals that end early":                {renewals: []float64{17, 19, 21}, want: NoSurvival},
		"one renewal":                            {renewals: []float64{27}, want: NoSurvival},
		"one renewal, and then the new Pod's":    {renewals: []float64{27, 27.02, 30, 32}, want: NoSurvival},
		"a pause after the new Pod's start":      {renewals: []float64{26, 28, 35}, want: SurvivalProven},
		"renewals that resume with the new Pod":  {renewals: []float64{17, 19, 30, 32}, want: NoSurvival},
	} {
		a := afterExit("n1", hostPod("first"))
		lease := protocol.Lease{Holder: "n1"}
		for _, second := range test.renewals {
			lease.Renewed = protocol.Stamp(second * 1e6)
			a.See(lease, test.between)
		}
		if got := a.See(lease, []*corev1.Pod{hostPod("last", runs("main", 30))}); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
	}
}
