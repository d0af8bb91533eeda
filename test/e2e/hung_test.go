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

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A kube-scheduler whose kube-apiserver hangs works beyond its claim, while it tries to release. Whether a standby acquires the lease by
// then is chance, also in plain election. Adoption adds nothing to that chance if the coordinator clears no holder that still works.
func TestHungSchedulerIsNotClearedWhileItWorks(t *testing.T) {
	t.Parallel()
	cluster := withPods(t)
	var both together
	both.run(t, "plain", func(t *testing.T) { hangScheduler(newArenaOn(t, cluster), false) })
	both.run(t, "adopted", func(t *testing.T) { hangScheduler(newArenaOn(t, cluster), true) })
	both.Wait()
}

func hangScheduler(a *arena, adopted bool) {
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	defer proxy.Close()
	start := func(node *framework.Node, host string, retry time.Duration) *framework.Component {
		c, err := node.StartScheduler(a.ctx, framework.ComponentOptions{
			Plain: true, LeaseNamespace: a.ns, LeaseName: "l", Host: host, NoRestart: true, RetryPeriod: retry,
		})
		a.must(err)
		a.must(a.cluster.ReportStarted(a.ctx, framework.NewStaticPod(a.ns, "l", host, "1.2.3")))
		return c
	}
	leader := start(proxy.Node(), "cp-1", overrun)
	a.eventually("a leader", func() bool { return len(a.leaders()) == 1 })
	// This standby polls so seldom that it nearly always leaves the expiry to the coordinator.
	start(a.node, "cp-2", 3*overrun)
	if adopted {
		a.prints(0, "is adopted", "adopt", a.lease, "--selector="+framework.PodSelector, "--strategy=OldestEmulationVersion", "--yes")
		a.eventually("the reservation", func() bool { return protocol.ReservationOf(a.get()).Admits("cp-2") })
	}
	for range 4 {
		a.waitEvent(framework.LeaseRenewed, "", time.Now(), patience)
	}
	// The last response must get through.
	a.observe(overrun / 2)
	proxy.Hold()
	a.eventually("the leader to exit", func() bool { return !leader.Running() })
	a.eventually("a successor", func() bool { return len(a.leaders()) == 2 })

	timeline := a.rec.Timeline()
	terms := timeline.Leaders(a.lease)
	var renewed time.Time
	for _, e := range timeline.Of(a.lease, framework.LeaseRenewed) {
		if e.Subject == terms[0].Identity {
			renewed = e.LeaseAfter.Spec.RenewTime.Time
		}
	}
	worked := terms[0].End.Sub(renewed)
	a.Logf("after its last renewal, the leader worked for %s, and its successor began after %s", worked, terms[1].Start.Sub(renewed))
	// A busy machine only makes it exit later.
	const stopsAfter = overrun + renewDeadline + renewDeadline/2
	if worked < stopsAfter || worked > stopsAfter+slack {
		a.Errorf("the leader worked for %s after its last renewal, want %s", worked, stopsAfter)
	}
	clearings := timeline.Of(a.lease, framework.LeaseReleased)
	if adopted && len(clearings) == 0 && terms[1].Start.Sub(renewed) > stopsAfter+slack {
		a.Error("the holder was never cleared")
	}
	for _, e := range clearings {
		cleared := e.Time.Sub(renewed)
		a.Logf("the holder was cleared after %s", cleared)
		if cleared < stopsAfter || cleared > stopsAfter+slack {
			a.Errorf("the holder was cleared %s after its last renewal, want %s", cleared, stopsAfter)
		}
	}
}
