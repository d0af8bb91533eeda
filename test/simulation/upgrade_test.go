// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package simulation

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// upgrade is what came of a control plane's upgrades and rollbacks.
type upgrade struct {
	// violations are the times in which the leader was newer than some node, whose kube-apiserver is as old as the node. skewed is how
	// long they lasted together, and leaderless for how long nobody led.
	violations         int
	skewed, leaderless time.Duration
	changes            int
}

// cycle upgrades three nodes one by one, and rolls them back, each when everything has settled. On each, a process like spec is replaced.
func (u *upgrade) cycle(t *testing.T, seed uint64, spec CandidateSpec) {
	t.Helper()
	const older, newer = "1.36.0", "1.37.0"
	w := New(Options{Random: rand.New(rand.NewPCG(seed, 0x09)), FieldsKept: seed%2 == 0, Locking: true})
	w.AddCoordinator("coordinator-1", 0)
	w.AddCoordinator("coordinator-2", 0)
	nodes := []string{older, older, older}
	processes := make([]*Candidate, len(nodes))
	started := 0
	start := func(node int, version string) {
		started++
		spec.Name, spec.Emulation, spec.Binary = fmt.Sprintf("p%d", started), version, version
		w.AddCandidate(spec)
		processes[node] = w.candidate(spec.Name)
	}
	leader, skewed := "", false
	pass := func(d time.Duration) {
		const step = 50 * time.Millisecond
		for ; d > 0 && w.Violation() == nil; d -= step {
			w.Run(step)
			now, newerThanNode := w.Leader(), false
			if now == "" {
				u.leaderless += step
			} else if now != leader {
				u.changes++
				leader = now
			}
			for _, version := range nodes {
				newerThanNode = newerThanNode || now != "" && w.candidate(now).Emulation > version
			}
			if newerThanNode {
				u.skewed += step
				if !skewed {
					u.violations++
				}
			}
			skewed = newerThanNode
		}
	}
	settle := func() { pass(time.Minute) }
	for i := range nodes {
		start(i, older)
	}
	// The first election is no part of it.
	former := *u
	settle()
	*u = former
	for i := range nodes {
		nodes[i] = newer
		processes[i].shutDown()
		start(i, newer)
		settle()
	}
	for i := range nodes {
		processes[i].shutDown()
		start(i, older)
		settle()
		nodes[i] = older
	}
	if err := w.Violation(); err != nil {
		t.Errorf("seed %d: %v", seed, err)
	}
}

// A hundred upgrades and rollbacks of a control plane: with a coordinator, no leader is ever newer than a kube-apiserver. Plain electors
// show that the model would notice.
func TestUpgradeCycles(t *testing.T) {
	t.Parallel()
	const cycles = 100
	for name, spec := range map[string]CandidateSpec{
		"client-go": {Restart: Never}, "client-go that releases": {Restart: Never, Releases: true}, "library": {Restart: Never, Library: true},
		"plain": {Restart: Never, Plain: true, Releases: true},
	} {
		t.Run(name, func(t *testing.T) {
			var u upgrade
			for seed := range uint64(cycles) {
				u.cycle(t, seed, spec)
			}
			t.Logf("%d cycles: %d violations of the version skew, for %s; %.1f changes of leader and %s without a leader in each",
				cycles, u.violations, u.skewed, float64(u.changes)/cycles, u.leaderless/cycles)
			if spec.Plain != (u.violations > 0) {
				t.Errorf("%d violations of the version skew", u.violations)
			}
		})
	}
}
