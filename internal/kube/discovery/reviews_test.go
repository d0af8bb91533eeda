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
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"
)

func TestReviews(t *testing.T) {
	var review authorizationv1.SubjectAccessReview
	var path string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, review = r.URL.Path, authorizationv1.SubjectAccessReview{}
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			t.Error(err)
		}
		if review.Spec.ResourceAttributes != nil && review.Spec.ResourceAttributes.Verb == "fail" {
			http.Error(w, "away", http.StatusInternalServerError)
			return
		}
		review.Status.Allowed = review.Spec.ResourceAttributes != nil && review.Spec.ResourceAttributes.Verb == "list"
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(review)
	}))
	defer server.Close()
	client, err := authorizationv1client.NewForConfig(&rest.Config{Host: server.URL, ContentType: "application/json"})
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		user, resource string
		groups         []string
	}{
		{"", "selfsubjectaccessreviews", nil},
		{"jane", "subjectaccessreviews", []string{"system:authenticated"}},
		{"system:serviceaccount:a:b", "subjectaccessreviews", []string{"system:authenticated", "system:serviceaccounts", "system:serviceaccounts:a"}},
	} {
		for verb, allowed := range map[string]bool{"list": true, "patch": false, "fail": false} {
			got, err := Reviews{Client: client, User: test.user}.Allowed(t.Context(), authorizationv1.ResourceAttributes{Verb: verb, Resource: "leases"})
			if got != allowed || (err != nil) != (verb == "fail") {
				t.Errorf("%q may %s: %t, %v", test.user, verb, got, err)
			}
			if !strings.HasSuffix(path, "/"+test.resource) || review.Spec.User != test.user || !slices.Equal(review.Spec.Groups, test.groups) {
				t.Errorf("of %q it was asked at %s by %+v", test.user, path, review.Spec)
			}
		}
	}
}
