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

package candidate

import (
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
)

// registration keeps the candidate's LeaseCandidate, in whichever kind the API server serves. It tells the state machine
// what it sees, and writes what the machine decides. follow is a task; everything else runs in the loop's goroutine.
type registration struct {
	*tasks
	c       *Candidate
	machine *candidacy.Machine
	sight   sight
	// reconnected is poked when the Lease can be read again after an error.
	reconnected chan struct{}

	// object is the LeaseCandidate as it was last seen, at version, and written the UID of the one that was last written.
	object  *unstructured.Unstructured
	version uint64
	written types.UID
	kind    schema.GroupVersionResource
	// offered is the group of the kind to use, even if the candidate cannot use it; "" for none.
	offered string
	// former is an object of another kind that this process wrote earlier. removing is set while it is being deleted.
	former   leftover
	removing bool
	// refusals counts the writes in a row that the API server refused.
	refusals int
	// expected is set from a write of the object until this process deletes it or creates it again. Until collectedUntil,
	// another deletion by others counts as repeated.
	expected       bool
	collectedUntil time.Duration
}

// leftover is an object of a kind that is no longer used.
type leftover struct {
	kind schema.GroupVersionResource
	uid  types.UID
}

// follow finds out which kind to use, follows the object of that kind, and starts over when another kind is to be used.
func (r *registration) follow() {
	retry := r.c.config.RetryPeriod
	// recheck is how long to believe that a kind is missing or forbidden. It is short at first, since a kube-apiserver that has just
	// started says so until it has read its CRDs and roles.
	recheck := retry / 4
	for r.base.Err() == nil {
		kind, err := r.c.api.candidateKind(r.base)
		if err == nil {
			err = fits(r.c.Identity(), kind)
		}
		if err == nil {
			err = r.followKind(kind)
		}
		pause := recheck
		switch {
		case errors.Is(err, errElsewhere):
			recheck = retry / 4
			continue
		case unserved(err):
			// Another kind may be served instead. Until that is known, what was seen of the object stands.
			r.log.V(1).Info("The API server no longer serves this kind of LeaseCandidate", "kind", kind.GroupVersion().String())
			r.c.api.discovery.Forget()
			r.c.api.progress.reset()
		case errors.Is(err, errUnserved), errors.Is(err, errUnfit):
			r.complain(err)
			r.seeUnserved(kind)
		case apierrors.IsForbidden(err):
			// Without the right, the kind might as well not be served.
			r.complain(err)
			r.seeUnserved(kind)
			pause = min(recheck, 5*retry)
		default:
			r.complain(err)
			pause = min(recheck, retry)
		}
		select {
		case <-time.After(jitter(pause)):
			recheck = min(2*recheck, rediscoverAfter)
		case <-r.reconnected:
			recheck = retry / 4
		case <-r.base.Done():
		}
	}
}

func (r *registration) complain(err error) { r.report(watchingCandidate, err) }

// followKind follows the object of that kind for as long as it is the one to use.
func (r *registration) followKind(kind schema.GroupVersionResource) error {
	f := follower{
		api: r.c.api, of: r.c.api.candidates(kind), name: r.c.Identity, renew: r.sight.renew, retry: r.c.config.RetryPeriod,
		complain: r.complain,
		see:      func(obj *unstructured.Unstructured, version, _ uint64) { r.see(kind, obj, version) },
	}
	if kind.Group == v1alpha1.Group {
		// The server's own kind takes precedence over ours. It appears when a kube-apiserver is restarted, which ends watches;
		// with several kube-apiservers it is found when the watch expires.
		asked := time.Now()
		f.again = func() error {
			// Watches may end again and again. But what has changed must not wait until the next one expires.
			if err := sleep(r.base, time.Until(asked.Add(r.c.config.RetryPeriod))); err != nil {
				return err
			}
			asked = time.Now()
			if better, err := r.c.api.candidateKind(r.base); err == nil && better != kind {
				return errElsewhere
			}
			return nil
		}
	}
	return f.run(r.base)
}

func (r *registration) see(kind schema.GroupVersionResource, obj *unstructured.Unstructured, version uint64) {
	seen, err := r.c.entry.from(kind, obj, version)
	r.report(readingCandidate, err)
	if err != nil {
		return
	}
	r.post(func(at candidacy.Instant) []candidacy.Effect {
		if obj != nil && obj.GetName() != r.c.Identity() {
			// It belongs to a twin, and this candidate has a new name by now.
			return nil
		}
		r.offered = kind.Group
		r.switchTo(kind)
		r.sight.show(version, at.Mono)
		r.remember(obj, version)
		return r.machine.SeeRegistration(seen, at)
	})
}

func (r *registration) seeUnserved(offered schema.GroupVersionResource) {
	r.post(func(at candidacy.Instant) []candidacy.Effect {
		r.object = nil
		r.offered = offered.Group
		return r.machine.SeeRegistration(candidacy.Registration{Unserved: true, Kind: r.kind.Group, Version: r.version}, at)
	})
}

// remember keeps the latest state of the object.
func (r *registration) remember(obj *unstructured.Unstructured, version uint64) {
	if version >= r.version {
		r.object, r.version = obj, version
	}
}

// beginAnew reads the object again, since known versions mean nothing any more, or since its name has changed.
func (r *registration) beginAnew() {
	r.version = 0
	r.sight.forget()
	poke(r.sight.renew)
}

// write carries out a decision of the state machine.
func (r *registration) write(w candidacy.WriteRegistration) {
	if w.Why == candidacy.Create && r.expected {
		r.noteDeletion(r.c.clock())
	}
	if w.Why == candidacy.Create || w.Why == candidacy.Delete {
		r.expected = false
	}
	kind, seen, version, written, entry := r.kind, r.object, r.version, r.written, &r.c.entry
	pause := min(r.c.config.RetryPeriod<<min(r.refusals, 10), maxPause)
	r.Go(func() {
		obj, err := r.c.api.writeCandidate(r.base, entry, kind, w, seen, written)
		var after candidacy.Registration
		if err == nil && obj != nil {
			version, err = parseObjectVersion(obj.GetResourceVersion())
		}
		if err == nil {
			after, err = entry.from(kind, obj, version)
		}
		outcome := outcomeOf(err, candidacy.Conflicted)
		if outcome == candidacy.Conflicted {
			err = nil
		}
		// An operator's mark counts, too.
		after.Resigned = after.Resigned || w.Why == candidacy.Resign
		r.report(writingCandidate, err)
		turnedDown := refused(err)
		if turnedDown {
			r.hold(jitter(pause))
		}
		r.post(func(at candidacy.Instant) []candidacy.Effect {
			r.refusals++
			if !turnedDown {
				r.refusals = 0
			}
			switch {
			case kind.Group != r.kind.Group:
				// The candidate has switched to another kind meanwhile. This tells nothing about the object there.
				if obj != nil && outcome == candidacy.Succeeded && w.Why != candidacy.PingTwin {
					r.former = leftover{kind, obj.GetUID()}
				}
				return r.machine.RegistrationWritten(candidacy.Failed, candidacy.Registration{}, at)
			case outcome != candidacy.Succeeded:
				// See what is there now.
				poke(r.sight.renew)
			case obj == nil || w.Why == candidacy.PingTwin:
				r.remember(obj, version)
			default:
				r.written, r.expected = obj.GetUID(), true
				r.sight.learn(version, at.Mono)
				r.remember(obj, version)
				r.leaveFormer()
			}
			return r.machine.RegistrationWritten(outcome, after, at)
		})
	})
}

// maxPause is the longest time between attempts to write something that the API server refuses.
const maxPause = 30 * time.Second

// switchTo switches to the object of that kind.
func (r *registration) switchTo(kind schema.GroupVersionResource) {
	before := r.kind
	if r.kind = kind; before == kind || before.Empty() {
		return
	}
	r.log.Info("Switching to another kind of LeaseCandidate", "kind", kind.GroupVersion().String(), "former", before.GroupVersion().String())
	if before.Group == kind.Group {
		// All versions of a group show the same object.
		return
	}
	if r.written != "" {
		r.former = leftover{before, r.written}
	}
	r.object, r.version, r.written, r.expected = nil, 0, "", false
	r.sight.forget()
}

// leaveFormer deletes the object of the former kind, now that there is one of the present kind. While both exist,
// coordinators take them for one candidate.
func (r *registration) leaveFormer() {
	if r.former.kind.Group == r.kind.Group {
		// The candidate has switched back: there are only two groups.
		r.former = leftover{}
	}
	if r.removing || r.former == (leftover{}) || r.staying.Err() != nil {
		return
	}
	r.removing = true
	former := r.former
	r.Go(func() {
		err := r.remove(former)
		if err != nil {
			r.hold(jitter(5 * r.c.config.RetryPeriod))
		}
		r.post(func(candidacy.Instant) []candidacy.Effect {
			r.removing = false
			if err == nil && r.former == former {
				r.former = leftover{}
			}
			r.leaveFormer()
			return nil
		})
	})
}

// end deletes, at the end of the candidacy, what leaveFormer has not.
func (r *registration) end() {
	if r.former != (leftover{}) {
		_ = r.remove(r.former) // which has logged it
	}
}

// remove deletes what is left of a former kind. If it is out of reach, coordinators will take it for dead after a while.
func (r *registration) remove(l leftover) error {
	err := r.c.api.remove(r.base, l.kind, r.c.Identity(), metav1.Preconditions{UID: &l.uid})
	r.report("removing the LeaseCandidate of the former kind", err)
	return err
}
