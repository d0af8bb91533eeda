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
	"errors"
	"maps"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// library is what a candidate of pkg/candidate runs: the real core, candidacy.Machine, and a thin copy of the shell.
type library struct {
	c *Candidate
	timing
	machine candidacy.Machine
	wake    *timer
	over    bool
	working bool
	// token is that of its last term.
	token string
	// unwell and leaving are set while its health check fails, and once it was told to shut down.
	unwell, leaving bool

	// lease is the Lease as it was last seen to exist, and object the candidate's own as it was last seen.
	lease  *coordinationv1.Lease
	object *coordinationv1beta1.LeaseCandidate
	leases *watch
	// objects is the watch of object. Both watches are restarted if they do not show what is known from elsewhere.
	objects      *watch
	shown, known uint64
	owedSince    time.Duration
}

const (
	libraryFallback    = 30 * time.Second
	libraryHandOffWait = 500 * time.Millisecond
	// libraryRegistration is half of its real value, since runs are short.
	libraryRegistration = 5 * time.Minute
	// libraryResigning marks a candidate that has withdrawn itself.
	libraryResigning = "resigning"
)

// LibraryMistake is a mistake of the library's shell.
type LibraryMistake int

// Mistakes.
const (
	// IgnoresPeers acts as if there were no other candidates.
	IgnoresPeers LibraryMistake = iota + 1
	// DistrustsWatch expects that writes were missed between any two events of the watch.
	DistrustsWatch
)

func newLibrary(c *Candidate) *library {
	l := &library{c: c, timing: c.timing()}
	c.listing = listing{l.requestTimeout(), l.retry / 4, l.retry * 3 / 2}
	l.machine = candidacy.New(candidacy.Config{
		Identity: c.name, Pod: c.pod(), LeaseDuration: l.timing.lease, RenewDeadline: l.renewDeadline, RetryPeriod: l.retry,
		DrainLimit: l.timing.lease - l.renewDeadline, HandOffWait: libraryHandOffWait, FallbackAfter: libraryFallback,
		RegistrationPeriod: libraryRegistration, TakeTurns: c.w.TakeTurns, SuccessorWait: 100 * time.Millisecond,
	}, l.now())
	return l
}

func (l *library) run() {
	l.watchLease()
	l.watchObject()
	l.arm()
}

// requestTimeout is how long a request may take.
func (l *library) requestTimeout() time.Duration { return l.renewDeadline / 4 }

func (l *library) now() candidacy.Instant {
	return candidacy.Instant{Mono: l.c.w.now + time.Hour, Wall: protocol.Stamp(l.c.clock().UnixMicro())}
}

// feed tells the machine something, and carries out the effects.
func (l *library) feed(in func(candidacy.Instant) []candidacy.Effect) {
	if l.over {
		return
	}
	for _, e := range in(l.now()) {
		if l.carryOut(e); l.over {
			return
		}
	}
	if l.known > l.shown && l.c.w.now-l.owedSince > l.retry {
		l.owedSince = l.c.w.now
		l.watchLease()
		l.watchObject()
	}
	l.arm()
}

func (l *library) arm() {
	l.wake.stop()
	pause, now := l.retry, l.now().Mono
	if at, ok := l.machine.Wake(now); ok {
		pause = min(pause, at-now)
	}
	l.wake = l.c.after(pause, func() { l.feed(l.machine.Tick) })
}

func (l *library) carryOut(e candidacy.Effect) {
	w, c := l.c.w, l.c
	switch e := e.(type) {
	case candidacy.WriteLease:
		l.writeLease(e)
	case candidacy.ReadLease:
		l.readLease()
	case candidacy.ReadPeers:
		l.readPeers(e)
	case candidacy.BeginAnew:
		w.detailf("%s begins anew: the server has gone back", c.name)
		l.shown, l.known = 0, 0
		l.watchLease()
		l.watchObject()
	case candidacy.WriteRegistration:
		l.writeObject(e)
	case candidacy.StartWork:
		l.working = true
		c.leads.startsWork(&c.process)
		l.token = e.Term.Token
		c.leads.workedWith = max(c.leads.workedWith, protocol.Number(l.token))
		c.tell(workStarts)
	case candidacy.CancelWork:
		w.detailf("%s is to stop its work: %s", c.name, e.Why)
		c.tell(workIsCancelled)
		l.drain()
	case candidacy.EndProcess:
		w.logf("%s ends its process: %s", c.name, e.Why)
		l.over = true
		c.kill()
	case candidacy.Done:
		w.detailf("%s is done", c.name)
		l.over = true
		c.tell(candidacyEnds)
		if c.lingers > 0 {
			c.after(c.lingers, func() { c.exit(model.Completed) })
			return
		}
		c.exit(model.Completed)
	}
}

// drain lets the work stop: soon, or late, or never.
func (l *library) drain() {
	w := l.c.w
	takes := w.between(l.c.windsDown, 300*time.Millisecond)
	switch {
	case l.c.Prompt:
	case w.chance(0.05):
		return
	case w.chance(0.2):
		takes = w.between(0, 6*time.Second)
	}
	l.c.after(takes, func() {
		if l.over || !l.working {
			return
		}
		l.working = false
		l.c.leads.stopsWork(&l.c.process, "has drained")
		l.feed(l.machine.WorkStopped)
	})
}

// stands reports whether it wants to lead.
func (l *library) stands() bool { return !l.unwell && !l.leaving }

func (l *library) health(healthy bool) {
	l.unwell = !healthy
	l.feed(func(at candidacy.Instant) []candidacy.Effect { return l.machine.Health(healthy, at) })
}

// learn records the version of a response, which the watch has to show, too.
func (l *library) learn(version uint64) {
	if l.known <= l.shown {
		l.owedSince = l.c.w.now
	}
	l.known = max(l.known, version)
}

func (l *library) watchLease() {
	l.leases.closeIfOpen()
	var last uint64
	see := func(lease *coordinationv1.Lease, version uint64) {
		previous := last
		if last = version; l.c.w.LibraryMistake == DistrustsWatch {
			previous = 0
		}
		l.shown = max(l.shown, version)
		if lease != nil {
			l.lease = lease
		}
		l.feed(func(at candidacy.Instant) []candidacy.Effect {
			return l.machine.SeeLeaseAfter(previous, l.show(lease, version), at)
		})
	}
	var listed *coordinationv1.Lease
	var version uint64
	l.leases = l.c.listAndWatch(
		func(ch change) bool { return ch.lease != nil && ch.lease.Name == l.c.For },
		func() { listed, version = l.c.w.server.leaseAndVersion(l.c.For) },
		func() {
			last = 0
			see(listed, version)
		},
		func(ch change) {
			if ch.deleted {
				see(nil, ch.version)
				return
			}
			see(ch.lease, ch.version)
		})
}

func (l *library) readLease() {
	var got *coordinationv1.Lease
	var version uint64
	l.c.call(l.requestTimeout(), func() error {
		got, version = l.c.w.server.leaseAndVersion(l.c.For)
		return nil
	}, func(err error) {
		l.feed(func(at candidacy.Instant) []candidacy.Effect {
			if err != nil {
				return l.machine.LeaseRead(protocol.Lease{}, true, at)
			}
			if l.outrunsAnnotation(got) {
				// It cannot tell whether it has missed a renewal, and may lose its turn.
				l.c.troubledAt = l.c.w.now
			}
			l.learn(version)
			return l.machine.LeaseRead(l.show(got, version), false, at)
		})
	})
}

// outrunsAnnotation reports whether a read shows a change that is no renewal, before the watch does.
func (l *library) outrunsAnnotation(read *coordinationv1.Lease) bool {
	if read == nil || l.lease == nil {
		return false
	}
	return versionOf(read) > versionOf(l.lease) && read.Spec.RenewTime.Equal(l.lease.Spec.RenewTime)
}

func (l *library) readPeers(e candidacy.ReadPeers) {
	var peers []candidacy.Peer
	l.c.call(l.requestTimeout(), func() error {
		var candidates []*strategy.Candidate
		for _, lc := range l.c.w.server.listCandidates(l.c.For) {
			if ignored := l.c.w.LibraryMistake == IgnoresPeers && lc.Name != l.c.name; !ignored {
				candidates = append(candidates, strategy.NewCandidate(lc, strategy.Spec(lc.Spec)))
			}
		}
		peers = candidacy.Peers(candidates, l.lease, l.c.clock())
		return nil
	}, func(err error) {
		if err != nil {
			peers = nil
		}
		l.feed(func(at candidacy.Instant) []candidacy.Effect { return l.machine.PeersRead(e, peers, at) })
	})
}

func (l *library) writeLease(e candidacy.WriteLease) {
	c, former := l.c, l.lease
	var after *coordinationv1.Lease
	c.write(c.For, l.requestTimeout(), func() (err error) {
		old := c.w.server.leases[c.For]
		lease := &coordinationv1.Lease{Namespace: namespace, Name: c.For}
		switch {
		case e.Base.Exists && old == nil:
			return errNotFound
		case e.Base.Exists:
			lease = old.DeepCopy()
			lease.ResourceVersion = strconv.FormatUint(e.Base.Version, 10)
		case e.Why == candidacy.Renew && former != nil:
			// Whatever else the former one had.
			lease.Annotations, lease.Spec.Strategy = maps.Clone(former.Annotations), former.Spec.Strategy
			delete(lease.Annotations, v1alpha1.PreferredHolderAnnotation)
			protocol.Request{}.Withdrawn().Annotate(lease)
		}
		e.Next.Apply(lease)
		e.Notes(lease.Annotations).Annotate(lease)
		if e.Next.Holder != "" && e.Base.Exists == (old != nil) && (old == nil || versionOf(old) == e.Base.Version) {
			c.leads.names(&c.process, e.Next.Holder, string(e.Why))
			if claims := e.Why == candidacy.TakeUp || e.Why == candidacy.SelfClaim; claims && e.Base.Exists && e.Next.Token != l.token {
				c.leads.beginsTerm(&c.process, protocol.Number(e.Next.Token))
			}
		}
		if !e.Base.Exists {
			after, err = c.w.server.createLease(&c.process, lease)
		} else {
			after, err = c.w.server.updateLease(&c.process, lease)
		}
		lostToAnnotation := errors.Is(err, errConflict) && protocol.Read(old).Renewed == e.Base.Renewed
		if lostToAnnotation && (e.Why == candidacy.SelfClaim || e.Why == candidacy.TakeUp) {
			// Rule 11: it cannot tell that from another's term that was overwritten, and may give up its turn.
			c.troubledAt = c.w.now
			c.w.disturb(0)
		}
		return err
	}, func(err error) {
		told := func() {
			l.feed(func(at candidacy.Instant) []candidacy.Effect {
				switch err {
				case nil:
					l.learn(versionOf(after))
					return l.machine.LeaseWritten(candidacy.Succeeded, l.show(after, versionOf(after)), at)
				case errConflict, errAlreadyExists, errNotFound:
					return l.machine.LeaseWritten(candidacy.Conflicted, protocol.Lease{}, at)
				}
				return l.machine.LeaseWritten(candidacy.Failed, protocol.Lease{}, at)
			})
		}
		l.unlessRefused(err, told)
	})
}

// unlessRefused calls do now or, if the server has refused a write, after a pause, as the shell does.
func (l *library) unlessRefused(err error, do func()) {
	if err == errRefused {
		l.c.after(l.retry, do)
		return
	}
	do()
}

// seenLease returns what the machine needs to know about a Lease; nil stands for none.
func seenLease(lease *coordinationv1.Lease, version uint64) protocol.Lease {
	l := protocol.Read(lease)
	l.Version = version
	return l
}

func (l *library) show(lease *coordinationv1.Lease, version uint64) protocol.Lease {
	if l.c.firstReadAt <= l.c.startedAt {
		l.c.firstReadAt = l.c.w.now
	}
	return seenLease(lease, version)
}
