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
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// No controller creates Pods in this cluster, as if admission refused them.
func TestDoctorOnWorkloadsWithoutPods(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{}))
	a.allowExamining()
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: a.ns, Name: name} }
	selector := func(name string) *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchLabels: map[string]string{"app": name}}
	}
	template := func(name string) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{
			Labels: selector(name).MatchLabels,
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: name}}},
		}
	}
	daemons := &appsv1.DaemonSet{ObjectMeta: named("daemons"), Spec: appsv1.DaemonSetSpec{Selector: selector("daemons"), Template: template("daemons")}}
	a.createAll(daemons,
		&appsv1.Deployment{ObjectMeta: named("deployed"), Spec: appsv1.DeploymentSpec{Selector: selector("deployed"), Template: template("deployed")}},
		&appsv1.Deployment{ObjectMeta: named("zero"), Spec: appsv1.DeploymentSpec{Replicas: new(int32(0)), Selector: selector("zero"), Template: template("zero")}},
		&appsv1.StatefulSet{ObjectMeta: named("stateful"), Spec: appsv1.StatefulSetSpec{Selector: selector("stateful"), Template: template("stateful")}},
		&appsv1.ReplicaSet{ObjectMeta: named("replicated"), Spec: appsv1.ReplicaSetSpec{Selector: selector("replicated"), Template: template("replicated")}},
	)
	daemons.Status.DesiredNumberScheduled = 3
	a.must(a.cluster.Client().Status().Update(a.ctx, daemons))
	for _, name := range []string{"daemons", "deployed", "zero", "stateful", "replicated", "gone"} {
		l := &coordinationv1.Lease{ObjectMeta: named(name)}
		l.Annotations = map[string]string{v1alpha1.AdoptAnnotation: "app=" + name}
		// Without writers, the Lease is as old as its timestamp says.
		a.createAll(l)
		l.Spec.RenewTime = new(metav1.NewMicroTime(time.Now().Add(-time.Hour)))
		l.ManagedFields = []metav1.ManagedFieldsEntry{{}}
		a.must(a.cluster.Client().Update(a.ctx, l))
	}

	d := newExaminee(a, framework.AdminUser).eventually("leaders", "lease-vacant", "--watch=0")
	for _, wanted := range []string{"DaemonSet daemons wants 3", "Deployment deployed wants 1", "StatefulSet stateful wants 1", "ReplicaSet replicated wants 1"} {
		d.has("leaders", "lease-vacant", checks.Error, wanted)
	}
	for name, state := range map[string]string{"zero": "Idle", "gone": "Idle", "deployed": "Vacant"} {
		a.prints(0, `"state": "`+state+`"`, "list", "-n", a.ns, name, "-o=json")
	}
	newExaminee(a, framework.ReaderUser).examine("--watch=0").has("leaders", "workloads-not-read", checks.Note, "/deployed", "forbidden")
}
