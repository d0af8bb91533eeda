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

package pods

import (
	"fmt"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// A bad selector, or too many adoptions, harm no other lease.
func TestAdoptions(t *testing.T) {
	selections := map[types.NamespacedName]protocol.PodSelection{}
	adopt := func(namespace, name, selector string) {
		selections[types.NamespacedName{Namespace: namespace, Name: name}] = protocol.PodSelection{Selector: selector}
	}
	for i := range maxAdoptionsPerNamespace + 1 {
		adopt("a", fmt.Sprintf("%03d", i), "app=web")
	}
	adopt("b", "good", "app=web")
	adopt("b", "invalid", "app in")
	adopt("b", "blank", " ")
	problems := map[string]string{"a/100": "more than 100", "b/invalid": "invalid selector", "b/blank": "is empty"}
	all := validateAdoptions(selections, nil)
	if len(all) != maxAdoptionsPerNamespace+4 {
		t.Errorf("%d adoptions", len(all))
	}
	for a := range all {
		if want := problems[a.key.String()]; (a.Problem == "") != (want == "") || !strings.Contains(a.Problem, want) {
			t.Errorf("%s: problem %q, want %q", a.key, a.Problem, want)
		}
	}
}

// The new leases come first by name, and their Lease objects are older.
func TestNewAdoptionsDisplaceNone(t *testing.T) {
	scheduler, start := types.NamespacedName{Namespace: "ns", Name: "kube-scheduler"}, time.Unix(1e9, 0)
	selections := map[types.NamespacedName]protocol.PodSelection{scheduler: {Selector: "app=scheduler"}}
	seen := func(after time.Duration, steered string) func(types.NamespacedName) *election.Snapshot {
		return func(key types.NamespacedName) *election.Snapshot {
			s := &election.Snapshot{Now: start.Add(after), Lease: &coordinationv1.Lease{}}
			s.Lease.Labels, s.Declared.Policy = map[string]string{v1alpha1.SteeredLabel: steered}, &policy.Policy{Created: start.Add(time.Minute)}
			if key == scheduler {
				s.Lease.CreationTimestamp, s.Declared.Policy = metav1.NewTime(start), nil
			}
			return s
		}
	}
	var running, restarted adoptionTracker
	running.recordAdoptionTimes(selections, seen(0, ""))
	for i := range maxAdoptionsPerNamespace {
		selections[types.NamespacedName{Namespace: "ns", Name: fmt.Sprintf("%03d", i)}] = protocol.PodSelection{Selector: "app=agent"}
	}
	running.recordAdoptionTimes(selections, seen(time.Minute, ""))
	restarted.recordAdoptionTimes(selections, seen(time.Hour, "true"))
	for name, all := range map[string]adoptionTracker{"while running": running, "after a restart": restarted} {
		var refused []string
		for a := range validateAdoptions(selections, all.adoptionTimes) {
			if a.Problem != "" {
				refused = append(refused, a.key.Name)
			}
		}
		if got := strings.Join(refused, " "); got != "099" {
			t.Errorf("%s: refused %q", name, got)
		}
	}
}

// What is dropped to save memory must not turn an ambiguous Pod into a clear one.
func TestCompactKeepsAmbiguity(t *testing.T) {
	copied := []corev1.EnvVar{{Name: "OTHER"}, {Name: protocol.ContainerVariable, Value: "main"}}
	debug := corev1.EphemeralContainer{Name: "debug", Env: copied}
	for name, spec := range map[string]corev1.PodSpec{
		"a second container": {Containers: []corev1.Container{{Name: "main"}, {Name: "reports", Env: copied}}},
		"a debug container":  {Containers: []corev1.Container{{Name: "main"}}, EphemeralContainers: []corev1.EphemeralContainer{debug}},
	} {
		pod := &corev1.Pod{UID: "uid", Labels: map[string]string{v1alpha1.CandidateLabel: "true"}, Spec: spec}
		lease := protocol.Lease{Holder: "a", Acquired: 1, Renewed: 2, HolderPod: "a web uid main"}
		if _, got := podinfo.HolderContainer(lease, compact(pod)); got != podinfo.ContainerAmbiguous {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
