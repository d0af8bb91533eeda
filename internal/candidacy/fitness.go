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

// Obstacle is what keeps a candidate from leading.
type Obstacle uint8

const (
	// NoObstacle means that the candidate can lead.
	NoObstacle Obstacle = iota
	// NeverHealthy means that its health check has not passed yet.
	NeverHealthy
	// Unhealthy means that its health check fails, while another process leads.
	Unhealthy
	// LeaseUnread means that it has not read the Lease yet.
	LeaseUnread
	// RightsUnreviewed means that the API server has not said yet what the candidate may do.
	RightsUnreviewed
	// RightsMissing means that it lacks the rights that Fitness.Missing returns.
	RightsMissing
	// Unregistered means that the API server has not accepted its LeaseCandidate yet.
	Unregistered
	// RegistrationUntried means the same of a withdrawn candidate, which does not register. A dry run has to tell.
	RegistrationUntried
)

// Right is a verb on the candidate's Lease or on its LeaseCandidate.
type Right struct{ Verb, Group, Resource string }

func (r Right) writesCandidates() bool {
	return r.Resource == LeaseCandidates && r.Verb != "list" && r.Verb != "watch"
}

// The resources that a candidate uses, and Kubernetes' group of them.
const (
	Leases          = "leases"
	LeaseCandidates = "leasecandidates"
	kubernetesGroup = "coordination.k8s.io"
)

// verbsOnCandidates are those that a candidate uses on LeaseCandidates.
var verbsOnCandidates = []string{"create", "list", "watch", "patch", "delete"}

// Rights returns every right that a candidate may come to use.
func Rights() []Right {
	var all []Right
	for _, verb := range []string{"create", "list", "watch", "patch"} {
		all = append(all, Right{verb, kubernetesGroup, Leases})
	}
	for _, group := range []string{kubernetesGroup, v1alpha1.Group} {
		for _, verb := range verbsOnCandidates {
			all = append(all, Right{verb, group, LeaseCandidates})
		}
	}
	return all
}

// Review is how far the API server has said which of the Rights a candidate has.
type Review uint8

const (
	// Unreviewed means that it has not answered yet.
	Unreviewed Review = iota
	// Reviewed means that it has answered.
	Reviewed
	// Unreviewable means that it refuses to say. That is no evidence against the candidate.
	Unreviewable
)

// Fitness decides whether a candidate can lead, for a readiness probe. It is strict with a new process, so that a release which cannot
// lead stops its rollout. Afterwards it ignores whatever can strike all replicas at once, such as an outage or an edit of their Role:
// taking them all out of their Service would repair nothing.
type Fitness struct {
	// WasHealthy is set once the health check has passed, or if there is none.
	WasHealthy bool
	// Kind is the group of the kind of LeaseCandidate to use; "" if the API server shows none.
	Kind string
	// Review says whether Denied is known: the Rights that the last review has denied.
	Review Review
	Denied []Right
	// PassedDryRun is set once the API server has accepted the LeaseCandidate in a dry run.
	PassedDryRun bool

	// shown is set once the candidate has shown that it can lead.
	shown bool
}

// Judge returns what keeps the candidate from leading. Call it after each input to the machine.
func (f *Fitness) Judge(m *Machine, now time.Duration) Obstacle {
	if !f.shown && !m.role.works() {
		if obstacle := f.firstObstacle(m); obstacle != NoObstacle {
			return obstacle
		}
	}
	f.shown = true
	// A leader is healthy, so the cause is not one that all replicas share.
	anotherLeads := m.view.standing == theirs && now < m.claims.Expiry
	if m.intent.unhealthy && anotherLeads {
		return Unhealthy
	}
	return NoObstacle
}

// firstObstacle returns what a new process has yet to show.
func (f *Fitness) firstObstacle(m *Machine) Obstacle {
	switch {
	case !f.WasHealthy, m.intent.unhealthy:
		return NeverHealthy
	case !m.view.known():
		return LeaseUnread
	case f.Review == Unreviewed:
		return RightsUnreviewed
	case !m.registration.object.Known:
		return Unregistered
	case len(f.Missing(m)) > 0:
		return RightsMissing
	case m.registration.ownership != neverRenewed, f.PassedDryRun, f.leadsUnregistered(m):
		return NoObstacle
	case m.intent.aside && m.registration.served():
		return RegistrationUntried
	}
	return Unregistered
}

// Missing returns the denied rights that the candidate needs.
func (f *Fitness) Missing(m *Machine) []Right {
	return slices.DeleteFunc(slices.Clone(f.Denied), func(r Right) bool {
		if r.Resource == Leases {
			// A strict Role comes with a Lease that was created for it.
			return r.Verb == "create" && m.view.lease.Exists
		}
		return r.Group != f.Kind || f.leadsUnregistered(m)
	})
}

// leadsUnregistered reports whether the candidate is installed to do without a LeaseCandidate: it may take the lease by itself, and the
// cluster has no such kind, or its Role, like one for plain election, lets it write neither kind.
func (f *Fitness) leadsUnregistered(m *Machine) bool {
	switch {
	case m.config.FallbackAfter < 0:
		return false
	case f.Kind == "":
		return true
	case f.Review == Unreviewable:
		return m.registration.object.Unserved
	}
	return !slices.ContainsFunc(Rights(), func(r Right) bool { return r.writesCandidates() && !slices.Contains(f.Denied, r) })
}
