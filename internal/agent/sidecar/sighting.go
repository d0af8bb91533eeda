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

package sidecar

import (
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// thisPod returns what the downward API says of this Pod; nil if it does not name it. The hostname is no substitute: it may be the node's.
// The Pod has existed at least since now.
func thisPod(getenv func(string) string, now time.Time) *corev1.Pod {
	if getenv("POD_NAME") == "" {
		return nil
	}
	return &corev1.Pod{
		Name: getenv("POD_NAME"), UID: types.UID(getenv("POD_UID")), CreationTimestamp: metav1.NewTime(now), Spec: corev1.PodSpec{NodeName: getenv("NODE_NAME")},
	}
}

// isHeldIn reports whether the Lease's holder runs in the Pod, by the Pod that it has recorded, or else by its identity.
func isHeldIn(pod *corev1.Pod, l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	if recorded := lease.Pod(); recorded != (protocol.Pod{}) {
		// A plain elector of the same identity keeps the record of a former Pod of this name, which cannot have renewed since.
		isRenewedSince := lease.Renewed.Time().After(pod.CreationTimestamp.Time)
		return recorded.Name == pod.Name && (pod.UID == "" || recorded.UID == string(pod.UID) || isRenewedSince)
	}
	holders, _ := podinfo.EvidentHolders(l, protocol.HeldBy(l), []*corev1.Pod{pod})
	return len(holders) > 0 && !podinfo.MayNameSibling(lease.Holder, pod.Name)
}

// sighting is what a sidecar that only watches has last seen of the Lease. The zero value has seen nothing.
type sighting struct {
	tracker protocol.Tracker
	holder  candidate.Holder
	// isOwn is set if the holder runs in this Pod. until is when the sighting is stale: at the end of the holder's claim, if there is one.
	isOwn bool
	until time.Time
}

// after returns the sighting of a Lease that was read at now. It refuses a holder that may or may not run in this Pod.
func (s sighting) after(l *coordinationv1.Lease, pod *corev1.Pod, now time.Time) (sighting, error) {
	lease := protocol.Read(l)
	next := sighting{tracker: s.tracker, holder: candidate.Holder{Seen: now}, until: now.Add(protocol.DefaultClaim)}
	next.tracker.See(lease, now)
	// A plain elector leads from its first write, which looks like an appointment.
	isPlainAcquisition := lease.Appointment() && !lease.Coordinated && lease.Token == ""
	if protocol.HeldBy(l) == "" || !protocol.HolderLeads(l) && !isPlainAcquisition {
		return next, nil
	}
	next.isOwn, next.until = isHeldIn(pod, l), next.tracker.Claim.End()
	if !next.isOwn && lease.Pod() == (protocol.Pod{}) && podinfo.NamesOnlyNode(lease.Holder, pod) {
		return next, fmt.Errorf("holder %q of Lease %s names only node %s, so it could be any Pod there; make the program use its Pod's name as its identity",
			lease.Holder, l.Name, pod.Spec.NodeName)
	}
	next.holder.Identity, next.holder.Pod, next.holder.Version = lease.Holder, lease.Pod().Name, l.ResourceVersion
	if lease.Acquired != 0 {
		next.holder.Since = lease.Acquired.Time()
	}
	if isSameTerm := s.holder.Identity == lease.Holder && s.tracker.Last.Acquired == lease.Acquired; isSameTerm {
		next.holder.Version = s.holder.Version
	}
	if next.isOwn {
		next.holder.Pod = pod.Name
		next.until = next.tracker.EndOnHoldersClock()
	}
	return next, nil
}

// holderAt returns who leads at that moment.
func (s sighting) holderAt(now time.Time) candidate.Holder {
	if !now.Before(s.until) {
		return candidate.Holder{Seen: s.holder.Seen, Stale: true}
	}
	return s.holder
}

// ownTermAt returns the Lease's resourceVersion when this Pod's present term was first seen; "" unless this Pod leads. Terms of plain
// electors have no fencing token, and this number grows from term to term as one does.
func (s sighting) ownTermAt(now time.Time) string {
	if !s.isOwn {
		return ""
	}
	return s.holderAt(now).Version
}
