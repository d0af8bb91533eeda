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
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Application is whose writes are checked. All names in it must be valid, since they become part of expressions.
type Application struct {
	// Lease is the one that its leader holds.
	Lease types.NamespacedName
	// Account is its service account.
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

// WriteAnnotation lets a leader outside a Pod write an object again. Its value is "<fencing token>-<any text>", and must change with each write.
const WriteAnnotation = v1alpha1.Group + "/fencing-write"

// These have placeholders and no logic, since text/template would cost too much: see hack/build.sh.
var (
	//go:embed tokens.tmpl
	tokenPolicies string
	//go:embed pods.tmpl
	podPolicies string
	//go:embed holder.tmpl
	holderVariables string
	//go:embed bindings.tmpl
	bindings string
	//go:embed leases.tmpl
	leasesPolicy string
)

// Write writes the policies and their bindings as YAML.
func Write(w io.Writer, a Application) error {
	var text string
	if a.ByToken {
		text += tokenPolicies + strings.ReplaceAll(bindings, "{{policy}}", "fencing-tokens") + "---\n"
	}
	if a.ByPod {
		text += podPolicies + strings.ReplaceAll(bindings, "{{policy}}", "fencing-pods") + "---\n"
	}
	text = strings.ReplaceAll(text, "{{holder}}", holderVariables)
	account := "system:serviceaccount:" + a.Account.Namespace + ":" + a.Account.Name
	selectors, err := a.selectors()
	if err == nil {
		everything := a.rules("*", "CREATE", "UPDATE", "DELETE") + selectors
		// A command for other objects, or for another account, adds to the policies of earlier ones.
		scope := sha256.Sum256([]byte(account + everything))
		_, err = strings.NewReplacer(
			"{{leaseNamespace}}", a.Lease.Namespace, "{{leaseName}}", a.Lease.Name, "{{account}}", account,
			"{{name}}", fmt.Sprintf("%s.%s.%x", a.Lease.Namespace, a.Lease.Name, scope[:4]), "{{write}}", WriteAnnotation,
			"{{token}}", v1alpha1.FencingTokenAnnotation, "{{pod}}", v1alpha1.HolderPodAnnotation,
			"{{steered}}", v1alpha1.SteeredLabel, "{{matched}}", v1alpha1.MatchedPodAnnotation,
			"{{revoked}}", v1alpha1.RevokedHolder, "{{revokedHolder}}", v1alpha1.RevokedHolderAnnotation,
			"{{updates}}", a.rules("status", "UPDATE")+selectors,
			"{{everything}}", everything,
		).WriteString(w, text+leasesPolicy)
	}
	if err != nil {
		return fmt.Errorf("writing the policies for lease %s: %w", a.Lease, err)
	}
	return nil
}

// rules returns a policy's resourceRules in YAML. They cover a subresource besides the objects, or "*" for all.
func (a Application) rules(subresource string, operations ...string) string {
	var rules strings.Builder
	rules.WriteString("\n    resourceRules:")
	for _, r := range a.Resources {
		resources := []string{r.Resource, r.Resource + "/" + subresource}
		fmt.Fprintf(&rules, "\n    - apiGroups: [%q]\n      apiVersions: [\"*\"]\n      operations: %s\n      resources: %s", r.Group, list(operations), list(resources))
		if len(a.Namespaces) > 0 && r != namespaces {
			// A namespace selector matches every cluster-scoped object.
			rules.WriteString("\n      scope: Namespaced")
		}
	}
	return rules.String()
}

// selectors returns a policy's selectors of namespaces and objects in YAML.
func (a Application) selectors() (text string, err error) {
	if len(a.Namespaces) > 0 {
		text = `
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values: ` + list(a.Namespaces)
	}
	if a.Objects == nil {
		return text, nil
	}
	objects, err := json.Marshal(a.Objects)
	return text + "\n    objectSelector: " + string(objects), err
}

// list returns texts as a list in YAML.
func list(texts []string) string { return `["` + strings.Join(texts, `", "`) + `"]` }
