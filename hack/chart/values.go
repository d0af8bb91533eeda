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
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// action stands for the value of one of Helm's pipelines, as JSON, so that text stays text. It is encoded to get through a YAML
// encoder unchanged.
func action(format string, args ...any) string {
	return "HELM" + hex.EncodeToString(fmt.Appendf(nil, format, args...))
}

// optional is action for a field that is left out if its value is empty. The API server stores no empty field, so GitOps tools
// would see drift.
func optional(format string, args ...any) string { return "OPTIONAL" + action(format, args...) }

// helper is the pipeline that calls a template of helpers.tpl.
func helper(name string) string { return `(include "lease-coordinator.` + name + `" $)` }

// literal is the pipeline for a value of config/.
func literal(value any) string {
	// It was read from YAML.
	text, _ := json.Marshal(value)
	if text[0] == '[' {
		return "(fromJsonArray `" + string(text) + "`)"
	}
	return "(fromJson `" + string(text) + "`)"
}

var (
	actions   = regexp.MustCompile(`HELM[0-9a-f]+`)
	optionals = regexp.MustCompile(`(?m)^( +)(\w+): OPTIONAL(HELM[0-9a-f]+)$`)
	// knownByName matches the admission policies of config/pods, whose names the coordinator and the plugin know.
	knownByName = regexp.MustCompile(`(?m)^  name: lease-coordinator-(adoption|steering)$`)
	// names are those of objects, and references to them.
	names = regexp.MustCompile(`(?m)((?: name|policyName|serviceAccountName|service-account\.name): )lease-coordinator(-[a-z-]+)?$`)
)

func pipelineOf(action string) string {
	pipeline, _ := hex.DecodeString(action[len("HELM"):])
	return string(pipeline)
}

// templated makes a template of YAML. Braces that config/ has are not for Helm.
func templated(text string) string {
	text = strings.NewReplacer("{{", "{{`{{`}}", ": lease-coordinator-system\n", ": "+action("$.Release.Namespace")+"\n",
		"scheme: https", "scheme: "+action(`dig "metrics" "secure" true .Values.config | ternary "https" "http"`)).Replace(text)
	if !knownByName.MatchString(text) {
		text = names.ReplaceAllString(text, `${1}"{{ include "lease-coordinator.name" $$ }}${2}"`)
	}
	text = optionals.ReplaceAllStringFunc(text, func(line string) string {
		match := optionals.FindStringSubmatch(line)
		return fmt.Sprintf("%[1]s{{- with %[3]s }}\n%[1]s%[2]s: {{ toJson . }}\n%[1]s{{- end }}", match[1], match[2], pipelineOf(match[3]))
	})
	text = actions.ReplaceAllStringFunc(text, func(encoded string) string { return "{{ " + pipelineOf(encoded) + " | toJson }}" })
	return strings.ReplaceAll(text, `managed-by":"kustomize"`, `managed-by":"Helm"`)
}

// defaults are of values, by their names: what config/ has where the chart has the value.
type defaults map[string]any

// fields are those of an object, or of a part of it.
type fields = map[string]any

func (d defaults) value(name string, of fields, field string) {
	d[name], of[field] = of[field], optional(".Values.%s", name)
}

// resourcePolicy is the annotation that makes helm uninstall keep an object.
const resourcePolicy = "helm.sh/resource-policy"

// replace puts values in the place of an object's fields, and keeps these.
func (d defaults) replace(object *unstructured.Unstructured) error {
	metadata, labels := object.Object["metadata"].(fields), "(dict)"
	if metadata["labels"] != nil {
		labels = literal(metadata["labels"])
	}
	switch object.GetKind() {
	case "CustomResourceDefinition":
		// With the definition, all objects of its kind would go.
		metadata["annotations"].(fields)[resourcePolicy] = "keep"
	case "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding":
		renamePolicy(object)
	case "FlowSchema":
		subjects := object.Object["spec"].(fields)["rules"].([]any)[0].(fields)["subjects"].([]any)
		subjects[0].(fields)["serviceAccount"].(fields)["name"] = action("%s", helper("serviceAccount"))
		// The static Pods' user keeps its name.
		subjects[1].(fields)["user"].(fields)["name"] = action("%q", chartName)
	case "ConfigMap":
		if object.GetName() != chartName {
			break
		}
		data := object.Object["data"].(fields)
		var file fields
		if err := yaml.Unmarshal([]byte(data["config.yaml"].(string)), &file); err != nil {
			return err
		}
		d["config"], data["config.yaml"] = file, action("%s", helper("config"))
	case "Deployment":
		switch spec := object.Object["spec"].(fields); object.GetName() {
		case chartName + "-guard":
			d.replaceInGuard(spec)
		case chartName + "-adopter":
			d.replaceInAdopter(spec)
		default:
			d.replaceInDeployment(spec)
		}
	case "ServiceAccount":
		if object.GetName() == chartName {
			metadata["name"], metadata["annotations"] = action("%s", helper("serviceAccount")), optional(".Values.serviceAccount.annotations")
		}
	case "RoleBinding", "ClusterRoleBinding":
		if subject := object.Object["subjects"].([]any)[0].(fields); subject["name"] == chartName {
			subject["name"] = action("%s", helper("serviceAccount"))
		}
	case "Role":
		replaceInRole(object)
	case "PodMonitor", "PrometheusRule", "ServiceMonitor":
		d["prometheus.labels"], labels = metadata["labels"], "(dict) .Values.prometheus.labels"
	}
	if strings.HasPrefix(object.GetName(), chartName+"-tenant-") {
		// Helm must read and write every object of a tenant's chart, so the roles last as long as the kinds do. So does their
		// admission check: a LeasePolicy that was stored unchecked would take effect with the next installation.
		metadata["annotations"] = fields{resourcePolicy: "keep"}
	}
	if object.GetName() == chartName+"-lock" {
		metadata["namespace"] = action(`dig "leaderElection" "resourceNamespace" "" .Values.config | default .Release.Namespace`)
	}
	metadata["labels"] = optional("merge %s $.Values.commonLabels", labels)
	return nil
}

// renamePolicy gives the admission policies of config/policy other names, since users apply that folder by hand too.
func renamePolicy(object *unstructured.Unstructured) {
	rest, _ := strings.CutPrefix(object.GetName(), chartName)
	if !slices.Contains([]string{"-candidates", "-leases", "-pods"}, rest) {
		return
	}
	object.SetName(chartName + "-helm" + rest)
	if spec := object.Object["spec"].(fields); spec["policyName"] != nil {
		spec["policyName"] = object.GetName()
	}
}

// replaceInAdopter places the Pod as the coordinator's are. It takes neither their priority nor their affinity, which is about each other.
func (d defaults) replaceInAdopter(spec fields) {
	template := spec["template"].(fields)
	metadata, pod := template["metadata"].(fields), template["spec"].(fields)
	container := pod["containers"].([]any)[0].(fields)
	metadata["labels"] = action("merge %s .Values.podLabels .Values.commonLabels", literal(metadata["labels"]))
	metadata["annotations"] = optional(".Values.podAnnotations")
	container["image"], container["imagePullPolicy"] = action("%s", helper("image")), optional(".Values.image.pullPolicy")
	container["args"] = action("concat %s (%s | fromJsonArray)", literal(container["args"]), helper("adopterFlags"))
	d.value("adopt.resources", container, "resources")
	container["securityContext"], pod["securityContext"] = optional(".Values.securityContext"), optional(".Values.podSecurityContext")
	for _, field := range []string{"imagePullSecrets", "nodeSelector", "tolerations"} {
		pod[field] = optional(".Values.%s", field)
	}
}

// replaceInRole gives the coordinator the permissions for whichever lock its configuration chooses.
func replaceInRole(role *unstructured.Unstructured) {
	if role.GetName() == chartName+"-lock" {
		role.Object["rules"].([]any)[0].(fields)["resourceNames"] = []string{action("%s", helper("lock"))}
	}
}

// replaceInGuard takes none of the values that place the coordinator's Pods: a toleration or a priority class could hold up an upgrade.
func (d defaults) replaceInGuard(spec fields) {
	template := spec["template"].(fields)
	metadata := template["metadata"].(fields)
	pod := template["spec"].(fields)
	container := pod["containers"].([]any)[0].(fields)
	sleep := container["lifecycle"].(fields)["preStop"].(fields)["sleep"].(fields)
	metadata["labels"] = action("merge %s .Values.commonLabels", literal(metadata["labels"]))
	d["guard.replicas"] = spec["replicas"]
	spec["replicas"] = action(".Values.guard.replicas")
	pod["terminationGracePeriodSeconds"] = action("add .Values.guard.sleepSeconds %d", pod["terminationGracePeriodSeconds"].(int)-sleep["seconds"].(int))
	d.value("guard.sleepSeconds", sleep, "seconds")
	d["guard.image"] = container["image"]
	container["image"] = action(".Values.guard.image")
	d.value("guard.tolerations", pod, "tolerations")
}

func (d defaults) replaceInDeployment(spec fields) {
	template := spec["template"].(fields)
	metadata, pod := template["metadata"].(fields), template["spec"].(fields)
	container := pod["containers"].([]any)[0].(fields)
	metadata["labels"] = action("merge %s .Values.podLabels .Values.commonLabels", literal(metadata["labels"]))
	metadata["annotations"] = action(`merge (dict "checksum/config" %s) .Values.podAnnotations %s`, helper("checksum"), literal(metadata["annotations"]))
	pod["serviceAccountName"], container["image"] = action("%s", helper("serviceAccount")), action("%s", helper("image"))
	container["imagePullPolicy"] = optional(".Values.image.pullPolicy")
	container["args"] = action(`concat %s (ternary (list "--watch-pods") (list) .Values.pods.enabled) .Values.extraArgs`, literal(container["args"]))
	container["env"] = action("concat %s .Values.extraEnv", literal(container["env"]))
	container["volumeMounts"] = action("concat %s .Values.extraVolumeMounts", literal(container["volumeMounts"]))
	pod["volumes"] = action(`prepend .Values.extraVolumes (dict "name" "config" "configMap" (dict "name" %s))`, helper("name"))
	for i, endpoint := range []string{"metrics", "health"} {
		container["ports"].([]any)[i].(fields)["containerPort"] = action(`splitList ":" .Values.config.%s.bindAddress | last | int | default 8443`, endpoint)
	}
	d["replicaCount"], spec["replicas"] = spec["replicas"], action(".Values.replicaCount")
	d.value("resources", container, "resources")
	d.value("securityContext", container, "securityContext")
	d.value("podSecurityContext", pod, "securityContext")
	for _, field := range []string{"affinity", "imagePullSecrets", "nodeSelector", "priorityClassName", "tolerations", "topologySpreadConstraints"} {
		d.value(field, pod, field)
	}
}
