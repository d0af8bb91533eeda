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

package catalogue

import (
	"slices"
	"testing"
)

// TestCatalogue judges the plugin's choice of a container by these fields.
func TestEachLeaseHasAContainerAndAFieldManager(t *testing.T) {
	for _, c := range Controllers() {
		for _, w := range c.In(Installed).Workloads {
			for _, l := range w.Leases {
				if !slices.ContainsFunc(slices.Concat(w.InitContainers, w.Containers), func(c Container) bool { return c.Name == l.Container }) {
					t.Errorf("%s: %s has no container %q", l.Key(), w.Name, l.Container)
				}
				if l.Manager == "" {
					t.Errorf("%s has no field manager", l.Key())
				}
			}
		}
	}
}
