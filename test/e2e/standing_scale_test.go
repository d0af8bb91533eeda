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
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

var standingLeases = flag.Int("standing-leases", 0, "The number of leases for TestStandingAdoptionOfMany, which is a measurement; 0 skips it.")

// TestStandingAdoptionOfMany measures a first pass, crashes of another lease before and during it, and the adopter at rest.
func TestStandingAdoptionOfMany(t *testing.T) {
	if *standingLeases == 0 {
		t.Skip("pass -standing-leases")
	}
	a := newArenaOn(t, clusterForPolicies(t))
	const perNamespace = 10
	leases := make([]*coordinationv1.Lease, *standingLeases)
	workqueue.ParallelizeUntil(a.ctx, 8, len(leases)/perNamespace, func(n int) {
		team := *a
		team.ns = fmt.Sprint("team-", n)
		a.createAll(&corev1.Namespace{Name: team.ns})
		for i := range perNamespace {
			name := fmt.Sprint("app", i)
			team.deployed(name)
			leases[n*perNamespace+i] = team.heldLease(name, name+"-r1-a"+aUUID)
		}
	})
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")

	// clearing returns the time from the report of a leader's exit until its Lease is free.
	crashes := 0
	clearing := func() time.Duration {
		crashes++
		name := fmt.Sprint("crash", crashes)
		set := a.createDeployment(name)
		leader := newPodOf(set, "-a")
		a.must(errors.Join(a.cluster.ReportStarted(a.ctx, leader), a.cluster.ReportStarted(a.ctx, newPodOf(set, "-b"))))
		lease := a.heldLease(name, leader.Name+aUUID)
		a.createAll(a.policy(name, "leases: ["+name+"], pods: {selector: {matchLabels: {app: "+name+"}}}"))
		a.waitPolicy(name, v1alpha1.PolicyCoordinated, "")
		for range 2 {
			a.renew(lease)
			a.observe(time.Second)
		}
		exited := time.Now()
		a.must(a.cluster.ReportExited(a.ctx, leader))
		a.must(wait.PollUntilContextTimeout(a.ctx, 10*time.Millisecond, patience, true, func(context.Context) (bool, error) {
			return protocol.HolderOf(a.reread(lease)) == "", nil
		}))
		return time.Since(exited).Round(time.Millisecond)
	}
	t.Log("a Lease is free after a crash, before the pass:", clearing(), clearing(), clearing())

	began := time.Now()
	adopter, err := a.node.StartAdopter(a.ctx, "--namespaces=team-*")
	a.must(err)
	changes := func() int { return len(adopter.LogLines("LeasePolicy changed")) }
	var during []time.Duration
	for changes() < len(leases) {
		if time.Since(began) > patience+time.Duration(len(leases))*100*time.Millisecond {
			t.Fatalf("%d of %d leases are adopted:\n%s", changes(), len(leases), adopter.LogTail(10))
		}
		during = append(during, clearing())
	}
	t.Logf("the first pass over %d leases took at most %s; during it: %s", len(leases), time.Since(began).Round(time.Second), during)

	var least, most int64 = math.MaxInt64, 0
	a.observe(5 * time.Second)
	for end := time.Now().Add(2*standing.Interval + 10*time.Second); time.Now().Before(end); a.observe(100 * time.Millisecond) {
		memory, err := adopter.RSS()
		a.must(err)
		least, most = min(least, memory), max(most, memory)
	}
	t.Logf("at rest it takes %d MiB, and %d MiB during a look", least>>20, most>>20)
	if extra := changes() - len(leases); extra != 0 {
		t.Errorf("%d writes at rest", extra)
	}
}
