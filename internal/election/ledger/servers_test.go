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

package ledger

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

const manager, apiServer = "kube-controller-manager", "kube-apiserver"

// staticPod is a component on a node, whose kubelet talks to that node's kube-apiserver.
type staticPod struct {
	*kubelet.Pod
	component, node string
}

func (p staticPod) mirror(hash string, created time.Time) *corev1.Pod {
	name := p.component + "-" + p.node
	return &corev1.Pod{
		Namespace: metav1.NamespaceSystem, Name: name, UID: types.UID(name + hash), CreationTimestamp: metav1.NewTime(created),
		Labels: map[string]string{"component": p.component}, Annotations: map[string]string{corev1.MirrorPodAnnotationKey: hash},
		Spec: corev1.PodSpec{NodeName: p.node, HostNetwork: true, Containers: []corev1.Container{{Name: p.component}}},
	}
}

// staticPlane has the leader of kube-controller-manager on node n1. It renews for the last time at second 0.
type staticPlane struct {
	*fixture
	leader, ownServer, otherServer, etcd staticPod
	second                               int
}

// changes gives the Pod a new manifest at that second, which starts so many seconds later.
func (s *staticPlane) changes(p staticPod, at, takes int) {
	switch s.second {
	case at:
		p.ReplaceAfter = time.Duration(takes) * time.Second
		p.ReplaceManifest(p.mirror("new", s.clock.Add(p.ReplaceAfter)), s.clock)
	case at + takes:
		p.Start(p.component, s.clock)
	}
}

func (s *staticPlane) exits(p staticPod, at int) {
	if s.second == at {
		p.Exit(p.component, kubelet.Exit{Code: 1, Reason: "Error"}, s.clock)
	}
}

type staticEvent struct {
	// happen is called every second. It reports whether the leader's node has no kube-apiserver.
	happen func(*staticPlane) (away bool)
	want   string
}

var staticEvents = map[string]staticEvent{
	"its manifest changes":         {func(s *staticPlane) bool { s.changes(s.leader, 1, 10); return false }, v1alpha1.EndRolledOut},
	"its manifest changes slowly":  {func(s *staticPlane) bool { s.changes(s.leader, 2, 17); return false }, v1alpha1.EndRolledOut},
	"it hangs, and changes later":  {func(s *staticPlane) bool { s.changes(s.leader, 40, 10); return false }, v1alpha1.EndUnknown},
	"another node's server starts": {func(s *staticPlane) bool { s.changes(s.otherServer, 1, 10); return false }, v1alpha1.EndUnknown},
	"it crashes, and its manifest changes": {func(s *staticPlane) bool {
		s.exits(s.leader, 1)
		s.changes(s.leader, 8, 12)
		return false
	}, v1alpha1.EndExited},
	"its server's manifest changes": {func(s *staticPlane) bool {
		s.changes(s.ownServer, 1, 17)
		s.exits(s.leader, 12)
		return s.second > 0 && s.second < 25
	}, v1alpha1.EndAPIServerRestarted},
	"its server crashes": {func(s *staticPlane) bool {
		s.exits(s.ownServer, 1)
		s.exits(s.leader, 12)
		return false
	}, v1alpha1.EndAPIServerRestarted},
	"kubeadm changes its server's manifest, and then its own": {func(s *staticPlane) bool {
		s.changes(s.ownServer, 1, 10)
		s.exits(s.leader, 12)
		s.changes(s.leader, 15, 10)
		return s.second > 0 && s.second < 16
	}, v1alpha1.EndAPIServerRestarted},
	"kubeadm changes etcd's manifest, and then its server's": {func(s *staticPlane) bool {
		s.changes(s.etcd, 1, 12)
		s.exits(s.leader, 12)
		s.changes(s.ownServer, 20, 10)
		return s.second > 0 && s.second < 35
	}, v1alpha1.EndEtcdRestarted},
	"its mirror Pod was deleted, and its server restarts": {func(s *staticPlane) bool {
		if s.second == -10 {
			s.leader.DeleteMirror()
		}
		s.changes(s.ownServer, 1, 10)
		return false
	}, v1alpha1.EndAPIServerRestarted},
}

func TestCausesInStaticPods(t *testing.T) {
	for name, event := range staticEvents {
		for _, installation := range []string{"gates", "adopted"} {
			t.Run(name+"/"+installation, func(t *testing.T) {
				if got := playStatic(t, event, installation == "gates"); len(got) != 1 || got[0].Reason != event.want {
					t.Errorf("got %+v, want one loss: %s", got, event.want)
				}
			})
		}
	}
}

func playStatic(t *testing.T, event staticEvent, gates bool) (losses []term.Loss) {
	t.Helper()
	key, s := controlPlaneLeases[0], &staticPlane{fixture: newFixture(t)}
	start := func(component, node string) staticPod {
		p := staticPod{component: component, node: node}
		p.Pod = kubelet.New(p.mirror("old", s.clock))
		p.Start(component, s.clock)
		return p
	}
	s.leader = start(manager, "n1")
	s.ownServer, s.otherServer = start(apiServer, "n1"), start(apiServer, "n2")
	s.etcd = start("etcd", "n1")
	s.WatchPods()
	if gates {
		c := s.candidate("n1_a", "1.36.0")
		c.Namespace, c.LeaseName = key.Namespace, key.Name
		s.SeeCandidate(c, false, s.clock)
	} else {
		s.settings.Adopted = map[types.NamespacedName]protocol.PodSelection{key: {Selector: "component=" + manager}}
	}
	renew := func(holder string) {
		l := s.lease(holder)
		l.Namespace, l.Name = key.Namespace, key.Name
		s.SeeLease(l, s.clock)
	}
	for s.second = -20; s.second < 100; s.second++ {
		s.elapse(time.Second)
		switch {
		case s.second%2 != 0:
		case s.second <= 0:
			renew("n1_a")
		case s.second > 15:
			renew("n2_b")
		}
		away := event.happen(s)
		var pods []*corev1.Pod
		for _, p := range []staticPod{s.leader, s.ownServer, s.otherServer, s.etcd} {
			if pod := p.Relist(!away || p.node != "n1", s.clock); pod != nil {
				pods = append(pods, pod)
			}
		}
		for selected, selection := range s.Adoptions(s.settings) {
			selector, err := protocol.ParseSelector(selection.Selector)
			if err != nil {
				t.Fatal(err)
			}
			matching := slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return !selector.Matches(labels.Set(p.Labels)) })
			s.Snapshot(selected, s.settings, s.clock)
			s.SeePods(selected, election.Adoption{PodSelection: selection}, matching, s.clock)
		}
		losses = s.Terms(key, s.clock).Losses
		for _, l := range losses {
			if strings.Contains(l.Message, "credentials") || strings.Contains(l.Message, "webhooks") {
				t.Fatalf("at second %d: %s", s.second, l.Message)
			}
		}
	}
	if s.leases[serversKey] != nil {
		t.Error("the Pods of the servers count as a lease")
	}
	return losses
}
