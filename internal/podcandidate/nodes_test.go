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

package podcandidate_test

import (
	"cmp"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func someNodes() *podcandidate.Nodes {
	node := func(name, label string, addresses ...corev1.NodeAddress) podcandidate.Node {
		object := &corev1.Node{Name: name, Labels: map[string]string{corev1.LabelHostname: label}}
		object.Status.Addresses = addresses
		return podcandidate.NodeOf(podcandidate.TrimNode(object), nil)
	}
	return podcandidate.NewNodes([]podcandidate.Node{
		node("n1", "n1"),
		node("ip-10-0-0-1.ec2.internal", "ip-10-0-0-1.ec2.internal"),
		node("i-0abc", "", corev1.NodeAddress{Type: corev1.NodeInternalDNS, Address: "ip-10-0-0-2.ec2.internal"}, corev1.NodeAddress{Type: corev1.NodeInternalIP, Address: "10.0.0.2"}),
		node("10.0.0.3", "Rack3"),
		node("cp.east.example.com", "localhost"),
		node("cp.west.example.com", "localhost"),
		node("n2", "n1"),
	})
}

func TestNodeReadiness(t *testing.T) {
	for status, want := range map[corev1.ConditionStatus]bool{"": false, "True": false, "False": false, "Unknown": true} {
		object := &corev1.Node{}
		object.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeDiskPressure, Status: corev1.ConditionFalse}}
		if status != "" {
			object.Status.Conditions = append(object.Status.Conditions, corev1.NodeCondition{Type: corev1.NodeReady, Status: status})
		}
		if got := podcandidate.NodeOf(podcandidate.TrimNode(object), nil).Unreachable; got != want {
			t.Errorf("Ready=%q: unreachable is %t, want %t", status, got, want)
		}
	}
}

func TestFindNode(t *testing.T) {
	nodes := someNodes()
	for name, test := range map[string]struct{ host, want string }{
		"a Node's name beats another's label":   {"n1", "n1"},
		"a host without its domain":             {"ip-10-0-0-1", "ip-10-0-0-1.ec2.internal"},
		"a Node without its domain":             {"n2.example.com", "n2"},
		"an address":                            {"ip-10-0-0-2.ec2.internal", "i-0abc"},
		"an address without its domain":         {"ip-10-0-0-2", "i-0abc"},
		"a label, in any case":                  {"RACK3", "10.0.0.3"},
		"another domain is another host":        {"ip-10-0-0-1.example.com", ""},
		"a mere prefix is not the host":         {"ip-10-0-0", ""},
		"a short name that two Nodes share":     {"cp", ""},
		"a label that two Nodes share":          {"localhost", ""},
		"the full name of one of them is clear": {"cp.west.example.com", "cp.west.example.com"},
		"no name":                               {"", ""},
	} {
		if got := nodes.Find(test.host); got != test.want {
			t.Errorf("%s: Find(%q) = %q, want %q", name, test.host, got, test.want)
		}
	}
	for node, want := range map[string][]string{
		"i-0abc": {"i-0abc", "ip-10-0-0-2", "ip-10-0-0-2.ec2.internal"}, "cp.east.example.com": {"cp.east.example.com"}, "n2": {"n2"},
	} {
		if got := nodes.Aliases(node); !slices.Equal(got, want) {
			t.Errorf("Aliases(%q) = %q, want %q", node, got, want)
		}
	}
}

func TestPlace(t *testing.T) {
	const id = "_0b1c2d3e-0000-4000-8000-000000000000"
	nodeOfPod := func(name string) string { return map[string]string{"web-0": "n2"}[name] }
	for _, test := range []struct{ name, node, host, stated string }{
		{"ip-10-0-0-1" + id, "ip-10-0-0-1.ec2.internal", "ip-10-0-0-1", "ip-10-0-0-1"},
		{"web-0" + id, "n2", "web-0", "n2"},
		{"web-0", "n2", "", "n2"},
		{"laptop" + id, "laptop", "laptop", "laptop"},
		{"a", "", "", ""},
	} {
		c := strategy.NewCandidate(&metav1.ObjectMeta{Name: test.name}, strategy.Spec{})
		placed := someNodes().Place(c, nodeOfPod)
		if placed.Node != test.node || placed.Host() != test.host || c.Node != test.host {
			t.Errorf("%s: node %q and host %q, and the original has node %q", test.name, placed.Node, placed.Host(), c.Node)
		}
		if got := placed.StatedNode(); got != test.stated {
			t.Errorf("%s: a strategy sees node %q, want %q", test.name, got, test.stated)
		}
		if again := someNodes().Place(placed, nodeOfPod); again != placed {
			t.Errorf("%s: placing it again makes %+v", test.name, again)
		}
	}
}

func TestCordonTaints(t *testing.T) {
	for name, test := range map[string]struct {
		spec corev1.NodeSpec
		want bool
	}{
		"schedulable":    {corev1.NodeSpec{}, false},
		"unschedulable":  {corev1.NodeSpec{Unschedulable: true}, true},
		"a listed taint": {corev1.NodeSpec{Taints: []corev1.Taint{{Key: "gpu"}, {Key: "leaving"}}}, true},
		"another taint":  {corev1.NodeSpec{Taints: []corev1.Taint{{Key: "gpu"}}}, false},
	} {
		if got := podcandidate.NodeOf(podcandidate.TrimNode(&corev1.Node{Spec: test.spec}), []string{"leaving"}).Cordoned; got != test.want {
			t.Errorf("%s: cordoned is %t", name, got)
		}
	}
}

func TestZoneComesFromTheNode(t *testing.T) {
	inZone := func(zone string) *podcandidate.Nodes {
		node := &corev1.Node{Name: "n1", Labels: map[string]string{corev1.LabelTopologyZone: zone}}
		return podcandidate.NewNodes([]podcandidate.Node{podcandidate.NodeOf(podcandidate.TrimNode(node), nil)})
	}
	noPod := func(string) string { return "" }
	for _, stated := range []string{"", "own"} {
		meta := metav1.ObjectMeta{Name: "c", Labels: map[string]string{corev1.LabelHostname: "n1", corev1.LabelTopologyZone: stated}}
		pod := &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{NodeName: "n1", Containers: []corev1.Container{{Name: "main"}}}}
		for _, c := range append(podcandidate.FromPods([]*corev1.Pod{pod}, "l", ""), strategy.NewCandidate(&meta, strategy.Spec{})) {
			for _, zone := range []string{"a", "b", ""} {
				if c = inZone(zone).Place(c, noPod); c.Zone != cmp.Or(stated, zone) || inZone(zone).Place(c, noPod) != c {
					t.Errorf("%v candidate that states %q, on a Node in %q: got %q", c.Kind, stated, zone, c.Zone)
				}
			}
		}
	}
}
