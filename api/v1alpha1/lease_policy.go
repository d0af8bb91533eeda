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

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// LeasePolicy configures how Leases in its namespace are coordinated, and its status reports whether that works. It may be created before
// the Leases exist. Deleting the policy reverts its effects.
//
// The coordinator's flags and configuration file take precedence over a policy. A policy takes precedence over the annotations of a Lease,
// and over the strategy that candidates request. If several policies match a Lease, only the most specific match applies, and the oldest
// policy wins a tie.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=leasepolicies,scope=Namespaced,shortName=lpol,categories=lease-coordinator
// +kubebuilder:subresource:status
// +kubebuilder:printcolumn:name=Ready,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`,description="Whether the policy is valid and in force"
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`,description="Why it is, or is not"
// +kubebuilder:printcolumn:name=Leases,type=string,JSONPath=`.status.readyLeases`,description="How many of its leases are being coordinated"
// +kubebuilder:printcolumn:name=Leader,type=string,JSONPath=`.status.leaders`,description="Who leads"
// +kubebuilder:printcolumn:name=Node,type=string,JSONPath=`.status.leases[0].node`,priority=1,description="The node of the first lease's leader"
// +kubebuilder:printcolumn:name=Version,type=string,JSONPath=`.status.leases[0].version`,priority=1,description="The version of the first lease's leader"
// +kubebuilder:printcolumn:name=Standbys,type=integer,JSONPath=`.status.leases[0].standbys`,priority=1,description="How many others could lead the first lease"
// +kubebuilder:printcolumn:name=Fast-Failover,type=boolean,JSONPath=`.status.leases[0].fastFailover`,priority=1,description="Whether the first lease's leader is replaced as soon as its container exits"
// +kubebuilder:printcolumn:name=Message,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,priority=1,description="The reason as a sentence"
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=`.metadata.creationTimestamp`
type LeasePolicy struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec selects the Leases, and says how they are coordinated.
	// +required
	Spec LeasePolicySpec `json:"spec"`

	// status is written by the active coordinator whenever it changes. A renewal of a Lease does not change it.
	// +optional
	Status LeasePolicyStatus `json:"status,omitzero"`
}

// LeasePolicySpec selects Leases, and says how they are coordinated.
type LeasePolicySpec struct {
	// leases are names of Leases in the policy's namespace, or patterns: "*" matches any characters, "?" matches one character, and "[a-f]"
	// matches one character of a set.
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:XValidation:rule=`self.matches(r'^([-a-z0-9.*?]|\[\^?([a-z0-9.](-[a-z0-9])?)+\])+$')`,message="must be the name of a Lease in this namespace, or a pattern with *, ? and [a-f]"
	Leases []string `json:"leases"`

	// pods selects the Pods that compete for the Leases by plain leader election, so that the coordinator adopts the Leases. The coordinator
	// must be installed with config/pods. Omit this field for Leases whose candidates register themselves.
	// +optional
	Pods *LeasePolicyPods `json:"pods,omitempty"`

	// strategy ranks the candidates. It is a built-in strategy, such as OldestEmulationVersion, OldestMinorVersion, NewestBinaryVersion,
	// Rollout, Spread or Sticky, or the full name of a custom strategy. By default, adopted static Pods get OldestEmulationVersion, other
	// adopted Pods get Rollout, and registered candidates get the strategy that they ask for.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$')`,message="must be the name of a strategy, such as Rollout or example.com/Nearest"
	Strategy string `json:"strategy,omitempty"`

	// minTerm is how long a healthy leader leads before a better candidate may replace it, such as "10m". Default 0.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^(0|([0-9]+([.][0-9]+)?(ns|us|µs|ms|s|m|h))+)$') && duration(self) <= duration('8760h')`,message="must be a duration between 0s and 8760h, such as 90s or 1h30m"
	MinTerm *metav1.Duration `json:"minTerm,omitempty"`

	// preemption says whether a healthy leader is replaced by a candidate that ranks above it. An operator's hand-off or drain replaces the
	// leader regardless of this field. Default Allowed.
	// +optional
	Preemption LeasePreemption `json:"preemption,omitempty"`

	// ignoreCordons keeps leadership on a node that is cordoned. If it is not set, a leader moves only if it is a static Pod, a
	// component of the control plane, or a registered candidate that can yield without exiting and is no wrapper or sidecar.
	// +optional
	IgnoreCordons *bool `json:"ignoreCordons,omitempty"`

	// followAnnouncedStops moves leadership off a node whose kube-apiserver announces its stop, or whose guard Pod is evicted. That ends the
	// leader's term regardless of minTerm, preemption and ignoreCordons, and its successor may have a newer version. It needs a coordinator
	// with --drain-on-apiserver-shutdown, or the guard. The leases of kube-controller-manager and kube-scheduler follow regardless of this
	// field. Default false.
	// +optional
	FollowAnnouncedStops *bool `json:"followAnnouncedStops,omitempty"`

	// fastFailover replaces a leader as soon as the kubelet reports that its container has exited. Set it to false if the leader's work can
	// outlive its process, or if you do not trust those reports. A leader that does not release the Lease is then replaced only when its
	// claim has expired, also in a hand-off. Only with followAnnouncedStops does one report still count: that a leader which was made to
	// step down has exited with code 0. Default true.
	// +optional
	FastFailover *bool `json:"fastFailover,omitempty"`
}

// LeasePreemption says whether a healthy leader is replaced by a candidate that ranks above it.
// +kubebuilder:validation:Enum=Allowed;Never
type LeasePreemption string

const (
	// LeasePreemptionAllowed lets the strategy replace a healthy leader.
	LeasePreemptionAllowed LeasePreemption = "Allowed"
	// LeasePreemptionNever keeps a healthy leader. The strategy then only fills vacancies.
	LeasePreemptionNever LeasePreemption = "Never"
)

// LeasePolicyPods names the Pods that compete for a Lease by plain leader election.
type LeasePolicyPods struct {
	// namespace is the namespace of the Pods, by default the policy's namespace. To name another namespace, you need permission to list Pods
	// there.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace string `json:"namespace,omitempty"`

	// selector must match all Pods that compete, of every revision.
	// +required
	// +kubebuilder:validation:XValidation:rule=`(has(self.matchLabels) ? size(self.matchLabels) : 0) + (has(self.matchExpressions) ? size(self.matchExpressions) : 0) > 0`,message="must not be empty"
	// +kubebuilder:validation:XValidation:rule=`(has(self.matchLabels) ? size(self.matchLabels) : 0) + (has(self.matchExpressions) ? size(self.matchExpressions) : 0) <= 16`,message="must have at most 16 labels and expressions"
	// +kubebuilder:validation:XValidation:rule=`!has(self.matchExpressions) || self.matchExpressions.all(e, has(e.values) && size(e.values) > 0 ? e.operator in ['In', 'NotIn'] && size(e.values) <= 64 : e.operator in ['Exists', 'DoesNotExist'])`,message="an expression needs the operator In or NotIn with 1 to 64 values, or Exists or DoesNotExist with none"
	Selector metav1.LabelSelector `json:"selector"`

	// container names the container that holds the Lease, so that its health and version count for the Pod. A term ends early only when all
	// containers of the Pod have exited. Well-known proxies need not, if this is the only other container.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Container string `json:"container,omitempty"`
}

// MaxLeaseStatuses is the maximum number of leases that the status of a LeasePolicy lists.
const MaxLeaseStatuses = 100

// LeasePolicyStatus says whether a policy is in effect, and who leads.
type LeasePolicyStatus struct {
	// observedGeneration is the generation of the spec that this status describes.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// conditions has three types. Ready is true if the policy is valid and in force, even while its leases are idle or paused.
	// HasLeader is true if every lease of the policy has a leader. Stalled is present only while the spec has to be corrected.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// readyLeases is how many of the policy's leases have the reason Coordinated, such as "2/3".
	// +optional
	// +kubebuilder:validation:MaxLength=32
	ReadyLeases string `json:"readyLeases,omitempty"`

	// leaders names the leader, or the first of several, such as "web-0 and 2 more".
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Leaders string `json:"leaders,omitempty"`

	// leases lists the Leases that the policy matches or names, sorted by name. If there are more than 100, the list is truncated, and
	// coordinated Leases are omitted first.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	Leases []LeaseStatus `json:"leases,omitempty"`
}

// LeaseStatus is the state of one Lease of a policy.
type LeaseStatus struct {
	// name is the name of the Lease.
	// +required
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// reason is Coordinated, or else a CamelCase reason why the coordinator does not currently choose the leader of this Lease.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`
	// message is a human-readable explanation of why the Lease is not coordinated.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
	// onlyObservedCause is the part of message that says why the coordinator only observes an adopted Lease, if the cause lies in
	// its Pods or its elector.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	OnlyObservedCause string `json:"onlyObservedCause,omitempty"`
	// strategy is the strategy that is in effect for the Lease.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Strategy string `json:"strategy,omitempty"`

	// leader is the name of the leading candidate or Pod, or else the holder's identity. It is omitted while the Lease has no leader.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Leader string `json:"leader,omitempty"`
	// pod is the leader's Pod, if that is known.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Pod string `json:"pod,omitempty"`
	// node is the leader's node, if that is known.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Node string `json:"node,omitempty"`
	// version is the leader's version, if it has one.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Version string `json:"version,omitempty"`
	// standbys is how many other candidates could lead.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Standbys int32 `json:"standbys"`
	// versionSkew is a warning that is set if the leader is newer than a standby, although the strategy prefers the oldest version.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	VersionSkew string `json:"versionSkew,omitempty"`

	// fastFailover is true if the leader is replaced as soon as its container exits, and not only when the Lease expires.
	// +optional
	FastFailover bool `json:"fastFailover"`
	// fastFailoverReason is a CamelCase reason why fastFailover is false.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	FastFailoverReason string `json:"fastFailoverReason,omitempty"`
	// fastFailoverMessage is a human-readable explanation of why fastFailover is false.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	FastFailoverMessage string `json:"fastFailoverMessage,omitempty"`

	// announcedStops says what moves the leader off a node that is about to stop: APIServerShutdown, GuardEviction, or both with a comma
	// between them. It is set only for a coordinated Lease, and only if spec.followAnnouncedStops is true.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	AnnouncedStops string `json:"announcedStops,omitempty"`
	// announcedStopsMessage is a human-readable explanation of why announcedStops is empty although spec.followAnnouncedStops is true.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	AnnouncedStopsMessage string `json:"announcedStopsMessage,omitempty"`
}

// Values in LeaseStatus.AnnouncedStops.
const (
	// StopByAPIServerShutdown is the stop that a kube-apiserver announces during its shutdown delay.
	StopByAPIServerShutdown = "APIServerShutdown"
	// StopByGuardEviction is the stop that the eviction of a guard Pod announces.
	StopByGuardEviction = "GuardEviction"
)

// Types of the conditions of a LeasePolicy.
const (
	// LeasePolicyReady says whether the policy is valid and in force. Deploy tools wait for it, so it is also true while a lease is
	// idle, paused or between two leaders.
	LeasePolicyReady = "Ready"
	// LeasePolicyHasLeader says whether every lease of the policy has a leader.
	LeasePolicyHasLeader = "HasLeader"
	// LeasePolicyStalled is true if the spec is invalid or matches a Lease that is not used for an election, and is absent otherwise. Deploy
	// tools then fail without waiting for their timeout. The condition never depends on Pods. Its reasons are a subset of the reasons of
	// LeasePolicyReady.
	LeasePolicyStalled = "Stalled"
)

// Reasons of the condition LeasePolicyHasLeader. It is Unknown for PolicyInvalid.
const (
	// PolicyLeaderElected says that every lease has a leader.
	PolicyLeaderElected = "LeaderElected"
	// PolicyNoLeader says that a lease should have a leader and has none, or does not exist.
	PolicyNoLeader = "NoLeader"
	// PolicyLeaderChanging says that a lease is between two leaders. The next one is not overdue.
	PolicyLeaderChanging = "LeaderChanging"
	// PolicyIdle says that a lease has no leader because no replica wants it. Every other lease has its leader.
	PolicyIdle = "Idle"
)

// Reasons of the condition LeasePolicyReady, and of a LeaseStatus. Ready is false unless a reason says otherwise.
const (
	// PolicyCoordinated says that the coordinator chooses the leader. Ready is true.
	PolicyCoordinated = "Coordinated"
	// PolicyDryRun says that the coordinator would choose the leader, but is in a dry run. Ready is true.
	PolicyDryRun = "DryRun"
	// PolicyPending says that the coordinator has not started to coordinate the lease yet, or that its view of the Pods is not current. Ready
	// is then Unknown.
	PolicyPending = "Pending"
	// PolicyInvalid says that the selector or a pattern cannot be used. Such a policy has no effect.
	PolicyInvalid = "InvalidSpec"
	// PolicyLeaseNotFound says that a named Lease does not exist, or that a pattern matches no Lease. Ready is true.
	PolicyLeaseNotFound = "LeaseNotFound"
	// PolicyOverridden says that another policy, the coordinator's own settings or registered candidates take precedence. A policy whose
	// spec.pods is in force stays ready.
	PolicyOverridden = "Overridden"
	// PolicyUnknownStrategy says that the coordinator has no strategy of that name.
	PolicyUnknownStrategy = "UnknownStrategy"
	// PolicyPodsNotWatched says that the coordinator runs without config/pods, or cannot watch these Pods.
	PolicyPodsNotWatched = "PodsNotWatched"
	// PolicyNoMatchingPods says that the selector matches no Pod. Ready is true unless an unknown process holds the Lease.
	PolicyNoMatchingPods = "NoMatchingPods"
	// PolicyHolderNotMatched says that the holder is neither a selected Pod nor a registered candidate. Ready is true once that holder has
	// released the Lease, or the Lease has expired.
	PolicyHolderNotMatched = "HolderNotMatched"
	// PolicyContainerNotFound says that no selected Pod has a long-running container with the name in spec.pods.container.
	PolicyContainerNotFound = "ContainerNotFound"
	// PolicyNoCandidates says that no candidate can lead. Ready is true unless the policy names no Pods and a plain elector leads.
	PolicyNoCandidates = "NoCandidates"
	// PolicyOnlyObserved says that the coordinator leaves the Lease alone, for example because its elector cannot be steered.
	// Ready is true if the lease is paused, or if its elector gains nothing from steering or has ignored a revocation.
	PolicyOnlyObserved = "OnlyObserved"
)

// LeasePolicyList is a list of LeasePolicies.
//
// +kubebuilder:object:root=true
type LeasePolicyList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []LeasePolicy `json:"items"`
}
