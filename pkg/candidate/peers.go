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
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// readPeers lists the candidates of the lease. It is called only when the lease is vacant and no coordinator has appointed a holder.
func (l *loop) readPeers(effect candidacy.ReadPeers) {
	kind := l.registration.kind
	lease := &coordinationv1.Lease{}
	if l.lease != nil {
		lease.Annotations = l.lease.GetAnnotations()
	}
	l.Go(func() {
		list, err := persist(l.base, l.c.api, func(ctx context.Context) (*unstructured.UnstructuredList, error) {
			// Read from the API server's cache, and filter below: not every API server supports a field selector on spec.leaseName.
			return l.c.api.candidates(kind).List(ctx, metav1.ListOptions{ResourceVersion: "0"})
		})
		l.report("listing the other candidates", err)
		var candidates []*strategy.Candidate
		for i := 0; err == nil && i < len(list.Items); i++ {
			var c v1alpha1.LeaseCandidate
			readable := runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[i].Object, &c) == nil
			if readable && c.Spec.LeaseName == l.c.config.LeaseName {
				candidates = append(candidates, strategy.NewCandidate(&c, strategy.Spec(c.Spec)))
			}
		}
		peers := candidacy.Peers(candidates, lease, time.Now())
		l.post(func(at candidacy.Instant) []candidacy.Effect { return l.machine.PeersRead(effect, peers, at) })
	})
}
