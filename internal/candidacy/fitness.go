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
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Obstacle is the reason why a candidate cannot lead.
type Obstacle uint8

const (
	// NoObstacle means that the candidate can lead.
	NoObstacle Obstacle = iota
	// NeverHealthy means that the candidate's health check has not passed yet.
	NeverHealthy
	// Unhealthy means that the candidate's health check fails while another process leads.
	Unhealthy
	// LeaseNotRead means that the candidate has not read the Lease yet.
	LeaseNotRead
	// PermissionsUnreviewed means that the API server has not answered the access review of the candidate's permissions yet.
	PermissionsUnreviewed
	// PermissionsMissing means that the candidate lacks the permissions that Fitness.MissingPermissions returns.
	PermissionsMissing
	// Unregistered means that the API server has not accepted the candidate's LeaseCandidate yet.
	Unregistered
	// DryRunPending means that a withdrawn candidate, which does not register, has yet to create its LeaseCandidate in a dry run.
	DryRunPending
)

// Permission is an RBAC verb on the candidate's Lease or on its LeaseCandidate.
type Permission struct{ Verb, Group, Resource string }

func (p Permission) writesCandidates() bool {
	return p.Resource == LeaseCandidates && p.Verb != "list" && p.Verb != "watch"
}

// The resources that a candidate uses, and the built-in API group that serves them.
const (
	Leases          = "leases"
	LeaseCandidates = "leasecandidates"
	kubernetesGroup = "coordination.k8s.io"
)

// candidateVerbs lists the verbs that a candidate uses on LeaseCandidates.
var candidateVerbs = []string{"create", "list", "watch", "patch", "delete"}

// RequiredPermissions returns every permission that a candidate may need, for both API groups of LeaseCandidate.
func RequiredPermissions() []Permission {
	var permissions []Permission
	for _, verb := range []string{"create", "list", "watch", "patch"} {
		permissions = append(permissions, Permission{verb, kubernetesGroup, Leases})
	}
	for _, group := range []string{kubernetesGroup, v1alpha1.Group} {
		for _, verb := range candidateVerbs {
			permissions = append(permissions, Permission{verb, group, LeaseCandidates})
		}
	}
	return permissions
}

// ReviewState is the state of the access review, which asks the API server for the candidate's permissions.
type ReviewState uint8

const (
	// Unreviewed means that the API server has not answered yet.
	Unreviewed ReviewState = iota
	// Reviewed means that the API server has answered.
	Reviewed
	// Unreviewable means that the API server refuses access reviews. The candidate may still have all permissions.
	Unreviewable
	// ReviewFailed means that the API server has failed to process every review so far. The cause may be a webhook in this very Pod, which
	// answers only once the Pod is ready.
	ReviewFailed
)

// Fitness decides whether a candidate can lead, for a readiness probe. It is strict with a new process, so that a release which cannot lead
// stops its rollout. Afterwards it ignores failures that can affect all replicas at once, such as an outage or an edit of their Role,
// because removing all replicas from their Service would repair nothing.
type Fitness struct {
	// WasHealthy is true once the health check has passed, or if there is no health check.
	WasHealthy bool
	// CandidateGroup is the API group of the LeaseCandidates to use, or "" if the API server serves none.
	CandidateGroup string
	// ReviewState says whether Denied is known. Denied lists the permissions that the last access review denied.
	ReviewState ReviewState
	Denied      []Permission
	// PassedDryRun is true once the API server has accepted the LeaseCandidate in a dry run.
	PassedDryRun bool
	// WriteFailed is true once the API server has failed to process a write of the LeaseCandidate, without refusing it. That passes, as
	// with ReviewFailed, so it is no obstacle.
	WriteFailed bool

	// provenFit is true once the candidate has led, or has passed all startup checks.
	provenFit bool
}

// Evaluate returns the reason why the candidate cannot lead, or NoObstacle. Call it after each input to the machine.
func (f *Fitness) Evaluate(m *Machine, now time.Duration) Obstacle {
	if !f.provenFit && !m.role.works() {
		if obstacle := f.firstObstacle(m); obstacle != NoObstacle {
			return obstacle
		}
	}
	f.provenFit = f.provenFit || m.role.works() || f.ReviewState != ReviewFailed
	// If another replica leads, that replica is healthy, so the failure does not affect all replicas.
	anotherLeads := m.view.standing == theirs && now < m.claims.Expiry
	if m.intent.unhealthy && anotherLeads {
		return Unhealthy
	}
	return NoObstacle
}

// AwaitsReview reports whether the permissions have yet to be reviewed, although no obstacle says so.
func (f *Fitness) AwaitsReview() bool { return !f.provenFit && f.ReviewState == ReviewFailed }

// firstObstacle returns the first startup check that a new process has not passed, or NoObstacle.
func (f *Fitness) firstObstacle(m *Machine) Obstacle {
	switch {
	case !f.WasHealthy, m.intent.unhealthy:
		return NeverHealthy
	case !m.view.known():
		return LeaseNotRead
	case f.ReviewState == Unreviewed:
		return PermissionsUnreviewed
	case !m.registration.object.Known:
		return Unregistered
	case len(f.MissingPermissions(m)) > 0:
		return PermissionsMissing
	case m.registration.ownership != neverRenewed, f.PassedDryRun, f.WriteFailed, f.mayLeadUnregistered(m):
		return NoObstacle
	case m.intent.withdrawn && m.registration.served():
		return DryRunPending
	}
	return Unregistered
}

// MissingPermissions returns the denied permissions that the candidate needs.
func (f *Fitness) MissingPermissions(m *Machine) []Permission {
	return slices.DeleteFunc(slices.Clone(f.Denied), func(p Permission) bool {
		if p.Resource == Leases {
			// A Role may omit "create" if the Lease was created in advance.
			return p.Verb == "create" && m.view.lease.Exists
		}
		return p.Group != f.CandidateGroup || f.mayLeadUnregistered(m)
	})
}

// mayLeadUnregistered reports whether the candidate is meant to run without a LeaseCandidate. It must be allowed to take the lease without
// an appointment. In addition, either the cluster serves no LeaseCandidates, or the Role allows no write of the kind in use, like a Role
// for plain election.
func (f *Fitness) mayLeadUnregistered(m *Machine) bool {
	switch {
	case m.config.FallbackAfter < 0:
		return false
	case f.CandidateGroup == "":
		return true
	case f.ReviewState != Reviewed:
		return m.registration.object.Unserved
	}
	return !slices.ContainsFunc(RequiredPermissions(), func(p Permission) bool {
		return p.Group == f.CandidateGroup && p.writesCandidates() && !slices.Contains(f.Denied, p)
	})
}
