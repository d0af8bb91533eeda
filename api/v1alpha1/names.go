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

package v1alpha1

import coordinationv1 "k8s.io/api/coordination/v1"

// Group is the API group, and the prefix of every label and annotation of this project.
const Group = "lease-coordinator.dev"

// Annotations on a Lease.
const (
	// FencingTokenAnnotation holds the fencing token of the present term: the resourceVersion that its appointment was based
	// on. It is a decimal number that only grows from holder to holder of a Lease. Unlike spec.leaseTransitions, it does so
	// even if the Lease is deleted and created again. An EndpointSlice that leads to the leader has it, too.
	FencingTokenAnnotation = Group + "/fencing-token"

	// StoppingUntilAnnotation is "<holder> <fencing token> <time>" while that holder waits for its work to stop. The time is the
	// latest at which it gives up, by its own clock.
	StoppingUntilAnnotation = Group + "/stopping-until"

	// HolderPodAnnotation says where the holder runs: "<identity> <name of the Pod> <UID of the Pod> <name of the container>",
	// the last of which may be missing. Holders write it when they take up, and everybody else leaves it as it is. So it only
	// counts while its first word is the holderIdentity.
	HolderPodAnnotation = Group + "/holder-pod"

	// StrategyAnnotation stands for spec.strategy where the API server drops that field: the coordinator writes it.
	StrategyAnnotation = Group + "/strategy"

	// PreferredHolderAnnotation stands for spec.preferredHolder where the API server drops that field.
	PreferredHolderAnnotation = Group + "/preferred-holder"

	// PreemptionAnnotation with the value "never" keeps a healthy holder in office, even if a candidate ranks above it.
	PreemptionAnnotation = Group + "/preemption"

	// IgnoreCordonsAnnotation with the value "true" keeps leadership on a node that is cordoned.
	IgnoreCordonsAnnotation = Group + "/ignore-cordons"

	// StrategyOverrideAnnotation names the strategy by which the lease is to be led, whatever its candidates ask
	// for. The coordinator's flags and configuration file, and a LeasePolicy, take precedence over it.
	StrategyOverrideAnnotation = Group + "/strategy-override"

	// PausedAnnotation with the value "true" makes the coordinator only observe the lease, and write nothing to it or its
	// candidates. A leader that stops is then not replaced.
	PausedAnnotation = Group + "/paused"

	// RevokedHolderAnnotation names the holder whose term was ended, while RevokedHolder holds the lease in its place. The
	// former holder may still work until its claim has run out.
	RevokedHolderAnnotation = Group + "/revoked-holder"
	// RecordAnnotation holds, as JSON, what the coordinator remembers about failed terms. Probation is based on it.
	// Remove it to end probation, once the cause is fixed.
	RecordAnnotation = Group + "/record"

	// OnceAnnotation holds, as JSON, which commands were to run once among the candidates, and how they have ended. Remove it
	// to have them run again.
	OnceAnnotation = Group + "/once"

	// ReleasesAnnotation holds, as JSON, which releases of a wrapped command work, and how others have
	// failed. Remove it to have a failed release tried again at once.
	ReleasesAnnotation = Group + "/releases"

	// LastChangeAnnotation says, as JSON of at most 250 bytes, how the present holder came to lead: from whom, why, by whose
	// request, when, and for how long nobody had led. It is written along with the appointment.
	LastChangeAnnotation = Group + "/last-change"
)

// Annotations on a Lease by which an operator requests a hand-off. The coordinator removes them all once the request is
// fulfilled, refused or has lapsed.
const (
	// HandoffToAnnotation opens a request. It names the candidate that is to lead, or is HandoffToAnyone.
	HandoffToAnnotation = Group + "/handoff-to"

	// HandoffFromAnnotation names the holder that the request is about. If somebody else holds the lease, it is refused.
	HandoffFromAnnotation = Group + "/handoff-from"

	// HandoffUntilAnnotation is the RFC 3339 time at which the request lapses. Without it, that is five minutes after a
	// coordinator first saw the request.
	HandoffUntilAnnotation = Group + "/handoff-until"

	// HandoffHoldUntilAnnotation is an RFC 3339 time before which the new holder does not yield to candidates of more merit.
	// It stays when the request is fulfilled, until that time has passed.
	HandoffHoldUntilAnnotation = Group + "/handoff-hold-until"

	// HandoffByAnnotation says who asks. HandoffReasonAnnotation says why. Both are for people.
	HandoffByAnnotation     = Group + "/handoff-by"
	HandoffReasonAnnotation = Group + "/handoff-reason"

	// HandoffAllowSkewAnnotation with the value "true" lets the request name a candidate that the version rule excludes.
	HandoffAllowSkewAnnotation = Group + "/handoff-allow-skew"
)

// Names on an adopted Lease: one that Pods hold by plain leader election, and that a coordinator steers.
const (
	// AdoptAnnotation adopts the Lease. Its value is a label selector of the competing Pods, in the Lease's namespace.
	AdoptAnnotation = Group + "/adopt"

	// AdoptContainerAnnotation names the container of those Pods that holds the lease, as spec.pods.container of a LeasePolicy does.
	AdoptContainerAnnotation = Group + "/adopt-container"

	// AdoptNamespaceAnnotation is "<namespace> <UID>" if those Pods are in another namespace. The UID is that of the admission binding
	// lease-coordinator-adoption, which checks that the author may list them. With any other UID, the Lease is not adopted.
	AdoptNamespaceAnnotation = Group + "/adopt-namespace"

	// SelectorAnnotation is the selector that the coordinator uses, from AdoptAnnotation or from its configuration.
	SelectorAnnotation = Group + "/selector"

	// SelectorNamespaceAnnotation is the namespace of those Pods, unless it is the Lease's, and SelectorContainerAnnotation the container
	// that competes, if the operator has named one. The coordinator writes both for tools to read. Setting them changes nothing.
	SelectorNamespaceAnnotation = Group + "/selector-namespace"
	SelectorContainerAnnotation = Group + "/selector-container"

	// ReservationAnnotation is for how many seconds a vacant lease is reserved, if that is more than 5. The coordinator writes it.
	ReservationAnnotation = Group + "/reservation-seconds"

	// SuccessorsAnnotation lists, with commas, the host names for which the lease is reserved when it falls vacant. The coordinator
	// writes it, and leaves it out while all Pods are equal.
	SuccessorsAnnotation = Group + "/successors"

	// SecondTurnAnnotation lists the host names for which the lease is reserved once more, if none of the successors has acquired it.
	// The coordinator writes it.
	SecondTurnAnnotation = Group + "/second-turn"

	// MatchedPodAnnotation is "<identity> <name of the Pod>": the Pod that the coordinator has matched to a holder whose identity does
	// not begin with that name and an underscore. Fencing policies read it. It only counts while it begins with the holderIdentity.
	MatchedPodAnnotation = Group + "/matched-pod"

	// SteeredLabel with the value "true" selects the Lease for the admission policy. The coordinator writes it.
	SteeredLabel = Group + "/steered"
)

// Names on a Pod.
const (
	// CandidateLabel with the value "true" lets the kubelet's report that the leader's container has exited end its claim.
	CandidateLabel = Group + "/candidate"

	// ContainerAnnotation names the container that both holds the lease and does all the work, if the Pod has several.
	ContainerAnnotation = Group + "/container"

	// GuardLabel with the value "true" marks a guard Pod, whose eviction from a cordoned node announces the stop of that node. It counts only
	// in kube-system.
	GuardLabel = Group + "/guard"
)

// Annotations on an Event. Programs read them instead of the note, whose wording may change.
const (
	// EventCertificateExpiryAnnotation is when the reporting coordinator's client certificate expires, in RFC 3339. Only events
	// about that certificate have it; the other annotations are on events about a decision.
	EventCertificateExpiryAnnotation = Group + "/certificate-expiry"

	// EventReasonAnnotation is the reason of the decision, such as "NotTakenUp".
	EventReasonAnnotation = Group + "/decision-reason"

	// EventHolderAnnotation is the holder when the decision was made; absent if the lease was vacant.
	EventHolderAnnotation = Group + "/decision-holder"

	// EventCandidateAnnotation is the candidate that the decision is about; absent if there is none.
	EventCandidateAnnotation = Group + "/decision-candidate"
)

// DrainAnnotationPrefix, followed by the name of a node, is an annotation on a Lease that keeps leadership off that node. Its
// value is JSON: node, and optionally since and until (RFC 3339), reason, allowSkew, announced and guard. A name that does not fit into
// that of an annotation is replaced by the first 32 hexadecimal digits of its SHA-256.
const DrainAnnotationPrefix = "drain." + Group + "/"

// HandoffToAnyone is the value of HandoffToAnnotation that means any candidate but the present holder.
const HandoffToAnyone = "*"

// HandoffAllowSkewTrue is the value of HandoffAllowSkewAnnotation that counts.
const HandoffAllowSkewTrue = "true"

// PreemptionNever is the value of PreemptionAnnotation that forbids planned hand-offs.
const PreemptionNever = "never"

// PausedTrue is the value of PausedAnnotation that counts.
const PausedTrue = "true"

// Annotations on a LeaseCandidate.
const (
	// IneligibleAnnotation marks a candidate that must never lead. Its value says why, for people.
	IneligibleAnnotation = Group + "/ineligible"

	// IneligibleUntilAnnotation is an RFC 3339 time after which IneligibleAnnotation no longer counts.
	IneligibleUntilAnnotation = Group + "/ineligible-until"

	// ResignationAnnotation says why a candidate has resigned although it was not told to stop: "Failed", "Unhealthy", "RenewalFailed",
	// "Restarting" or "Withdrawn". Once its work has stopped, the candidate also removes spec.renewTime, so that no coordinator waits for it.
	ResignationAnnotation = Group + "/resignation"

	// PriorityAnnotation is a positive 32-bit integer. The highest priority leads; the strategy decides among equals.
	// Candidates without it rank below any priority.
	PriorityAnnotation = Group + "/priority"

	// PriorityUntilAnnotation is an RFC 3339 time after which PriorityAnnotation no longer counts.
	PriorityUntilAnnotation = Group + "/priority-until"

	// InstanceAnnotation distinguishes the process that wrote the object from others with the same name. Its value is random.
	InstanceAnnotation = Group + "/instance"

	// SignalAnnotation with the value "annotations" says that this candidate, while it holds the lease,
	// obeys PreferredHolderAnnotation like spec.preferredHolder. Without it the coordinator ends the term
	// of a holder by revoking the lease where the API server drops the field.
	SignalAnnotation = Group + "/signal"

	// ExitsToYieldAnnotation with the value "true" says that this candidate's process must exit when its term ends, and takes along
	// whatever else it serves. A cordon then does not end its term, unless a LeasePolicy has "ignoreCordons: false".
	ExitsToYieldAnnotation = Group + "/exits-to-yield"
)

// WrapperLabel on a LeaseCandidate says that it leads on behalf of a program which knows nothing of elections. Its value is "exec" or
// "sidecar". A cordon does not end such a leader's term, unless a LeasePolicy has "ignoreCordons: false".
const WrapperLabel = Group + "/wrapper"

// Names of standing adoption, which adopts every plain election of a cluster, now and later.
const (
	// StandingAdoptionLabel has the value "true" on a LeasePolicy that standing adoption has created. Without spec.pods, such a policy
	// keeps its lease unadopted. With the value "false", the label keeps standing adoption out of a Namespace.
	StandingAdoptionLabel = Group + "/standing-adoption"
	// AdoptedGenerationAnnotation is the generation of a LeasePolicy when standing adoption last wrote its spec. At any other generation,
	// the policy is the user's.
	AdoptedGenerationAnnotation = Group + "/adopted-generation"
	// AdopterLabel has the value "true" on the Deployment that runs standing adoption.
	AdopterLabel = Group + "/adopter"
)

// LeaseAnnotations returns the names of all annotations that have a meaning on a Lease. Its only label is SteeredLabel. Anything
// else under the prefix is a mistake, or belongs to a later release.
func LeaseAnnotations() []string {
	return []string{
		FencingTokenAnnotation, HolderPodAnnotation, StrategyAnnotation, PreferredHolderAnnotation, PreemptionAnnotation, StrategyOverrideAnnotation,
		PausedAnnotation, RevokedHolderAnnotation, RecordAnnotation, OnceAnnotation, ReleasesAnnotation, LastChangeAnnotation,
		HandoffToAnnotation, HandoffFromAnnotation, HandoffUntilAnnotation, HandoffHoldUntilAnnotation, HandoffByAnnotation,
		HandoffReasonAnnotation, HandoffAllowSkewAnnotation, AdoptAnnotation, SelectorAnnotation, SuccessorsAnnotation,
		SelectorNamespaceAnnotation, SelectorContainerAnnotation, ReservationAnnotation, SecondTurnAnnotation,
		AdoptContainerAnnotation, AdoptNamespaceAnnotation, IgnoreCordonsAnnotation, MatchedPodAnnotation, SettingsAnnotation, HeadStartAnnotation,
		StoppingUntilAnnotation,
	}
}

// CandidateAnnotations returns the names of all annotations that have a meaning on a LeaseCandidate. See LeaseAnnotations.
func CandidateAnnotations() []string {
	return []string{IneligibleAnnotation, IneligibleUntilAnnotation, PriorityAnnotation, PriorityUntilAnnotation, InstanceAnnotation, SignalAnnotation,
		ExitsToYieldAnnotation, ResignationAnnotation}
}

// PodAnnotations returns the names of the annotations that have a meaning on a Pod only.
func PodAnnotations() []string { return []string{ContainerAnnotation} }

// PolicyAnnotations returns the names of the annotations on a LeasePolicy.
func PolicyAnnotations() []string { return []string{AdoptedGenerationAnnotation} }

// EventAnnotations returns the names of the annotations on an Event.
func EventAnnotations() []string {
	return []string{EventReasonAnnotation, EventHolderAnnotation, EventCandidateAnnotation, EventCertificateExpiryAnnotation}
}

// SignalByAnnotations is the value of SignalAnnotation of a candidate that obeys the annotations on its Lease.
const SignalByAnnotations = "annotations"

// RevokedHolder is the holderIdentity of a Lease that the coordinator has taken to end a term. No candidate
// can have this name: a LeaseCandidate's name has no slash. It leads nothing; it only keeps other electors
// from taking the lease while the former holder may still work.
const RevokedHolder = Group + "/revoked"

// CoordinatorIdentityPrefix starts the identity of every coordinator of this project in its own leader-election lock. It
// distinguishes ours from a kube-apiserver's in the in-tree coordinator's lock.
const CoordinatorIdentityPrefix = "lease-coordinator_"

// SettingsAnnotation is on the coordinator's own lock. The active coordinator records there, as JSON, the settings that its
// decisions depend on, for the kubectl plugin. No coordinator reads it.
const SettingsAnnotation = Group + "/settings"

// HeadStartAnnotation is "<identity> <seconds>", on the in-tree coordinator's lock: that holder has stated so many seconds more than its
// claim lasts. kube-apiservers wait for the stated duration, and coordinators of this project do not. It only counts while its first word is
// the holderIdentity.
const HeadStartAnnotation = Group + "/head-start"

// ReleasedLockHolder is the holderIdentity of the in-tree coordinator's lock after a coordinator of this project has released it. A
// kube-apiserver would take a lock without a holder at once.
const ReleasedLockHolder = Group + "/released"

// InTreeLockNamespace and InTreeLockName name the Lease by which the kube-apiservers elect the one whose
// built-in coordinator is active (k8s.io/kubernetes pkg/controlplane/controller/leaderelection).
const (
	InTreeLockNamespace = "kube-system"
	InTreeLockName      = "leader-election-controller"
)

// Names of strategies.
const (
	// OldestEmulationVersion is Kubernetes' own strategy (KEP-4355).
	OldestEmulationVersion = coordinationv1.OldestEmulationVersion
	// NewestBinaryVersion lets the highest binary version lead.
	NewestBinaryVersion coordinationv1.CoordinatedLeaseStrategy = Group + "/NewestBinaryVersion"
	// Spread shares leases out over nodes and zones, within the version rule of OldestEmulationVersion.
	Spread coordinationv1.CoordinatedLeaseStrategy = Group + "/Spread"
	// Sticky keeps the present leader.
	Sticky coordinationv1.CoordinatedLeaseStrategy = Group + "/Sticky"
	// OldestMinorVersion lets the oldest emulated minor release lead. Within it the leader stays, and a vacancy goes to the newest patch,
	// and then to the youngest replica on another node.
	OldestMinorVersion coordinationv1.CoordinatedLeaseStrategy = Group + "/OldestMinorVersion"
	// Rollout keeps the present leader, and gives a vacant lease to the revision that is being rolled out.
	Rollout coordinationv1.CoordinatedLeaseStrategy = Group + "/Rollout"
)

// EndpointSliceManager is the label endpointslice.kubernetes.io/managed-by of the EndpointSlices that route to a leader.
// Kubernetes' own controller leaves them alone.
const EndpointSliceManager = "candidate." + Group
