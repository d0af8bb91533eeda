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
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestStatusOfACluster(t *testing.T) {
	onlyNamespace := func(r *http.Request) bool {
		return resourcePath.MatchString(r.URL.Path) && !strings.Contains(r.URL.Path, "/namespaces/default/")
	}
	for name, test := range map[string]struct {
		change func(*slowServer)
		args   string
		code   int
		says   string
	}{
		"all is well": {func(*slowServer) {}, "", 0, "1 Led"},
		"a workload wants Pods, and has none": {
			func(s *slowServer) { s.addAdopted("shop", false) }, "", 4, "Deployment operator wants 2 replicas, but no candidate runs Next: kubectl lease-coordinator explain shop/operator",
		},
		"that is in another namespace": {func(s *slowServer) { s.addAdopted("shop", false) }, "-n default", 0, "1 Led"},
		"it is scaled to zero": {func(s *slowServer) {
			s.addAdopted("shop", false)
			*s.objects["deployments"][1].(*appsv1.Deployment).Spec.Replicas = 0
		}, "", 0, "1 Idle"},
		"it cannot be read": {func(s *slowServer) {
			s.addAdopted("shop", false)
			s.fails = func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/deployments") }
		}, "", 1, "etcd has no leader"},
		"a policy is not ready": {func(s *slowServer) {
			s.objects["leasepolicies"][0].(*v1alpha1.LeasePolicy).Status.Conditions[0].Status = metav1.ConditionFalse
		}, "", 4, "Next: kubectl -n default describe leasepolicy operator"},
		"the namespace does not exist": {func(*slowServer) {}, "-n missing", 4, `namespace "missing" does not exist`},
		"a tenant":                     {func(s *slowServer) { s.forbids = onlyNamespace }, "", 0, "1 coordinated in namespace default"},
		"a tenant asks about all":      {func(s *slowServer) { s.forbids = onlyNamespace }, "-A", 1, "you may not list them"},
		"it ends during an election": {func(s *slowServer) {
			s.addAdopted("shop", false)
			s.objects["leases"][2].(*coordinationv1.Lease).Spec.RenewTime = new(metav1.NewMicroTime(time.Now().Add(-time.Minute)))
			s.add("pods", &corev1.Pod{Namespace: "shop", Name: "operator-c", Labels: map[string]string{"app": "operator"}, CreationTimestamp: metav1.Now()})
		}, "--wait=15s", 4, "Pod operator-c is starting"},
		"new Pods do not hide an old outage": {func(s *slowServer) {
			s.addAdopted("shop", false)
			s.add("pods", &corev1.Pod{Namespace: "shop", Name: "operator-c", Labels: map[string]string{"app": "operator"}, CreationTimestamp: metav1.NewTime(time.Now().Add(-time.Minute))})
		}, "", 4, "No leader: shop/operator"},
		"the wait ends without a change": {func(s *slowServer) { s.addAdopted("shop", false) }, "--wait=1m", 4, "No leader: shop/operator"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlowServer(t, time.Millisecond)
				s.addAdopted("default", true)
				test.change(s)
				if result := s.run(t, "status "+test.args); result.code != test.code || !strings.Contains(strings.Join(strings.Fields(result.stdout), " "), test.says) {
					t.Errorf("got %+v, want %d and %q", result, test.code, test.says)
				}
			})
		})
	}
}

func TestStatusWaitsOutAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Millisecond)
		s.addAdopted("default", true)
		const outage = 20 * time.Second
		back := time.Now().Add(outage)
		s.fails = func(*http.Request) bool { return time.Now().Before(back) }
		if result := s.run(t, "status --wait=5m"); result.code != 0 || result.took < outage || result.took > outage+2*statusPollInterval {
			t.Errorf("%+v", result)
		}
	})
}

// doctor's checks cost a healthy cluster no further round of requests.
func TestStatusTakesNoLongerThanList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Second)
		for i := range 10 {
			s.addAdopted(fmt.Sprint("team-", i), true)
		}
		if status, list := s.run(t, "status"), s.run(t, "list -A"); status.code != 0 || status.took > list.took {
			t.Errorf("list takes %s, and status %+v", list.took, status)
		}
	})
}
