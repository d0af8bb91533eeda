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

package once

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"sync"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// fakeAPI is an API server in memory that has one Lease, reached as a client's transport. It admits what a candidate may do: LIST
// and WATCH by name, and PATCH.
type fakeAPI struct {
	mu      sync.Mutex
	version int
	notes   map[string]string
	gone    bool
	watches map[*io.PipeWriter]chan coordinationv1.Lease
	// loses, if set, is how many of 100 answers are lost, after the request or before.
	loses  int
	random *rand.Rand
}

func newFakeAPI(random *rand.Rand) *fakeAPI {
	return &fakeAPI{version: 100, notes: map[string]string{}, watches: map[*io.PipeWriter]chan coordinationv1.Lease{}, random: random}
}

func (a *fakeAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	lost := a.loses > 0 && a.random.IntN(100) < a.loses
	if lost && a.random.IntN(2) == 0 {
		return nil, errors.New("connection refused")
	}
	query := r.URL.Query()
	var response *http.Response
	switch {
	case !strings.HasSuffix(r.URL.Path, "/namespaces/ns/leases/l") && query.Get("fieldSelector") != "metadata.name=l":
		response = answer(http.StatusForbidden, status(http.StatusForbidden, metav1.StatusReasonForbidden))
	case r.Method == http.MethodPatch:
		response = a.patch(r)
	case query.Get("watch") != "":
		return a.watch(r), nil
	default:
		list := coordinationv1.LeaseList{}
		if !a.gone {
			list.Items = append(list.Items, a.lease())
		}
		response = answer(http.StatusOK, list)
	}
	if lost {
		return nil, errors.New("connection reset")
	}
	return response, nil
}

func (a *fakeAPI) patch(r *http.Request) *http.Response {
	var patch coordinationv1.Lease
	if err := json.NewDecoder(r.Body).Decode(&patch); err != nil || r.Header.Get("Content-Type") != "application/merge-patch+json" {
		return answer(http.StatusBadRequest, status(http.StatusBadRequest, metav1.StatusReasonBadRequest))
	}
	if a.gone {
		return answer(http.StatusNotFound, status(http.StatusNotFound, metav1.StatusReasonNotFound))
	}
	if patch.ResourceVersion != strconv.Itoa(a.version) {
		return answer(http.StatusConflict, status(http.StatusConflict, metav1.StatusReasonConflict))
	}
	maps.Copy(a.notes, patch.Annotations)
	a.changed()
	return answer(http.StatusOK, a.lease())
}

func (a *fakeAPI) lease() coordinationv1.Lease {
	return coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
		Name: "l", Namespace: "ns", ResourceVersion: strconv.Itoa(a.version), Annotations: maps.Clone(a.notes),
	}}
}

func (a *fakeAPI) changed() {
	a.version++
	for _, w := range a.watches {
		w <- a.lease()
	}
}

// renew is a write of somebody else, and returns the version before it.
func (a *fakeAPI) renew() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	defer a.changed()
	return strconv.Itoa(a.version)
}

func (a *fakeAPI) watch(r *http.Request) *http.Response {
	in, out := io.Pipe()
	changes := make(chan coordinationv1.Lease, 10000)
	changes <- a.lease()
	a.watches[out] = changes
	go func() {
		defer func() {
			a.mu.Lock()
			defer a.mu.Unlock()
			delete(a.watches, out)
			out.Close()
		}()
		for {
			select {
			case lease := <-changes:
				if json.NewEncoder(out).Encode(map[string]any{"type": "MODIFIED", "object": withKind(lease)}) != nil {
					return
				}
			case <-r.Context().Done():
				return
			}
		}
	}()
	response := answer(http.StatusOK, nil)
	response.Body = in
	return response
}

func withKind(lease coordinationv1.Lease) coordinationv1.Lease {
	lease.TypeMeta = metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
	return lease
}

func status(code int32, reason metav1.StatusReason) metav1.Status {
	return metav1.Status{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusFailure, Code: code, Reason: reason}
}

func answer(code int, body any) *http.Response {
	text, err := json.Marshal(body)
	if err != nil {
		panic(err)
	}
	return &http.Response{
		StatusCode: code, Status: http.StatusText(code), Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(string(text))),
	}
}
