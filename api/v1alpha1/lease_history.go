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

// LeaseHistory says who has led the Lease of the same name, which owns it. A coordinator writes one line for each term, if it may, and
// never reads it: no election depends on it.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=leasehistories,scope=Namespaced,shortName=lhist,categories=lease-coordinator
// +kubebuilder:printcolumn:name=Leader,type=string,JSONPath=`.status.leader`,description="Who leads; empty while the lease has no leader"
// +kubebuilder:printcolumn:name=Since,type=date,JSONPath=`.status.since`,description="When its term began, or the last one ended"
// +kubebuilder:printcolumn:name=From,type=string,JSONPath=`.status.terms[0].from`,description="Who led before"
// +kubebuilder:printcolumn:name=Leaderless,type=string,JSONPath=`.status.terms[0].leaderless`,description="For how long nobody led in between"
// +kubebuilder:printcolumn:name=Reason,type=string,JSONPath=`.status.terms[0].reason`,description="Why the leader changed"
// +kubebuilder:printcolumn:name=By,type=string,JSONPath=`.status.terms[0].by`,priority=1,description="Who asked for that"
type LeaseHistory struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// status is what was seen.
	// +optional
	Status LeaseHistoryStatus `json:"status,omitempty"`
}

// LeaseHistoryStatus has the terms of a Lease.
type LeaseHistoryStatus struct {
	// leader is the holder of the present term. It is missing while the lease has no leader.
	// +optional
	Leader string `json:"leader,omitempty"`
	// since is when the present term began or, while the lease has no leader, when the last one ended.
	// +optional
	Since *metav1.MicroTime `json:"since,omitempty"`
	// terms are the most recent ones, newest first.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Terms []LeaseTerm `json:"terms,omitempty"`
}

// LeaseTerm is one term of a leader.
type LeaseTerm struct {
	// holder is the holder identity of who leads.
	// +required
	Holder string `json:"holder"`
	// pod is the Pod that it runs in, if it has said so.
	// +optional
	Pod string `json:"pod,omitempty"`
	// node is the node or host that it runs on, if that is known.
	// +optional
	Node string `json:"node,omitempty"`
	// version is the version of the program.
	// +optional
	Version string `json:"version,omitempty"`
	// token is the fencing token of the term.
	// +optional
	Token string `json:"token,omitempty"`

	// acquired is when the term began: when its holder was named, or took the lease.
	// +optional
	Acquired *metav1.MicroTime `json:"acquired,omitempty"`
	// ended is when it ended. After a crash, that is the last renewal. It is missing in the present term, and where no coordinator saw the end.
	// +optional
	Ended *metav1.MicroTime `json:"ended,omitempty"`
	// leaderless is for how long nobody had led until the holder took up the lease. After a crash, that counts from the last
	// renewal.
	// +optional
	Leaderless *metav1.Duration `json:"leaderless,omitempty"`
	// leaderlessEstimated is set if nobody saw when the former leader stopped, or when the holder took up.
	// +optional
	LeaderlessEstimated bool `json:"leaderlessEstimated,omitempty"`
	// leaderlessAtMost is an upper bound of leaderless. It is set only if that rests on a guess at the renew deadline of the former leader.
	// +optional
	LeaderlessAtMost *metav1.Duration `json:"leaderlessAtMost,omitempty"`
	// idle is the part of leaderless in which no replica wanted the lease, as while its workload was scaled to zero.
	// +optional
	Idle *metav1.Duration `json:"idle,omitempty"`

	// from is who held the lease before.
	// +optional
	From string `json:"from,omitempty"`
	// reason is why the holder changed, in one word. It is missing if the holder acquired the lease by plain election.
	// +optional
	Reason string `json:"reason,omitempty"`
	// sentence says it for people.
	// +optional
	Sentence string `json:"sentence,omitempty"`
	// by is who asked for the change, if an operator did, and byReason what for.
	// +optional
	By string `json:"by,omitempty"`
	// +optional
	ByReason string `json:"byReason,omitempty"`
	// strategy is the one by which the holder was chosen.
	// +optional
	Strategy string `json:"strategy,omitempty"`

	// unobserved is set if there may have been terms between this one and the one that is listed before it.
	// +optional
	Unobserved bool `json:"unobserved,omitempty"`
	// endReason is why the term ended, in one word, as far as a coordinator has seen.
	// +optional
	EndReason string `json:"endReason,omitempty"`
	// endMessage says it for people. It also says why the failover had to wait for the Lease to expire, if it did.
	// +optional
	EndMessage string `json:"endMessage,omitempty"`
	// endUnseen is true if endReason is Unknown because no coordinator watched the term end. The end may have been planned.
	// +optional
	EndUnseen bool `json:"endUnseen,omitempty"`
	// exit is set if the kubelet reported that the holder's container exited while it led, and the lease was not released.
	// +optional
	Exit *TermExit `json:"exit,omitempty"`
	// gaps are the longest times in which the holder did not renew, oldest first. The last one may have ended the term.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=4
	Gaps *[]RenewalGap `json:"gaps,omitempty"`
}

// TermExit says when a leader's container exited, and what decides how long plain election would have taken to replace it.
type TermExit struct {
	// afterRenewal is how long the container ran after the last renewal, to within a second.
	// +required
	AfterRenewal metav1.Duration `json:"afterRenewal"`
	// leaseDuration is the holder's.
	// +required
	LeaseDuration metav1.Duration `json:"leaseDuration"`
	// retryPeriod is how often the holder renewed; 0 if that is not known.
	// +required
	RetryPeriod metav1.Duration `json:"retryPeriod"`
	// resumable is true if the next container has the same identity, and so need not wait for the Lease to expire.
	// +optional
	Resumable bool `json:"resumable,omitempty"`
}

// RenewalGaps returns the term's gaps; nil if it has none. The field is a pointer so that terms stay comparable.
func (t *LeaseTerm) RenewalGaps() []RenewalGap {
	if t.Gaps == nil {
		return nil
	}
	return *t.Gaps
}

// MaxRenewalGaps is how many gaps a LeaseTerm lists.
const MaxRenewalGaps = 4

// RenewalGap is a time in which a leader missed renewals.
type RenewalGap struct {
	// since is the last renewal before it.
	// +required
	Since metav1.MicroTime `json:"since"`
	// duration is how long it took until the holder renewed, or could have.
	// +required
	Duration metav1.Duration `json:"duration"`
	// reason has the values of endReason, or is Unseen if no coordinator saw whether the holder renewed in that time.
	// +required
	Reason string `json:"reason"`
}

// Values of LeaseTerm.EndReason and RenewalGap.Reason.
const (
	// EndAPIServerUnavailable says that writes to Leases failed or were slow, for all leaders and for the coordinator.
	EndAPIServerUnavailable = "APIServerUnavailable"
	// EndAPIServerRestarted says that the leader ran in a static Pod, and that the kube-apiserver on its node restarted.
	EndAPIServerRestarted = "APIServerRestarted"
	// EndEtcdRestarted says the same of the etcd on its node.
	EndEtcdRestarted = "EtcdRestarted"
	// EndStoppedRenewing says that this leader stopped renewing while other leaders went on. Why it did is not known.
	EndStoppedRenewing = "StoppedRenewing"
	// EndOOMKilled says that the leader's container ran out of memory.
	EndOOMKilled = "OOMKilled"
	// EndExited says that the leader's work failed, or that its container exited while it was renewing or just after it had released the lease.
	EndExited = "Exited"
	// EndUnhealthy says that the leader stepped down because it failed its health check.
	EndUnhealthy = "Unhealthy"
	// EndEvicted says that the leader's Pod was evicted or preempted.
	EndEvicted = "Evicted"
	// EndRolledOut says that a rollout replaced the leader's Pod, or that the manifest of its static Pod was changed.
	EndRolledOut = "RolledOut"
	// EndPodDeleted says that the leader's Pod was deleted for another reason.
	EndPodDeleted = "PodDeleted"
	// EndNodeLost says that the leader's node stopped reporting, or restarted.
	EndNodeLost = "NodeLost"
	// EndByCoordinator says that the coordinator told the leader to yield, or revoked its lease.
	EndByCoordinator = "EndedByCoordinator"
	// EndAheadOfServerStop says that the coordinator ended the term at an announced stop, and that the kube-apiserver has since stopped.
	EndAheadOfServerStop = "AheadOfServerStop"
	// EndReleased says that the leader released the lease, and that nothing shows why.
	EndReleased = "Released"
	// EndShutDown says that the leader shut down in an orderly way, but did not release the lease.
	EndShutDown = "ShutDown"
	// EndUnknown says that no coordinator saw enough to tell.
	EndUnknown = "Unknown"
)

// GapUnseen is the reason of a RenewalGap in which the coordinator was cut off, so that the holder may have renewed after all.
const GapUnseen = "Unseen"

// LeaseHistoryList is a list of LeaseHistories.
//
// +kubebuilder:object:root=true
type LeaseHistoryList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []LeaseHistory `json:"items"`
}
