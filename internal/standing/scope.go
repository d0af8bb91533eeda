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

// Package standing has the rules of standing adoption: which elections it covers, and which LeasePolicies it creates, replaces and deletes.
// It is pure. Package cli/adopt reads the cluster and writes the changes.
package standing

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Scope is what the operator has told standing adoption to cover.
type Scope struct {
	// Namespaces and ExcludeNamespaces have names or patterns. No Namespaces stands for all.
	Namespaces, ExcludeNamespaces []string
	ControlPlane                  bool
}

// AddFlags adds the flags that set the scope.
func (s *Scope) AddFlags(fs *pflag.FlagSet) {
	fs.StringSliceVar(&s.Namespaces, "namespaces", nil, "Adopt only the Leases of these namespaces. Each is a name, or a pattern with '*', '?' and '[a-z]'. Default: all.")
	fs.StringSliceVar(&s.ExcludeNamespaces, "exclude-namespaces", nil, "Adopt no Lease of these namespaces, which may be patterns too. This takes precedence over --namespaces.")
	fs.BoolVar(&s.ControlPlane, "control-plane", false, "Also adopt the control plane, where a healthy leader is stopped for an older version or a cordon.")
}

// Validate returns an error if a namespace is neither a name nor a pattern.
func (s Scope) Validate() error {
	var errs []error
	for _, text := range slices.Concat(s.Namespaces, s.ExcludeNamespaces) {
		if _, err := strategy.ParseNamespacePattern(text); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (s Scope) covers(namespace string) bool {
	matches := func(pattern string) bool { return strategy.Pattern(pattern).Matches(namespace) }
	return (len(s.Namespaces) == 0 || slices.ContainsFunc(s.Namespaces, matches)) && !slices.ContainsFunc(s.ExcludeNamespaces, matches)
}

// Election is a lease with plain election, as far as standing adoption cares.
type Election struct {
	Namespace string
	// CoveredBy names a setting that is about this lease; "" if there is none.
	CoveredBy string
	// PodsNamespace and IsControlPlane are zero until the Pods are known, and PodsNamespace also if it is Namespace.
	PodsNamespace  string
	IsControlPlane bool
}

// WhySkipped says why standing adoption leaves alone an election that adopt --all would adopt; "" if it does not. optedOut has the
// namespaces with the label that keeps it out.
func (s Scope) WhySkipped(e Election, optedOut []string) string {
	for _, namespace := range []string{e.Namespace, e.PodsNamespace} {
		if slices.Contains(optedOut, namespace) {
			return fmt.Sprintf("namespace %s has opted out by a label", namespace)
		}
	}
	switch {
	case !s.covers(e.Namespace):
		return fmt.Sprintf("adopt.namespaces or adopt.excludeNamespaces leaves out namespace %s", e.Namespace)
	case e.CoveredBy != "":
		return e.CoveredBy + " covers it"
	case e.IsControlPlane && !s.ControlPlane:
		return "it belongs to the control plane, which needs adopt.controlPlane=true"
	}
	return ""
}
