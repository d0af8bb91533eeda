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
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/blang/semver/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/lease-coordinator/coordinator/hack/internal/manifests"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// chartName is also what everything in config/ is called.
const chartName = "lease-coordinator"

var (
	//go:embed values.yaml.tmpl
	valuesTemplate string
	//go:embed values.schema.json
	schema string
	//go:embed helpers.tpl
	helpers string
	//go:embed NOTES.txt
	notes string
	//go:embed test.yaml.tmpl
	testPod string
)

// restoreDefaults begins every template; helpers.tpl says why.
const restoreDefaults = `{{- include "lease-coordinator.restoreDefaults" . -}}` + "\n"

// part is a template of the chart: objects of a kustomization, and what becomes of them.
type part struct {
	name string
	// action is an if or range of Helm's around the objects. Without one, they are always installed.
	action     string
	folder     string
	components []string
	// objects are the Kind or Kind/name of those that are meant. Without any, it is all that no part above has.
	objects []string
}

var parts = []part{
	{name: "crds", action: "if .Values.crds.enabled", folder: "default", objects: []string{"CustomResourceDefinition"}},
	// kube-system needs none.
	{name: "quota", action: `if and (eq .Values.priorityClassName "system-cluster-critical") (ne .Release.Namespace "kube-system")`,
		folder: "default", objects: []string{"ResourceQuota"}},
	{name: "cluster-roles", action: "if not .Values.config.namespaces", folder: "default", objects: []string{
		"ClusterRole/lease-coordinator", "ClusterRoleBinding/lease-coordinator", "Role/lease-coordinator-lock"}},
	// Some clusters refuse every write to kube-system. The ClusterRole suffices to read the in-tree coordinator's lock.
	{name: "in-tree-lock", action: "if and (not .Values.config.namespaces) " + helper("mayReplace"), folder: "default", objects: []string{
		"Role/lease-coordinator-in-tree-lock", "RoleBinding/lease-coordinator-in-tree-lock"}},
	{name: "roles", action: "if .Values.config.namespaces", folder: "namespaced", objects: []string{
		"Role/lease-coordinator-lock", "Role/lease-coordinator-in-tree-lock", "RoleBinding/lease-coordinator-in-tree-lock"}},
	{name: "roles-in-namespaces", action: "range .Values.config.namespaces", folder: "namespaced/coordinated"},
	{name: "service-account", action: "if .Values.serviceAccount.create", folder: "default", objects: []string{"ServiceAccount"}},
	// A single replica could never be evicted.
	{name: "disruption-budget", action: "if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicaCount) 1)", folder: "default", objects: []string{"PodDisruptionBudget"}},
	// An installation for single namespaces may lack the right to create it.
	{name: "candidates-policy", action: "if or (not .Values.config.namespaces) .Values.admissionPolicy.enabled", folder: "default", objects: []string{
		"ValidatingAdmissionPolicy/lease-coordinator-candidates", "ValidatingAdmissionPolicyBinding/lease-coordinator-candidates"}},
	{name: "coordinator", folder: "default"},
	{name: "alerts", action: "if .Values.prometheus.monitor", folder: "default", components: []string{"prometheus/rules"}},
	{name: "service-monitor", action: `if eq .Values.prometheus.monitor "ServiceMonitor"`, folder: "default", components: []string{"prometheus"}},
	{name: "pod-monitor", action: `if eq .Values.prometheus.monitor "PodMonitor"`, folder: "default", components: []string{"prometheus/pod-monitor"}},
	{name: "pods", action: "if or .Values.pods.enabled .Values.config.watchPods", folder: "default", components: []string{"pods"}},
	{name: "apiserver-shutdown", action: "if .Values.config.drainOnAPIServerShutdown", folder: "default", components: []string{"apiserver-shutdown"}},
	{name: "guard", action: "if .Values.guard.enabled", folder: "default", components: []string{"guard"}},
	{name: "adopter", action: "if .Values.adopt.enabled", folder: "default", components: []string{"adopt"}},
	{name: "dashboard", action: "if .Values.dashboard.enabled", folder: "default", components: []string{"prometheus/dashboard"}},
	{name: "network-policy", action: "if .Values.networkPolicy.enabled", folder: "default", components: []string{"network-policy"}},
	{name: "flow-control", action: "if .Values.flowControl.enabled", folder: "default", components: []string{"flow-control"}},
	{name: "policy", action: "if .Values.admissionPolicy.enabled", folder: "policy/leases"},
}

// edition is what differs between charts that are made of the same config/.
type edition struct {
	// version is the chart's, such as v1.2.3.
	version string
	// image is the default one, as name:tag.
	image string
	// repository is where the README says that the chart is published.
	repository string
	// hashed adds a hash of the chart to its version. Flux upgrades from Git only when the version changes.
	hashed bool
}

// makeChart returns the files of the chart.
func makeChart(config string, e edition) (map[string]string, error) {
	version, err := semver.Parse(strings.TrimPrefix(e.version, "v"))
	if err != nil {
		return nil, fmt.Errorf("version %q: want one like v1.2.3: %w", e.version, err)
	}
	name, tag, _, err := manifests.SplitImage(e.image)
	if err != nil {
		return nil, err
	}
	if tag == "" {
		return nil, fmt.Errorf("image %q: want a tag, which the chart has as its appVersion", e.image)
	}
	files, err := makeTemplates(config, name)
	if err != nil {
		return nil, err
	}
	if e.hashed {
		version.Build = append(version.Build, hashOf(files))
	}
	metadata, err := yaml.Marshal(map[string]string{
		"apiVersion": "v2", "name": chartName, "version": version.String(), "appVersion": tag,
		// With -0, vendors' versions such as v1.30.1-eks-1 match, too.
		"kubeVersion": ">=1.30.0-0",
		"description": "Decides which replica of a component leads, and says why", "home": "https://github.com/lease-coordinator/coordinator",
	})
	if err != nil {
		return nil, err
	}
	files["Chart.yaml"] = string(metadata)
	if files["README.md"], err = readme(files["values.yaml"], e.repository); err != nil {
		return nil, err
	}
	return files, addHeaders(files, filepath.Join(config, "..", "hack", "boilerplate.go.txt"))
}

func hashOf(files map[string]string) string {
	hash := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(hash, "%q %q\n", name, files[name])
	}
	return hex.EncodeToString(hash.Sum(nil)[:6])
}

// makeTemplates returns the files that decide what is installed: templates, values and their schema.
func makeTemplates(config, imageName string) (map[string]string, error) {
	files := map[string]string{
		"templates/NOTES.txt": restoreDefaults + notes,
		"templates/test.yaml": restoreDefaults + testPod,
		"values.schema.json":  allowingNulls(strings.Replace(schema, `"config": {}`, `"config": `+configSchema(), 1)),
	}
	defaults := defaults{"image.repository": imageName}
	// The namespace is the release's, and is there before it.
	taken := []string{"Namespace/lease-coordinator-system"}
	for _, p := range parts {
		objects, err := p.take(config, &taken)
		if err != nil {
			return nil, err
		}
		var text strings.Builder
		for _, object := range objects {
			if err := defaults.replace(object); err != nil {
				return nil, err
			}
			content, err := yaml.Marshal(object.Object)
			if err != nil {
				return nil, err
			}
			text.WriteString("---\n" + templated(string(content)))
		}
		if p.action != "" {
			files["templates/"+p.name+".yaml"] = restoreDefaults + "{{- " + p.action + " }}\n" + text.String() + "{{- end }}\n"
		} else {
			files["templates/"+p.name+".yaml"] = restoreDefaults + text.String()
		}
	}
	files["templates/coordinator.yaml"] += `{{- include "lease-coordinator.validate" . }}` + "\n"
	values, err := defaults.fill(valuesTemplate)
	if err != nil {
		return nil, err
	}
	files["values.yaml"] = values
	files["templates/_helpers.tpl"], err = withAddedDefaults(withBuiltInStrategies(helpers), values)
	return files, err
}

func withBuiltInStrategies(helpers string) string {
	var names []string
	for _, s := range strategy.BuiltIn() {
		names = append(names, string(s.Name()))
	}
	return strings.Replace(helpers, "BUILT_IN_STRATEGIES", literal(names), 1)
}

func addHeaders(files map[string]string, licenceFile string) error {
	licence, err := os.ReadFile(licenceFile)
	if err != nil {
		return err
	}
	header := strings.ReplaceAll("\n"+strings.TrimSpace(string(licence)), "\n//", "\n#")[1:] + "\n\n# Code generated by hack/chart from config/. DO NOT EDIT.\n"
	for name, text := range files {
		if strings.HasPrefix(name, "templates/") {
			files[name] = "{{- /*\n" + header + "*/ -}}\n" + text
		} else if strings.HasSuffix(name, ".yaml") {
			files[name] = header + "\n" + text
		}
	}
	return nil
}

// take returns the objects of a part, and adds them to those that are taken.
func (p part) take(config string, taken *[]string) ([]*unstructured.Unstructured, error) {
	stream, err := manifests.Render(config, p.folder, manifests.Options{Components: p.components})
	if err != nil {
		return nil, err
	}
	var objects []*unstructured.Unstructured
	for document := range strings.SplitSeq(string(stream), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return nil, err
		}
		id := object.GetKind() + "/" + object.GetName()
		meant := slices.Contains(p.objects, id) || slices.Contains(p.objects, object.GetKind())
		if p.objects == nil {
			meant = !slices.Contains(*taken, id)
		}
		if !meant {
			continue
		}
		*taken = append(*taken, id)
		if strings.HasPrefix(p.action, "range") {
			object.SetNamespace(action("."))
		}
		objects = append(objects, object)
	}
	return objects, nil
}

// fill returns a template of values.yaml with the defaults.
func (d defaults) fill(text string) (string, error) {
	// value returns the YAML of a value, its name included.
	value := func(name string) (string, error) {
		path := strings.Split(name, ".")
		content, err := yaml.Marshal(map[string]any{path[len(path)-1]: d[name]})
		return strings.ReplaceAll(strings.TrimSpace(string(content)), "\n", "\n"+strings.Repeat("  ", len(path)-1)), err
	}
	t, err := template.New("values.yaml").Funcs(template.FuncMap{"value": value}).Parse(text)
	if err != nil {
		return "", err
	}
	var filled strings.Builder
	err = t.Execute(&filled, nil)
	return filled.String(), err
}
