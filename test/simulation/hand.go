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

package simulation

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// hand is somebody who edits a Lease: with kubectl edit, apply or replace, by restoring a backup of some objects, or
// through a controller that knows nothing of the protocol.
type hand struct {
	w     *World
	lease string
	// other is the candidate that it names, if it names one.
	other string
	// earlier is the state that it brings back, if it does.
	earlier *coordinationv1.Lease
}

// edit is a way to change a Lease.
type edit struct {
	name string
	// anew is set if the Lease is deleted and recreated.
	anew bool
	// of changes a copy of the Lease, which is then written.
	of func(h *hand, l *coordinationv1.Lease)
}

// edits are all the ways in which a Lease can say what its holder has not written.
var edits = []edit{
	{name: "empties the holder", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.HolderIdentity = new(string) }},
	{name: "removes the holder", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.HolderIdentity = nil }},
	{name: "empties the holder and renews", of: func(h *hand, l *coordinationv1.Lease) {
		l.Spec.HolderIdentity, l.Spec.RenewTime = nil, h.at(0)
	}},
	{name: "names another candidate", of: func(h *hand, l *coordinationv1.Lease) { l.Spec.HolderIdentity = &h.other }},
	{name: "names nobody real", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.HolderIdentity = new("nobody-real") }},
	{name: "shortens the duration", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = new(int32(1)) }},
	{name: "removes the duration", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = nil }},
	{name: "shortens the duration and renews", of: func(h *hand, l *coordinationv1.Lease) {
		l.Spec.LeaseDurationSeconds, l.Spec.RenewTime = new(int32(1)), h.at(0)
	}},
	{name: "removes renewTime", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.RenewTime = nil }},
	{name: "puts renewTime back", of: func(h *hand, l *coordinationv1.Lease) { l.Spec.RenewTime = h.at(-time.Hour) }},
	{name: "puts renewTime ahead", of: func(h *hand, l *coordinationv1.Lease) { l.Spec.RenewTime = h.at(time.Hour) }},
	{name: "has renewTime equal acquireTime", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.RenewTime = l.Spec.AcquireTime }},
	{name: "removes leaseTransitions", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.LeaseTransitions = nil }},
	{name: "adds to leaseTransitions", of: func(_ *hand, l *coordinationv1.Lease) {
		l.Spec.LeaseTransitions = new(recordOf(l).transitions + 7)
	}},
	{name: "prefers another candidate", of: func(h *hand, l *coordinationv1.Lease) { l.Spec.PreferredHolder = &h.other }},
	{name: "prefers nobody real", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.PreferredHolder = new("nobody-real") }},
	{name: "prefers the holder", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.PreferredHolder = l.Spec.HolderIdentity }},
	{name: "removes the strategy", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.Strategy = nil }},
	{name: "changes the strategy", of: func(_ *hand, l *coordinationv1.Lease) {
		l.Spec.Strategy = new(coordinationv1.CoordinatedLeaseStrategy("example.com/Other"))
	}},
	{name: "removes the annotations", of: func(_ *hand, l *coordinationv1.Lease) { l.Annotations = nil }},
	{name: "removes the spec", of: func(_ *hand, l *coordinationv1.Lease) { l.Spec = coordinationv1.LeaseSpec{} }},
	{name: "brings back an earlier state", of: func(h *hand, l *coordinationv1.Lease) { h.bringBack(l) }},
	{name: "recreates it as it was", anew: true, of: func(*hand, *coordinationv1.Lease) {}},
	{name: "recreates it without holder", anew: true, of: func(_ *hand, l *coordinationv1.Lease) { l.Spec.HolderIdentity = nil }},
	{name: "recreates it with a strategy alone", anew: true, of: func(_ *hand, l *coordinationv1.Lease) {
		l.Spec, l.Annotations = coordinationv1.LeaseSpec{Strategy: new(coordinationv1.OldestEmulationVersion)}, nil
	}},
	{name: "recreates an earlier state", anew: true, of: func(h *hand, l *coordinationv1.Lease) { h.bringBack(l) }},
}

func (h *hand) at(d time.Duration) *metav1.MicroTime {
	return &metav1.MicroTime{Time: epoch.Add(h.w.now + d)}
}

func (h *hand) bringBack(l *coordinationv1.Lease) {
	if h.earlier != nil {
		l.Spec, l.Annotations = *h.earlier.Spec.DeepCopy(), h.earlier.DeepCopy().Annotations
	}
}

// edit carries out an edit, if there is anything to edit.
func (h *hand) edit(e edit) {
	server := h.w.server
	old := server.leases[h.lease]
	if old == nil {
		return
	}
	h.w.logf("a hand edits %s: it %s", h.lease, e.name)
	h.w.disturb(0)
	h.w.leadership(h.lease).tamperedAt = h.w.now
	l := old.DeepCopy()
	e.of(h, l)
	l.ResourceVersion = ""
	var err error
	if e.anew {
		server.deleteLease(h.lease)
		l.ObjectMeta = metav1.ObjectMeta{Namespace: l.Namespace, Name: l.Name, Annotations: l.Annotations}
		_, err = server.createLease(nil, l)
	} else {
		_, err = server.updateLease(nil, l)
	}
	if err != nil {
		h.w.violated("editing %s: %v", h.lease, err)
	}
}
