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
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// StaticPodArgs returns the flags of the coordinator in config/static-pod, without those that name a file or an address of its host.
func StaticPodArgs() ([]string, error) {
	const file = "config/static-pod/lease-coordinator.yaml"
	root, err := RepositoryRoot()
	if err != nil {
		return nil, err
	}
	content, err := os.ReadFile(filepath.Join(root, file))
	if err != nil {
		return nil, err
	}
	var pod corev1.Pod
	if err := yaml.UnmarshalStrict(content, &pod); err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	if len(pod.Spec.Containers) != 1 {
		return nil, fmt.Errorf("%s has %d containers, and must have one", file, len(pod.Spec.Containers))
	}
	return slices.DeleteFunc(pod.Spec.Containers[0].Args, func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return name == "--kubeconfig" || strings.HasSuffix(name, "-bind-address")
	}), nil
}
