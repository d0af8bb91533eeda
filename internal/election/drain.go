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

package election

import (
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// drains returns those that have not expired (rule 27).
func (s *Snapshot) drains() []protocol.Drain {
	all, _ := protocol.Drains(s.Lease)
	return slices.DeleteFunc(all, func(d protocol.Drain) bool { return d.Expired(s.Now) })
}

// applyDrains marks a candidate that is drained or on a cordoned node; see merit. Its priority does not count meanwhile.
func (v *Verdict) applyDrains(drains []protocol.Drain) {
	if !v.Cordoned.IsZero() {
		v.Drained, v.Priority = true, 0
	}
	for _, d := range drains {
		if d.Node == v.Node || d.Node == v.Name {
			v.Drained, v.skewAllowed, v.Priority = true, v.skewAllowed || d.AllowSkew, 0
		}
	}
}

// operatorPrefers reports whether a request or a drain asks for c instead of the holder. Neither a minimum term nor
// "preemption: never" keeps the holder then.
func operatorPrefers(c, holder *Verdict) bool { return c.Requested || holder.Drained && !c.Drained }

// removeExpiredDrains tidies a Lease that is written anyway.
func (s *Snapshot) removeExpiredDrains(l *coordinationv1.Lease) {
	all, _ := protocol.Drains(l)
	for _, d := range all {
		if d.Expired(s.Now) {
			delete(l.Annotations, protocol.DrainAnnotation(d.Node))
		}
	}
}
