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

package main

import (
	"fmt"
	"path"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// checkRequests looks at every Pod that people apply or copy. Under a quota on requests, one container without them keeps its Pod
// from being created. The chart is generated from config/.
func checkRequests(t *tree) ([]finding, error) {
	var findings []finding
	for _, name := range t.files {
		isManifest := path.Ext(name) == ".yaml" && (under(name, "config") || under(name, "examples"))
		if !isManifest && path.Ext(name) != ".md" {
			continue
		}
		text, err := t.read(name)
		if err != nil {
			return nil, err
		}
		blocks := []block{{where: name, language: "yaml", text: string(text)}}
		if !isManifest {
			blocks = blocksOf(name, string(text))
		}
		for _, b := range blocks {
			if b.language == "yaml" {
				findings = append(findings, missingRequests(b)...)
			}
		}
	}
	return findings, nil
}

// podHolder is a Pod, a workload, or a part of either that leads to a Pod's containers.
type podHolder struct {
	Spec           *podHolder         `json:"spec"`
	Template       *podHolder         `json:"template"`
	JobTemplate    *podHolder         `json:"jobTemplate"`
	InitContainers []corev1.Container `json:"initContainers"`
	Containers     []corev1.Container `json:"containers"`
}

func (h *podHolder) containers() []corev1.Container {
	if h == nil {
		return nil
	}
	return slices.Concat(h.InitContainers, h.Containers, h.Spec.containers(), h.Template.containers(), h.JobTemplate.containers())
}

var (
	documentSeparator = regexp.MustCompile(`(?m)^---$`)
	containerList     = regexp.MustCompile(`(?m)^\s*(initC|c)ontainers:`)
)

// missingRequests returns the containers of a YAML stream that request no CPU or no memory. One without an image is only a patch.
func missingRequests(b block) []finding {
	var findings []finding
	for _, document := range documentSeparator.Split(b.text, -1) {
		if !containerList.MatchString(document) {
			continue
		}
		var holder podHolder
		if err := yaml.Unmarshal([]byte(document), &holder); err != nil {
			findings = append(findings, finding{b.where, err.Error()})
			continue
		}
		for _, c := range holder.containers() {
			requests := c.Resources.Requests
			if c.Image != "" && (requests.Cpu().IsZero() || requests.Memory().IsZero()) {
				findings = append(findings, finding{b.where, fmt.Sprintf("container %s must request CPU and memory, or a quota refuses its Pod", c.Name)})
			}
		}
	}
	return findings
}
