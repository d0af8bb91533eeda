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

package discovery

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/rest"
)

// Get requests a path from an API server, and returns the JSON of the response. Errors are client-go's.
type Get func(ctx context.Context, path string) ([]byte, error)

// Through returns a Get that uses a client, such as a discovery client's.
func Through(client rest.Interface) Get {
	return func(ctx context.Context, path string) ([]byte, error) {
		result := client.Get().AbsPath(path).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx)
		// Unlike Raw's, this error has the API server's message.
		if err := result.Error(); err != nil {
			return nil, err
		}
		return result.Raw()
	}
}

// Discovery finds out in which versions an API server serves a resource. It remembers served versions for as long as they
// are listed, so that asking repeatedly costs few and small requests. It is not safe for concurrent use.
type Discovery struct {
	get    Get
	serves map[schema.GroupVersionResource]bool
	// unlisted are the versions that are asked for by name if no listed version serves a resource.
	unlisted []schema.GroupVersion
}

// NewDiscovery returns a Discovery that knows nothing yet.
func NewDiscovery(get Get) *Discovery {
	return &Discovery{get: get, serves: map[schema.GroupVersionResource]bool{}}
}

// OrUnlisted makes Versions try these versions, in order, if no listed one serves the resource. All kube-apiservers of a cluster list
// the same versions, those with an APIService. One that starts without a version deletes that object, while the others still serve it.
func (d *Discovery) OrUnlisted(versions ...schema.GroupVersion) *Discovery {
	d.unlisted = versions
	return d
}

// Versions iterates over the versions that serve the resource, the most stable and newest first, and requests only as many
// as the caller takes. It ends after an error. A group that is not served has no versions.
func (d *Discovery) Versions(ctx context.Context, of schema.GroupResource) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		listed, err := d.listed(ctx, of.Group)
		if err != nil {
			yield("", err)
			return
		}
		for served := range d.serves {
			if served.GroupResource() == of && !slices.Contains(listed, served.Version) {
				delete(d.serves, served)
			}
		}
		found := false
		for i, v := range slices.Concat(listed, d.missingFrom(listed, of.Group)) {
			if found && i == len(listed) {
				return
			}
			served, err := d.has(ctx, of.WithVersion(v))
			if (served || err != nil) && !yield(v, err) || err != nil {
				return
			}
			found = found || served
		}
	}
}

// missingFrom returns the versions of OrUnlisted that a group does not list.
func (d *Discovery) missingFrom(listed []string, group string) (missing []string) {
	for _, v := range d.unlisted {
		if v.Group == group && !slices.Contains(listed, v.Version) {
			missing = append(missing, v.Version)
		}
	}
	return missing
}

// Resource describes a resource of any group, the core group included; nil if it is not served.
func (d *Discovery) Resource(ctx context.Context, of schema.GroupResource) (*metav1.APIResource, error) {
	prefix, versions := "/api/", []string{"v1"}
	if of.Group != "" {
		var err error
		if versions, err = d.listed(ctx, of.Group); err != nil {
			return nil, err
		}
		prefix = "/apis/" + of.Group + "/"
	}
	for _, v := range versions {
		var answer metav1.APIResourceList
		if err := d.read(ctx, prefix+v, &answer); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(answer.APIResources, func(r metav1.APIResource) bool { return r.Name == of.Resource }); i >= 0 {
			return &answer.APIResources[i], nil
		}
	}
	return nil, nil
}

// ServerVersion returns the version of the API server, such as "v1.37.2".
func (d *Discovery) ServerVersion(ctx context.Context) (string, error) {
	var answer version.Info
	err := d.read(ctx, "/version", &answer)
	return answer.GitVersion, err
}

// Forget discards what is remembered, after the API server turned out not to serve what it did before.
func (d *Discovery) Forget() { clear(d.serves) }

// listed returns the versions of a group, the most stable and newest first.
func (d *Discovery) listed(ctx context.Context, group string) ([]string, error) {
	var answer metav1.APIGroup
	if err := d.read(ctx, "/apis/"+group, &answer); err != nil {
		return nil, fmt.Errorf("asking the API server for the versions of %s: %w", group, err)
	}
	var versions []string
	for _, v := range answer.Versions {
		versions = append(versions, v.Version)
	}
	slices.SortFunc(versions, func(a, b string) int { return version.CompareKubeAwareVersionStrings(b, a) })
	return versions, nil
}

func (d *Discovery) has(ctx context.Context, resource schema.GroupVersionResource) (bool, error) {
	if d.serves[resource] {
		return true, nil
	}
	// A version that is listed may not be found, if another API server answers than the one that listed it.
	var answer metav1.APIResourceList
	if err := d.read(ctx, "/apis/"+resource.GroupVersion().String(), &answer); err != nil {
		return false, fmt.Errorf("asking the API server for the resources of %s: %w", resource.GroupVersion(), err)
	}
	if !slices.ContainsFunc(answer.APIResources, func(r metav1.APIResource) bool { return r.Name == resource.Resource }) {
		return false, nil
	}
	d.serves[resource] = true
	return true, nil
}

// read decodes the response for a path. If nothing is there, the answer stays empty.
func (d *Discovery) read(ctx context.Context, path string, answer any) error {
	content, err := d.get(ctx, path)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(content, answer)
}
