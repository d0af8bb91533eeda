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

package apiservers

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/rest"
)

// Real kube-apiservers on loopback cannot be endpoints, so this one is a stand-in. test/e2e has real ones that advertise their addresses.
func TestAsk(t *testing.T) {
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	type lease struct {
		advertises bool
		age        time.Duration
	}
	const plus, emulating = `{"major":"1","minor":"37+"}`, `{"major":"1","minor":"37","emulationMajor":"1","emulationMinor":"36"}`
	for _, test := range []struct {
		name    string
		leases  []lease
		version string
		want    Outcome
		says    string
	}{
		{"the Lease has the address", []lease{{true, 0}}, plus, Safe, "1 of 1"},
		{"the emulated version counts", []lease{{true, 0}}, emulating, Skewed, "kube-apiserver cp-0 is at version 1.36"},
		{"the Service has the address", []lease{{false, 0}}, plus, Safe, "1 of 1"},
		{"one has left the Service", []lease{{false, 0}, {false, time.Hour}}, plus, Unknown, "2 kube-apiservers have a Lease"},
		{"an expired Lease does not count", []lease{{false, 0}, {false, time.Hour + time.Second}}, plus, Safe, "1 of 1"},
		{"two advertise one address", []lease{{true, 0}, {true, 0}}, plus, Unknown, "2 kube-apiservers have a Lease"},
		{"there is no Lease", nil, plus, Unknown, "no kube-apiserver has an identity Lease"},
		{"the answer is no version", []lease{{true, 0}}, `{}`, Unknown, "kube-apiserver cp-0: "},
	} {
		t.Run(test.name, func(t *testing.T) {
			mux := http.NewServeMux()
			server := httptest.NewTLSServer(mux)
			defer server.Close()
			serve := func(path string, object any) {
				mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
					w.Header().Set("Content-Type", "application/json")
					_ = json.NewEncoder(w).Encode(object)
				})
			}
			address := server.Listener.Addr().(*net.TCPAddr)
			var leases coordinationv1.LeaseList
			for i, l := range test.leases {
				object := coordinationv1.Lease{
					Labels: map[string]string{corev1.LabelHostname: fmt.Sprint("cp-", i)},
					Spec:   coordinationv1.LeaseSpec{RenewTime: new(metav1.NewMicroTime(now.Add(-l.age))), LeaseDurationSeconds: new(int32(3600))},
				}
				if l.advertises {
					object.Annotations = map[string]string{corev1.AnnotationPeerAdvertiseAddress: address.String()}
				}
				leases.Items = append(leases.Items, object)
			}
			serve("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", leases)
			serve("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes", discoveryv1.EndpointSlice{
				Endpoints: []discoveryv1.Endpoint{{Addresses: []string{address.IP.String()}}},
				Ports:     []discoveryv1.EndpointPort{{Port: new(int32(address.Port))}},
			})
			var leaked atomic.Bool
			mux.HandleFunc("/version", func(w http.ResponseWriter, r *http.Request) {
				leaked.Store(r.Header.Get("Authorization") != "")
				_, _ = fmt.Fprint(w, test.version)
			})

			config := &rest.Config{Host: server.URL, BearerToken: "secret", Insecure: true}
			got := SurveyVersions(t.Context(), config, now).Judge(version.MajorMinor(1, 37), 1)
			if got.Outcome != test.want || !strings.Contains(got.Reason, test.says) {
				t.Errorf("got %+v, want outcome %d and %q", got, test.want, test.says)
			}
			if leaked.Load() {
				t.Error("the token was sent to an address whose certificate was not verified")
			}
		})
	}
}
