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

package guide

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"
)

// Flag is one of a component's extraArgs in kubeadm's ClusterConfiguration. Its value may be a list with commas between.
type Flag struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// ComponentFlags are the flags of one component.
type ComponentFlags struct {
	ExtraArgs []Flag `json:"extraArgs"`
}

// Flags is the part of kubeadm's ClusterConfiguration that has the control plane's flags.
type Flags struct {
	APIServer         ComponentFlags `json:"apiServer"`
	ControllerManager ComponentFlags `json:"controllerManager"`
	Scheduler         ComponentFlags `json:"scheduler"`
}

// ParseFlags reads the flags of a ClusterConfiguration.
func ParseFlags(configuration string) (Flags, error) {
	var f Flags
	if err := yaml.Unmarshal([]byte(configuration), &f); err != nil {
		return Flags{}, fmt.Errorf("reading a ClusterConfiguration: %w", err)
	}
	return f, nil
}

// FlagsAfter returns the flags of the ClusterConfiguration that follows a sentence of the page.
func (p Page) FlagsAfter(sentence string) (Flags, error) {
	block, err := p.Block(sentence, "yaml")
	if err != nil {
		return Flags{}, err
	}
	return ParseFlags(block)
}

// ParseKubesprayFlags reads the variables of a Kubespray inventory that become extraArgs, each component's sorted by name. Any other
// variable is an error.
func ParseKubesprayFlags(variables string) (Flags, error) {
	var inventory struct {
		APIServer         map[string]string `json:"kube_kubeadm_apiserver_extra_args"`
		ControllerManager map[string]string `json:"kube_kubeadm_controller_extra_args"`
		Scheduler         map[string]string `json:"kube_kubeadm_scheduler_extra_args"`
	}
	if err := yaml.UnmarshalStrict([]byte(variables), &inventory); err != nil {
		return Flags{}, fmt.Errorf("reading Kubespray's variables: %w", err)
	}
	return Flags{sortedFlags(inventory.APIServer), sortedFlags(inventory.ControllerManager), sortedFlags(inventory.Scheduler)}, nil
}

func sortedFlags(values map[string]string) (c ComponentFlags) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		c.ExtraArgs = append(c.ExtraArgs, Flag{name, values[name]})
	}
	return c
}

// With adds flags. If a flag is there already, its value is extended.
func (f Flags) With(more Flags) Flags {
	return Flags{f.APIServer.with(more.APIServer), f.ControllerManager.with(more.ControllerManager), f.Scheduler.with(more.Scheduler)}
}

func (c ComponentFlags) with(more ComponentFlags) ComponentFlags {
	all := slices.Clone(c.ExtraArgs)
	for _, added := range more.ExtraArgs {
		if i := slices.IndexFunc(all, func(f Flag) bool { return f.Name == added.Name }); i >= 0 {
			all[i].Value = strings.TrimPrefix(all[i].Value+","+added.Value, ",")
		} else {
			all = append(all, added)
		}
	}
	return ComponentFlags{all}
}

// Into returns the ClusterConfiguration with these flags instead of its own.
func (f Flags) Into(configuration string) (string, error) {
	before, err := yaml.YAMLToJSON([]byte(configuration))
	if err != nil {
		return "", fmt.Errorf("reading a ClusterConfiguration: %w", err)
	}
	patch, err := json.Marshal(f)
	if err != nil {
		return "", err
	}
	after, err := jsonpatch.MergePatch(before, patch)
	if err != nil {
		return "", fmt.Errorf("setting the flags of a ClusterConfiguration: %w", err)
	}
	text, err := yaml.JSONToYAML(after)
	return string(text), err
}
