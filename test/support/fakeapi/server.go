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

// Package fakeapi is an API server in memory, for unit tests in virtual time. It has one namespace.
package fakeapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Server has resourceVersions, conflicts and preconditions as kube-apiserver has them. Use it as a client's transport, or
// as a handler. Lock it to use its fields while clients run.
type Server struct {
	sync.Mutex
	version uint64
	// Objects by resource and name; history has every change.
	Objects map[string]map[string]Object
	history []Change
	watches []*fakeWatch
	// Served are the group versions that serve LeaseCandidates. Those of one group show the same objects.
	Served map[string]bool
	// Drops says that Leases have no strategy and preferredHolder.
	Drops    bool
	Latency  time.Duration
	requests []Request
	// fault, if set, says what goes wrong with a request.
	Fault func(Request) Fault
	// Denies, if set, says which rights a review denies. It is up to Fault to refuse the requests.
	Denies func(authorizationv1.ResourceAttributes) bool
	// Changed, if set, is told each change, by the server's goroutine.
	Changed func(Change)
}

type Object = map[string]any

const candidateResource = "leasecandidates"

// OurResource is what LeaseCandidates of our group are called here. Those of the server's own are candidateResource.
const OurResource = candidateResource + "." + v1alpha1.Group

// resourceOf is what the resource of a request's path is called here.
func resourceOf(path []string) string {
	switch {
	case len(path) == 4 && path[1] == authorizationv1.GroupName:
		return Reviews
	case len(path) < 6:
		return ""
	case path[1] == v1alpha1.Group:
		return path[5] + "." + path[1]
	}
	return path[5]
}

type Change struct {
	kind, resource, name string
	obj                  Object
	version              uint64
}

// Request is what was asked for: GET without name and watch is a LIST.
type Request struct {
	At                   time.Time
	Verb, Resource, Name string
	Agent, Body          string
}

func (r Request) String() string { return r.Verb + " " + r.Resource }

// Fault is what happens to a request. The zero value is that nothing does.
type Fault struct {
	// Refused is what a closed port gives. Hangs is a connection on which nothing ever arrives, before or after the
	// request was carried out. Stalls delays it. Status is the answer, instead of carrying it out or, with
	// Done, after that.
	Refused, Hangs, Lost, Done bool
	Stalls                     time.Duration
	Status                     int
	RetryAfter                 string
}

func New() *Server {
	return &Server{
		version: 1000, Latency: time.Millisecond,
		Objects: map[string]map[string]Object{"leases": {}, candidateResource: {}, OurResource: {}, "pods": {}, "endpointslices": {}, "endpoints": {}, "services": {}},
		Served:  map[string]bool{"coordination.k8s.io/v1beta1": true},
	}
}

func (a *Server) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	var body []byte
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
		_ = r.Body.Close()
	}
	path := strings.Split(strings.Trim(strings.Replace(r.URL.Path, "/api/", "/apis//", 1), "/"), "/")
	asked := Request{At: time.Now(), Verb: r.Method, Agent: r.UserAgent(), Body: string(body)}
	asked.Resource = resourceOf(path)
	if len(path) >= 7 {
		asked.Name = path[6]
	}
	if r.Method == http.MethodGet && asked.Resource != "" && asked.Name == "" {
		asked.Verb = "LIST"
		if r.URL.Query().Get("watch") != "" {
			asked.Verb = "WATCH"
		}
	}
	a.Lock()
	a.requests = append(a.requests, asked)
	var f Fault
	if a.Fault != nil {
		f = a.Fault(asked)
	}
	a.Unlock()
	switch {
	case f.Refused:
		if f.Done {
			_ = a.serve(r, path, body).Body.Close()
		}
		return nil, errors.New("connection refused")
	case f.Hangs:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case f.Status != 0:
		if f.Done {
			_ = a.serve(r, path, body).Body.Close()
		}
		response := answer(r, f.Status, Object{"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": f.Status,
			"reason": map[int]string{403: "Forbidden", 429: "TooManyRequests", 404: "NotFound"}[f.Status], "message": "as the test wants it"})
		if f.RetryAfter != "" {
			response.Header.Set("Retry-After", f.RetryAfter)
		}
		return response, nil
	}
	timer := time.NewTimer(a.Latency + f.Stalls)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	response := a.serve(r, path, body)
	if f.Lost {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return response, nil
}

func answer(r *http.Request, status int, body any) *http.Response {
	encoded := encode(body)
	return &http.Response{
		StatusCode: status, Status: strconv.Itoa(status), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: r,
		Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(bytes.NewReader(encoded)), ContentLength: int64(len(encoded)),
	}
}

func refusal(r *http.Request, code int, reason string) *http.Response {
	return answer(r, code, Object{"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code, "reason": reason, "message": reason})
}

func (a *Server) serve(r *http.Request, path []string, body []byte) *http.Response {
	a.Lock()
	defer a.Unlock()
	const leases = "coordination.k8s.io/v1"
	if len(path) == 2 {
		return a.group(r, path[1], leases)
	}
	gv := strings.TrimPrefix(path[1]+"/"+path[2], "/")
	if len(path) == 3 {
		resources := []any{}
		if a.Served[gv] {
			resources = append(resources, Object{"name": candidateResource, "namespaced": true, "kind": "LeaseCandidate", "verbs": []string{"list"}})
		}
		if gv == leases {
			resources = append(resources, Object{"name": "leases", "namespaced": true, "kind": "Lease", "verbs": []string{"list"}})
		}
		if len(resources) == 0 {
			return unknown(r)
		}
		return answer(r, 200, Object{"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": gv, "resources": resources})
	}
	resource, name := resourceOf(path), ""
	if resource == Reviews {
		return a.review(r, body)
	}
	if len(path) > 6 {
		name = path[6]
	}
	if strings.HasPrefix(resource, candidateResource) && !a.Served[gv] || resource == "leases" && gv != leases {
		return unknown(r)
	}
	kind := map[string]string{"leases": "Lease", candidateResource: "LeaseCandidate", OurResource: "LeaseCandidate", "pods": "Pod", "endpointslices": "EndpointSlice"}[resource]
	there := a.Objects[resource][name]
	switch r.Method {
	case http.MethodGet:
		if name != "" {
			if there == nil {
				return refusal(r, 404, "NotFound")
			}
			return answer(r, 200, there)
		}
		name = strings.TrimPrefix(r.URL.Query().Get("fieldSelector"), "metadata.name=")
		if r.URL.Query().Get("watch") != "" {
			return a.watch(r, resource, name)
		}
		items := []any{}
		selector, err := labels.Parse(r.URL.Query().Get("labelSelector"))
		if err != nil {
			return refusal(r, 400, "BadRequest")
		}
		for _, n := range slices.Sorted(maps.Keys(a.Objects[resource])) {
			if there := a.Objects[resource][n]; n == name || name == "" && resource != "leases" && selector.Matches(labelsOf(there)) {
				items = append(items, there)
			}
		}
		return answer(r, 200, Object{"kind": kind + "List", "apiVersion": gv,
			"metadata": Object{"resourceVersion": strconv.FormatUint(a.version, 10)}, "items": items})
	case http.MethodPost:
		var obj Object
		if err := json.Unmarshal(body, &obj); err != nil {
			return refusal(r, 400, "BadRequest")
		}
		name, _ = Meta(obj)["name"].(string)
		if resource == OurResource && len(validation.IsDNS1123Subdomain(name)) > 0 {
			return refusal(r, 422, "Invalid")
		}
		if a.Objects[resource][name] != nil {
			return refusal(r, 409, "AlreadyExists")
		}
		if r.URL.Query().Has("dryRun") {
			return answer(r, 201, obj)
		}
		Meta(obj)["uid"] = fmt.Sprintf("uid-%d", a.version+1)
		Meta(obj)["creationTimestamp"] = time.Now().UTC().Format(time.RFC3339)
		obj["kind"], obj["apiVersion"] = kind, gv
		return answer(r, 201, a.put("ADDED", resource, name, obj))
	case http.MethodPut:
		var next Object
		if err := json.Unmarshal(body, &next); err != nil {
			return refusal(r, 400, "BadRequest")
		}
		if there == nil {
			return refusal(r, 404, "NotFound")
		}
		if Meta(next)["resourceVersion"] != Meta(there)["resourceVersion"] {
			return refusal(r, 409, "Conflict")
		}
		return answer(r, 200, a.put("MODIFIED", resource, name, next))
	case http.MethodPatch:
		if there == nil {
			return refusal(r, 404, "NotFound")
		}
		var patch Object
		if err := json.Unmarshal(body, &patch); err != nil || r.Header.Get("Content-Type") != "application/merge-patch+json" {
			return refusal(r, 415, "UnsupportedMediaType")
		}
		if v, ok := Meta(patch)["resourceVersion"]; ok && v != Meta(there)["resourceVersion"] {
			return refusal(r, 409, "Conflict")
		}
		next, _ := MergePatch(there, patch).(Object)
		if l, ok := Spec(next)["leaseName"]; ok && l != Spec(there)["leaseName"] || len(metav1validation.ValidateLabels(labelsOf(next), nil)) > 0 {
			return refusal(r, 422, "Invalid")
		}
		return answer(r, 200, a.put("MODIFIED", resource, name, next))
	case http.MethodDelete:
		if there == nil {
			return refusal(r, 404, "NotFound")
		}
		var options struct {
			Preconditions struct{ UID, ResourceVersion string }
		}
		if err := json.Unmarshal(body, &options); err != nil {
			return refusal(r, 400, "BadRequest")
		}
		is := options.Preconditions
		if is.UID != "" && is.UID != Meta(there)["uid"] || is.ResourceVersion != "" && is.ResourceVersion != Meta(there)["resourceVersion"] {
			return refusal(r, 409, "Conflict")
		}
		a.Remove(resource, name)
		return answer(r, 200, Object{"kind": "Status", "apiVersion": "v1", "status": "Success"})
	}
	return refusal(r, 405, "MethodNotAllowed")
}

// group answers which versions of a group there are, in no order that means anything.
func (a *Server) group(r *http.Request, group, always string) *http.Response {
	versions := []any{}
	for gv := range a.Served {
		if g, v, _ := strings.Cut(gv, "/"); g == group && a.Served[gv] && gv != always {
			versions = append(versions, Object{"groupVersion": gv, "version": v})
		}
	}
	if g, v, _ := strings.Cut(always, "/"); g == group {
		versions = append(versions, Object{"groupVersion": always, "version": v})
	}
	if len(versions) == 0 {
		return unknown(r)
	}
	return answer(r, 200, Object{"kind": "APIGroup", "apiVersion": "v1", "name": group, "versions": versions})
}

// unknown is what kube-apiserver says to a path that it does not have. It is no Status.
func unknown(r *http.Request) *http.Response {
	response := answer(r, 404, nil)
	const text = "404 page not found\n"
	response.Header.Set("Content-Type", "text/plain; charset=utf-8")
	response.Body, response.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
	return response
}

// ServeOnly has the server serve those group versions of LeaseCandidates, and no others. Watches end, as they do when a
// kube-apiserver is restarted with other flags.
func (a *Server) ServeOnly(versions ...string) {
	a.Lock()
	a.Served = map[string]bool{}
	for _, gv := range versions {
		a.Served[gv] = true
	}
	a.Unlock()
	a.EndWatches()
}

func (a *Server) SetFault(f func(Request) Fault) {
	a.Lock()
	defer a.Unlock()
	a.Fault = f
}

// Asked returns the requests since a moment.
func (a *Server) Asked(since time.Time) []Request {
	a.Lock()
	defer a.Unlock()
	var some []Request
	for _, r := range a.requests {
		if !r.At.Before(since) {
			some = append(some, r)
		}
	}
	return some
}

// Count counts requests by verb and resource.
func Count(requests []Request) map[string]int {
	n := map[string]int{}
	for _, r := range requests {
		n[r.String()]++
	}
	return n
}

// ServeHTTP implements http.Handler.
func (a *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response, err := a.RoundTrip(r)
	if err != nil {
		return
	}
	defer func() { _ = response.Body.Close() }()
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	rc := http.NewResponseController(w)
	_ = rc.Flush()
	buffer := make([]byte, 64<<10)
	for {
		n, err := response.Body.Read(buffer)
		if n > 0 {
			if _, err := w.Write(buffer[:n]); err != nil {
				return
			}
			_ = rc.Flush()
		}
		if err != nil {
			return
		}
	}
}
