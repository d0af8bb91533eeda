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

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RecorderOptions say what to record.
type RecorderOptions struct {
	// Namespaces whose Leases and LeaseCandidates are watched. Required, as
	// shared clusters have other tests' leases. metav1.NamespaceAll means all.
	Namespaces []string
	// Name of the timeline's file among the artifacts. Default "timeline" and
	// the namespaces.
	Name string
}

// Recorder makes one timeline out of four sources: a watch of Leases and
// LeaseCandidates shows every write; the kube-apiservers' audit log adds who
// made it and which were refused; what the processes print shows who really
// leads; and the framework itself knows when they start, freeze and end.
type Recorder struct {
	cluster *Cluster
	opts    RecorderOptions
	start   time.Time
	stop    func()
	// expectsAudit is false if the cluster has no audit log.
	expectsAudit bool

	mu sync.Mutex
	// events are in the order in which they were learned of.
	events []Event
	// objects are the last known states, by Event.Object.
	objects map[string]metav1.Object
	// unattributed maps object@resourceVersion to events whose audit record
	// has not come yet, and unseen the other way round.
	unattributed map[string]int
	unseen       map[string]auditedWrite
	// attributed has those for which both have come: a further audit record
	// with the same resourceVersion is of a write that changed nothing.
	attributed map[string]bool
	changed    chan struct{} // closed and replaced at every change
	cached     *Timeline
}

// Record starts recording and returns once it knows the present state. It goes
// on until ctx ends or Stop is called; kube-apiservers may come and go.
func (c *Cluster) Record(ctx context.Context, opts RecorderOptions) (*Recorder, error) {
	if len(opts.Namespaces) == 0 {
		return nil, errors.New("starting a recorder: no namespaces given")
	}
	if opts.Name == "" {
		opts.Name = strings.TrimSuffix("timeline-"+strings.Join(opts.Namespaces, "-"), "-")
	}
	var nodes []*Node
	for _, n := range c.Nodes {
		via, err := n.delayedFor("the recorder at " + n.Name)
		if err != nil {
			return nil, fmt.Errorf("starting a recorder: %w", err)
		}
		nodes = append(nodes, via)
	}
	r := &Recorder{
		cluster: c, opts: opts, start: now(), expectsAudit: !c.opts.NoAudit,
		objects:      map[string]metav1.Object{},
		unattributed: map[string]int{},
		unseen:       map[string]auditedWrite{},
		attributed:   map[string]bool{},
		changed:      make(chan struct{}),
	}
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	stopEvents := c.bus.subscribe(func(e Event) { r.add(e) })
	stopAudit := c.audit.subscribe(r.audited)
	r.stop = sync.OnceFunc(func() {
		cancel()
		stopEvents()
		stopAudit()
		background.Wait()
	})
	for _, ns := range opts.Namespaces {
		for _, f := range r.followers(ns, nodes) {
			if err := f.begin(ctx); err != nil && !apierrors.IsNotFound(err) {
				r.stop()
				return nil, fmt.Errorf("starting a recorder: %w", err)
			}
			background.Go(func() { f.follow(ctx) })
		}
	}
	c.mu.Lock()
	c.recorders = append(c.recorders, r)
	c.mu.Unlock()
	return r, nil
}

// Stop ends the recording. The timeline remains.
func (r *Recorder) Stop() { r.stop() }

// Mark adds a remark to the timeline, such as the step of a test.
func (r *Recorder) Mark(format string, args ...any) {
	r.add(Event{Time: now(), Kind: Mark, Detail: fmt.Sprintf(format, args...)})
}

// Timeline returns what has been recorded so far.
func (r *Recorder) Timeline() Timeline {
	facts := r.cluster.audit.facts()
	end := now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cached == nil {
		r.cached = &Timeline{Start: r.start, Events: finish(r.events)}
	}
	t := *r.cached
	t.End, t.identities = end, facts
	return t
}

// finish classifies events, which are in the order in which they were learned
// of, and puts them into that of their times.
func finish(learned []Event) []Event {
	events := slices.Clone(learned)
	classify(events)
	// The writes to one object are known to have happened in this order,
	// however little their stamps differ.
	latest := map[string]time.Time{}
	for i := range events {
		e := &events[i]
		if e.ResourceVersion == "" {
			continue
		}
		if e.Time.Before(latest[e.Object]) {
			e.Time = latest[e.Object]
		}
		latest[e.Object] = e.Time
	}
	slices.SortStableFunc(events, func(a, b Event) int { return a.Time.Compare(b.Time) })
	return events
}

// WaitFor waits until the timeline is as it should be. If that does not happen
// the error tells how it ended.
func (r *Recorder) WaitFor(ctx context.Context, what string, cond func(Timeline) bool) error {
	for {
		r.mu.Lock()
		changed := r.changed
		r.mu.Unlock()
		began := time.Now()
		t := r.Timeline()
		if cond(t) {
			return nil
		}
		cost := time.Since(began)
		select {
		case <-changed:
		case <-ctx.Done():
			events := t.Events
			if n := len(events); n > 25 {
				events = events[n-25:]
			}
			var tail strings.Builder
			_ = t.Print(&tail, events)
			return fmt.Errorf("waiting for %s: %w; lately:\n%s", what, context.Cause(ctx), &tail)
		}
		// Many changes come at once; looking at each of them would be waste. A long timeline gets about a tenth of a core.
		pause := time.NewTimer(min(max(pollInterval, 9*cost), 10*pollInterval))
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
		}
	}
}

// WaitForLeader waits until a process that satisfies the condition leads, by
// its own account. A nil condition is satisfied by any. The timeline then also
// has the Lease's writes that made it the leader, unless the watch is interrupted.
// Writes to LeaseCandidates come by another watch, and may still be missing.
func (r *Recorder) WaitForLeader(ctx context.Context, lease string, cond func(Term) bool) (Term, error) {
	var leader Term
	err := r.WaitFor(ctx, "a leader of "+lease, func(t Timeline) bool {
		for _, term := range t.Leaders(lease) {
			if term.Ongoing && (cond == nil || cond(term)) {
				leader = term
				return true
			}
		}
		return false
	})
	if err != nil {
		return Term{}, err
	}
	// The leader was in time, so the caller's deadline has done its job.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), catchUpLimit)
	defer cancel()
	if err := r.catchUp(ctx, lease); err != nil {
		r.Mark("the writes to %s may be incomplete: %v", lease, err)
	}
	return leader, nil
}

// Follow calls fn for each event in order of time until ctx ends. Events are
// passed on a little late, when everything about them is known.
func (r *Recorder) Follow(ctx context.Context, fn func(Timeline, Event)) {
	const delay = 100 * time.Millisecond
	ticker := time.NewTicker(delay / 2)
	defer ticker.Stop()
	var last time.Time
	for {
		t := r.Timeline()
		limit := t.End.Add(-delay)
		for _, e := range t.Events {
			if e.Time.After(last) && !e.Time.After(limit) {
				fn(t, e)
			}
		}
		last = limit
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

func (r *Recorder) add(e Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.addLocked(e)
}

func (r *Recorder) addLocked(e Event) {
	r.events = append(r.events, e)
	r.touchLocked()
}

func (r *Recorder) touchLocked() {
	r.cached = nil
	close(r.changed)
	r.changed = make(chan struct{})
}

func (r *Recorder) recordsNamespace(ns string) bool {
	return slices.Contains(r.opts.Namespaces, metav1.NamespaceAll) || slices.Contains(r.opts.Namespaces, ns)
}

// audited takes an audit record, which comes before or after the watch event
// of the same write.
func (r *Recorder) audited(w auditedWrite) {
	if !r.recordsNamespace(strings.Split(w.object, "/")[1]) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !w.ok() {
		e := w.event(r.objects[w.object])
		e.Kind, e.Detail = WriteRefused, w.refusal()
		r.addLocked(e)
		return
	}
	key := w.object + "@" + w.version
	i, ok := r.unattributed[key]
	switch {
	case ok:
		delete(r.unattributed, key)
		r.attributed[key] = w.version != ""
		attribute(&r.events[i], w)
		r.touchLocked()
	case r.attributed[key]:
		e := w.event(r.objects[w.object])
		e.Kind, e.Detail = WriteWithoutEffect, w.verb
		r.addLocked(e)
	default:
		r.unseen[key] = w
	}
}

// event is what an audit record says of a write that no watch shows.
func (w auditedWrite) event(object metav1.Object) Event {
	parts := strings.SplitN(w.object, "/", 3)
	e := Event{Time: w.at, Subject: parts[2], Object: w.object, Writer: w.writer, WriterKind: w.writerKind}
	if parts[0] == leaseKind {
		e.Lease = parts[1] + "/" + parts[2]
	} else if lc, ok := object.(*coordinationv1beta1.LeaseCandidate); ok {
		e.Lease = lc.Namespace + "/" + lc.Spec.LeaseName
	}
	return e
}

func attribute(e *Event, w auditedWrite) {
	e.Writer, e.WriterKind, e.Blind = w.writer, w.writerKind, w.blind
	// The write was done before its answer was logged and before it was seen.
	if w.at.Before(e.Time) {
		e.Time = w.at
	}
}

// observe takes the state of an object after a write, or with gone the last
// state of one that was deleted.
func (r *Recorder) observe(kind string, object metav1.Object, gone, initial bool) {
	at := now()
	key := objectKey(kind, object.GetNamespace(), object.GetName())
	r.mu.Lock()
	defer r.mu.Unlock()
	before := r.objects[key]
	if before != nil && before.GetResourceVersion() == object.GetResourceVersion() && !gone {
		return // seen before the watch was broken
	}
	e := Event{Time: at, Object: key, ResourceVersion: object.GetResourceVersion()}
	switch object := object.(type) {
	case *coordinationv1.Lease:
		e.Lease = object.Namespace + "/" + object.Name
		e.LeaseBefore, _ = before.(*coordinationv1.Lease)
		if gone {
			if e.LeaseBefore == nil {
				e.LeaseBefore = object
			}
		} else {
			e.LeaseAfter = object
			e.Subject = holder(object)
		}
		if initial {
			e.Kind = LeaseSeen
		}
	case *coordinationv1beta1.LeaseCandidate:
		e.Lease = object.Namespace + "/" + object.Spec.LeaseName
		e.Subject = object.Name
		e.CandidateBefore, _ = before.(*coordinationv1beta1.LeaseCandidate)
		if gone {
			if e.CandidateBefore == nil {
				e.CandidateBefore = object
			}
		} else {
			e.CandidateAfter = object
		}
		if initial {
			e.Kind = CandidateSeen
		}
	}
	version := object.GetResourceVersion()
	if gone {
		delete(r.objects, key)
		version = "" // a deletion's audit record has none
	} else {
		r.objects[key] = object
	}
	if !initial {
		if w, ok := r.unseen[key+"@"+version]; ok {
			delete(r.unseen, key+"@"+version)
			r.attributed[key+"@"+version] = version != ""
			attribute(&e, w)
		} else {
			r.unattributed[key+"@"+version] = len(r.events)
		}
	}
	r.addLocked(e)
}

// onFreeze calls fn when the named process is frozen from now on, until the
// returned function is called.
func (b *bus) onFreeze(name string, fn func()) (cancel func()) {
	replayed := false
	cancel = b.subscribe(func(e Event) {
		if replayed && e.Kind == ProcessFrozen && e.Subject == name {
			fn()
		}
	})
	b.mu.Lock()
	replayed = true
	b.mu.Unlock()
	return cancel
}

// save writes the timeline to a file.
func (r *Recorder) save(path string) error {
	if err := os.WriteFile(path, []byte(r.Timeline().String()), 0o644); err != nil {
		return fmt.Errorf("saving the timeline: %w", err)
	}
	return nil
}
