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

package checks

import (
	"cmp"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
)

// guarded installs a guard that works, on a control plane of the nodes n1 and n2, and then changes the Pod on n1.
func guarded(change func(*corev1.Pod)) func(*Facts) {
	return func(f *Facts) {
		f.Settings.DrainOnEviction = ledger.ControlPlaneLeases()
		for _, key := range ledger.ControlPlaneLeases() {
			f.Leases.List = append(f.Leases.List, newLease(key.Namespace, key.Name, key.Name+"-n1", 0))
			f.Candidates.List = append(f.Candidates.List, newCandidate(key.Namespace, key.Name+"-n1", key.Name), newCandidate(key.Namespace, key.Name+"-n2", key.Name))
		}
		f.ControlPlane.Components = podWithFlags("")
		for _, node := range []string{"n1", "n2"} {
			f.Guards.Nodes = append(f.Guards.Nodes, podcandidate.Node{Name: node})
			f.Guards.Pods = append(f.Guards.Pods, &corev1.Pod{
				Namespace: metav1.NamespaceSystem, Name: "guard-" + node,
				Spec: corev1.PodSpec{NodeName: node, TerminationGracePeriodSeconds: new(int64(20)), Tolerations: []corev1.Toleration{
					{Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists}, {Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute},
				}},
				Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
			})
		}
		if change != nil {
			change(f.Guards.Pods[0])
		}
	}
}

func unscheduled(pod *corev1.Pod) {
	pod.Spec.NodeName = ""
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending}
}

func TestGuard(t *testing.T) {
	const ok, unchecked, ignored = string(OK), string(Unchecked), "guard-ignored"
	onlyIn := func(namespace string) func(*Facts) {
		return func(f *Facts) {
			f.Guards.Pods = []*corev1.Pod{{Namespace: namespace, Name: "guard"}}
		}
	}
	unreadable := func(f *Facts) { f.Guards = Guards{Unknown: "forbidden"} }
	for name, test := range map[string]struct {
		change func(*Facts)
		// want has the outcome of each finding, or else its severity.
		want []string
	}{
		"none is installed":                     {all(), []string{ok}},
		"it works":                              {guarded(nil), []string{ok}},
		"a tenant's Pod has the label":          {onlyIn("team"), []string{ok}},
		"an overlay has changed its namespace":  {onlyIn(ownKey.Namespace), []string{ignored}},
		"the control plane is not adopted":      {all(guarded(nil), replaceCandidates()), []string{ignored, ignored}},
		"kube-system is not coordinated":        {all(guarded(nil), handles("apps")), []string{ignored, ignored}},
		"a node is being drained":               {all(guarded(unscheduled), func(f *Facts) { f.Guards.Nodes[0].Cordoned = true }), []string{ok}},
		"its image cannot be pulled":            {guarded(func(p *corev1.Pod) { p.Status = corev1.PodStatus{} }), []string{"guard-missing"}},
		"its grace period is just enough":       {guarded(func(p *corev1.Pod) { *p.Spec.TerminationGracePeriodSeconds = 16 }), []string{ok}},
		"the Nodes cannot be read":              {all(guarded(nil), func(f *Facts) { f.Guards.NodesUnknown = "forbidden" }), []string{unchecked}},
		"the Pods cannot be read":               {all(guarded(nil), unreadable), []string{unchecked}},
		"a tenant cannot read them, or need to": {unreadable, []string{ok}},
		"Pods are not watched": {all(guarded(nil), func(f *Facts) {
			c := snapshot.NewCluster()
			c.Coordinator.Recorded = true
			f.View = viewOf(c)
		}), []string{ignored, ignored}},
	} {
		t.Run(name, func(t *testing.T) {
			facts := healthy()
			test.change(facts)
			var found findings
			checkGuard(newExamination(facts), &found)
			var got []string
			for _, f := range found.list {
				got = append(got, cmp.Or(f.Outcome, string(f.Severity)))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("found %+v, want %q", found.list, test.want)
			}
		})
	}
}
