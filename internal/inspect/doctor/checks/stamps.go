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
	"encoding/json"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// writer returns who last wrote a field, and when, in whole seconds by the API server's clock. The time is that of the
// manager's last change to any of its fields.
func writer(managed []metav1.ManagedFieldsEntry, path ...string) (manager string, at time.Time) {
	for _, entry := range managed {
		if entry.Time == nil || entry.FieldsV1 == nil || !entry.Time.After(at) {
			continue
		}
		if owns(entry.FieldsV1.GetRawBytes(), path) {
			manager, at = entry.Manager, entry.Time.Time
		}
	}
	return manager, at
}

func owns(fields []byte, path []string) bool {
	for _, name := range path {
		var of map[string]json.RawMessage
		if err := json.Unmarshal(fields, &of); err != nil {
			return false
		}
		next, found := of["f:"+name]
		if !found {
			return false
		}
		fields = next
	}
	return true
}

// written returns when a stamp was written, by the API server's clock if that is known, so that a wrong clock does not make
// a candidate appear dead.
func written(managed []metav1.ManagedFieldsEntry, stamp time.Time, path ...string) time.Time {
	if at := stampedAt(managed, path...); !at.IsZero() && !stamp.IsZero() {
		return at
	}
	return stamp
}

// stampedAt returns when the API server stored a stamp; zero if that is not known. A candidate that marks itself as ineligible writes no
// stamp, so the time of its last change is then that of another write.
func stampedAt(managed []metav1.ManagedFieldsEntry, path ...string) time.Time {
	manager, at := writer(managed, path...)
	if marker, _ := writer(managed, "metadata", "annotations", v1alpha1.IneligibleAnnotation); marker == manager {
		return time.Time{}
	}
	return at
}

// leaseByServerClock returns the lease with its stamps as of when they were written. The argument is not changed.
//
// The API server records no writers for a Lease that was created empty, as a coordinator creates it. The holder's LeaseCandidate then
// shows how far its clock is off.
func leaseByServerClock(l *coordinationv1.Lease, candidates ...Candidate) *coordinationv1.Lease {
	if l == nil || l.Spec.RenewTime == nil {
		return l
	}
	at := written(l.ManagedFields, l.Spec.RenewTime.Time, "spec", "renewTime")
	for _, c := range candidates {
		ahead, _ := offset(c.Managed, c.Renewed, "spec", "renewTime")
		if held := protocol.Read(l); len(l.ManagedFields) == 0 && held.Holder == c.Name && held.Renewal() && ahead.Abs() > clockTolerance {
			at = l.Spec.RenewTime.Add(-ahead)
		}
	}
	if at.Equal(l.Spec.RenewTime.Time) {
		return l
	}
	copied := l.DeepCopy()
	renewed := metav1.NewMicroTime(at)
	if l.Spec.AcquireTime != nil {
		// Equal stamps mean that nobody took the lease up, so they stay equal.
		acquired := metav1.NewMicroTime(l.Spec.AcquireTime.Add(at.Sub(l.Spec.RenewTime.Time)))
		copied.Spec.AcquireTime = &acquired
	}
	copied.Spec.RenewTime = &renewed
	return copied
}

// byServerClock returns the candidate with its stamps as of when they were written. The argument is not changed.
func (c Candidate) byServerClock() *strategy.Candidate {
	copied := *c.Candidate
	copied.Renewed = written(c.Managed, c.Renewed, "spec", "renewTime")
	copied.PingTime = written(c.Managed, c.PingTime, "spec", "pingTime")
	return &copied
}
