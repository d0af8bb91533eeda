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

package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// kindsSyncTimeout is how long to wait for the candidates of several kinds, so that they are seen together. A kind that
// takes longer, such as one that is forbidden, joins later and delays nobody.
const kindsSyncTimeout = 5 * time.Second

// kinds are the kinds of LeaseCandidate that are followed, at most one of each group. Read-only.
type kinds []leaseapi.CandidateKind

// of returns the followed version of that kind; nil if none is.
func (k kinds) of(kind strategy.Kind) leaseapi.CandidateKind {
	i := slices.IndexFunc(k, func(served leaseapi.CandidateKind) bool { return served.Kind() == kind })
	if i < 0 {
		return nil
	}
	return k[i]
}

// kindOf returns the candidate's kind; nil if it is no longer followed.
func (r *Reconciler) kindOf(c *strategy.Candidate) leaseapi.CandidateKind {
	return r.Kinds().of(c.Kind)
}

// Kinds returns the kinds of LeaseCandidate that are followed.
func (r *Reconciler) Kinds() kinds {
	if k := r.kinds.Load(); k != nil {
		return *k
	}
	return nil
}

// Follow watches the candidates of the given kinds, at most one of each group, instead of those that were followed
// before. Candidates of a kind that is no longer followed count as gone, unless another version of it is. It returns
// when all have been seen or have taken too long. Call it from one goroutine, after SetupWithManager.
func (r *Reconciler) Follow(ctx context.Context, informers cache.Informers, follow []leaseapi.CandidateKind) error {
	var watches []*candidateWatch
	for _, kind := range follow {
		w := r.watchOf(kind)
		if w == nil {
			var err error
			if w, err = r.watchCandidates(ctx, informers, kind); err != nil {
				return err
			}
		}
		watches = append(watches, w)
	}
	former := r.watches
	r.watches = watches
	followed := kinds(follow)
	// Dropped kinds stay known until the others are shown. Writes to their candidates fail meanwhile, as they should: a
	// ping that is skipped would be decided on again and again.
	meanwhile := slices.Clone(followed)
	for _, w := range former {
		if followed.of(w.kind.Kind()) == nil {
			meanwhile = append(meanwhile, w.kind)
		}
	}
	r.kinds.Store(&meanwhile)

	waiting, cancel := context.WithTimeout(ctx, kindsSyncTimeout)
	defer cancel()
	var synced []*candidateWatch
	for _, w := range watches {
		// A kind that was late once is not waited for again.
		if w.registration.HasSynced() || w.stopAwaiting == nil && toolscache.WaitForCacheSync(waiting.Done(), w.registration.HasSynced) {
			synced = append(synced, w)
		} else if w.stopAwaiting == nil {
			var awaiting context.Context
			awaiting, w.stopAwaiting = context.WithCancel(ctx)
			go func() {
				if toolscache.WaitForCacheSync(awaiting.Done(), w.registration.HasSynced) {
					r.show(w)
				}
			}()
		}
	}
	r.show(synced...)
	r.kinds.Store(&followed)
	for _, w := range former {
		if slices.Contains(watches, w) {
			continue
		}
		w.end()
		if err := informers.RemoveInformer(ctx, w.kind.New()); err != nil {
			return fmt.Errorf("ending the watch of %s: %w", w.kind, err)
		}
		if followed.of(w.kind.Kind()) == nil {
			r.Update(func(l *ledger.Ledger, now time.Time) { l.DropCandidates(w.kind.Kind(), now) })
		}
	}
	return nil
}

// Late returns the followed kinds whose candidates have not been seen yet because the API server does not list them.
// Elections go on without them. Call it from the goroutine that calls Follow.
func (r *Reconciler) Late() []leaseapi.CandidateKind {
	var late []leaseapi.CandidateKind
	for _, w := range r.watches {
		if !w.registration.HasSynced() {
			late = append(late, w.kind)
		}
	}
	return late
}

func (r *Reconciler) watchOf(kind leaseapi.CandidateKind) *candidateWatch {
	for _, w := range r.watches {
		if w.kind.GroupVersionKind() == kind.GroupVersionKind() {
			return w
		}
	}
	return nil
}

// candidateWatch follows the candidates of one kind. It shows them to the ledger only when all of them have been
// listed: a decision based on half of them would appoint somebody for a moment.
type candidateWatch struct {
	reconciler   *Reconciler
	kind         leaseapi.CandidateKind
	registration toolscache.ResourceEventHandlerRegistration
	// stopAwaiting is set once the list has taken too long and is awaited in the background. Only Follow uses it.
	stopAwaiting context.CancelFunc

	mu sync.Mutex
	// shown is set once the candidates have been shown to the ledger, and ended once they are no longer shown.
	shown, ended bool
	// listed are those seen before that.
	listed map[strategy.ID]*strategy.Candidate
}

func (r *Reconciler) watchCandidates(ctx context.Context, informers cache.Informers, kind leaseapi.CandidateKind) (*candidateWatch, error) {
	informer, err := informers.GetInformer(ctx, kind.New(), cache.BlockUntilSynced(false))
	if err != nil {
		return nil, fmt.Errorf("watching %s: %w", kind, err)
	}
	w := &candidateWatch{reconciler: r, kind: kind, listed: map[strategy.ID]*strategy.Candidate{}}
	if w.registration, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { w.see(object, false) },
		UpdateFunc: func(_, object any) { w.see(object, false) },
		DeleteFunc: func(object any) { w.see(object, true) },
	}); err != nil {
		return nil, fmt.Errorf("watching %s: %w", kind, err)
	}
	return w, nil
}

// show shows the ledger all candidates of those watches at once, and from then on each one that changes. Between one
// kind and the next, a decision would be based on half of them.
func (r *Reconciler) show(watches ...*candidateWatch) {
	all := map[strategy.Kind][]*strategy.Candidate{}
	for _, w := range watches {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.shown || w.ended {
			continue
		}
		all[w.kind.Kind()] = slices.Collect(maps.Values(w.listed))
		w.shown, w.listed = true, nil
	}
	r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidates(all, now) })
}

// end stops showing the ledger anything from this watch.
func (w *candidateWatch) end() {
	if w.stopAwaiting != nil {
		w.stopAwaiting()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
}

// see shows the ledger a candidate as it is now, or that it is gone.
func (w *candidateWatch) see(object any, gone bool) {
	if unknown, ok := object.(toolscache.DeletedFinalStateUnknown); ok {
		object = unknown.Obj
	}
	var c *strategy.Candidate
	switch object := object.(type) {
	case leaseapi.Parsed:
		c = object.Candidate
	case client.Object:
		c = w.kind.Candidate(object)
	}
	if c == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.ended:
	case w.shown && gone:
		w.reconciler.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidateDeleted(c, now) })
	case w.shown:
		w.reconciler.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidate(c, false, now) })
	case gone:
		delete(w.listed, c.ID())
	default:
		w.listed[c.ID()] = c
	}
}
