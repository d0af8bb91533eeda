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

package adopt

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic/fake"
	"sigs.k8s.io/yaml"
)

// controllerNamed returns a reference to the owner of the kind, such as "apps/v1 Deployment", that is named web.
func controllerNamed(kind string) []metav1.OwnerReference {
	apiVersion, kind, _ := strings.Cut(kind, " ")
	return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: "web", Controller: new(true)}}
}

func TestWorkloadOf(t *testing.T) {
	// An owner without a spec does not exist.
	type owner struct{ kind, spec string }
	const ofApp = "selector: {matchLabels: {app: web}}"
	ofRevision := func(key string) owner {
		return owner{"apps/v1 ReplicaSet", "selector: {matchLabels: {app: web, " + key + ": r1}}"}
	}
	for _, test := range []struct {
		name string
		// owners are the Pod's owner, that one's owner, and so on.
		owners []owner
		want   string
	}{
		{"Deployment", []owner{ofRevision("pod-template-hash"), {"apps/v1 Deployment", ofApp}}, "deployment/web app=web"},
		{"StatefulSet", []owner{{"apps/v1 StatefulSet", ofApp}}, "statefulset/web app=web"},
		{"DaemonSet with an expression", []owner{{"apps/v1 DaemonSet", "selector: {matchExpressions: [{key: app, operator: Exists}]}"}}, "daemonset/web app"},
		{"Argo Rollout", []owner{ofRevision("rollouts-pod-template-hash"), {"argoproj.io/v1alpha1 Rollout", ofApp}}, "rollout/web app=web"},
		{
			"DeploymentConfig",
			[]owner{{"v1 ReplicationController", "selector: {app: web, deployment: web-1}"}, {"apps.openshift.io/v1 DeploymentConfig", "selector: {app: web}"}},
			"deploymentconfig/web app=web",
		},
		{"an operator's kind without a selector", []owner{{"apps/v1 StatefulSet", ofApp}, {"example.com/v1 Database", "replicas: 3"}}, "statefulset/web app=web"},
		{
			"an operator's kind that selects other Pods",
			[]owner{{"apps/v1 StatefulSet", ofApp}, {"example.com/v1 Monitor", "selector: {matchLabels: {app: other}}"}},
			"statefulset/web app=web",
		},
		{"a top owner that is gone", []owner{ofRevision("rollouts-pod-template-hash"), {kind: "argoproj.io/v1alpha1 Rollout"}}, "replicaset/web app=web"},
		{"a cycle", []owner{{"apps/v1 StatefulSet", ofApp}, {kind: "apps/v1 StatefulSet"}}, "statefulset/web app=web"},
		{"no selector at all", []owner{{"example.com/v1 Database", "selector: all"}},
			"no owner of Pod web-0 has a selector of its Pods, so an operator may decide who holds the Lease. To adopt it anyway, " + selectorAdvice},
	} {
		t.Run(test.name, func(t *testing.T) {
			var objects []runtime.Object
			for i, o := range test.owners {
				if o.spec == "" {
					continue
				}
				object := &unstructured.Unstructured{}
				if err := yaml.Unmarshal([]byte("spec: {"+o.spec+"}"), &object.Object); err != nil {
					t.Fatal(err)
				}
				self := controllerNamed(o.kind)[0]
				object.SetAPIVersion(self.APIVersion)
				object.SetKind(self.Kind)
				object.SetName(self.Name)
				object.SetNamespace("ns")
				if i+1 < len(test.owners) {
					object.SetOwnerReferences(controllerNamed(test.owners[i+1].kind))
				}
				objects = append(objects, object)
			}
			pod := &corev1.Pod{
				Namespace: "ns", Name: "web-0", OwnerReferences: controllerNamed(test.owners[0].kind),
				Labels: map[string]string{"app": "web", "pod-template-hash": "r1", "rollouts-pod-template-hash": "r1", "deployment": "web-1"}}
			finder := &podFinder{dynamicClient: fake.NewSimpleDynamicClient(runtime.NewScheme(), objects...)}
			w, err := finder.workloadOfPod(t.Context(), pod)
			got := w.name + " " + w.pods.Selector
			if err != nil {
				got = err.Error()
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
