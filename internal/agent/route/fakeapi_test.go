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
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// fakeAPI is an API server in memory, reached as a client's transport: GET, LIST by labels, and PATCH, which is refused if
// it is for another version than the present one.
type fakeAPI struct {
	mu      sync.Mutex
	version int
	// objects by path.
	objects map[string]map[string]any
	// fault, if set, says what goes wrong with a request.
	fault func(*http.Request) fault
	// changed, if set, is called after each write.
	changed  func()
	requests int
}

// fault is what happens to a request. The zero value is that nothing does.
type fault struct {
	refused, hangs bool
	status         int
}

func newFakeAPI() *fakeAPI { return &fakeAPI{version: 1000, objects: map[string]map[string]any{}} }

func (a *fakeAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	var f fault
	a.mu.Lock()
	a.requests++
	if a.fault != nil {
		f = a.fault(r)
	}
	a.mu.Unlock()
	switch {
	case f.refused:
		return nil, errors.New("connection refused")
	case f.hangs:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case f.status != 0:
		return answer(r, f.status, nil), nil
	}
	timer := time.NewTimer(time.Millisecond)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	return a.serve(r), nil
}

func (a *fakeAPI) serve(r *http.Request) *http.Response {
	a.mu.Lock()
	defer a.mu.Unlock()
	there := a.objects[r.URL.Path]
	switch {
	case r.URL.Query().Has("labelSelector"):
		return answer(r, http.StatusOK, map[string]any{"items": a.selected(r.URL.Path, r.URL.Query().Get("labelSelector"))})
	case there == nil:
		return answer(r, http.StatusNotFound, nil)
	case r.Method == http.MethodGet:
		return answer(r, http.StatusOK, there)
	case r.Method != http.MethodPatch || r.Header.Get("Content-Type") != string(types.MergePatchType):
		return answer(r, http.StatusMethodNotAllowed, nil)
	}
	var p patch
	if err := json.NewDecoder(r.Body).Decode(&p); err != nil {
		return answer(r, http.StatusBadRequest, nil)
	}
	if p["metadata"].(patch)["resourceVersion"] != there["metadata"].(patch)["resourceVersion"] {
		return answer(r, http.StatusConflict, nil)
	}
	next := merge(there, p).(patch)
	var object metav1.PartialObjectMetadata
	if decode(next, &object); len(metav1validation.ValidateLabels(object.Labels, nil)) > 0 {
		return answer(r, http.StatusUnprocessableEntity, nil)
	}
	return answer(r, http.StatusOK, a.put(r.URL.Path, next))
}

func (a *fakeAPI) selected(folder, selector string) []any {
	want, err := labels.Parse(selector)
	if err != nil {
		panic(err)
	}
	items := []any{}
	for _, name := range slices.Sorted(maps.Keys(a.objects)) {
		var object metav1.PartialObjectMetadata
		decode(a.objects[name], &object)
		if path.Dir(name) == folder && want.Matches(labels.Set(object.Labels)) {
			items = append(items, a.objects[name])
		}
	}
	return items
}

func (a *fakeAPI) put(name string, object patch) patch {
	a.version++
	object["metadata"].(patch)["resourceVersion"] = strconv.Itoa(a.version)
	a.objects[name] = object
	if a.changed != nil {
		a.changed()
	}
	return object
}

func answer(r *http.Request, status int, body any) *http.Response {
	if status != http.StatusOK {
		reason := map[int]metav1.StatusReason{
			http.StatusConflict: metav1.StatusReasonConflict, http.StatusNotFound: metav1.StatusReasonNotFound, http.StatusForbidden: metav1.StatusReasonForbidden,
		}[status]
		body = metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusFailure, Code: int32(status), Reason: reason}
	}
	encoded, err := json.Marshal(body)
	if err != nil {
		panic(err)
	}
	return &http.Response{
		StatusCode: status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: r,
		Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(bytes.NewReader(encoded)), ContentLength: int64(len(encoded)),
	}
}

// merge applies a JSON merge patch (RFC 7386) and changes neither value.
func merge(target, with any) any {
	p, ok := with.(patch)
	if !ok {
		return with
	}
	merged := patch{}
	if t, ok := target.(patch); ok {
		merged = maps.Clone(t)
	}
	for key, v := range p {
		if v == nil {
			delete(merged, key)
		} else {
			merged[key] = merge(merged[key], v)
		}
	}
	return merged
}

func encode(from any) patch {
	var p patch
	decode(from, &p)
	return p
}

func decode(from, to any) {
	encoded, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(encoded, to)
	}
	if err != nil {
		panic(err)
	}
}

const (
	slicesPath = "/apis/discovery.k8s.io/v1/namespaces/ns/endpointslices/"
	podsPath   = "/api/v1/namespaces/ns/pods/"
)

// slice returns an EndpointSlice. The caller has the lock, or nobody writes.
func (a *fakeAPI) slice(name string) *discoveryv1.EndpointSlice {
	var s discoveryv1.EndpointSlice
	decode(a.objects[slicesPath+name], &s)
	return &s
}

// labelled returns the names of the Pods with a label of that key.
func (a *fakeAPI) labelled(key string) []string {
	names := []string{}
	for _, name := range slices.Sorted(maps.Keys(a.objects)) {
		var p corev1.Pod
		decode(a.objects[name], &p)
		if _, ok := p.Labels[key]; ok && path.Dir(name)+"/" == podsPath {
			names = append(names, p.Name)
		}
	}
	return names
}

// edit is somebody else's write.
func (a *fakeAPI) edit(t *testing.T, name string, with patch) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.objects[name] == nil {
		t.Fatalf("there is no %s", name)
	}
	a.put(name, merge(a.objects[name], with).(patch))
}
