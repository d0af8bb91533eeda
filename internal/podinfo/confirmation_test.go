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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestConfirms(t *testing.T) {
	type pods = []*corev1.Pod
	owned := func(kind, name string, uid types.UID, spec corev1.PodSpec) *corev1.Pod {
		owners := []metav1.OwnerReference{{Kind: kind, Controller: new(true)}}
		return &corev1.Pod{Name: name, UID: uid, OwnerReferences: owners, Spec: spec}
	}
	onHost := func(node string) corev1.PodSpec { return corev1.PodSpec{NodeName: node, HostNetwork: true} }
	var (
		stateful   = owned("StatefulSet", "op-0", "1", corev1.PodSpec{})
		namesake   = owned("StatefulSet", "op-0", "2", corev1.PodSpec{})
		longerName = owned("StatefulSet", "op-0-0", "3", corev1.PodSpec{})
		bare       = &corev1.Pod{Name: "op", UID: "4"}
		replica    = owned("ReplicaSet", "op-x7k2p", "5", corev1.PodSpec{})
		fixedHost  = owned("ReplicaSet", "op-x7k2p", "6", corev1.PodSpec{Hostname: "op"})
		sameHost   = owned("ReplicaSet", "op-b5n8q", "7", corev1.PodSpec{Hostname: "op"})
		onNode     = owned("StatefulSet", "op-0", "8", onHost("n1"))
		neighbour  = owned("StatefulSet", "op-1", "9", onHost("n1"))
		elsewhere  = owned("StatefulSet", "op-2", "10", onHost("n2"))
		mirror     = owned("Node", "op-n1", "11", corev1.PodSpec{})
		nextMirror = owned("Node", "op-n1", "12", corev1.PodSpec{})
		evicted    = neighbour.DeepCopy()
	)
	evicted.Status.Phase = corev1.PodFailed
	for name, test := range map[string]struct {
		identity string
		pod      *corev1.Pod
		current  pods
		want     bool
	}{
		"the Pod still has its name":              {"op-0_x", stateful, pods{stateful}, true},
		"another Pod has the name":                {"op-0_x", stateful, pods{namesake}, false},
		"another Pod fits better":                 {"op-0-0", stateful, pods{stateful, longerName}, false},
		"a StatefulSet's Pod is gone":             {"op-0_x", stateful, nil, false},
		"a Pod without an owner is gone":          {"op_x", bare, nil, false},
		"a Pod with a random name is gone":        {"op-x7k2p_x", replica, nil, true},
		"a Pod with a fixed host name is gone":    {"op_x", fixedHost, nil, false},
		"another Pod has the host name":           {"op_x", fixedHost, pods{fixedHost, sameHost}, false},
		"a Pod that goes by its node is gone":     {"n1_x", onNode, pods{elsewhere}, true},
		"another Pod goes by the same node":       {"n1_x", onNode, pods{onNode, neighbour}, false},
		"the other Pod of that node has finished": {"n1_x", onNode, pods{onNode, evicted}, true},
		"a mirror Pod is gone":                    {"op-n1_x", mirror, nil, true},
		"a mirror Pod was replaced":               {"op-n1_x", mirror, pods{nextMirror}, false},
	} {
		if got := ConfirmsHolderPod(test.identity, test.pod, test.current); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
