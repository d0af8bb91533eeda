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

package coordinator

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// What /healthz and /readyz say.
func TestHealthServer(t *testing.T) {
	var needsRestart, problem error
	found := []string{"candidates: none are served"}
	server := healthServer(":0", func() error { return needsRestart }, func() error { return problem }, func() []string { return found })
	handler := server.(*manager.Server).Server.Handler
	get := func(path string) (int, string) {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		return w.Code, w.Body.String()
	}
	expect := func(path string, code int, says ...string) {
		t.Helper()
		gotCode, body := get(path)
		if gotCode != code {
			t.Errorf("%s: %d, want %d", path, gotCode, code)
		}
		for _, want := range says {
			if !strings.Contains(body, want) {
				t.Errorf("%s says %q, not %q", path, body, want)
			}
		}
	}
	problem = rbac.MissingError{Missing: []rbac.Right{{Verb: "patch", Group: "coordination.k8s.io", Resource: "leases"}}}
	expect("/healthz", http.StatusOK)
	const named = "patch leases.coordination.k8s.io in all namespaces"
	expect("/readyz", http.StatusInternalServerError, "[-]coordinating failed", "coordinating: ", named)
	expect("/readyz/coordinating", http.StatusInternalServerError, named)

	problem = nil
	if code, body := get("/readyz"); code != http.StatusOK || body != "ok" {
		t.Errorf("ready: %d %q", code, body)
	}
	expect("/readyz?verbose", http.StatusOK, "[+]coordinating ok", "candidates: none are served")
	expect("/readyz/other", http.StatusNotFound)

	needsRestart = errors.New("expired")
	expect("/healthz/credentials", http.StatusInternalServerError, "expired")
}
