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

package podinfo

import (
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Signs is a set of signs that a Lease is no election among the replicas of its holder. Each is a guess, so a caller asks only for those
// that are worth what it does about them.
type Signs uint8

// The signs, in the order in which DoubtAbout looks for them.
const (
	NeverExpires Signs = 1 << iota
	NamedAfterPod
	NamedAfterNode
	// OwnedByAnother is an owner other than the holder's workload, which only makes the Lease go when it does.
	OwnedByAnother
	// NoAcquireTime is the weakest, since some real elections have none.
	NoAcquireTime
	RenewedByInitContainer
	// NoLeader cannot be told from the Lease alone, so DoubtAbout does not look for it.
	NoLeader

	// NotContested says that other replicas probably do not want the Lease.
	NotContested = NamedAfterPod | NamedAfterNode | OwnedByAnother
	// NoElection keeps a Lease from being adopted without a selector.
	NoElection = NeverExpires | NotContested
	// LeftBehind says that the election may have ended.
	LeftBehind = RenewedByInitContainer | NoLeader
)

// Doubt is one sign that a Lease is no election.
type Doubt struct {
	Sign Signs
	// subject names what shows the sign, such as "node n1".
	subject string
}

// DoubtAbout returns the first of the signs that the Lease shows, or nil. holder is the holder's Pod; nil if it is not known.
func DoubtAbout(lease *coordinationv1.Lease, holder *corev1.Pod, signs Signs) *Doubt {
	found := doubtsAbout(lease, holder)
	if i := slices.IndexFunc(found, func(d Doubt) bool { return d.Sign&signs != 0 }); i >= 0 {
		return &found[i]
	}
	return nil
}

// Error returns the doubt as a clause about the Lease, without a full stop.
func (d *Doubt) Error() string {
	switch d.Sign {
	case NeverExpires:
		return "it lacks leaseDurationSeconds or renewTime, so it is a lock that never expires"
	case NamedAfterPod:
		return "it is named after " + d.subject + ", so each Pod probably has a Lease of its own"
	case NamedAfterNode:
		return "it is named after " + d.subject + ", so each node probably has a Lease of its own"
	case OwnedByAnother:
		return "it belongs to " + d.subject + ", whose controller may decide who holds it"
	case NoAcquireTime:
		return "it has no acquireTime, so it may be no election, but a sign of life that each replica overwrites"
	case RenewedByInitContainer:
		return "it was last renewed while " + d.subject + " ran, which has exited"
	case NoLeader:
		return "it has no leader now, so it may have been left behind"
	default:
		return "it does not look like an election"
	}
}

func doubtsAbout(lease *coordinationv1.Lease, holder *corev1.Pod) (found []Doubt) {
	if !protocol.Read(lease).Expires() {
		found = append(found, Doubt{Sign: NeverExpires})
	}
	if holder != nil && !competesAsComponent(lease, holder) {
		// Replicas differ in the last word of their names: an ordinal, or random characters.
		lastWord := func(name string) string { return name[strings.LastIndex(name, "-")+1:] }
		if containsHost(lease.Name, PodHostsOf(holder)) || lastWord(lease.Name) == lastWord(holder.Name) {
			found = append(found, Doubt{NamedAfterPod, "Pod " + holder.Name})
		}
		if containsHost(lease.Name, NodeHosts(holder.Spec.NodeName)) {
			found = append(found, Doubt{NamedAfterNode, "node " + holder.Spec.NodeName})
		}
		for _, owner := range lease.OwnerReferences {
			if !isWorkloadOf(owner, holder) {
				found = append(found, Doubt{OwnedByAnother, owner.Kind + " " + owner.Name})
			}
		}
	}
	// Kubernetes' own coordinator removes acquireTime, and its appointee keeps renewing without one.
	mayHaveBeenAppointed := lease.Spec.Strategy != nil || holder != nil && IsControlPlaneElection(lease, holder)
	if lease.Spec.AcquireTime.IsZero() && !mayHaveBeenAppointed {
		found = append(found, Doubt{Sign: NoAcquireTime})
	}
	if name := renewingInitContainer(lease, holder); name != "" {
		found = append(found, Doubt{RenewedByInitContainer, "init container " + name + " of Pod " + holder.Name})
	}
	return found
}

// renewingInitContainer returns the init container that ran at the last renewal, and has exited; "" if there is none. It compares only
// timestamps of the Pod's own node.
func renewingInitContainer(lease *coordinationv1.Lease, holder *corev1.Pod) string {
	if holder == nil || lease.Spec.RenewTime == nil {
		return ""
	}
	// The kubelet reports whole seconds.
	renewed := lease.Spec.RenewTime.Truncate(time.Second)
	mayHaveRenewed := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && !s.State.Running.StartedAt.After(renewed)
	}
	if slices.ContainsFunc(holder.Status.ContainerStatuses, mayHaveRenewed) {
		return ""
	}
	for _, s := range holder.Status.InitContainerStatuses {
		if run := s.State.Terminated; run != nil && !renewed.Before(run.StartedAt.Time) && !renewed.After(run.FinishedAt.Time) {
			return s.Name
		}
	}
	return ""
}
