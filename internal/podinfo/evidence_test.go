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

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ownedPod is in the namespace "system". A Pod of a DaemonSet or a Node is on the host network, and one of a Node is static.
func ownedPod(name, ownerKind, node, component string) *corev1.Pod {
	pod := &corev1.Pod{
		Namespace: "system", Name: name, Labels: map[string]string{"component": component},
		OwnerReferences: []metav1.OwnerReference{{Kind: ownerKind, Name: "owner", Controller: new(true)}},
		Spec:            corev1.PodSpec{NodeName: node, HostNetwork: ownerKind == "DaemonSet" || ownerKind == "Node", Containers: []corev1.Container{{Name: "main"}}},
	}
	if ownerKind == "Node" {
		pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "hash"}
	}
	return pod
}

func TestEvidentHolders(t *testing.T) {
	pods := []*corev1.Pod{
		ownedPod("web-5d7f-a", "ReplicaSet", "n1", ""),
		ownedPod("kube-scheduler-n1", "Node", "n1", "kube-scheduler"),
		ownedPod("kube-vip-n1", "Node", "n1", "kube-vip"),
		ownedPod("rke2-canal-a", "DaemonSet", "n1", ""),
		ownedPod("impostor-a", "DaemonSet", "n2", "kube-scheduler"),
		ownedPod("db", "StatefulSet", "db-node", ""),
	}
	for name, test := range map[string]struct{ namespace, lease, identity, want string }{
		"a Pod's name":                              {"system", "any", "web-5d7f-a_" + random, "web-5d7f-a"},
		"a Pod's name with a suffix, elsewhere":     {"other", "any", "web-5d7f-a-external", "web-5d7f-a"},
		"a Pod's name on the host network":          {"system", "any", "rke2-canal-a", "rke2-canal-a"},
		"a known component under its node's name":   {"system", "kube-scheduler", "n1_" + random, "kube-scheduler-n1"},
		"that component and another namespace":      {"other", "kube-scheduler", "n1_" + random, ""},
		"that component and another lease":          {"system", "kube-controller-manager", "n1_" + random, ""},
		"a DaemonSet with that component's label":   {"system", "kube-scheduler", "n2_" + random, ""},
		"a node's name, and a similar Pod":          {"system", "rke2", "n1", ""},
		"a node's name, and an unknown static Pod":  {"system", "kube-vip", "n1", ""},
		"a node whose name begins with a Pod's":     {"system", "any", "db-node", ""},
		"another host whose name begins with a Pod": {"system", "any", "db-backup_" + random, ""},
	} {
		found, _ := EvidentHolders(&metav1.ObjectMeta{Namespace: test.namespace, Name: test.lease}, test.identity, pods)
		var got []string
		for _, pod := range found {
			got = append(got, pod.Name)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestNoElection(t *testing.T) {
	replica := ownedPod("web-5d7f-x2x9q", "ReplicaSet", "n1.example.com", "")
	for name, test := range map[string]struct {
		lease  metav1.ObjectMeta
		holder *corev1.Pod
		want   string
	}{
		"named after the workload":       {metav1.ObjectMeta{Name: "web"}, replica, ""},
		"a hash and a domain":            {metav1.ObjectMeta{Name: "86f835c3.example.com"}, replica, ""},
		"a node's name within a word":    {metav1.ObjectMeta{Name: "plugin1"}, replica, ""},
		"a control plane's":              {metav1.ObjectMeta{Name: "kube-scheduler"}, ownedPod("kube-scheduler-kube", "Node", "kube", "kube-scheduler"), ""},
		"named after the Pod":            {metav1.ObjectMeta{Name: "member-web-5d7f-x2x9q"}, replica, "each Pod"},
		"with the Pod's ordinal":         {metav1.ObjectMeta{Name: "shard-2"}, ownedPod("db-2", "StatefulSet", "n1", ""), "each Pod"},
		"named after the node":           {metav1.ObjectMeta{Name: "agent-n1"}, replica, "each node"},
		"owned by an operator's cluster": {metav1.ObjectMeta{Name: "db", OwnerReferences: []metav1.OwnerReference{{Kind: "Cluster", Name: "db"}}}, replica, "Cluster db"},
	} {
		got := DoubtAbout(&coordinationv1.Lease{ObjectMeta: test.lease}, test.holder, NotContested)
		if (got == nil) != (test.want == "") || got != nil && !strings.Contains(got.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", name, got, test.want)
		}
	}
}

func TestLeaseMayBelongToItsHoldersWorkload(t *testing.T) {
	for _, test := range []struct {
		controller, owner metav1.OwnerReference
		accepted          bool
	}{
		{metav1.OwnerReference{Kind: "ReplicaSet", Name: "web-5d7f"}, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}, true},
		{metav1.OwnerReference{Kind: "ReplicaSet", Name: "web-5d7f"}, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-6c9f"}, true},
		{metav1.OwnerReference{Kind: "StatefulSet", Name: "web"}, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "web"}, true},
		{metav1.OwnerReference{Kind: "ReplicaSet", Name: "web-db-5d7f"}, metav1.OwnerReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}, false},
		{metav1.OwnerReference{Kind: "Cluster", Name: "db"}, metav1.OwnerReference{APIVersion: "postgresql.cnpg.io/v1", Kind: "Cluster", Name: "db"}, false},
	} {
		test.controller.Controller = new(true)
		pod := &corev1.Pod{Name: "web-5d7f-x7k2p", OwnerReferences: []metav1.OwnerReference{test.controller}}
		lease := &coordinationv1.Lease{Name: "election", OwnerReferences: []metav1.OwnerReference{test.owner}}
		if doubt := DoubtAbout(lease, pod, NotContested); (doubt == nil) != test.accepted {
			t.Errorf("%s %s, for a Pod of %s: %v", test.owner.Kind, test.owner.Name, test.controller.Name, doubt)
		}
	}
}
