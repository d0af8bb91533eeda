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
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// spec.strategy follows --strategy by one write, through which a real kube-scheduler keeps its term.
func TestStrategyFollowsAChange(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{CoordinatedLeaderElection: true}))
	a.lease = "kube-system/kube-scheduler"
	a.record("kube-system")
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/crd"))
	coordinator := startCoordinators(t, a.ctx, a.node, 1, "--in-tree=replace")[0]
	var schedulers []*framework.Component
	for range 2 {
		scheduler, err := a.node.StartScheduler(a.ctx, framework.ComponentOptions{})
		a.must(err)
		schedulers = append(schedulers, scheduler)
		a.waitProcess(schedulers[0].Process, time.Time{}, patience)
	}
	acquired := a.get().Spec.AcquireTime
	for _, name := range []string{"OldestMinorVersion", "Sticky", "NewestBinaryVersion"} {
		a.must(coordinator.Stop(a.ctx))
		coordinator = startCoordinators(t, a.ctx, a.node, 1, "--in-tree=replace", "--strategy="+name)[0]
		active := time.Now()
		a.eventually("spec.strategy to be "+name, func() bool { return string(ptr.Deref(a.get().Spec.Strategy, "")) == v1alpha1.Group+"/"+name })
		t.Logf("spec.strategy is %s after %s", name, time.Since(active).Round(time.Millisecond))
		a.observe(5 * time.Second)
		writes, _, err := coordinator.Metric(a.ctx, "coordinated_leader_election_decisions_total", map[string]string{"action": "UpdateStrategy"})
		if err != nil || writes != 1 {
			t.Errorf("%s took %g writes: %v", name, writes, err)
		}
	}
	newReader(t, a.node, "docs/tasks/feature-gates.md").types("A LeasePolicy sets")
	a.eventually("the policy to come before --strategy", func() bool { return ptr.Deref(a.get().Spec.Strategy, "") == v1alpha1.OldestMinorVersion })
	a.observe(renewDeadline)
	if terms := a.rec.Timeline().Leaders(a.lease); len(terms) != 1 || !terms[0].Ongoing || !a.get().Spec.AcquireTime.Equal(acquired) {
		t.Errorf("the first term has not lasted: %v", terms)
	}
}
