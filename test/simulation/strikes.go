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
	"reflect"
	"runtime"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// strike breaks something for a while: a candidate, a coordinator, or the network between them.
type strike func(f *faults, c *Candidate, k *Coordinator, d time.Duration)

// Each entry is as likely as the others.
var (
	// everyday are the strikes that may happen in every run, and exotic those that are added outside the fault model.
	everyday = []strike{
		killCandidate, killCandidate, shutDownCandidate, shutDownCandidate, cutOff, cutOff, cutOneWay, cutOneWay,
		addCandidate, deleteCandidate, bar, prioritize, sicken,
		killCoordinator, shutDownCoordinator, cutOffCoordinator, loseWatch, loseWatch, delayWatch, delayWatch, forbidPreemption,
	}
	exotic = []strike{freeze, freeze, freezeInRenewal, freezeCoordinator, releaseLate, slowDown}
	// planned are the only strikes of a run whose electors have any timings.
	planned = []strike{prioritize, bar, drainNode, addCandidate, rest}
)

// strike breaks something.
func (f *faults) strike() {
	w := f.w
	if len(w.candidates) == 0 {
		return
	}
	d := f.upTo(time.Minute)
	if f.chance(0.5) {
		d = f.upTo(20 * time.Second)
	}
	f.inflict(pick(f, f.strikes), f.victim(), pick(f, w.coordinators), d)
}

// inflict carries out a strike, unless it is left out.
func (f *faults) inflict(strike strike, c *Candidate, k *Coordinator, d time.Duration) {
	f.struck++
	if f.skip[f.struck] {
		return
	}
	// The functions are named for what they do.
	name := runtime.FuncForPC(reflect.ValueOf(strike).Pointer()).Name()
	if !f.adopted {
		// The fault may excuse the next one.
		for _, c := range f.w.candidates {
			c.interruptions = 0
		}
	}
	f.strokes[name[strings.LastIndexByte(name, '.')+1:]]++
	strike(f, c, k, d)
}

// victim prefers a leader.
func (f *faults) victim() *Candidate {
	if f.chance(0.5) {
		if c := f.w.candidate(pick(f, f.w.leaderships).leader()); c != nil {
			return c
		}
	}
	return pick(f, f.w.candidates)
}

func killCandidate(_ *faults, c *Candidate, _ *Coordinator, _ time.Duration) { c.kill() }

func shutDownCandidate(_ *faults, c *Candidate, _ *Coordinator, _ time.Duration) { c.shutDown() }

func freeze(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s is paused for %s", c.name, d)
	c.pause()
	f.w.after(d, c.thaw)
}

func cutOff(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s is cut off for %s", c.name, d)
	c.partition()
	f.w.after(d, c.heal)
}

// cutOneWay makes only requests, only responses or only the watches of a process fail.
func cutOneWay(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	p := &c.process
	if f.chance(0.4) {
		p = &k.process
	}
	switch f.rng.IntN(3) {
	case 0:
		p.mute = true
	case 1:
		p.deaf = true
	case 2:
		p.blind = true
	}
	f.w.detailf("%s is cut off one way for %s (mute: %t, deaf: %t, blind: %t)", p.name, d, p.mute, p.deaf, p.blind)
	f.w.after(d, p.heal)
}

// revokeAfterLostResponse loses the response to a renewal, and has an operator ask for a hand-off when the holder has sent it again.
func revokeAfterLostResponse(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	t := c.timing()
	f.w.detailf("%s gets no response for %s", c.name, t.retry)
	c.deaf = true
	f.w.after(t.retry, c.heal)
	// The request times out after half of the renew deadline.
	f.w.after(t.renewDeadline/2+f.upTo(2*t.retry), func() { requestHandOff(f, c, k, d) })
}

// releaseLate lets a leader that releases its lease succeed only after it has lost it.
func releaseLate(f *faults, c *Candidate, k *Coordinator, _ time.Duration) {
	gap := 8*time.Second + f.upTo(6*time.Second)
	cutOff(f, c, k, gap)
	f.w.after(gap, func() { slowDown(f, c, k, 10*time.Second) })
}

// freezeInRenewal pauses a leader while a renewal is in flight. client-go then releases the lease when it wakes, whoever holds it.
func freezeInRenewal(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	inFlight := c.timing().retry + 100*time.Millisecond
	cutOff(f, c, k, inFlight)
	f.w.after(inFlight, func() { freeze(f, c, k, 2*d) })
}

func addCandidate(f *faults, _ *Candidate, _ *Coordinator, _ time.Duration) {
	if len(f.w.candidates) < 10 {
		f.start(f.spec())
	}
}

func deleteCandidate(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	f.w.detailf("the candidate %s is deleted", c.name)
	f.w.server.deleteCandidate(c.name)
}

// bar keeps a candidate from leading for a while.
func bar(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s is barred from leading for %s", c.name, d)
	f.annotateFor(c, v1alpha1.IneligibleAnnotation, "drill", d)
}

// prioritize makes a candidate take over from a healthy leader, as planned.
func prioritize(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s has priority for %s", c.name, d)
	f.annotateFor(c, v1alpha1.PriorityAnnotation, "20", d)
}

// sicken makes a candidate of the library withdraw because it is not fit to lead.
func sicken(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if !c.Library || !c.running || c.paused {
		return
	}
	f.w.detailf("%s is not well for %s", c.name, d)
	l := c.library
	l.health(false)
	c.after(d, func() {
		l.health(true)
		c.troubledAt = f.w.now
	})
}

// annotateFor annotates a candidate for a while, and then restores its own annotation.
func (f *faults) annotateFor(c *Candidate, key, value string, d time.Duration) {
	name := c.name
	set := func(value string) {
		c.leads.rankChangedAt = f.w.now
		f.w.operated()
		f.annotate(name, key, value)
	}
	set(value)
	f.w.after(d, func() { set(c.Annotations[key]) })
}

// annotate sets a candidate's annotation, or removes it if the value is "".
func (f *faults) annotate(name, key, value string) {
	if c := f.w.candidate(name); f.adopted && c != nil && !c.kubelet.deleted() && c.kubelet.pod.Known().Annotations[key] != value {
		c.kubelet.change(func(p *corev1.Pod, _ *corev1.ContainerStatus, _ time.Time) {
			if metav1.SetMetaDataAnnotation(&p.ObjectMeta, key, value); value == "" {
				delete(p.Annotations, key)
			}
		})
	}
	lc := f.w.server.candidates[name]
	if lc == nil || lc.Annotations[key] == value {
		return
	}
	lc = lc.DeepCopy()
	if lc.Annotations == nil {
		lc.Annotations = map[string]string{}
	}
	if lc.Annotations[key] = value; value == "" {
		delete(lc.Annotations, key)
	}
	if _, err := f.w.server.updateCandidate(lc); err != nil {
		f.w.violated("annotating %s: %v", name, err)
	}
}

func killCoordinator(f *faults, _ *Candidate, k *Coordinator, _ time.Duration) {
	f.w.detailf("%s is killed", k.name)
	if k.inCharge() {
		f.w.count(coordinatorCrashes)
	}
	k.kill(f.upTo(2*f.startsWithin) + time.Second)
}

func shutDownCoordinator(f *faults, _ *Candidate, k *Coordinator, _ time.Duration) {
	f.w.detailf("%s is shut down", k.name)
	k.shutDown(f.upTo(2*f.startsWithin) + time.Second)
}

func freezeCoordinator(f *faults, _ *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s is paused for %s", k.name, d)
	k.pause()
	f.w.after(d, k.thaw)
}

func cutOffCoordinator(f *faults, _ *Candidate, k *Coordinator, d time.Duration) {
	f.w.detailf("%s is cut off for %s", k.name, d)
	k.partition()
	f.w.after(d, k.heal)
}

func forbidPreemption(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if d > 20*time.Second || f.w.server.leases[c.For] == nil {
		return
	}
	f.w.detailf("preemption is forbidden for %s", d)
	f.note(c.For, v1alpha1.PreemptionAnnotation, v1alpha1.PreemptionNever)
	f.w.after(d, func() { f.note(c.For, v1alpha1.PreemptionAnnotation, "") })
}

// note sets an annotation of a Lease, if that exists, or removes it if the value is "".
func (f *faults) note(lease, key, value string) {
	if err := f.w.annotateLease(lease, protocol.Notes{key: value}); err != nil && !errors.Is(err, errNotFound) {
		f.w.violated("annotating %s: %v", lease, err)
	}
}

func slowDown(f *faults, _ *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("the network is slow for %s", d)
	f.w.slow = true
	f.w.after(d, func() { f.w.slow = false })
}

// What follows happens in some runs only: see faults.draw.

// rest breaks nothing.
func rest(*faults, *Candidate, *Coordinator, time.Duration) {}

// outage takes the API server away for everyone.
func outage(f *faults, _ *Candidate, _ *Coordinator, d time.Duration) {
	if f.w.calm.blameless {
		// A coordinator that makes no request notices an outage only by losing its lock.
		d = max(d, defaultTiming.lease)
	}
	f.w.server.goAway(d, f.chance(0.3))
}

// loseNode ends a node for good. Half of the time, its Node is deleted later.
func loseNode(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if c.lose(); c.InPod && f.chance(0.5) {
		f.w.after(2*d, c.kubelet.deleteNode)
	}
}

func rebootNode(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if !c.kubelet.lost && !c.kubelet.replaced && !c.kubelet.deleted() {
		c.kubelet.reboot(pick(f, []model.Runtime{model.Containerd, model.CRIO}), d)
	}
}

func drainNode(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	if err := f.w.drain(c.For, protocol.Drain{Node: c.host(), Since: epoch.Add(f.w.now).Truncate(time.Second), AllowSkew: f.chance(0.3)}); err != nil && !errors.Is(err, errNotFound) {
		f.w.violated("draining %s: %v", c.host(), err)
	}
	f.w.after(2*d, func() { f.note(c.For, protocol.DrainAnnotation(c.host()), "") })
}

func cordonNode(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s is cordoned for %s", c.host(), 2*d)
	f.w.cordon(c.host())
	f.w.after(2*d, func() { f.w.cordon() })
}

func stopKubelet(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("the kubelet of %s is silent for %s", c.name, d)
	c.kubelet.stopped = true
	f.w.after(d, func() { c.kubelet.stopped = false })
}

// misreportExit has CRI-O report a live container as exited for a while.
func misreportExit(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	k, life := c.kubelet, c.life
	if !c.running || !isReady(k.pod.Known()) {
		return
	}
	f.w.detailf("the container of %s is reported as exited for %s", c.name, d)
	// Nobody can tell that from a new start.
	f.w.after(d, func() { c.interruptions = 0 })
	c.failsReadiness = true
	k.change(runtimeUnreachable)
	f.w.after(d, func() {
		if c.life == life {
			k.change(runtimeReachable)
		}
	})
}

// annotateLease is a tool that knows nothing of elections, and writes an annotation of its own every 10 s.
func annotateLease(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	f.w.detailf("%s is annotated for %s", c.For, 4*d)
	for at := time.Duration(0); at < 4*d; at += 10 * time.Second {
		f.w.after(at, func() {
			if !f.w.server.away() {
				f.note(c.For, "example.com/seen", f.w.now.String())
			}
		})
	}
}

func deleteLease(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	f.w.detailf("%s is deleted", c.For)
	f.w.leadership(c.For).deletedAt = f.w.now
	f.w.server.deleteLease(c.For)
}

// deleteUnseen makes a lease change hands as planned, and deletes it, while no coordinator sees any of that.
func deleteUnseen(f *faults, c *Candidate, k *Coordinator, d time.Duration) {
	prioritize(f, c, k, d)
	gap := time.Second + f.upTo(9*time.Second)
	f.w.after(f.upTo(200*time.Millisecond), func() {
		for _, k := range f.w.coordinators {
			k.loseWatch(true, gap)
		}
	})
	f.w.after(f.upTo(gap), func() { deleteLease(f, c, k, d) })
}

// editLease has somebody edit a Lease.
func editLease(f *faults, c *Candidate, _ *Coordinator, _ time.Duration) {
	h := &hand{w: f.w, lease: c.For, other: pick(f, f.w.candidates).name}
	if former := f.w.server.former[c.For]; len(former) > 0 {
		// Usually one of the last minutes.
		h.earlier = former[max(0, len(former)-1-int(f.rng.ExpFloat64()*50))]
	}
	h.edit(pick(f, edits))
}

// flipGate switches the feature gate that makes the server keep the fields of a Lease.
func flipGate(f *faults, _ *Candidate, _ *Coordinator, _ time.Duration) {
	f.w.FieldsKept = !f.w.FieldsKept
	f.w.detailf("the server keeps fields: %t", f.w.FieldsKept)
	for _, k := range f.w.coordinators {
		// The API servers restart for that, so the end of its watches tells the coordinator.
		if !f.w.Outside || f.chance(0.8) {
			f.w.after(f.w.disturb(f.upTo(3*time.Second)), k.probe)
		}
	}
}

// hamper makes writes to a Lease or a candidate slow, or refuses them.
func hamper(f *faults, c *Candidate, _ *Coordinator, d time.Duration) {
	object, a := c.name, admission{refuses: true}
	if f.chance(0.5) {
		object = c.For
	}
	if f.chance(0.5) {
		a = admission{takes: f.upTo(8 * time.Second)}
	}
	f.w.detailf("writes to %s take %s more (refused: %t) for %s", object, a.takes, a.refuses, d)
	f.w.server.admissions[object] = a
	f.w.after(d, func() { delete(f.w.server.admissions, object) })
}

// restoreServer restores what etcd held a while ago.
func restoreServer(f *faults, _ *Candidate, _ *Coordinator, d time.Duration) {
	if f.w.now+d > faultsEnd {
		return
	}
	backup := f.w.server.backup()
	f.w.after(d, func() {
		f.w.detailf("the server goes back %s", d)
		f.w.server.restore(backup)
	})
}
