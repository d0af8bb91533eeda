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
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
