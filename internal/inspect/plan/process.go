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

package plan

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// process is the process behind a candidate, or behind a holder that is not one.
type process struct {
	name, node string
	alive      bool
	// plain is set for a holder that is not a candidate.
	plain bool
	// leads is set while it renews the lease, at polledAt and from then on with each poll.
	leads    bool
	polledAt time.Time
	duration time.Duration
	// terms counts the ends and continuations of its terms.
	terms int
	// incarnation counts the processes that replaced each other, and base is the common part of their names.
	incarnation int
	base        string
	// binary and emulation are for people.
	binary, emulation *strategy.Version
	candidate         *strategy.Candidate
}

// is reports whether the process has that name, or runs on the node of that name.
func (p *process) is(name string) bool {
	return p.node == name || p.name == name || p.candidate != nil && p.candidate.IsOn(name)
}

// isThere judges whether there is a process behind a candidate. There is none if the candidate has expired or has not
// answered a ping, nor if it fell silent before another candidate of its node was created: a restarted process leaves
// such a candidate behind.
func isThere(s *election.Snapshot, i int) bool {
	c := &s.Candidates[i]
	if holder := protocol.HeldBy(s.Lease); holder == c.Name && s.Now.Before(s.Observed.Claim.End()) {
		return true
	}
	o := c.Observed
	switch {
	case c.Renewed.IsZero(), s.Now.Sub(latest(o.Seen, o.Moved)) > s.Settings.CandidateTTL:
		return false
	case s.MissedPing(o):
		return false
	}
	for j := range s.Candidates {
		other := &s.Candidates[j]
		if j != i && c.Host() != "" && other.Host() == c.Host() && c.Renewed.Before(other.Created) {
			return false
		}
	}
	return true
}

// adoptHolder lets the current holder continue if its claim is running.
func (w *world) adoptHolder(l *lease, observed *election.Observations) {
	claim, holder := observed.Claim, protocol.HeldBy(l.object)
	l.last = holder
	if holder == "" || !w.now.Before(claim.End()) {
		return
	}
	p := l.process(holder)
	if p == nil {
		p = &process{name: holder, node: holder, alive: true, plain: true, incarnation: 1, binary: &strategy.Version{}, emulation: &strategy.Version{}}
		l.processes = append(l.processes, p)
	}
	p.duration, p.polledAt = cmp.Or(observed.HolderDuration, claim.Duration), claim.Seen
	switch {
	case observed.Appointment != nil:
		p.duration = cmp.Or(observed.HolderDuration, defaultLease)
		w.after(p.notices(), func() { w.takeUp(l, p) })
	case protocol.PreferredOf(l.object) != "" && !p.plain:
		l.leader = p
		w.yield(l, p, "it was told to yield to "+protocol.PreferredOf(l.object))
	default:
		l.leader, p.leads = p, true
	}
}

// baseOf returns the common part of the names of a candidate and its successors: client-go's names are "<host>_<uuid>",
// pkg/candidate's "<host>-<uuid>".
func baseOf(c *strategy.Candidate) string {
	rest, found := strings.CutPrefix(c.Name, c.Host())
	if c.Host() != "" && found && (strings.HasPrefix(rest, "_") || strings.HasPrefix(rest, "-") && protocol.IsUUID(rest[1:])) {
		return c.Host()
	}
	return c.Name
}

func (p *process) poll() time.Duration {
	return time.Duration(float64(p.duration) / pollsPerLease)
}

// reaction is how soon candidates of the library notice a change of their Lease, which they watch.
const reaction = 10 * time.Millisecond

// ofLibrary reports whether the process uses this project's library.
func (p *process) ofLibrary() bool { return p.candidate != nil && p.candidate.ObeysAnnotations }

// notices returns how soon the process notices its appointment.
func (p *process) notices() time.Duration {
	if p.ofLibrary() {
		return reaction
	}
	return p.poll()
}

// takeUp is an appointee's first renewal of its own.
func (w *world) takeUp(l *lease, p *process) {
	if !p.alive || protocol.HeldBy(l.object) != p.name || protocol.PreferredOf(l.object) != "" {
		return
	}
	p.polledAt, p.leads = w.now, true
	if l.change != nil && l.change.To == p.name {
		l.change.LeaderlessSeconds = w.now.Sub(l.endedAt).Seconds()
		l.change = nil
	}
	w.renew(l, p)
	l.leader = p
	w.touch(l)
	w.checkSkew(l)
}

// yield stops the renewals of a holder that was told to yield. One of the library hands the lease over itself. Any other works
// until its renew deadline has passed, which counts from its next attempt to renew, exits, as the Kubernetes components do,
// and is restarted.
func (w *world) yield(l *lease, p *process, why string) {
	p.leads, p.terms = false, p.terms+1
	if p.ofLibrary() {
		w.after(reaction, func() { w.handOver(l, p, why) })
		return
	}
	term, deadline := p.terms, p.polledAt.Add(p.poll()+p.duration*2/3)
	w.after(latest(w.now, deadline).Sub(w.now), func() {
		if !p.alive || p.terms != term {
			return
		}
		w.exit(l, p, l.proof)
		w.after(w.options.Down, func() { w.start(l, p.node, p.binary, p.emulation, p) })
	})
}

// handOver plays a holder that appoints the preferred candidate itself.
func (w *world) handOver(l *lease, p *process, why string) {
	successor := l.process(protocol.PreferredOf(l.object))
	if successor == nil || !p.alive || p.leads || protocol.HeldBy(l.object) != p.name {
		return
	}
	w.endLeading(l, p)
	next := l.object.DeepCopy()
	protocol.Read(next).Appoint(successor.name, protocol.Stamp(w.now.UnixMicro()), protocol.TakeUp(p.duration, 0), 0).Apply(next)
	w.write(l, next, w.now)
	w.touch(l)
	w.changed(l, successor.name, why)
	successor.duration = cmp.Or(successor.duration, p.duration)
	w.after(successor.notices(), func() { w.takeUp(l, successor) })
}

// endLeading records that a process no longer works.
func (w *world) endLeading(l *lease, p *process) {
	p.leads = false
	if l.leader == p {
		l.leader, l.endedAt = nil, w.now
		w.checkSkew(l)
	}
}

// exit ends a process. The coordinator gets that proof of it.
func (w *world) exit(l *lease, p *process, proof protocol.Proof) {
	w.catchUp(l)
	p.alive = false
	w.endLeading(l, p)
	if w.options.Release && protocol.HeldBy(l.object) == p.name {
		// As client-go does: in a separate write, whose stamp is later than the last renewal.
		released := l.object.DeepCopy()
		holder, stamp, seconds := "", metav1.NewMicroTime(w.now.Add(time.Microsecond)), int32(1)
		released.Spec.HolderIdentity, released.Spec.LeaseDurationSeconds = &holder, &seconds
		released.Spec.AcquireTime, released.Spec.RenewTime = &stamp, &stamp
		released.Spec.PreferredHolder = nil
		w.write(l, released, w.now)
	} else if proof != protocol.Unproven && l.last == p.name {
		w.after(exitReport, func() {
			if l.last == p.name {
				w.ledger.AssumeExit(l.key, proof, w.now)
				w.touch(l)
			}
		})
	}
	w.touch(l)
	w.checkSkew(l)
}

// start starts a process. If like is set, the new one replaces it under a new name.
func (w *world) start(l *lease, node string, binary, emulation *strategy.Version, like *process) {
	w.catchUp(l)
	p := &process{node: node, alive: true, incarnation: 1, base: node, binary: binary, emulation: emulation}
	c := &strategy.Candidate{
		Namespace: l.key.Namespace, LeaseName: l.key.Name, Node: node, Binary: binary, Emulation: emulation,
		Created: w.now.Truncate(time.Second), Renewed: w.now,
	}
	if like != nil {
		p.incarnation, p.base, p.duration = like.incarnation+1, like.base, like.duration
		base := *like.candidate
		base.Binary, base.Emulation, base.Created, base.Renewed = c.Binary, c.Emulation, c.Created, c.Renewed
		base.PingTime = time.Time{}
		// Operators' annotations stay behind with the former object.
		obeys := base.ObeysAnnotations
		c = base.Annotated(nil)
		c.ObeysAnnotations = obeys
	} else {
		// It asks for the same strategy as the newest of the others.
		c.Strategy = v1alpha1.OldestEmulationVersion
		var newest *strategy.Candidate
		for _, other := range l.processes {
			if o := other.candidate; o != nil && (newest == nil || cmp.Or(o.Created.Compare(newest.Created), cmp.Compare(newest.Name, o.Name)) > 0) {
				newest = o
			}
		}
		if newest != nil {
			c.Strategy, c.ObeysAnnotations = newest.Strategy, newest.ObeysAnnotations
		}
	}
	// The names of LeaseCandidates are unique in a namespace, whatever their leases.
	taken := func() bool {
		return w.names[types.NamespacedName{Namespace: l.key.Namespace, Name: p.name}]
	}
	base := types.NamespacedName{Namespace: l.key.Namespace, Name: p.base}
	p.name, p.incarnation = p.base, max(p.incarnation, w.numbered[base])
	for ; p.incarnation > 1 || taken(); p.incarnation++ {
		if p.name = fmt.Sprintf("%s_%d", p.base, p.incarnation); !taken() {
			break
		}
	}
	c.Name, c.UID, w.numbered[base] = p.name, "plan-"+p.name, p.incarnation
	p.candidate, w.names[types.NamespacedName{Namespace: l.key.Namespace, Name: p.name}] = c, true
	l.processes = append(l.processes, p)
	w.ledger.SeeCandidate(c, false, w.now)
	w.checkSkew(l)
}
