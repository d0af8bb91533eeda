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

package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// The workload has no Pod, and its Lease was adopted without the version label.
func TestWorkloadKeepsItsLeaseIfOtherNamespacesCannotBeSearched(t *testing.T) {
	isSearch := func(r *http.Request) bool { return r.URL.Path == "/apis/coordination.k8s.io/v1/leases" }
	for name, spoil := range map[string]func(*slowServer){
		"forbidden":      func(s *slowServer) { s.forbids = isSearch },
		"internal error": func(s *slowServer) { s.fails = isSearch },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlowServer(t, 0)
				s.addLease("shop", "blue", "").Annotations[v1alpha1.SelectorAnnotation] = "app=op"
				s.add("deployments", &appsv1.Deployment{
					ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "op"},
					Spec:       appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "op", "version": "v1"}}},
				})
				spoil(s)
				if got := s.run(t, "explain -n shop deployment/op"); got.code != 0 || !strings.Contains(got.stdout, "shop/blue") {
					t.Errorf("exit code %d, want 0 and the Lease:\n%s%s", got.code, got.stdout, got.stderr)
				}
			})
		})
	}
}

// addDeployment adds a Deployment to the namespace shop. All have the selector app=op, and each has an image of its own name.
func (s *slowServer) addDeployment(name string) *appsv1.Deployment {
	deployment := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name)},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "op"}},
			Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: name + ":v1.0.0"}}}},
		},
	}
	s.add("deployments", deployment)
	return deployment
}

// addReplicaSet adds the ReplicaSet NAME-5d7f with an image of that name, and returns its only Pod.
func (s *slowServer) addReplicaSet(owner *appsv1.Deployment, name string) *corev1.Pod {
	childOf := func(parent metav1.Object, kind, name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: "shop", Name: name, UID: types.UID(name), Labels: map[string]string{"app": "op"},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(parent, appsv1.SchemeGroupVersion.WithKind(kind))},
		}
	}
	set := &appsv1.ReplicaSet{ObjectMeta: childOf(owner, "Deployment", name+"-5d7f")}
	pod := &corev1.Pod{
		ObjectMeta: childOf(set, "ReplicaSet", set.Name+"-x2x9q"),
		Spec:       corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "main", Image: name + ":v1.0.0"}}},
	}
	s.add("replicasets", set)
	s.add("pods", pod)
	return pod
}

func TestNeighboursDoNotSlowTheSearchForLeases(t *testing.T) {
	// The leader's ReplicaSet was left behind by a Deployment of another name.
	explain := func(neighbours int) (took time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			s := newSlowServer(t, time.Second)
			s.renewed[s.addLease("shop", "lock", s.addReplicaSet(s.addDeployment("op"), "former").Name+"_1f")] = true
			for i := range neighbours {
				name := fmt.Sprint("worker", i)
				s.addReplicaSet(s.addDeployment(name), name)
			}
			got := s.run(t, "explain -n shop deployment/op")
			if got.code != 0 || !strings.Contains(got.stdout, "shop/lock") {
				t.Errorf("beside %d neighbours: exit code %d, want 0 and the Lease:\n%s%s", neighbours, got.code, got.stdout, got.stderr)
			}
			took = got.took
		})
		return took
	}
	if alone, crowded := explain(0), explain(40); crowded != alone {
		t.Errorf("explain takes %s beside 40 neighbours, and %s alone", crowded, alone)
	}
}
