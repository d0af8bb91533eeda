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
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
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
			c.listedAt = c.w.now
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
					c.seen(of.key, c.ledger.SeeLeaseDeleted(before, true, c.clock()))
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
			c.seen(keyOf(last), c.ledger.SeeLeaseDeleted(last, false, c.clock()))
		})
}

func keyOf(l *coordinationv1.Lease) types.NamespacedName {
	return types.NamespacedName{Namespace: l.Namespace, Name: l.Name}
}

func (c *Coordinator) seeLease(l *coordinationv1.Lease) {
	c.shownLeases[l.Name] = l
	c.seen(keyOf(l), c.ledger.SeeLease(l, c.clock()))
}

// seen does what a sighting requires.
func (c *Coordinator) seen(key types.NamespacedName, seen ledger.Seen) {
	c.enqueue(seen.Others)
	of := c.leases[slices.IndexFunc(c.leases, func(of *coordination) bool { return of.key == key })]
	if seen.Older && !c.verifying {
		c.verifying = true
		of.read(func(error) { c.verifying = false })
	}
	if seen.Decide {
		of.decide()
	}
}

// enqueue decides on those leases, after everything that is due now.
func (c *Coordinator) enqueue(keys []types.NamespacedName) {
	for _, of := range c.leases {
		if slices.Contains(keys, of.key) {
			c.after(0, of.decide)
		}
	}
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
				c.enqueue(c.ledger.SeeCandidates(map[strategy.Kind][]*strategy.Candidate{strategy.Native: listed}, c.clock()))
			} else {
				for _, before := range slices.SortedFunc(maps.Values(c.shownCandidates), byName) {
					if !slices.ContainsFunc(listed, func(now *strategy.Candidate) bool { return now.Name == before.Name }) {
						c.enqueue(c.ledger.SeeCandidateDeleted(before, c.clock()))
					}
				}
				for _, now := range listed {
					c.enqueue(c.ledger.SeeCandidate(now, false, c.clock()))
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
				c.enqueue(c.ledger.SeeCandidateDeleted(now, c.clock()))
				return
			}
			c.shownCandidates[now.Name] = now
			c.enqueue(c.ledger.SeeCandidate(now, false, c.clock()))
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
		c.enqueue(c.ledger.SeeLease(&coordinationv1.Lease{
			ObjectMeta: metav1.ObjectMeta{Namespace: inTreeLock.Namespace, Name: inTreeLock.Name, UID: "in-tree", ResourceVersion: strconv.Itoa(int(c.w.now/time.Millisecond) + 1)},
			Spec:       coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: &seconds, RenewTime: &renewed},
		}, c.clock()).Others)
	}
	c.after(2*time.Second, c.watchInTreeLock)
}

var inTreeLock = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}

func versionOf(l *coordinationv1.Lease) uint64 { return protocol.Number(l.ResourceVersion) }

func older(a, b *coordinationv1beta1.LeaseCandidate) bool {
	return protocol.Number(a.ResourceVersion) < protocol.Number(b.ResourceVersion)
}
