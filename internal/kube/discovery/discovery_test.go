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

package discovery

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var candidates = schema.GroupResource{Group: "coordination.k8s.io", Resource: "leasecandidates"}

// server answers discovery. It has the resources of coordination.k8s.io by version.
type server struct {
	versions map[string]string
	failure  error
	asked    []string
}

func (s *server) get(_ context.Context, path string) ([]byte, error) {
	s.asked = append(s.asked, path)
	if s.failure != nil {
		return nil, s.failure
	}
	if path == "/apis/coordination.k8s.io" {
		var list []string
		for _, v := range slices.Sorted(maps.Keys(s.versions)) {
			list = append(list, fmt.Sprintf(`{"groupVersion":"coordination.k8s.io/%s","version":%q}`, v, v))
		}
		return []byte(`{"kind":"APIGroup","versions":[` + strings.Join(list, ",") + `]}`), nil
	}
	resource := s.versions[strings.TrimPrefix(path, "/apis/coordination.k8s.io/")]
	if resource == "" {
		return nil, apierrors.NewNotFound(schema.GroupResource{}, path)
	}
	return []byte(`{"kind":"APIResourceList","resources":[{"name":"` + resource + `"}]}`), nil
}

func versions(t *testing.T, d *Discovery, of schema.GroupResource) string {
	t.Helper()
	var list []string
	for v, err := range d.Versions(t.Context(), of) {
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, v)
	}
	return strings.Join(list, " ")
}

func TestVersions(t *testing.T) {
	s := &server{versions: map[string]string{"v1": "leases", "v1alpha2": "leasecandidates", "v1beta1": "leasecandidates", "v1beta2": "leasecandidates", "v1beta3": ""}}
	d := NewDiscovery(s.get)
	if got := versions(t, d, candidates); got != "v1beta2 v1beta1 v1alpha2" {
		t.Errorf("served are %q", got)
	}
	if got := versions(t, d, schema.GroupResource{Group: "example.com", Resource: "leasecandidates"}); got != "" {
		t.Errorf("of another group, served are %q", got)
	}
	// What is served is known as long as it is listed.
	s.asked = nil
	if got := versions(t, d, candidates); got != "v1beta2 v1beta1 v1alpha2" || len(s.asked) != 3 {
		t.Errorf("the second time, served are %q, by %q", got, s.asked)
	}
	delete(s.versions, "v1beta2")
	if got := versions(t, d, candidates); got != "v1beta1 v1alpha2" {
		t.Errorf("after one is gone, served are %q", got)
	}
	s.versions["v1beta2"] = "others"
	if got := versions(t, d, candidates); got != "v1beta1 v1alpha2" {
		t.Errorf("after it came back without the resource, served are %q", got)
	}
	s.versions["v1beta1"] = "others"
	if d.Forget(); versions(t, d, candidates) != "v1alpha2" {
		t.Error("what was to be forgotten is remembered")
	}
}

// A caller that wants only the best version causes no further requests.
func TestBestVersion(t *testing.T) {
	s := &server{versions: map[string]string{"v1beta1": "leasecandidates", "v1alpha2": "leasecandidates"}}
	for range NewDiscovery(s.get).Versions(t.Context(), candidates) {
		break
	}
	if want := []string{"/apis/coordination.k8s.io", "/apis/coordination.k8s.io/v1beta1"}; !slices.Equal(s.asked, want) {
		t.Errorf("asked for %q, want %q", s.asked, want)
	}
}

// Not knowing is not "none".
func TestDiscoveryFails(t *testing.T) {
	s := &server{failure: errors.New("connection refused")}
	faults := 0
	for v, err := range NewDiscovery(s.get).Versions(t.Context(), candidates) {
		if faults++; v != "" || err == nil || !strings.HasSuffix(err.Error(), "versions of coordination.k8s.io: connection refused") {
			t.Errorf("%q, %v", v, err)
		}
	}
	if faults != 1 {
		t.Errorf("%d errors", faults)
	}
}
