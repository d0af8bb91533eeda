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

package telemetry

import (
	"slices"
	"testing"
	"time"

	"github.com/blang/semver/v4"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// The alerts LeaseCandidatesSuspect and LeaseVersionSkewLasts read these two values.
func TestAnotherOperatorsPodRaisesNoAlert(t *testing.T) {
	standing := func(workload, image, version string, state election.State) election.Standing {
		pod := &strategy.Candidate{Name: workload + "-" + version, Pod: &strategy.Pod{Program: "manager", Workload: workload, ImageName: image}}
		pod.Emulation = &strategy.Version{Semver: semver.MustParse(version)}
		pod.Binary = pod.Emulation
		return election.Standing{State: state, Candidate: &election.Candidate{Candidate: pod}}
	}
	leader := standing("backup", "backup", "1.0.0", election.StateAlive)
	for name, test := range map[string]struct {
		ranking   []election.Standing
		isReplica bool
	}{
		"another operator":       {[]election.Standing{leader, standing("balancer", "balancer", "2.0.0", election.StateSuspect)}, false},
		"one that ranks first":   {[]election.Standing{standing("balancer", "balancer", "0.1.0", election.StateSuspect), leader}, false},
		"a canary":               {[]election.Standing{leader, standing("canary", "backup", "2.0.0", election.StateSuspect)}, true},
		"a rollout of new image": {[]election.Standing{leader, standing("backup", "renamed", "2.0.0", election.StateSuspect)}, true},
	} {
		now := time.Unix(1_000_000, 0)
		sample := sampleOf(&election.Explanation{
			Now: now, NotBefore: now.Add(time.Minute), Decision: election.Decision{Action: election.None, Reason: election.ReasonOptimal},
			Lease:  &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &leader.Name}},
			Traits: strategy.Traits{KeepsVersionRule: true}, Ranking: test.ranking,
		})
		if hasSuspect := sample.candidates[slices.Index(states, election.StateSuspect)] > 0; hasSuspect != test.isReplica || sample.mixed != test.isReplica {
			t.Errorf("%s: a suspect is counted: %t, and versions are mixed: %t; want %t for both", name, hasSuspect, sample.mixed, test.isReplica)
		}
	}
}
