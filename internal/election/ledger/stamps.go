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

package ledger

import (
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// allAlong is longer than anything that is remembered.
const allAlong = 365 * 24 * time.Hour

// FromStamps returns the ledger that the active coordinator would have by now if it had watched the given objects all
// along and every stamp came from its own clock (see election.FromStamps). Use it to explain saved objects or to
// predict what follows, never to act. Each object must be given only once. If a coordinator of this project holds the
// in-tree coordinator's lock, the ledger is that coordinator's.
func FromStamps(leases []*coordinationv1.Lease, candidates []*strategy.Candidate, policies *policy.Index, fieldsKept bool, settings *policy.Settings, now time.Time) *Ledger {
	l := New("", fieldsKept)
	l.since, l.explains, l.policies = now.Add(-allAlong), true, policies
	for _, object := range leases {
		key := types.NamespacedName{Namespace: object.Namespace, Name: object.Name}
		// A saved object may have lost its version.
		version := protocol.Number(object.ResourceVersion)
		l.of(key).Known = Known{Lease: object, Version: version}
		if holder := ptr.Deref(object.Spec.HolderIdentity, ""); key == inTreeLock && strings.HasPrefix(holder, v1alpha1.CoordinatorIdentityPrefix) {
			l.identity = holder
		}
	}
	byLease := map[types.NamespacedName][]*strategy.Candidate{}
	for _, c := range candidates {
		key := types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName}
		byLease[key] = append(byLease[key], c)
		l.of(key)
	}
	for key, of := range l.leases { //ordered: each by itself
		canonical := of.Lease
		if canonical != nil {
			canonical = leaseapi.Decode(canonical, fieldsKept)
		}
		observed, facts := election.FromStamps(canonical, byLease[key], now)
		of.observed = *observed
		for _, c := range facts {
			known := &candidate{candidate: c.Candidate, version: protocol.Version(c.ResourceVersion), observed: c.Observed}
			l.registered[c.ID()], of.candidates = known, append(of.candidates, known)
		}
	}
	for key, of := range l.leases { //ordered: each by itself
		if len(of.candidates) > 0 {
			l.ledBy(key, of, l.Election(l.Snapshot(key, settings, now)).Strategy, settings)
			l.weigh(key, of, now)
		}
	}
	l.loadChanged = false
	return l
}

// AssumeExit lets a prediction say that the exit of the holder's container was reported. It has no effect on a ledger that acts.
func (l *Ledger) AssumeExit(key types.NamespacedName, proof protocol.Proof, now time.Time) {
	of := l.leases[key]
	if !l.explains || of == nil {
		return
	}
	// A coordinator that had watched all along would have seen the holder's last renewal, also before it revoked the lease.
	switch {
	case of.observed.Basis != protocol.Acquired:
	case of.observed.Held.Renewal():
		of.observed.Basis = protocol.Renewed
	case of.observed.Held.Holder == v1alpha1.RevokedHolder:
		of.observed.Basis = protocol.Revoked
	}
	if of.observed.Exit(proof, now) {
		l.changed(key, of, now)
	}
}
