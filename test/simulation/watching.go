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
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// watchLeases starts the watch of Leases, or restarts it after it was lost.
func (c *Coordinator) watchLeases() {
	c.leaseWatch.closeIfOpen()
	var listed map[string]*coordinationv1.Lease
	c.leaseWatch = c.listAndWatch(
		func(ch change) bool { return ch.lease != nil && c.w.leadership(ch.lease.Name) != nil },
		func() { listed = c.w.server.listLeases(c.leaseWatch) },
		func() {
			if !c.leasesListed {
				c.leasesListed = true
				c.ledger.Watching(c.clock())
			}
			for _, of := range c.leases {
				name := of.key.Name
				switch now, before := listed[name], c.shownLeases[name]; {
				case now != nil:
					c.seeLease(now)
				case before != nil:
					delete(c.shownLeases, name)
					c.ledger.SeeLeaseDeleted(before, true, c.clock())
					c.advance()
				default:
					of.decide()
				}
			}
		},
		func(ch change) {
			if !ch.deleted {
				c.seeLease(ch.lease)
				return
			}
			delete(c.shownLeases, ch.lease.Name)
			last := ch.lease.DeepCopy()
			last.ResourceVersion = strconv.FormatUint(ch.version, 10)
			c.ledger.SeeLeaseDeleted(last, false, c.clock())
			c.advance()
		})
}

func (c *Coordinator) seeLease(l *coordinationv1.Lease) {
	c.shownLeases[l.Name] = l
	c.ledger.SeeLease(l, c.clock())
	c.advance()
}

func (s *watch) closeIfOpen() {
	if s != nil {
		s.close()
	}
}

func (c *Coordinator) watchCandidates() {
	c.candidateWatch.closeIfOpen()
	var listed []*strategy.Candidate
	c.candidateWatch = c.listAndWatch(
		func(ch change) bool { return ch.candidate != nil },
		func() {
			listed = nil
			for _, of := range c.leases {
				for _, lc := range c.w.server.listCandidates(of.key.Name) {
					listed = append(listed, candidateKind.Candidate(lc))
				}
			}
		},
		func() {
			if !c.candidatesListed {
				c.candidatesListed = true
				c.ledger.SeeCandidates(map[strategy.Kind][]*strategy.Candidate{strategy.Native: listed}, c.clock())
				c.advance()
			} else {
				for _, before := range slices.SortedFunc(maps.Values(c.shownCandidates), byName) {
					if !slices.ContainsFunc(listed, func(now *strategy.Candidate) bool { return now.Name == before.Name }) {
						c.ledger.SeeCandidateDeleted(before, c.clock())
						c.advance()
					}
				}
				for _, now := range listed {
					c.ledger.SeeCandidate(now, false, c.clock())
					c.advance()
				}
			}
			clear(c.shownCandidates)
			for _, now := range listed {
				c.shownCandidates[now.Name] = now
			}
		},
		func(ch change) {
			now := candidateKind.Candidate(ch.candidate)
			if ch.deleted {
				delete(c.shownCandidates, now.Name)
				c.ledger.SeeCandidateDeleted(now, c.clock())
				c.advance()
				return
			}
			c.shownCandidates[now.Name] = now
			c.ledger.SeeCandidate(now, false, c.clock())
			c.advance()
		})
}

func byName(a, b *strategy.Candidate) int { return cmp.Compare(a.Name, b.Name) }

// watchInTreeLock shows the coordinator the in-tree coordinator's lock, which a kube-apiserver renews or abandons.
func (c *Coordinator) watchInTreeLock() {
	holder, seconds, renewed := "", int32(15), metav1.NewMicroTime(epoch.Add(c.w.now))
	if c.w.InTreeActive {
		holder = "kube-apiserver"
	}
	if c.w.InTreeActive || c.ledger.Known(inTreeLock).Lease != nil {
		c.ledger.SeeLease(&coordinationv1.Lease{
			Namespace: inTreeLock.Namespace, Name: inTreeLock.Name, UID: "in-tree", ResourceVersion: strconv.Itoa(int(c.w.now/time.Millisecond) + 1),
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &seconds, RenewTime: &renewed},
		}, c.clock())
		c.advance()
	}
	c.after(2*time.Second, c.watchInTreeLock)
}

var inTreeLock = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}

func versionOf(l *coordinationv1.Lease) uint64 { return protocol.Number(l.ResourceVersion) }

func older(a, b *coordinationv1beta1.LeaseCandidate) bool {
	return protocol.Number(a.ResourceVersion) < protocol.Number(b.ResourceVersion)
}
