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
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
)

// namespaces is the one cluster-scoped resource that a namespace selector applies to.
var namespaces = schema.GroupResource{Resource: "namespaces"}

// CheckResource returns why a policy would not fence a built-in resource as asked. Custom resources are not known without a
// cluster; doctor checks those.
func CheckResource(r schema.GroupResource, inNamespaces bool) error {
	knownGroup, hint := !strings.Contains(r.Group, "."), "use the plural name and the group, as 'kubectl api-resources -o name' prints them"
	for known, namespaced := range builtIn {
		switch {
		case known == r && inNamespaces && !namespaced && r != namespaces:
			return fmt.Errorf("%s are cluster-scoped, so --namespaces cannot restrict them: use --selector instead", r)
		case known == r:
			return nil
		case known.Group == r.Group:
			knownGroup = true
		case known.Resource == r.Resource:
			hint = fmt.Sprintf("did you mean %s?", known)
			// Such as deployments.v1.apps.
			knownGroup = knownGroup || strings.HasPrefix(r.Group, "v1") && strings.HasSuffix(r.Group, "."+known.Group)
		}
	}
	if knownGroup {
		return fmt.Errorf("there is no resource %q; %s", r, hint)
	}
	return nil
}

// builtIn yields client-go's resources, and whether each is namespaced: the client of such a one takes a namespace.
func builtIn(yield func(schema.GroupResource, bool) bool) {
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
			if err == nil && kinds[0].Group != "extensions" &&
				!yield(schema.GroupResource{Group: kinds[0].Group, Resource: strings.ToLower(client.Name)}, client.Type.NumIn() == 1) {
				return
			}
		}
	}
}
