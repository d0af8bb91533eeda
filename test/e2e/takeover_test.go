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

package e2e

import (
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The manual has the plugin's drain follow kubectl's, which may just have evicted the active coordinator.
func TestPluginFindsTheStandbyThatTakesOver(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
	newHelm(t, cluster).do("install", committedChart, "--create-namespace", "--set=pods.enabled=true")
	a := newArenaOn(t, cluster)
	a.adoptedApp("app", "strategy: Sticky")
	var coordinators []*framework.Coordinator
	for range 4 {
		c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
		a.must(err)
		coordinators = append(coordinators, c)
	}
	a.prints(0, "app", "list", "-n", a.ns)
	for range len(coordinators) - 1 {
		var active *framework.Coordinator
		a.eventually("an active coordinator", func() bool {
			active = framework.Active(a.ctx, coordinators...)
			return active != nil
		})
		a.must(active.Stop(a.ctx))
		if code, said := a.node.Leasectl(a.ctx, "list", "-n", a.ns); code != 0 || strings.Contains(said, "no coordinator") {
			t.Errorf("exit code %d:\n%s", code, said)
		}
	}
}
