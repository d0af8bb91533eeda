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

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// adopt names a container only beside proxies, and a second adopt keeps the user's choice.
func TestAdoptChoosesContainer(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	flagged := corev1.Container{Name: "second", Image: "second:1.0.0", Args: []string{"--leader-elect"}}
	naming := corev1.Container{Name: "second", Image: "second:1.0.0", Args: []string{"--leader-election-id=b"}}
	for _, test := range []struct {
		workload          string
		second            corev1.Container
		lease, says, want string
	}{
		{"proxied", corev1.Container{Name: "kube-rbac-proxy", Image: "proxy:1.0.0"}, "a", "all others are proxies", "main"},
		{"named", naming, "b", "A crash will take as long as today", ""},
		{"flagged", flagged, "c", "A crash will take as long as today", ""},
	} {
		pod := f.twoContainers(test.workload, test.second)
		c := &contest{arena: f.about(f.ns, test.lease), workload: test.workload, identity: pod.Name + "_UUID", kind: noPods}
		f.join(c, quietNode)
		c.awaitElector(0)
		f.prints(0, test.says, "adopt", f.ns+"/"+test.lease, "--yes")
		if got := f.namedContainer(test.lease); got != test.want {
			t.Errorf("%s: the policy names container %q, want %q", test.workload, got, test.want)
		}
	}
	f.prints(0, "", "adopt", f.ns+"/c", "--container=main", "--yes")
	f.prints(0, "", "adopt", f.ns+"/c", "--strategy=Rollout", "--yes")
	if got := f.namedContainer("c"); got != "main" {
		t.Errorf("after another adopt, the policy names container %q", got)
	}
}

// twoContainers starts the only Pod of a Deployment.
func (f *field) twoContainers(workload string, second corev1.Container) *corev1.Pod {
	pod := framework.NewPod(f.ns, workload+"-x7k2p", "1.2.3")
	pod.Labels, pod.Spec.NodeName, pod.Spec.Containers = map[string]string{"app": workload}, quietNode, append(pod.Spec.Containers, second)
	pod.OwnerReferences = []metav1.OwnerReference{f.own("ReplicaSet", workload+"-r1", pod, f.own("Deployment", workload, pod))}
	f.must(f.cluster.ReportStarted(f.ctx, pod))
	return pod
}

func (f *field) namedContainer(policy string) string {
	object := f.policy(policy, "")
	f.must(f.cluster.Client().Get(f.ctx, client.ObjectKeyFromObject(object), object))
	name, _, err := unstructured.NestedString(object.Object, "spec", "pods", "container")
	f.must(err)
	return name
}
