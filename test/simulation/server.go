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
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// server is the API server. Its objects are shared: copy one before changing it.
type server struct {
	w          *World
	leases     map[string]*coordinationv1.Lease
	candidates map[string]*coordinationv1beta1.LeaseCandidate
	watches    []*watch
	// version is that of the last write. Each adds as much as stride says, and restores counts how often the server went back.
	version, stride, restores uint64
	// former has every state that each lease was ever in.
	former map[string][]*coordinationv1.Lease
	// admissions are those of objects whose writes are slow or refused.
	admissions map[string]admission
	// awayUntil is when the last outage ends. hangs says that requests time out during it, instead of being refused.
	awayUntil time.Duration
	hangs     bool
}

func (s *server) away() bool { return s.w.now < s.awayUntil }

// goAway makes the server unreachable for everyone. All watches break.
func (s *server) goAway(d time.Duration, hangs bool) {
	s.w.logf("the API server is away for %s", d)
	s.awayUntil, s.hangs = max(s.awayUntil, s.w.now+d), hangs
	for _, watch := range s.watches {
		watch.lose()
	}
}

// admission is what happens to writes of an object.
type admission struct {
	takes   time.Duration
	refuses bool
}

func newServer(w *World) *server {
	stride := uint64(1)
	if w.Oddities != 0 {
		// A cluster writes other objects, too. So hardly ever has an object two states with one version, before and after the server
		// went back.
		stride = 16
	}
	return &server{
		w:          w,
		version:    100 * stride,
		stride:     stride,
		leases:     map[string]*coordinationv1.Lease{},
		candidates: map[string]*coordinationv1beta1.LeaseCandidate{},
		former:     map[string][]*coordinationv1.Lease{},
		admissions: map[string]admission{},
	}
}

func (s *server) next() string {
	s.version += s.stride
	return strconv.FormatUint(s.version, 10)
}

// stamp fills in what the server decides at creation. Creation stamps have whole seconds.
func (s *server) stamp(m *metav1.ObjectMeta) {
	m.ResourceVersion = s.next()
	m.UID = types.UID("uid-" + m.ResourceVersion)
	m.CreationTimestamp = metav1.NewTime(epoch.Add(s.w.now).Truncate(time.Second))
}

// truncate gives a MicroTime the resolution that it has on the wire.
func truncate(t *metav1.MicroTime) *metav1.MicroTime {
	if t == nil || t.IsZero() {
		return nil
	}
	micro := metav1.NewMicroTime(t.Truncate(time.Microsecond))
	return &micro
}

// admit applies the effects of encoding and dropped fields to a lease. Fields that are in use are not dropped.
func (s *server) admit(l *coordinationv1.Lease) *coordinationv1.Lease {
	l = l.DeepCopy()
	l.Spec.AcquireTime, l.Spec.RenewTime = truncate(l.Spec.AcquireTime), truncate(l.Spec.RenewTime)
	if old := s.leases[l.Name]; !s.w.FieldsKept {
		if old == nil || old.Spec.Strategy == nil {
			l.Spec.Strategy = nil
		}
		if old == nil || old.Spec.PreferredHolder == nil {
			l.Spec.PreferredHolder = nil
		}
	}
	return l
}

func (s *server) createLease(by *process, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	if s.leases[l.Name] != nil {
		return nil, errAlreadyExists
	}
	l = s.admit(l)
	s.stamp(&l.ObjectMeta)
	s.put(l)
	s.w.leaseWritten(by, nil, l)
	s.notify(change{lease: l, version: s.version})
	return l, nil
}

func (s *server) updateLease(by *process, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	old := s.leases[l.Name]
	switch {
	case old == nil:
		return nil, errNotFound
	case l.ResourceVersion != "" && l.ResourceVersion != old.ResourceVersion:
		return nil, errConflict
	case s.w.reserved(by, old, l):
		return nil, errReserved
	}
	l = s.admit(l)
	l.ResourceVersion, l.UID, l.CreationTimestamp = old.ResourceVersion, old.UID, old.CreationTimestamp
	// Most writes are renewals, for which the cheap comparison is enough.
	if old.Spec.RenewTime.Equal(l.Spec.RenewTime) && equality.Semantic.DeepEqual(old, l) {
		s.w.leaseWritten(by, old, old)
		return old, nil
	}
	l.ResourceVersion = s.next()
	s.put(l)
	s.w.leaseWritten(by, old, l)
	s.notify(change{lease: l, version: s.version})
	return l, nil
}

func (s *server) put(l *coordinationv1.Lease) {
	s.leases[l.Name] = l
	s.former[l.Name] = append(s.former[l.Name], l)
}

func (s *server) deleteLease(name string) {
	if l := s.leases[name]; l != nil {
		if recordOf(l).holder != "" {
			s.w.count(leaseDeleted)
		}
		s.next()
		delete(s.leases, name)
		s.w.disturb(0)
		s.notify(change{lease: l, deleted: true, version: s.version})
	}
}

func (s *server) lease(name string) (*coordinationv1.Lease, error) {
	if l := s.leases[name]; l != nil {
		return l, nil
	}
	return nil, errNotFound
}

// leaseAndVersion returns the lease, nil if there is none, and the version for which that holds.
func (s *server) leaseAndVersion(name string) (*coordinationv1.Lease, uint64) {
	if l := s.leases[name]; l != nil {
		return l, versionOf(l)
	}
	return nil, s.version
}

func (s *server) createCandidate(c *coordinationv1beta1.LeaseCandidate) (*coordinationv1beta1.LeaseCandidate, error) {
	if s.candidates[c.Name] != nil {
		return nil, errAlreadyExists
	}
	c = c.DeepCopy()
	c.Spec.RenewTime, c.Spec.PingTime = truncate(c.Spec.RenewTime), truncate(c.Spec.PingTime)
	s.stamp(&c.ObjectMeta)
	s.candidates[c.Name] = c
	s.notify(change{candidate: c, version: s.version})
	return c, nil
}

func (s *server) updateCandidate(c *coordinationv1beta1.LeaseCandidate) (*coordinationv1beta1.LeaseCandidate, error) {
	old := s.candidates[c.Name]
	switch {
	case old == nil:
		return nil, errNotFound
	case c.ResourceVersion != "" && c.ResourceVersion != old.ResourceVersion:
		return nil, errConflict
	}
	c = c.DeepCopy()
	c.Spec.RenewTime, c.Spec.PingTime = truncate(c.Spec.RenewTime), truncate(c.Spec.PingTime)
	c.ResourceVersion, c.UID, c.CreationTimestamp = old.ResourceVersion, old.UID, old.CreationTimestamp
	if old.Spec.RenewTime.Equal(c.Spec.RenewTime) && old.Spec.PingTime.Equal(c.Spec.PingTime) && equality.Semantic.DeepEqual(old, c) {
		return old, nil
	}
	c.ResourceVersion = s.next()
	s.candidates[c.Name] = c
	s.notify(change{candidate: c, version: s.version})
	return c, nil
}

func (s *server) deleteCandidate(name string) {
	if c := s.candidates[name]; c != nil {
		s.next()
		delete(s.candidates, name)
		s.notify(change{candidate: c, deleted: true, version: s.version})
	}
}

// collectCandidate deletes the candidate if it is still the one that was seen. An empty UID or version is not compared.
func (s *server) collectCandidate(c *coordination, seen *strategy.Candidate) error {
	old := s.candidates[seen.Name]
	switch {
	case old == nil:
		return errNotFound
	case seen.UID != "" && seen.UID != string(old.UID), seen.ResourceVersion != "" && seen.ResourceVersion != old.ResourceVersion:
		return errConflict
	}
	s.w.collected(c, seen, old)
	s.deleteCandidate(seen.Name)
	return nil
}

// listCandidates returns the lease's candidates by name.
func (s *server) listCandidates(lease string) []*coordinationv1beta1.LeaseCandidate {
	list := make([]*coordinationv1beta1.LeaseCandidate, 0, len(s.candidates))
	for _, c := range s.candidates {
		if c.Spec.LeaseName == lease {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *coordinationv1beta1.LeaseCandidate) int {
		if a.Name < b.Name {
			return -1
		}
		return 1
	})
	return list
}

// backup is what etcd held at some time.
type backup struct {
	version    uint64
	leases     map[string]*coordinationv1.Lease
	candidates map[string]*coordinationv1beta1.LeaseCandidate
}

func (s *server) backup() backup {
	return backup{s.version, maps.Clone(s.leases), maps.Clone(s.candidates)}
}

// restore brings back a former state, including resourceVersions. All watches break.
func (s *server) restore(b backup) {
	s.restores++
	s.version = b.version - b.version%s.stride + s.restores%s.stride
	s.leases, s.candidates = maps.Clone(b.leases), maps.Clone(b.candidates)
	s.w.disturb(0)
	for _, watch := range s.watches {
		watch.lose()
	}
}

func (s *server) notify(c change) {
	kept := s.watches[:0]
	for _, s := range s.watches {
		if s.closed {
			continue
		}
		kept = append(kept, s)
		if s.wants(c) {
			s.send(c)
		}
	}
	clear(s.watches[len(kept):])
	s.watches = kept
}

// listLeases returns the leases as an API server lists them that may not have seen the last changes yet. What it has not seen, the watch
// shows afterwards. A lease that was deleted meanwhile is up to date, for simplicity.
func (s *server) listLeases(w *watch) map[string]*coordinationv1.Lease {
	listed := maps.Clone(s.leases)
	odd := s.w.oddity(w.p.name, uint64(s.w.now))
	if odd == nil || odd.Float64() < 0.7 {
		return listed
	}
	for _, l := range s.w.leaderships {
		now, former := listed[l.lease], s.former[l.lease]
		// Renewals are 2 s apart.
		unseen := 1 + odd.IntN(5)
		if now == nil || len(former) <= unseen || former[len(former)-1] != now {
			continue
		}
		earlier := former[len(former)-1-unseen:]
		if earlier[0].UID != now.UID || !slices.IsSortedFunc(earlier, func(a, b *coordinationv1.Lease) int { return cmp.Compare(versionOf(a), versionOf(b)) }) {
			continue // It was deleted, or the server has gone back.
		}
		listed[l.lease] = earlier[0]
		for _, later := range earlier[1:] {
			w.missed = append(w.missed, change{lease: later, version: versionOf(later)})
		}
	}
	return listed
}

// change is a watch event.
type change struct {
	lease     *coordinationv1.Lease
	candidate *coordinationv1beta1.LeaseCandidate
	deleted   bool
	version   uint64
}

// lateKind returns the fault that it is if the change arrives late.
func (c change) lateKind() FaultKind {
	if c.lease != nil {
		return leaseWatchLate
	}
	return candidateWatchLate
}

// watch delivers changes to a process, in order, each after a delay.
type watch struct {
	p     *process
	wants func(change) bool
	see   func(change)
	// last is when the last change that was sent arrives.
	last time.Duration
	// waiting holds back changes until the list from which the watch starts was seen.
	waiting bool
	backlog []change
	closed  bool
	// broken is set from a failure until the next list has arrived.
	broken bool
	// missed are the changes before the list that the API server has listed too late.
	missed []change
	// list lists the objects, and watches from there. Changes that were sent in an earlier round no longer arrive.
	list  func()
	round int
	// lag is how much later the changes arrive that happen before lagsUntil.
	lag, lagsUntil time.Duration
	// lateUntil is when the last of those changes arrives, at the latest.
	lateUntil time.Duration
}

// delay makes the changes of the time to come arrive that much later.
func (s *watch) delay(lag, lasting time.Duration) {
	p := s.p
	s.lag = lag
	s.lagsUntil = p.w.now + lasting
	s.lateUntil = max(s.lateUntil, s.lagsUntil+lag)
	p.arrives(lasting+lag, func() { p.well = p.w.now })
}

// isLate reports whether the watch is delayed, or has yet to catch up.
func (s *watch) isLate() bool { return !s.closed && s.p.w.now < s.lateUntil }

func (s *watch) close() { s.closed = true }

// lose breaks the connection. The watching process lists again.
func (s *watch) lose() {
	if s.closed {
		return
	}
	s.waiting, s.broken, s.backlog = true, true, nil
	s.listAgain(10 * time.Millisecond)
}

// listAgain replaces any list that is under way or planned: an informer makes one at a time.
func (s *watch) listAgain(shortestPause time.Duration) {
	s.round++
	round := s.round
	s.p.after(s.p.w.between(shortestPause, s.p.listing.longestPause), func() {
		if s.round == round {
			s.list()
		}
	})
}

func (s *watch) send(c change) {
	w, round := s.p.w, s.round
	s.last = max(s.last, w.now+w.watchDelay())
	late := w.now < s.lagsUntil
	if late {
		s.last = max(s.last, w.now+s.lag)
	}
	s.p.arrives(s.last-w.now, func() {
		if s.round != round {
			return
		}
		if late && !s.closed {
			w.count(c.lateKind())
		}
		s.receive(c)
	})
}

func (s *watch) receive(c change) {
	switch {
	case s.closed:
	case s.waiting || s.p.blind || len(s.backlog) > 0:
		s.backlog = append(s.backlog, c)
		if !s.waiting && !s.p.blind {
			s.flush()
		}
	default:
		s.see(c)
	}
}

func (s *watch) flush() {
	for !s.closed && !s.waiting && !s.p.blind && len(s.backlog) > 0 {
		c := s.backlog[0]
		s.backlog = s.backlog[1:]
		s.see(c)
	}
}

// listing is how a process lists: a list that was lost takes timeout to fail, and one that has failed is repeated after a pause.
type listing struct{ timeout, shortestPause, longestPause time.Duration }

// informerListing is that of client-go's informers.
var informerListing = listing{30 * time.Second, time.Second, 2 * time.Second}

// listAndWatch calls capture when the server takes the list, listed when the list has arrived, and see for each
// change since. It tries again until it succeeds.
func (p *process) listAndWatch(wants func(change) bool, capture func(), listed func(), see func(change)) *watch {
	s := &watch{p: p, wants: wants, see: see, waiting: true}
	p.watches = append(slices.DeleteFunc(p.watches, func(s *watch) bool { return s.closed }), s)
	s.list = func() {
		if s.closed {
			return
		}
		life, round := p.life, s.round
		p.call(p.listing.timeout, func() error {
			// A sender that is gone has no use for the watch.
			if p.life == life && !s.closed && s.round == round {
				s.missed = nil
				capture()
				s.backlog = s.missed
				if !slices.Contains(p.w.server.watches, s) {
					p.w.server.watches = append(p.w.server.watches, s)
				}
			}
			return nil
		}, func(err error) {
			if s.closed || s.round != round {
				return
			}
			if s.broken = err != nil; s.broken {
				s.listAgain(p.listing.shortestPause)
				return
			}
			s.waiting = false
			listed()
			s.flush()
		})
	}
	s.list()
	return s
}
