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

package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// vipDay is a day on which the replicas are kube-vip's. The leader's node has the API's address.
type vipDay struct {
	*day
	// leftBy is the process that was killed while it had the address, and leftIn its life. The address stays until it restarts.
	leftBy *Candidate
	leftIn int
}

// vipPolicy returns the manual's policy for kube-vip.
func vipPolicy() *v1alpha1.LeasePolicySpec {
	return &v1alpha1.LeasePolicySpec{
		Pods:     &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": "x"}}},
		Strategy: "Sticky", IgnoreCordons: new(true), FollowAnnouncedStops: new(true), FastFailover: new(false),
	}
}

// startVIPDay returns a control plane whose first node has the address. A nil policy means plain election.
func startVIPDay(nodes []string, timing timing, policy *v1alpha1.LeasePolicySpec, n uint64) *vipDay {
	o := Options{Phases: n, WatchPods: true, Trace: n == *seed}
	o.followForControlPlane()
	d := &vipDay{day: &day{controlPlane: &controlPlane{World: New(o), replicas: map[string]*Candidate{}}}}
	if policy != nil {
		d.setPolicy(*policy)
		d.AddCoordinator("coordinator", 0)
	}
	for _, node := range nodes {
		d.machines = append(d.machines, &machine{day: d.day, name: node})
		// In whole milliseconds, so that stamps keep the microseconds of epoch.
		d.Run(time.Second + between(d.phase(node), 0, time.Second).Truncate(time.Millisecond))
		d.replicas[node] = d.AddCandidate(CandidateSpec{
			Name: "kube-vip-" + node, Image: "kube-vip", Host: node, Identity: NodeName, InPod: true, Static: true, Plain: true, Releases: true, ExitsWithZero: true,
			Binary: "1.2.3", Emulation: "1.2.3", Restart: SameName, RestartAfter: time.Second,
			Lease: timing.lease, RenewDeadline: timing.renewDeadline, Retry: timing.retry, Startup: 3 * time.Second,
		})
		// Only the first start is slow, so that the term is younger than its container, as is any that a standby has begun.
		d.replicas[node].Startup = 0
	}
	if d.Run(20*time.Second + between(d.phase("event"), 0, timing.retry).Truncate(time.Millisecond)); d.leadingNode() != nodes[0] {
		d.violated("the first node does not lead before the event")
	}
	return d
}

// kill sends SIGKILL to the leader, whose container starts again after that time.
func (d *vipDay) kill(restartAfter time.Duration) {
	c := d.replicas[d.leadingNode()]
	c.RestartAfter = restartAfter
	c.kill()
	d.leftBy = c
	d.leftIn = c.life
}

// withAddress returns the replicas whose nodes have the address.
func (d *vipDay) withAddress() (replicas []*Candidate) {
	for _, m := range d.machines {
		c := d.replicas[m.name]
		if slices.Contains(d.leaderships[0].working, &c.process) || c == d.leftBy && c.life == d.leftIn {
			replicas = append(replicas, c)
		}
	}
	return replicas
}

// vipPrice has the seconds without a kube-apiserver at the address, and those with the address on two nodes. exits counts the ended terms.
type vipPrice struct{ away, twice, exits float64 }

func (p vipPrice) String() string {
	return fmt.Sprintf("%.1f s away, %.1f s on two nodes", p.away, p.twice)
}

func (d *vipDay) measure(length time.Duration) (price vipPrice) {
	serves := func(c *Candidate) bool { return c.connected() }
	for end := d.now + length; d.now < end && d.violation == nil; d.Run(dayStep) {
		anyServes := false
		for _, m := range d.machines {
			m.connect()
			anyServes = anyServes || serves(d.replicas[m.name])
		}
		for _, c := range d.coordinators {
			link(&c.process, anyServes, d.hasQuorum())
		}
		replicas := d.withAddress()
		if !slices.ContainsFunc(replicas, serves) {
			price.away += dayStep.Seconds()
		}
		if len(replicas) > 1 {
			price.twice += dayStep.Seconds()
		}
	}
	return price
}

// vipRow is an event on the node that has the address.
type vipRow struct {
	name   string
	nodes  []string
	befall func(*vipDay)
	// announced is set if a stop is announced, and another node can take the address.
	announced bool
}

func onFirstNode(event *ordinaryEvent) func(*vipDay) {
	return func(d *vipDay) { event.befall(d.machines[0]) }
}

var vipRows = []vipRow{
	{name: "announced stop", nodes: tools.Nodes, befall: onFirstNode(serverRestart), announced: true},
	{name: "guard", nodes: tools.Nodes, announced: true, befall: func(d *vipDay) {
		cordon.befall(d.machines[0])
		d.evictGuard(tools.Nodes[0])
		d.after(guardTermination, func() { d.machines[0].switchOff(0, time.Hour) })
	}},
	{name: "cordon", nodes: tools.Nodes, befall: onFirstNode(cordon)},
	{name: "reboot", nodes: tools.Nodes, befall: onFirstNode(reboot)},
	{name: "SIGTERM", nodes: tools.Nodes, befall: func(d *vipDay) { d.replicas[tools.Nodes[0]].shutDown() }},
	{name: "SIGKILL", nodes: tools.Nodes, befall: func(d *vipDay) { d.kill(3 * time.Second) }},
	{name: "SIGKILL in a back-off", nodes: tools.Nodes, befall: func(d *vipDay) { d.kill(10 * time.Second) }},
	{name: "SIGKILL during a hand-off", nodes: tools.Nodes, befall: func(d *vipDay) {
		serverRestart.befall(d.machines[0])
		// The leader is revoked by then, and still works.
		d.after(4800*time.Millisecond, func() { d.kill(4 * time.Second) })
	}},
	{name: "single node, announced stop", nodes: tools.Nodes[:1], befall: onFirstNode(serverRestart)},
	{name: "single node, cordon", nodes: tools.Nodes[:1], befall: onFirstNode(cordon)},
	{name: "single node, SIGKILL", nodes: tools.Nodes[:1], befall: func(d *vipDay) { d.kill(3 * time.Second) }},
}

// play returns the price of each seed, and their mean.
func (r vipRow) play(t *testing.T, timing timing, policy *v1alpha1.LeasePolicySpec) (prices []vipPrice, mean vipPrice) {
	t.Helper()
	seeds := uint64(6)
	if r.announced {
		seeds = 20
	}
	for n := uint64(1); n <= seeds; n++ {
		d := startVIPDay(r.nodes, timing, policy, n)
		d.measure(dayStep)
		r.befall(d)
		price := d.measure(80 * time.Second)
		if d.Trace {
			t.Logf("%s\n%s", price, d.Transcript())
		}
		if d.Violation() != nil {
			t.Fatalf("-seed %d: %v", n, d.Violation())
		}
		prices = append(prices, price)
		mean.away += price.away / float64(seeds)
		mean.exits += float64(d.exits()) / float64(seeds)
		mean.twice += price.twice / float64(seeds)
	}
	return prices, mean
}

// compare returns the row's mean price under the policy, and under plain election. It asserts that the policy is no worse.
func (r vipRow) compare(t *testing.T, timing timing, policy *v1alpha1.LeasePolicySpec) (got, plain vipPrice) {
	t.Helper()
	plainPrices, plain := r.play(t, timing, nil)
	prices, got := r.play(t, timing, policy)
	t.Logf("%s: %s; plain election: %s", t.Name(), got, plain)
	if got.away > plain.away+1 {
		t.Error("the address is away for too long")
	}
	for i, price := range prices {
		if price.twice > 0 && plainPrices[i].twice == 0 {
			t.Errorf("-seed %d: the address is on two nodes, unlike under plain election", i+1)
		}
	}
	return got, plain
}

// With kube-vip's two common timings, the manual's policy makes no event worse than under plain election, and an announced stop costs a
// quarter of it at most.
// -v prints the table, and -seed the transcripts of one moment.
func TestVirtualIP(t *testing.T) {
	for name, timing := range map[string]timing{"15 10 2": defaultTiming, "5 3 1": {5 * time.Second, 3 * time.Second, time.Second}} {
		for _, row := range vipRows {
			t.Run(name+"/"+row.name, func(t *testing.T) {
				t.Parallel()
				got, plain := row.compare(t, timing, vipPolicy())
				checkResult(t, rowResult{leaderless: got.away, exits: got.exits})
				if row.announced && got.away > plain.away/4 {
					t.Error("the announcement gains too little")
				}
			})
		}
	}
}
