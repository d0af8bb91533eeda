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

package candidacy

import (
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Each right counts if it is on the kind in use, and that to create the Lease only while there is none.
func TestFitnessNeedsEachRight(t *testing.T) {
	for _, lease := range []protocol.Lease{held("n2"), {Version: 10}} {
		for _, kind := range []string{kubernetesGroup, v1alpha1.Group} {
			for _, right := range RequiredPermissions() {
				m := newFollower(lease)
				f := Fitness{WasHealthy: true, CandidateGroup: kind, ReviewState: Reviewed, Denied: []Permission{right}}
				otherKind := right.Resource == LeaseCandidates && right.Group != kind
				want, missing := PermissionsMissing, f.Denied
				if otherKind || lease.Exists && right == (Permission{"create", kubernetesGroup, Leases}) {
					want, missing = NoObstacle, nil
				}
				if got := f.Evaluate(&m, 0); got != want || !slices.Equal(f.MissingPermissions(&m), missing) {
					t.Errorf("without %v, on %s, Lease exists %t: obstacle %d, missing %v", right, kind, lease.Exists, got, f.MissingPermissions(&m))
				}
			}
		}
	}
}

// A candidate that has become unhealthy is unfit for as long as another's claim lasts.
func TestFitnessWhileUnhealthy(t *testing.T) {
	m := newFollower(held("n2"))
	f := Fitness{WasHealthy: true, CandidateGroup: kubernetesGroup, ReviewState: Reviewed}
	if got := f.Evaluate(&m, 0); got != NoObstacle {
		t.Fatalf("obstacle %d while it is healthy", got)
	}
	m.Health(false, instant(0))
	for now, want := range map[time.Duration]Obstacle{m.ClaimEnd() - 1: Unhealthy, m.ClaimEnd(): NoObstacle} {
		if got := f.Evaluate(&m, now); got != want {
			t.Errorf("obstacle %d at %s, want %d", got, now, want)
		}
	}
}

// unregistered returns a standby that has found its LeaseCandidate missing.
func unregistered() Machine {
	m := newFollower(held("n2"))
	m.registration = registration{object: Registration{Known: true, Kind: v1alpha1.Group}}
	return m
}

// A Role that allows everything in coordination.k8s.io says nothing about a kind that the candidate does not use.
func TestFitnessIgnoresTheOtherKind(t *testing.T) {
	m := unregistered()
	denied := slices.DeleteFunc(RequiredPermissions(), func(p Permission) bool { return p.Group == kubernetesGroup })
	f := Fitness{WasHealthy: true, CandidateGroup: v1alpha1.Group, ReviewState: Reviewed, Denied: denied}
	if got := f.Evaluate(&m, 0); got != NoObstacle {
		t.Errorf("obstacle %d", got)
	}
}

// A webhook in the candidate's own Pod fails every request until that Pod is ready. A permission that then proves missing still counts.
func TestFitnessWhileRequestsFail(t *testing.T) {
	m := unregistered()
	f := Fitness{WasHealthy: true, CandidateGroup: v1alpha1.Group, ReviewState: ReviewFailed}
	if got := f.Evaluate(&m, 0); got != Unregistered {
		t.Errorf("before the first write: obstacle %d", got)
	}
	f.WriteFailed = true
	if got := f.Evaluate(&m, 0); got != NoObstacle || !f.AwaitsReview() {
		t.Errorf("while requests fail: obstacle %d, awaits a review: %t", got, f.AwaitsReview())
	}
	f.ReviewState = Reviewed
	f.Denied = []Permission{{"patch", kubernetesGroup, Leases}}
	if got := f.Evaluate(&m, 0); got != PermissionsMissing {
		t.Errorf("after the review: obstacle %d", got)
	}
}
