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
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// A vacancy is left out only if the lease is known to have no candidate.
func TestReportCountsAVacancyWhoseCandidatesAreUnknown(t *testing.T) {
	for name, test := range map[string]struct {
		mayListCandidates bool
		wantRow           string
	}{
		"no candidate is left":     {true, " 0 0 0s 0s 0s -"},
		"candidates are forbidden": {false, " 0 0 10m0s 10m0s 10m0s -"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlowServer(t, time.Millisecond)
				s.addLease("shop", "orders", "")
				ago := func(d time.Duration) *metav1.MicroTime { return new(metav1.NewMicroTime(time.Now().Add(-d))) }
				term := v1alpha1.LeaseTerm{Holder: "orders-0", Acquired: ago(time.Hour), Ended: ago(10 * time.Minute)}
				s.add("leasehistories", &v1alpha1.LeaseHistory{Namespace: "shop", Name: "orders", Status: v1alpha1.LeaseHistoryStatus{Terms: []v1alpha1.LeaseTerm{term}}})
				s.forbids = func(r *http.Request) bool {
					return !test.mayListCandidates && strings.HasSuffix(r.URL.Path, "/leasecandidates")
				}
				if result := s.run(t, "report -n shop"); !strings.Contains(strings.Join(strings.Fields(result.stdout), " "), test.wantRow) {
					t.Errorf("got %+v, want %q", result, test.wantRow)
				}
			})
		})
	}
}
