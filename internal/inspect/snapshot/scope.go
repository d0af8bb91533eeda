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

package snapshot

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Scope selects the leases that a command works on. Only the Pods of those leases are read. The zero value selects all leases.
type Scope struct {
	// Namespace and Lease restrict the scope to one namespace and to one lease name. An empty value does not restrict it.
	Namespace, Lease string
}

// Has reports whether the lease is in the scope.
func (s Scope) Has(key types.NamespacedName) bool {
	return (s.Namespace == "" || s.Namespace == key.Namespace) && (s.Lease == "" || s.Lease == key.Name)
}

// one returns the key of the lease, and true, if the scope names exactly one lease.
func (s Scope) one() (key types.NamespacedName, ok bool) {
	return types.NamespacedName{Namespace: s.Namespace, Name: s.Lease}, s.Namespace != "" && s.Lease != ""
}

// ReachesBeyond reports whether a lease in the scope has a strategy that depends on the leaders of other leases.
func (v *View) ReachesBeyond(s Scope) bool {
	for _, key := range v.Coordinated() {
		if !s.Has(key) {
			continue
		}
		if strategy.TraitsOf(v.Settings.Strategies.Get(v.Explain(key).Strategy)).DependsOnLoad {
			return true
		}
	}
	return false
}
