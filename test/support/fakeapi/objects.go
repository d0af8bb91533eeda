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
	"fmt"
	"maps"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func Meta(o Object) Object { return Child(o, "metadata") }

func Spec(o Object) Object { return Child(o, "spec") }

func Child(o Object, name string) Object {
	c, ok := o[name].(Object)
	if !ok {
		c = Object{}
		o[name] = c
	}
	return c
}

func MergePatch(target, patch any) any {
	p, ok := patch.(Object)
	if !ok {
		return patch
	}
	merged := Object{}
	if t, ok := target.(Object); ok {
		merged = maps.Clone(t)
	}
	for key, v := range p {
		if v == nil {
			delete(merged, key)
		} else {
			merged[key] = MergePatch(merged[key], v)
		}
	}
	return merged
}

func Clone(o Object) (c Object) {
	Convert(o, &c)
	return c
}

// Convert fills one form of an object from another, by way of JSON.
func Convert[From, To any](from From, to *To) {
	if err := json.Unmarshal(encode(from), to); err != nil {
		panic(err)
	}
}

func labelsOf(o Object) labels.Set { return (&unstructured.Unstructured{Object: o}).GetLabels() }

func encode[T any](o T) []byte {
	encoded, err := json.Marshal(o)
	if err != nil {
		panic(err)
	}
	return encoded
}

// put stores an object, which is not to be changed any more, unless it is what is stored already.
func (a *Server) put(kind, resource, name string, obj Object) Object {
	obj = Clone(obj)
	if a.Drops && resource == "leases" {
		delete(Spec(obj), "strategy")
		delete(Spec(obj), "preferredHolder")
	}
	if there := a.Objects[resource][name]; there != nil {
		Meta(obj)["resourceVersion"] = Meta(there)["resourceVersion"]
		if string(encode(obj)) == string(encode(there)) {
			return there
		}
	}
	a.version++
	Meta(obj)["resourceVersion"] = strconv.FormatUint(a.version, 10)
	a.Objects[resource][name] = obj
	a.notify(Change{kind, resource, name, obj, a.version})
	return obj
}

func (a *Server) Remove(resource, name string) {
	obj := Clone(a.Objects[resource][name])
	a.version++
	Meta(obj)["resourceVersion"] = strconv.FormatUint(a.version, 10)
	delete(a.Objects[resource], name)
	a.notify(Change{"DELETED", resource, name, obj, a.version})
}

func (a *Server) notify(c Change) {
	a.history = append(a.history, c)
	for _, w := range a.watches {
		w.wake()
	}
	if a.Changed != nil {
		a.Changed(c)
	}
}

// Backup returns all that there is, for restore.
func (a *Server) Backup() *Server {
	a.Lock()
	defer a.Unlock()
	copied := &Server{version: a.version, Objects: map[string]map[string]Object{}}
	for resource, objects := range a.Objects {
		copied.Objects[resource] = maps.Clone(objects)
	}
	return copied
}

// Restore has the server start again with its storage as it was then.
func (a *Server) Restore(then *Server) {
	a.EndWatches()
	a.Lock()
	defer a.Unlock()
	a.version, a.Objects, a.history = then.version, then.Objects, nil
}

// Get returns a copy of an object, nil if there is none.
func (a *Server) Get(resource, name string) Object {
	a.Lock()
	defer a.Unlock()
	if obj := a.Objects[resource][name]; obj != nil {
		return Clone(obj)
	}
	return nil
}

// Edit changes an object, or makes it, as somebody else's compare-and-swap that succeeds.
func (a *Server) Edit(resource, name string, f func(Object)) {
	a.Lock()
	defer a.Unlock()
	a.editLocked(resource, name, f)
}

func (a *Server) editLocked(resource, name string, f func(Object)) {
	kind, obj := "MODIFIED", a.Objects[resource][name]
	if obj == nil {
		kind = "ADDED"
		obj = Object{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": Object{"name": name, "uid": fmt.Sprintf("uid-%d", a.version+1)}}
		switch resource {
		case candidateResource:
			obj["apiVersion"], obj["kind"] = "coordination.k8s.io/v1beta1", "LeaseCandidate"
		case "pods":
			obj["apiVersion"], obj["kind"] = "v1", "Pod"
		case "endpointslices":
			obj["apiVersion"], obj["kind"] = "discovery.k8s.io/v1", "EndpointSlice"
		case OurResource:
			obj["apiVersion"], obj["kind"] = v1alpha1.SchemeGroupVersion.String(), "LeaseCandidate"
		}
	}
	obj = Clone(obj)
	f(obj)
	a.put(kind, resource, name, obj)
}

// Patch applies a JSON merge patch to an object, which is created if it is missing.
func (a *Server) Patch(resource, name string, patch Object) {
	a.Edit(resource, name, func(o Object) {
		next := MergePatch(o, patch).(Object)
		clear(o)
		maps.Copy(o, next)
	})
}

func (a *Server) Delete(resource, name string) {
	a.Lock()
	defer a.Unlock()
	if a.Objects[resource][name] != nil {
		a.Remove(resource, name)
	}
}
