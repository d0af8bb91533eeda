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

package checks

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/standing"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Facts are everything that is known about a cluster. In each part, Unknown says why that part could not be read; "" if it
// could. Facts are read-only.
type Facts struct {
	// Now is the API server's time at which the Leases were read.
	Now time.Time
	// Ahead is how far the API server's clock is ahead of this machine's, as far as that is known.
	Ahead time.Duration

	// Settings are the coordinator's, and Replace is set if it is meant to hold the in-tree coordinator's lock.
	Settings *policy.Settings
	Replace  bool
	// DryRun is set if it carries out no decision.
	DryRun bool
	// Files has one entry for each active coordinator.
	Files []File
	// Namespaces are the ones that some coordinator handles; none stands for all. The leases of other namespaces are examined too.
	Namespaces []string

	// Namespace is the only one whose leases are of interest; "" for all.
	Namespace string

	// Answers has one entry for each connection to the API server.
	Answers []Answer
	// Updates are the dry runs of renewals, and Webhooks those that writes to Leases may pass through.
	Updates  []Update
	Webhooks Webhooks
	// APIServers is how many kube-apiservers have a Lease of their own; 0 if that is not known.
	APIServers int
	// Understood are the served native versions of LeaseCandidate that this program understands. Removals has the first release
	// without a version, where Kubernetes has announced one.
	Understood []string
	Removals   map[string]Release
	// NativeUnlisted is set if the native LeaseCandidate is served, but no longer listed: some kube-apiserver has started without it.
	NativeUnlisted bool
	// ServerWarnings are the texts of the API server's warning headers.
	ServerWarnings []string

	CRD CRD

	// InTreeLock is the in-tree coordinator's lock, and OwnLock the coordinator's: the same if Replace.
	InTreeLock, OwnLock Lock
	Pods                Pods
	ControlPlane        ControlPlane
	Guards              Guards
	Policies            Policies
	Routes              Routes

	// Rights are the coordinator's, and OwnRights the user's.
	Rights    Rights
	OwnRights []Review

	Leases     Leases
	Candidates Candidates
	// Events are the coordinators' events on Leases.
	Events        Events
	LeasePolicies LeasePolicies
	Histories     Histories
	// Adopters are the installations of standing adoption that the user may see.
	Adopters []standing.Installation
	// Workloads has those of NamespacesInDoubt, by namespace.
	Workloads map[string]*leadership.Workloads
	// Unread lists the reads that failed for another reason than a missing permission.
	Unread []Unread
	// View must be set if there are leases or candidates.
	View ViewFunc
}

func (f *Facts) covers(namespace string) bool { return f.Namespace == "" || namespace == f.Namespace }

// ViewFunc judges Leases and candidates together with the cluster's LeasePolicies, Pods and Nodes. It is pure. Since it is the code
// behind list and explain, doctor gives the same answers.
type ViewFunc func(leases []*coordinationv1.Lease, candidates []*strategy.Candidate, fieldsKept bool, settings *policy.Settings, now time.Time) View

// View is what a coordinator would know of a cluster.
type View interface {
	// Coordinated returns the leases that have candidates or are adopted, in order.
	Coordinated() []types.NamespacedName
	Snapshot(types.NamespacedName) *election.Snapshot
	Explain(types.NamespacedName) *election.Explanation
	// PodsUnknown says why the Pods of an adopted lease were not read; "" if they were.
	PodsUnknown(types.NamespacedName) string
	// StrategyUnknown says why the lease's strategy is not known, and MissingTopologyWarning what the coordinator cannot tell that strategy; "" if
	// there is nothing to say.
	StrategyUnknown(types.NamespacedName) string
	MissingTopologyWarning(types.NamespacedName) string
	// EvidenceOf returns what stale.Judge needs to know about a lease.
	EvidenceOf(*election.Explanation) stale.Evidence
	// Pod returns a Pod, or nil. It returns an error if those of the namespace were not read.
	Pod(types.NamespacedName) (*corev1.Pod, error)
}

// File is what the coordinator that holds a lock says about its configuration file.
type File struct {
	Lock types.NamespacedName
	// Refusal says why it refuses the file; "" if it does not.
	Refusal string
	// AwaitingRestart has the fields whose new values need a restart.
	AwaitingRestart []string
}

// LeasePolicies are those of the cluster, as they are stored.
type LeasePolicies struct {
	Unknown string
	List    []*v1alpha1.LeasePolicy
}

// Histories has the terms of each LeaseHistory, newest first.
type Histories struct {
	Unknown string
	Terms   map[types.NamespacedName][]v1alpha1.LeaseTerm
}

// Answer is what one connection to the API server found. Behind a load balancer, each may reach a different kube-apiserver.
type Answer struct {
	// Version is the server's, "v1.37.2"; "" if that is not known.
	Version string
	// Ahead is how far its clock is ahead of this machine's.
	Ahead time.Duration
	// FieldsKept reports whether it keeps spec.strategy and spec.preferredHolder on a Lease.
	FieldsKept    bool
	FieldsUnknown string
	// WriteTook is how long the dry run took that found this out, or was waited for; 0 if it failed at once.
	WriteTook time.Duration
	// Native and Custom are the versions of coordination.k8s.io and of lease-coordinator.dev that have LeaseCandidates.
	Native, Custom []string
	KindsUnknown   string
}

// Release is a minor release of Kubernetes. The zero value stands for an unknown one.
type Release struct{ Major, Minor int }

// CRD is the definition of LeaseCandidate in lease-coordinator.dev.
type CRD struct {
	Unknown string
	// Installed is the cluster's, and Shipped the one that comes with this program; nil for none.
	Installed, Shipped map[string]any
}

// Lock is a Lease by which coordinators elect the active one.
type Lock struct {
	Key     types.NamespacedName
	Unknown string
	// Lease is nil if there is none.
	Lease *coordinationv1.Lease
	// Watched is how long it was watched, and Renewed whether its holder renewed it in that time.
	Watched time.Duration
	Renewed bool
}

// Pods are the coordinator's.
type Pods struct {
	// Static are those of List that are static Pods.
	Static []StaticPod
	// UnreadyStatic are the static Pods that are not ready.
	UnreadyStatic []UnreadyPod
	Failing       []FailingPod
	Unknown       string
	List          []Pod
}

// Pod is one of the coordinator's.
type Pod struct{ Namespace, Name, Image string }

// FailingPod is a Pod whose container keeps exiting, or cannot start.
type FailingPod struct {
	Pod
	// Failure says which, for people.
	Failure string
}

// Policies are the admission policies that guard LeaseCandidates.
type Policies struct {
	Unknown string
	// Installed are the names of this project's ValidatingAdmissionPolicies, and Bound those that a binding enforces.
	Installed, Bound []string
	// Fencing are the bindings, of anybody's policies, that refer to a Lease.
	Fencing []Fencing
	// Fences are the policies among them that coordinator fencing-policy has generated.
	Fences []Fence
	// Unmatched are the resources that such policies name and cannot match.
	Unmatched []Unmatched
}

// Fencing is a binding by which kube-apiserver compares requests with a Lease.
type Fencing struct {
	Binding string
	Lease   types.NamespacedName
}

// Unmatched is a resource that is not served, or not in the scope that a policy asks for.
type Unmatched struct{ Policy, Resource string }

// Rights are what somebody may do.
type Rights struct {
	// Unknown says why none of them could be checked.
	Unknown string
	// Subject is whose rights they are, and How says how they were checked.
	Subject, How string
	Reviews      []Review
	// Guessed is set if neither the user nor a Pod has named the subject.
	Guessed bool
}

// Granted counts the rights that the subject has.
func (r Rights) Granted() (n int) {
	for _, review := range r.Reviews {
		if review.Allowed {
			n++
		}
	}
	return n
}

// Review is whether a right is granted.
type Review struct {
	Right   rbac.Right
	Allowed bool
	Unknown string
	// For says what the right is needed for; "" for the coordinator's work.
	For string
}

// Leases are those of the cluster, except kube-node-lease.
type Leases struct {
	Unknown string
	// Only is the one namespace that could be read; "" if all could.
	Only string
	List []*coordinationv1.Lease
}

// Candidates are the LeaseCandidates of all kinds.
type Candidates struct {
	Unknown string
	Only    string
	List    []Candidate
	// Unreadable are the objects that cannot be read as candidates.
	Unreadable []Unreadable
}

// Unreadable is a LeaseCandidate with missing or invalid values.
type Unreadable struct{ Namespace, Name, Resource string }

// Events are those about Leases.
type Events struct {
	// Only is the one namespace that was read, if reading all is forbidden.
	Only    string
	Unknown string
	List    []Event
}

// Certificate is what a coordinator says about its client certificate.
type Certificate struct {
	Expiry time.Time
	// Due is set if the coordinator asks for its renewal.
	Due bool
}

// UnreadyPod is a Pod that has not been ready since some time.
type UnreadyPod struct {
	Namespace, Name string
	Since           time.Time
}

// Event is what a coordinator recorded on a Lease.
type Event struct {
	Namespace, Lease string
	// By is the coordinator's instance.
	By string
	// MissedTakeUp is the appointee that did not take up, if that was the reason for the decision.
	MissedTakeUp string
	// Certificate is nil unless the event is about the coordinator's client certificate.
	Certificate *Certificate
	// Count is how often it was emitted, and Last when it was emitted last.
	Count int
	Last  time.Time
}

// Candidate is a LeaseCandidate of any kind.
type Candidate struct {
	*strategy.Candidate
	// Resource is its kind's, such as "leasecandidates.coordination.k8s.io".
	Resource string
	// Managed says who wrote which fields and when, by the API server's clock.
	Managed []metav1.ManagedFieldsEntry
}
