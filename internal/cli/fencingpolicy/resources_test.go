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

package fencingpolicy

import (
	"flag"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
)

var update = flag.Bool("update", false, "rewrite resources.txt")

func TestResourcesAreThoseOfClientGo(t *testing.T) {
	var lines []string
	for group := range reflect.TypeFor[kubernetes.Interface]().Methods() {
		for client := range group.Type.Out(0).Methods() {
			if client.Type.NumOut() != 1 {
				continue
			}
			create, ok := client.Type.Out(0).MethodByName("Create")
			if !ok {
				continue
			}
			kinds, _, err := scheme.Scheme.ObjectKinds(reflect.New(create.Type.Out(0).Elem()).Interface().(runtime.Object))
			// No supported release serves the group extensions.
			if err != nil || kinds[0].Group == "extensions" {
				continue
			}
			// The client of a namespaced resource takes a namespace.
			scope := []string{" cluster\n", " namespaced\n"}[client.Type.NumIn()]
			lines = append(lines, schema.GroupResource{Group: kinds[0].Group, Resource: strings.ToLower(client.Name)}.String()+scope)
		}
	}
	slices.Sort(lines)
	want := strings.Join(slices.Compact(lines), "")
	if *update {
		if err := os.WriteFile("resources.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if resources != want {
		t.Errorf("resources.txt is out of date; run this test with -update. client-go has:\n%s", want)
	}
}
