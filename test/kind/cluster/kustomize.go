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

package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Render builds a kustomization such as people write over ours. Its resources and components are folders of the
// repository, such as config/default.
func Render(k types.Kustomization) ([]byte, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp("", "overlay-")
	if err != nil {
		return nil, fmt.Errorf("writing a kustomization: %w", err)
	}
	defer func() { _ = os.RemoveAll(folder) }()
	// A kustomization takes no absolute paths, and relative ones do not go through links.
	up, err := between(folder, root)
	if err != nil {
		return nil, fmt.Errorf("writing a kustomization: %w", err)
	}
	below := func(folders []string) (list []string) {
		for _, f := range folders {
			list = append(list, filepath.Join(up, f))
		}
		return list
	}
	what := strings.Join(k.Resources, ", ")
	k.APIVersion, k.Kind = types.KustomizationVersion, types.KustomizationKind
	k.Resources, k.Components = below(k.Resources), below(k.Components)
	content, err := yaml.Marshal(k)
	if err != nil {
		return nil, fmt.Errorf("writing a kustomization of %s: %w", what, err)
	}
	if err := os.WriteFile(filepath.Join(folder, "kustomization.yaml"), content, 0o644); err != nil {
		return nil, fmt.Errorf("writing a kustomization of %s: %w", what, err)
	}
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), folder)
	if err != nil {
		return nil, fmt.Errorf("rendering %s: %w", what, err)
	}
	return resources.AsYaml()
}

// between returns the way from one folder to another.
func between(from, to string) (string, error) {
	from, err := filepath.EvalSymlinks(from)
	if err != nil {
		return "", err
	}
	if to, err = filepath.EvalSymlinks(to); err != nil {
		return "", err
	}
	return filepath.Rel(from, to)
}
