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

package candidate

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// readPeers lists the candidates of the lease. That happens only when no coordinator has filled a vacancy.
func (l *loop) readPeers(e candidacy.ReadPeers) {
	kind, lease := l.registration.kind, &coordinationv1.Lease{}
	if l.lease != nil {
		lease.Annotations = l.lease.GetAnnotations()
	}
	drains, _ := protocol.Drains(lease)
	l.Go(func() {
		list, err := persist(l.base, l.c.api, func(ctx context.Context) (*unstructured.UnstructuredList, error) {
			// From the API server's cache. Not every server can select by spec.leaseName.
			return l.c.api.candidates(kind).List(ctx, metav1.ListOptions{ResourceVersion: "0"})
		})
		l.report("listing the other candidates", err)
		var peers []candidacy.Peer
		for i := 0; err == nil && i < len(list.Items); i++ {
			if p, ok := peerFrom(&list.Items[i], l.c.config.LeaseName, drains, time.Now()); ok {
				peers = append(peers, p)
			}
		}
		l.post(func(at candidacy.Instant) []candidacy.Effect { return l.machine.PeersRead(e, peers, at) })
	})
}

// peerFrom returns false for a candidate of another lease, and for one that may not lead or cannot be read.
func peerFrom(obj *unstructured.Unstructured, lease string, drains []protocol.Drain, now time.Time) (candidacy.Peer, bool) {
	var c v1alpha1.LeaseCandidate
	if runtime.DefaultUnstructuredConverter.FromUnstructured(obj.Object, &c) != nil || c.Spec.LeaseName != lease {
		return candidacy.Peer{}, false
	}
	counts := func(annotation, until string) bool {
		end, err := time.Parse(time.RFC3339, c.Annotations[until])
		return metav1.HasAnnotation(c.ObjectMeta, annotation) && (err != nil || now.Before(end))
	}
	p := candidacy.Peer{
		Name: c.Name, Strategy: c.Spec.Strategy, Created: protocol.Stamp(c.CreationTimestamp.UnixMicro()),
		Pinged: protocol.StampOf(c.Spec.PingTime), Renewed: protocol.StampOf(c.Spec.RenewTime),
		Drained: slices.ContainsFunc(drains, func(d protocol.Drain) bool {
			return !d.Expired(now) && d.Covers(c.Name, c.Labels[corev1.LabelHostname])
		}),
	}
	if n, err := strconv.ParseUint(c.Annotations[v1alpha1.PriorityAnnotation], 10, 31); err == nil && counts(v1alpha1.PriorityAnnotation, v1alpha1.PriorityUntilAnnotation) {
		p.Priority = int32(n)
	}
	p.Binary, _ = version.ParseSemantic(c.Spec.BinaryVersion)
	p.Emulation, _ = version.ParseSemantic(cmp.Or(c.Spec.EmulationVersion, c.Spec.BinaryVersion))
	return p, p.Binary != nil && p.Emulation != nil && !counts(v1alpha1.IneligibleAnnotation, v1alpha1.IneligibleUntilAnnotation)
}
