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
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// The workload has no Pod, and its Lease was adopted without Crossplane's revision.
func TestWorkloadKeepsItsLeaseIfOtherNamespacesCannotBeSearched(t *testing.T) {
	isSearch := func(r *http.Request) bool { return r.URL.Path == "/apis/coordination.k8s.io/v1/leases" }
	for name, spoil := range map[string]func(*slowServer){
		"forbidden":      func(s *slowServer) { s.forbids = isSearch },
		"internal error": func(s *slowServer) { s.fails = isSearch },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlowServer(t, 0)
				s.addLease("shop", "blue", "").Annotations[v1alpha1.SelectorAnnotation] = "pkg.crossplane.io/provider=aws"
				s.add("deployments", &appsv1.Deployment{
					Namespace: "shop", Name: "op",
					Spec: appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"pkg.crossplane.io/provider": "aws", "pkg.crossplane.io/revision": "r1"}}},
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
		Namespace: "shop", Name: name, UID: types.UID(name),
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

// addOperator adds a Deployment, and a Lease of the same name that was adopted with its selector. It returns the Pod that holds the Lease.
func (s *slowServer) addOperator(name string) *corev1.Pod {
	pod := s.addReplicaSet(s.addDeployment(name), name)
	lease := s.addLease("shop", name, pod.Name+"_1f")
	lease.Annotations[v1alpha1.SelectorAnnotation] = "app=op"
	lease.Annotations[v1alpha1.AdoptAnnotation] = "app=op"
	s.renewed[lease] = true
	return pod
}

func TestCommandsChangeOnlyLeasesOfTheWorkloadsOwnPods(t *testing.T) {
	const (
		bySelector = "shop/backup is left alone, since no Pod of deployment/balancer holds it"
		byCanary   = "error: shop/balancer is left alone, since its holder, Pod canary-5d7f-x2x9q, does not belong to deployment/balancer"
	)
	idleNeighbour := func(s *slowServer) {
		s.addOperator("backup")
		s.objects["pods"] = nil
		s.addOperator("balancer")
	}
	canaryLeads := func(s *slowServer) {
		s.addOperator("balancer")
		canary := s.addReplicaSet(s.addDeployment("canary"), "canary")
		canary.Spec.Containers[0].Image = "balancer:v2.0.0"
		s.objects["leases"][1].(*coordinationv1.Lease).Spec.HolderIdentity = &canary.Name
	}
	proxiesFirst := func(s *slowServer) {
		for _, name := range []string{"backup", "balancer"} {
			spec := &s.addOperator(name).Spec
			spec.Containers = slices.Insert(spec.Containers, 0, corev1.Container{Name: "kube-rbac-proxy", Image: "kube-rbac-proxy:v0.8.0"})
		}
	}
	for name, test := range map[string]struct {
		cluster     func(*slowServer)
		command     string
		says, omits []string
	}{
		"unadopt":                    {idleNeighbour, "unadopt", []string{bySelector, "`leasectl unadopt shop/backup`", "Returning shop/balancer"}, []string{"Returning shop/backup"}},
		"adopt":                      {idleNeighbour, "adopt --dry-run", []string{bySelector}, nil},
		"pause":                      {idleNeighbour, "pause --dry-run", []string{bySelector, "Pause shop/balancer"}, nil},
		"explain only reads":         {idleNeighbour, "explain", []string{"includes several Leases"}, []string{"left alone"}},
		"a canary leads":             {canaryLeads, "pause --dry-run", []string{byCanary, "`leasectl pause shop/balancer`"}, nil},
		"only the proxies are alike": {proxiesFirst, "unadopt --dry-run", []string{"Returning shop/balancer"}, []string{"backup"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlowServer(t, 0)
				test.cluster(s)
				got := s.run(t, test.command+" -n shop deployment/balancer")
				said := strings.Join(strings.Fields(got.stdout+got.stderr), " ")
				for _, text := range slices.Concat(test.says, test.omits) {
					if want := slices.Contains(test.says, text); strings.Contains(said, text) != want {
						t.Errorf("%q should be in the output: %t\n%s", text, want, said)
					}
				}
			})
		})
	}
}
