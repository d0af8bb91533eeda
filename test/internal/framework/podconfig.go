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
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// podFolder is the only folder that a Pod's sandbox does not share with this machine.
const podFolder = "/var/run"

// envFrom returns the variables that a container takes from whole Secrets.
func (p *scheduledPod) envFrom(ctx context.Context, c corev1.Container) (map[string]string, error) {
	values := map[string]string{}
	for _, source := range c.EnvFrom {
		if source.SecretRef == nil {
			return nil, errors.New("only Secrets are supported in envFrom")
		}
		secret, err := p.node.Clientset().CoreV1().Secrets(p.object.Namespace).Get(ctx, source.SecretRef.Name, metav1.GetOptions{})
		if err != nil {
			return nil, fmt.Errorf("reading Secret %s: %w", source.SecretRef.Name, err)
		}
		for key, value := range secret.Data {
			values[source.Prefix+key] = string(value)
		}
	}
	return values, nil
}

// mountConfigMaps writes the current values of the ConfigMaps that are mounted below podFolder. A kubelet does that whenever it syncs the
// Pod, so a running container may see a change at once.
func (p *scheduledPod) mountConfigMaps(ctx context.Context) error {
	configMaps := map[string]string{}
	for _, volume := range p.object.Spec.Volumes {
		if volume.ConfigMap != nil {
			configMaps[volume.Name] = volume.ConfigMap.Name
		}
	}
	for _, c := range p.containers {
		for _, mount := range c.spec.VolumeMounts {
			name, folder := configMaps[mount.Name], filepath.Clean(mount.MountPath)
			if name == "" || !strings.HasPrefix(folder, podFolder+"/") {
				continue
			}
			configMap, err := p.node.Clientset().CoreV1().ConfigMaps(p.object.Namespace).Get(ctx, name, metav1.GetOptions{})
			if err != nil {
				return fmt.Errorf("reading ConfigMap %s: %w", name, err)
			}
			if err := p.sandbox.Load().do(func() error { return replaceFiles(folder, configMap.Data) }); err != nil {
				return fmt.Errorf("mounting ConfigMap %s: %w", name, err)
			}
		}
	}
	return nil
}

// replaceFiles lets no reader see a part of a file.
func replaceFiles(folder string, contents map[string]string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	next := filepath.Join(folder, "..next")
	for name, content := range contents {
		if err := os.WriteFile(next, []byte(content), 0o644); err != nil {
			return err
		}
		if err := os.Rename(next, filepath.Join(folder, name)); err != nil {
			return err
		}
	}
	return nil
}
