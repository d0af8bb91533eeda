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

package simulation

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// binding is a situation in which a container is reported to have exited while the holder of an adopted lease lives.
type binding struct {
	name, script string
	// mistake returns a PodMutation that binds the holder to that container.
	mistake func() podMutation
}

type podMutation = func(name string, pod *corev1.Pod, now metav1.Time) *corev1.Pod

// shorthand expands the scripts. Renewals are far apart, so that none disproves a wrong report before the coordinator acts on it.
var shorthand = strings.NewReplacer(
	"ELECTOR", "plain timing=60s/40s/15s",
	"ADOPT", "run 1s; annotate lease adopt=app=x; candidate standby plain identity={pod}_{uuid} timing=60s/40s/15s; run 1m",
	"RENEWED", "await renewal; run 2s",
)

const (
	leaderN1     = "candidate n1 ELECTOR identity={pod}_{uuid}; ADOPT; "
	leaderOnNode = "candidate n1 ELECTOR identity={node}_{uuid} static host=node; ADOPT; "
	namesake     = "pod n1 force-deleted; run 3s; candidate n1 ELECTOR identity={pod}_{uuid} host=other"
)

var bindings = []binding{
	{"a Pod is force-deleted, and the next of its name exits", leaderN1 + namesake + "; run 1m; RENEWED; kill n1", goesByName},
	{
		"the same, and the coordinator has only seen the second Pod",
		leaderN1 + "coordinator kill; " + namesake + "; run 5s; coordinator start; run 1m; RENEWED; kill n1", goesByName,
	},
	{
		"the same, and the second Pod's clock is behind",
		leaderN1 + "coordinator kill; " + namesake + " clock=-70s; run 5s; coordinator start; run 1m; RENEWED; kill n1", goesByName,
	},
	{
		"a force-deleted Pod acquires the lease beside the next of its name",
		"candidate first ELECTOR releases; run 1s; annotate lease adopt=app=x; candidate n1 ELECTOR identity={pod}_{uuid}; run 1m; " +
			namesake + " idle; run 10s; stop first; run 2m; RENEWED; kill n1",
		goesByName,
	},
	{
		"another Pod on the node's network exits",
		"candidate n2 ELECTOR identity={node}_{uuid} static host=node idle; " + leaderOnNode + "RENEWED; kill n2", overlooks("n1"),
	},
	{
		"the same, while the holder's Pod terminates",
		"candidate n2 ELECTOR identity={node}_{uuid} static host=node idle; " + leaderOnNode + "pod n1 deleted; run 40s; RENEWED; kill n2", overlooks("n1"),
	},
	{
		"the same, after the holder's Pod was force-deleted",
		"candidate n2 ELECTOR identity={node}_{uuid} static host=node idle; " + leaderOnNode + "pod n1 force-deleted; run 1m; RENEWED; kill n2", overlooks("n1"),
	},
	{
		"a Pod exits whose name begins that of the holder's",
		"candidate n1 ELECTOR idle; candidate n1-b ELECTOR identity={pod}; ADOPT; RENEWED; kill n1", overlooks("n1-b"),
	},
	{
		"the same, and the holder's Pod is gone",
		"candidate n1 ELECTOR idle; candidate n1-b ELECTOR identity={pod}; ADOPT; pod n1-b force-deleted; run 1m; RENEWED; kill n1", overlooks("n1-b"),
	},
	{
		"an exit is reported after the process is back under the same identity",
		"candidate n1 ELECTOR identity={pod} restart=3s; ADOPT; pod n1 kubelet-lags; RENEWED; kill n1", takesExitForNew,
	},
	{
		"the same, and it was back within the second",
		"candidate n1 ELECTOR identity={pod} restart=300ms; ADOPT; RENEWED; kill n1", takesExitForNew,
	},
	{
		"the same, and the coordinator has missed one of its first two renewals",
		"candidate n1 ELECTOR identity={pod} restart=300ms; ADOPT; RENEWED; coordinator miss 1s; pod n1 kubelet-stops; kill n1; run 2s; pod n1 kubelet-starts", takesExitForNew,
	},
	{
		"an exit is reported after the next process has acquired the lease",
		"candidate n1 plain identity={pod}_{uuid} restart=3s; run 1s; annotate lease adopt=app=x; run 1m; pod n1 kubelet-lags; kill n1", takesExitForNew,
	},
	{"a sidecar exits", "candidate n1 ELECTOR identity={pod}_{uuid}; pod n1 has-sidecar; ADOPT; RENEWED; pod n1 neighbour-exited", seesOnlyContainer(1)},
	{
		"the first container exits, and the holder runs in the second",
		"candidate n1 ELECTOR identity={pod}_{uuid}; pod n1 has-sidecar; ADOPT; RENEWED; pod n1 exited", seesOnlyContainer(0),
	},
	{
		"a sidecar exits that the operator has named by mistake",
		"candidate n1 ELECTOR identity={pod}_{uuid}; pod n1 has-sidecar; run 1s; annotate lease adopt-container=neighbour; " +
			"ADOPT; RENEWED; pod n1 neighbour-exited",
		seesOnlyContainer(1),
	},
	{"the holder outlives its container in a shared process namespace", outlives("shares-processes"), believes(hasExited)},
	{"the holder outlives its container in the node's process namespace", outlives("has-host-pid"), believes(hasExited)},
	{"CRI-O cannot ask its runtime", leaderN1 + "RENEWED; pod n1 runtime-unreachable", believes(hasExited)},
	{"the kubelet cannot find the container", leaderN1 + "RENEWED; pod n1 status-unknown", believes(hasExited)},
	{"the Pod is deleted", leaderN1 + "RENEWED; pod n1 deleted", believes(func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil })},
	{"the Pod is gone", leaderN1 + "RENEWED; pod n1 force-deleted", believes(func(p *corev1.Pod) bool { return p == nil })},
	{"the Pod has failed", leaderN1 + "RENEWED; pod n1 failed", believes(func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodFailed })},
	{"the node is not ready", leaderN1 + "RENEWED; pod n1 node-not-ready", believes(func(p *corev1.Pod) bool { return !isReady(p) })},
}

func outlives(event string) string {
	return "candidate n1 ELECTOR identity={pod}_{uuid}; pod n1 " + event + "; ADOPT; RENEWED; pod n1 exited"
}

// No report ends the claim of a holder that lives, and the simulation would notice if one did.
func TestWrongBindings(t *testing.T) {
	for _, b := range bindings {
		t.Run(b.name, func(t *testing.T) {
			script := "watch-pods; " + shorthand.Replace(b.script) + "; run 1m"
			if w, err := playScript(script); err != nil {
				t.Errorf("%v\n%s", err, w.Transcript())
			}
			w, err := playScript(script, func(o *Options) { o.PodMutation = b.mistake() })
			if err == nil || !strings.Contains(err.Error(), "I1") {
				t.Errorf("with the mistake: got %v, want a claim to be ended\n%s", err, w.Transcript())
			}
		})
	}
}

func hasExited(p *corev1.Pod) bool { return p.Status.ContainerStatuses[0].State.Terminated != nil }

// believes shows each Pod as it first was, until a signal makes its container exit.
func believes(signal func(*corev1.Pod) bool) func() podMutation {
	return func() podMutation {
		shown := map[string]*corev1.Pod{}
		return func(name string, pod *corev1.Pod, now metav1.Time) *corev1.Pod {
			switch first := shown[name]; {
			case first == nil && pod != nil:
				pod.Spec.HostPID, pod.Spec.ShareProcessNamespace = false, nil
				shown[name] = pod
			case first != nil && !hasExited(first) && signal(pod):
				containerExited(first, &first.Status.ContainerStatuses[0], now.Time)
			}
			return shown[name].DeepCopy()
		}
	}
}

// goesByName takes all Pods of one name for the first.
var goesByName = believes(func(p *corev1.Pod) bool { return p != nil && hasExited(p) })

func overlooks(hidden string) func() podMutation {
	return func() podMutation {
		return func(name string, pod *corev1.Pod, _ metav1.Time) *corev1.Pod {
			if name == hidden {
				return nil
			}
			return pod
		}
	}
}

// takesExitForNew takes an exit to have happened when it is reported.
func takesExitForNew() podMutation {
	mutate := believes(func(p *corev1.Pod) bool { return hasExited(p) || p.Status.ContainerStatuses[0].RestartCount > 0 })()
	return func(name string, pod *corev1.Pod, now metav1.Time) *corev1.Pod {
		return mutate(name, pod, metav1.NewTime(now.Add(time.Second)))
	}
}

func seesOnlyContainer(i int) func() podMutation {
	return func() podMutation {
		return func(_ string, p *corev1.Pod, _ metav1.Time) *corev1.Pod {
			if p != nil && len(p.Spec.Containers) > 1 {
				p.Spec.Containers, p.Status.ContainerStatuses = p.Spec.Containers[i:i+1], p.Status.ContainerStatuses[i:i+1]
			}
			return p
		}
	}
}
