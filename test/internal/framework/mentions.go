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

package framework

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

// Mentions names every object in which one of these names occurs.
func Mentions(ctx context.Context, config *rest.Config, names ...string) ([]string, error) {
	groups, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerPreferredResources()
	// A group may have gone meanwhile.
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return nil, fmt.Errorf("listing everything: %w", err)
	}
	client := dynamic.NewForConfigOrDie(config)
	var found []string
	for _, group := range groups {
		version, err := schema.ParseGroupVersion(group.GroupVersion)
		if err != nil {
			return nil, fmt.Errorf("listing everything: %w", err)
		}
		for _, resource := range group.APIResources {
			// Events tell the past, and go by themselves. Nodes tell which images they have.
			if !slices.Contains(resource.Verbs, "list") || resource.Name == "events" || resource.Name == "nodes" {
				continue
			}
			list, err := client.Resource(version.WithResource(resource.Name)).List(ctx, metav1.ListOptions{})
			if apierrors.IsNotFound(err) || apierrors.IsMethodNotSupported(err) {
				continue
			}
			if err != nil {
				return nil, fmt.Errorf("listing %s: %w", resource.Name, err)
			}
			for _, object := range list.Items {
				// They name who has ever written, and whose fields these are.
				object.SetManagedFields(nil)
				text, err := object.MarshalJSON()
				if err != nil {
					return nil, fmt.Errorf("listing %s: %w", resource.Name, err)
				}
				if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(string(text), name) }) {
					found = append(found, fmt.Sprintf("%s %s/%s", resource.Name, object.GetNamespace(), object.GetName()))
				}
			}
		}
	}
	return found, nil
}
