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

// Package fencingpolicy writes the ValidatingAdmissionPolicies by which kube-apiserver refuses what a former leader sends late.
// It asks no cluster, and applies nothing.
package fencingpolicy

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/template"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Application is whose writes are checked. All names in it must be valid, since they become part of expressions.
type Application struct {
	// Lease is the one that its leader holds.
	Lease types.NamespacedName
	// Account is its service account. Without a name, all those of that namespace are.
	Account types.NamespacedName
	// Resources are those whose objects it writes.
	Resources []schema.GroupResource
	// Namespaces and Objects restrict this to some of the objects, if they are given.
	Namespaces []string
	Objects    *metav1.LabelSelector
	// ByToken and ByPod say how kube-apiserver is to recognise the leader: by the fencing token on the objects, and by the Pod that
	// the request comes from.
	ByToken, ByPod bool
}

//go:embed policies.tmpl
var text string

var policies = template.Must(template.New("").Funcs(template.FuncMap{
	"list": list,
	"json": func(v any) (string, error) {
		encoded, err := json.Marshal(v)
		return string(encoded), err
	},
}).Parse(text))

// Write writes the policies and their bindings as YAML.
func Write(w io.Writer, a Application) error {
	if err := policies.Execute(w, a); err != nil {
		return fmt.Errorf("writing the policies for lease %s: %w", a.Lease, err)
	}
	return nil
}

// Name is the part of the policies' names that says whose they are. A namespace has no dots.
func (a Application) Name() string { return a.Lease.Namespace + "." + a.Lease.Name }

// Requester is the beginning of its users' names, or all of the name.
func (a Application) Requester() string {
	return "system:serviceaccount:" + a.Account.Namespace + ":" + a.Account.Name
}

// Token and Pod are the annotations that the policies read.
func (Application) Token() string { return v1alpha1.FencingTokenAnnotation }
func (Application) Pod() string   { return v1alpha1.HolderPodAnnotation }

// covered is what a policy covers of an application.
type covered struct {
	Application
	operations []string
	// subresource is covered besides the objects themselves, unless it is "".
	subresource string
}

// Covered chooses a subresource, "*" for all and "" for none, and operations.
func (a Application) Covered(subresource string, operations ...string) covered {
	return covered{a, operations, subresource}
}

// Rules are the policy's, in YAML.
func (c covered) Rules() string {
	var rules strings.Builder
	for _, r := range c.Resources {
		resources := []string{r.Resource}
		if c.subresource != "" {
			resources = append(resources, r.Resource+"/"+c.subresource)
		}
		fmt.Fprintf(&rules, "\n    - apiGroups: [%q]\n      apiVersions: [\"*\"]\n      operations: %s\n      resources: %s", r.Group, list(c.operations), list(resources))
		if len(c.Namespaces) > 0 && r != namespaces {
			// A namespace selector matches every cluster-scoped object.
			rules.WriteString("\n      scope: Namespaced")
		}
	}
	return rules.String()
}

// list returns texts as a list in YAML.
func list(texts []string) string { return `["` + strings.Join(texts, `", "`) + `"]` }
