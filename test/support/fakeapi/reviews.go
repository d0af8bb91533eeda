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

package fakeapi

import (
	"encoding/json"
	"net/http"

	authorizationv1 "k8s.io/api/authorization/v1"
)

// Reviews is what the requests by which a client asks for its own rights are called here.
const Reviews = "reviews"

// review answers a SelfSubjectRulesReview or a SelfSubjectAccessReview. With Denies, the server is one whose authorizer lists no rules.
func (a *Server) review(r *http.Request, body []byte) *http.Response {
	var asked authorizationv1.SelfSubjectAccessReview
	if err := json.Unmarshal(body, &asked); err != nil {
		return refusal(r, 400, "BadRequest")
	}
	status := Object{"incomplete": true}
	switch what := asked.Spec.ResourceAttributes; {
	case what != nil:
		status = Object{"allowed": a.Denies == nil || !a.Denies(*what)}
	case a.Denies == nil:
		all := []string{"*"}
		status = Object{"resourceRules": []authorizationv1.ResourceRule{{Verbs: all, APIGroups: all, Resources: all}}}
	}
	return answer(r, 201, Object{"kind": asked.Kind, "apiVersion": asked.APIVersion, "status": status})
}
