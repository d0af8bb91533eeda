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

package standing

import (
	"reflect"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestInstallationOf(t *testing.T) {
	changed := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		replicas, ready int32
		after           time.Duration
		want            State
	}{
		"ready":          {1, 1, time.Hour, Working},
		"just unready":   {1, 0, longestStart - time.Second, Starting},
		"long unready":   {1, 0, longestStart, Failing},
		"scaled to zero": {0, 0, time.Hour, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := &appsv1.Deployment{}
			d.Spec.Replicas, d.Status.ReadyReplicas = &test.replicas, test.ready
			d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, LastTransitionTime: metav1.NewTime(changed)}}
			d.Spec.Template.Spec.Containers = []corev1.Container{{Args: []string{"adopter", "--newer=1", "--namespaces=a,b-*", "--exclude-namespaces", "b-1", "--control-plane"}}}
			i, isOn := InstallationOf(d)
			if got := i.StateAt(changed.Add(test.after)); isOn != (test.want != "") || isOn && got != test.want {
				t.Errorf("on: %t, %s; want %q", isOn, got, test.want)
			}
			if want := (Scope{[]string{"a", "b-*"}, []string{"b-1"}, true}); !reflect.DeepEqual(i.Scope, want) {
				t.Errorf("the scope is %+v, want %+v", i.Scope, want)
			}
		})
	}
}
