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
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// excluded reports whether the lease is one that is never coordinated, whatever candidates it has (rule 1).
func (s *Snapshot) excluded() bool {
	inTreeLock := types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	return s.Key.Namespace == "kube-node-lease" || s.Key == inTreeLock || slices.Contains(s.Settings.Excluded, s.Key)
}

// inadmissible returns why the candidate does not count, whatever the strategy; "" if it does (rule 2).
func (e *evaluation) inadmissible(c *Candidate) string {
	switch {
	case c.Pod == nil && c.Namespace != e.Key.Namespace, c.LeaseName != e.Key.Name:
		return "is a candidate for another lease"
	case c.Unreadable != "":
		return "cannot be read: " + c.Unreadable
	case e.electorate.unavailable(c) != "":
		return e.electorate.unavailable(c)
	case c.IsLeftBehind() && !c.IsBarredAt(e.Now):
		return "has resigned: " + c.Resignation().Error()
	case signOfLife(c.Candidate).IsZero() && !c.IsLeftBehind():
		return "never renewed"
	case !e.fresh(c) && !c.IsLeftBehind():
		return fmt.Sprintf("has not renewed for %s", e.Settings.CandidateTTL)
	case c.IneligibleAt(e.Now) != "" && !c.IneligibleUntil.IsZero():
		return fmt.Sprintf("is marked not to lead until %s: %s", protocol.Timestamp(c.IneligibleUntil), c.Ineligible)
	case c.IneligibleAt(e.Now) != "":
		return "is marked never to lead: " + c.Ineligible
	}
	return ""
}

// CanExist reports whether a Lease can have that name.
func CanExist(lease string) bool { return len(validation.IsDNS1123Subdomain(lease)) == 0 }

// superseded returns the LeaseCandidates that do not count because their process, which is known by its name, has a
// newer one of the other kind. That happens while candidates move from one kind to the other. It returns nil if all are
// of one kind.
func superseded(all []Candidate) map[*Candidate]bool {
	if !slices.ContainsFunc(all, func(c Candidate) bool { return c.Kind != all[0].Kind }) {
		return nil
	}
	superseded, of := map[*Candidate]bool{}, map[string]*Candidate{}
	for i := range all {
		c := &all[i]
		switch other := of[c.Name]; {
		case other == nil:
			of[c.Name] = c
		case Supersedes(other, c):
			superseded[c] = true
		default:
			superseded[other], of[c.Name] = true, c
		}
	}
	return superseded
}

// Supersedes reports whether a counts rather than b, where both are LeaseCandidates of one process: the one that gave
// the later sign of life does. If neither has given one yet, their stamps decide, which come from the same clock.
func Supersedes(a, b *Candidate) bool {
	if !a.Observed.Moved.Equal(b.Observed.Moved) {
		return a.Observed.Moved.After(b.Observed.Moved)
	}
	if !a.Renewed.Equal(b.Renewed) {
		return a.Renewed.After(b.Renewed)
	}
	return a.Kind < b.Kind
}

// fresh reports whether the candidate has renewed within the TTL, by our clock. If it was never seen to renew, the TTL
// counts from when it was first seen. Its own stamp does not decide: a coordinator with a wrong clock would find no
// candidates when it starts. A dead candidate only costs a ping.
func (s *Snapshot) fresh(c *Candidate) bool {
	return s.Now.Sub(c.Observed.lastSign()) <= s.Settings.CandidateTTL
}
