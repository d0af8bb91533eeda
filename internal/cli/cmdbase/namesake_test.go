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

package cmdbase

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/internal/kube/clients"
)

// unrenewedLease answers each request with a list that has the Lease.
type unrenewedLease coordinationv1.Lease

func (l *unrenewedLease) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	err := json.NewEncoder(w).Encode(coordinationv1.LeaseList{Items: []coordinationv1.Lease{coordinationv1.Lease(*l)}})
	return w.Result(), err
}

func TestCancellationEndsTheWaitForARenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lease := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new("db-0"), LeaseDurationSeconds: new(int32(60))}}
		api, err := clients.New(&rest.Config{Host: "http://127.0.0.1:1", QPS: -1, Transport: (*unrenewedLease)(lease)})
		if err != nil {
			t.Fatal(err)
		}
		const cancelAfter = 1100 * time.Millisecond
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(cancelAfter, cancel)
		began := time.Now()
		if holds, err := HoldsFromElsewhere(ctx, api, lease, &corev1.Pod{}, began); holds || !errors.Is(err, context.Canceled) || time.Since(began) != cancelAfter {
			t.Errorf("got %t and %v after %s, want the cancellation after %s", holds, err, time.Since(began), cancelAfter)
		}
	})
}
