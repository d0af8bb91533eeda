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

package route

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// allBut allows everything, except on the objects of these names.
type allBut []string

func (names allBut) Allowed(_ context.Context, what authorizationv1.ResourceAttributes) (bool, error) {
	return what.Namespace == "ns" && !slices.Contains(names, what.Name), nil
}

func TestAccess(t *testing.T) {
	for name, test := range map[string]struct {
		// forbidden lists the objects that may not be patched.
		forbidden []string
		want      bool
	}{
		"everything is allowed":      {nil, true},
		"one IP family is enough":    {[]string{"web-ipv6"}, true},
		"no slice may be written":    {[]string{"web-ipv4", "web-ipv6"}, false},
		"the Pod may not be changed": {[]string{"web-1"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, func(t *testing.T, api *fakeapi.Server) {
				api.SetFault(func(r fakeapi.Request) (fault fakeapi.Fault) {
					// As a fencing policy does to a standby.
					if r.Verb == http.MethodPatch {
						fault.Status = http.StatusForbidden
					}
					return fault
				})
				f := Flags{Service: "web:8080", LeaderLabel: "role=leader"}
				env := map[string]string{"POD_NAME": "web-1", "POD_UID": "uid-1", "POD_IPS": "10.0.0.1,fd00::1"}
				r, err := f.Router(candidate.Config{RestConfig: &rest.Config{Transport: api}, Namespace: "ns", LeaseName: "web"}, func(name string) string { return env[name] })
				if err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				if got := awaitAccess(ctx, logr.Discard(), allBut(test.forbidden), r.signs); got != test.want {
					t.Errorf("access is granted: %t", got)
				}
				found(t, api)
			})
		})
	}
}
