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

package podinfo

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

var (
	yamlBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")
	// ofCandidate matches YAML that runs the wrapper, or tells a candidate about its Pod.
	ofCandidate = regexp.MustCompile(`name: POD_(NAME|UID)\b.*\n?.*valueFrom|candidate"?, "?exec\b`)
)

// Each Pod of a candidate that a sample or a page shows has what fast failover needs. A sidecar's exit proves nothing, so its Pod must not.
func TestShownPodsHaveFastFailover(t *testing.T) {
	root, seen := os.DirFS("../.."), map[string]bool{}
	visit := func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || path.Ext(file) != ".md" && path.Ext(file) != ".yaml" {
			return err
		}
		text, err := fs.ReadFile(root, file)
		for _, document := range documentsOf(file, string(text)) {
			// A block that begins with a command changes lines of a Pod that its page has shown.
			if ofCandidate.MatchString(document) && !strings.HasPrefix(document, "command:") {
				seen[file] = true
				t.Run(file, func(t *testing.T) { checkFastFailover(t, templateOf(t, document)) })
			}
		}
		return err
	}
	for _, start := range []string{"README.md", "docs", "examples", "config/samples"} {
		if err := fs.WalkDir(root, start, visit); err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{"docs/tasks/any-program.md", "config/samples/exec/deployment.yaml", "examples/operator/config/deployment.yaml"} {
		if !seen[file] {
			t.Errorf("no Pod was found in %s", file)
		}
	}
}

func documentsOf(file, text string) (documents []string) {
	if path.Ext(file) == ".yaml" {
		return strings.Split(text, "\n---\n")
	}
	for _, block := range yamlBlock.FindAllStringSubmatch(text, -1) {
		documents = append(documents, strings.Split(block[1], "\n---\n")...)
	}
	return documents
}

// templateOf reads a Deployment, a Pod or a Pod template.
func templateOf(t *testing.T, document string) corev1.PodTemplateSpec {
	var deployment appsv1.Deployment
	if err := yaml.Unmarshal([]byte(document), &deployment); err != nil {
		t.Fatal(err)
	}
	template := deployment.Spec.Template
	if deployment.Kind != "Deployment" {
		if err := yaml.Unmarshal([]byte(document), &template); err != nil {
			t.Fatal(err)
		}
	}
	return template
}

func checkFastFailover(t *testing.T, pod corev1.PodTemplateSpec) {
	containers, annotated := LongRunning(&pod.Spec), pod.Annotations[v1alpha1.ContainerAnnotation]
	has := func(c corev1.Container, variable, field string) bool {
		return slices.ContainsFunc(c.Env, func(v corev1.EnvVar) bool {
			return v.Name == variable && v.ValueFrom != nil && v.ValueFrom.FieldRef != nil && v.ValueFrom.FieldRef.FieldPath == field
		})
	}
	i := slices.IndexFunc(containers, func(c corev1.Container) bool {
		return has(c, "POD_NAME", "metadata.name") && has(c, "POD_UID", "metadata.uid")
	})
	if i < 0 {
		t.Fatal("no container has POD_NAME and POD_UID")
	}
	candidate := containers[i]
	if slices.Contains(candidate.Args, "sidecar") {
		if annotated == candidate.Name {
			t.Error("the annotation names a sidecar")
		}
		return
	}
	if pod.Labels[v1alpha1.CandidateLabel] != "true" {
		t.Errorf("the label %s is missing", v1alpha1.CandidateLabel)
	}
	named := annotated == candidate.Name && slices.Contains(candidate.Env, corev1.EnvVar{Name: protocol.ContainerVariable, Value: candidate.Name})
	if needsName := len(containers) > 1 || annotated != ""; needsName && !named {
		t.Errorf("the annotation and %s do not both name container %s", protocol.ContainerVariable, candidate.Name)
	}
}
