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

package candidate

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"k8s.io/client-go/rest"
)

// A connection that takes longer to set up than all attempts of a request may last serves a later request.
func TestSlowSetup(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion":"coordination.k8s.io/v1","kind":"LeaseList","metadata":{"resourceVersion":"1"},"items":[]}`)
	}))
	defer server.Close()
	const timeout = 100 * time.Millisecond
	slowly := func(ctx context.Context, network, address string) (net.Conn, error) {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(10 * timeout):
			return new(net.Dialer).DialContext(ctx, network, address)
		}
	}
	a, err := connect(&rest.Config{Host: server.URL, Dial: slowly, Insecure: true}, "ns", timeout)
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	for range 50 {
		if _, _, err = a.read(t.Context(), a.leases(), "l"); err == nil {
			return
		}
	}
	t.Errorf("no request was answered: %v", err)
}
