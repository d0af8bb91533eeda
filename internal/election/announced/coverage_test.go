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

package announced

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// followerOn returns a lease of that duration, with one candidate on the node.
func followerOn(node string, leaseDuration time.Duration, servers ...*corev1.Pod) StopAwareLease {
	return StopAwareLease{
		ControlPlane: ControlPlane{Nodes: plane.Nodes, Servers: servers},
		Candidates:   []*strategy.Candidate{{Name: "app", Node: node}},
		Holder:       &protocol.Tracker{Held: protocol.Lease{Exists: true, Holder: "app", Renewed: 1, Duration: leaseDuration}},
	}
}

func TestObstacleToFollowingServers(t *testing.T) {
	serverWith := func(flags ...string) *corev1.Pod {
		return &corev1.Pod{Spec: corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "kube-apiserver", Command: append([]string{"kube-apiserver"}, flags...)}}}}
	}
	for name, test := range map[string]struct {
		listed   []string
		follower StopAwareLease
		want     string
	}{
		"the server's Pod is not known": {[]string{a, b}, followerOn("a", 15*time.Second), ""},
		"the delay is just enough":      {[]string{a, b}, followerOn("a", 15*time.Second, serverWith("--shutdown-delay-duration=13s")), ""},
		"the delay is too short": {
			[]string{a, b}, followerOn("a", 15*time.Second, serverWith("--shutdown-delay-duration=12s")), "its leader could not step down within a kube-apiserver's shutdown delay of 12s",
		},
		"the lease is too long":      {[]string{a, b}, followerOn("a", time.Minute), "its leader could not step down within a kube-apiserver's shutdown delay of 20s"},
		"there is no delay":          {[]string{a, b}, followerOn("a", 15*time.Second, serverWith()), "no kube-apiserver has a --shutdown-delay-duration"},
		"it runs on a worker":        {[]string{a, b}, followerOn("worker", 15*time.Second), "no candidate is known to run on the node of a kube-apiserver"},
		"no node has the address":    {[]string{virtualIP}, followerOn("a", 15*time.Second), "no candidate is known to run on the node of a kube-apiserver"},
		"the addresses are not read": {nil, followerOn("a", 15*time.Second), "the coordinator has not read the addresses of the kube-apiservers"},
	} {
		var servers Servers
		servers.See(test.listed, test.follower.ControlPlane, start)
		if got := servers.Obstacle(test.follower); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestObstacleToFollowingGuards(t *testing.T) {
	guardIn := func(namespace, node string) []*corev1.Pod {
		return []*corev1.Pod{{Namespace: namespace, Spec: corev1.PodSpec{NodeName: node, TerminationGracePeriodSeconds: new(int64(20))}}}
	}
	impatient := guardIn(GuardNamespace, "a")
	impatient[0].Spec.TerminationGracePeriodSeconds = new(int64(0))
	const noGuard = "the coordinator sees no guard Pod"
	// The same Guards sees each in turn, so that it must forget the earlier Pods.
	var guards Guards
	for _, test := range []struct {
		name     string
		pods     []*corev1.Pod
		follower StopAwareLease
		want     string
	}{
		{"a guard runs beside it", guardIn(GuardNamespace, "a"), followerOn("a", 15*time.Second), ""},
		{"it has no grace period", impatient, followerOn("a", 15*time.Second), "its leader could not step down within a guard Pod's grace period of 0s"},
		{"the guard was removed", nil, followerOn("a", 15*time.Second), noGuard},
		{"a tenant's Pod has the label", guardIn("team", "a"), followerOn("a", 15*time.Second), noGuard},
		{"the guard is not scheduled", guardIn(GuardNamespace, ""), followerOn("a", 15*time.Second), noGuard},
		{"it runs on a worker", guardIn(GuardNamespace, "a"), followerOn("worker", 15*time.Second), "no candidate is known to run on the node of a guard Pod"},
		{"the lease is too long", guardIn(GuardNamespace, "a"), followerOn("a", time.Minute), "its leader could not step down within a guard Pod's grace period of 20s"},
	} {
		guards.See(test.pods, start)
		if got := guards.Obstacle(test.follower); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
