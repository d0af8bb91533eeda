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
	_ "embed"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// namespaces is the only cluster-scoped resource that a namespace selector applies to.
var namespaces = schema.GroupResource{Resource: "namespaces"}

// CheckResource returns an error if a fencing policy could not match the resource: it is a misspelled built-in resource, or it is
// cluster-scoped while the policy is restricted to namespaces. Custom resources always pass; the doctor command checks those in a cluster.
func CheckResource(resource schema.GroupResource, restrictedToNamespaces bool) error {
	isBuiltInGroup := !strings.Contains(resource.Group, ".")
	hint := "use the plural name and the group, as 'kubectl api-resources -o name' prints them"
	for builtInResource, namespaced := range builtIn {
		switch {
		case builtInResource == resource && restrictedToNamespaces && !namespaced && resource != namespaces:
			return fmt.Errorf("%s are cluster-scoped, so --namespaces cannot restrict them: use --selector instead", resource)
		case builtInResource == resource:
			return nil
		case builtInResource.Group == resource.Group:
			isBuiltInGroup = true
		case builtInResource.Resource == resource.Resource:
			hint = fmt.Sprintf("did you mean %s?", builtInResource)
			// Also catch a group that is prefixed with a version, as in deployments.v1.apps.
			isBuiltInGroup = isBuiltInGroup || strings.HasPrefix(resource.Group, "v1") && strings.HasSuffix(resource.Group, "."+builtInResource.Group)
		}
	}
	if isBuiltInGroup {
		return fmt.Errorf("there is no resource %q; %s", resource, hint)
	}
	return nil
}

// resources has a line for each built-in resource: its name, and "namespaced" or "cluster". A test keeps it equal to client-go's.
//
//go:embed resources.txt
var resources string

// builtIn iterates over the built-in resources, and yields whether each is namespaced.
func builtIn(yield func(schema.GroupResource, bool) bool) {
	for line := range strings.Lines(resources) {
		name, scope, _ := strings.Cut(strings.TrimSpace(line), " ")
		if !yield(schema.ParseGroupResource(name), scope == "namespaced") {
			return
		}
	}
}
