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
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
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

// Follow watches the candidates of the given kinds, at most one of each group, instead of those that were followed before, until ctx is
// done. Candidates of a kind that is no longer followed count as gone, unless another version of it is. It returns when all have been
// seen or have taken too long, with the kinds that are not listed yet. Elections go on without those. Call it from one goroutine.
func (r *Reconciler) Follow(ctx context.Context, follow []leaseapi.CandidateKind) (late []leaseapi.CandidateKind) {
	former, followed := r.following(), kinds(follow)
	first := firstLists{lists: make(chan firstList), shown: make(chan struct{})}
	var next []*kindWatch
	awaited := 0
	for _, kind := range follow {
		i := slices.IndexFunc(former, func(w *kindWatch) bool { return w.kind.GroupVersionKind() == kind.GroupVersionKind() })
		if i >= 0 {
			next = append(next, former[i])
			continue
		}
		next = append(next, r.watchCandidates(ctx, kind, first))
		awaited += len(r.Scope.Watched())
	}
	// Dropped kinds stay known until the others are shown. Writes to their candidates fail meanwhile, as they should: a
	// ping that is skipped would be decided on again and again.
	meanwhile := slices.Clone(followed)
	for _, w := range former {
		if followed.of(w.kind.Kind()) == nil {
			meanwhile = append(meanwhile, w.kind)
		}
	}
	r.kinds.Store(&meanwhile)
	r.showTogether(ctx, first, awaited)
	r.kinds.Store(&followed)
	r.kindWatches.Store(&next)
	for _, w := range former {
		if !slices.Contains(next, w) {
			w.end()
		}
		if followed.of(w.kind.Kind()) == nil {
			r.Update(func(l *ledger.Ledger, now time.Time) { l.DropCandidates(w.kind.Kind(), now) })
		}
	}
	for _, w := range next {
		if !w.listed.Load() {
			late = append(late, w.kind)
		}
	}
	return late
}

func (r *Reconciler) following() []*kindWatch { return ptr.Deref(r.kindWatches.Load(), nil) }

// kindWatch follows the candidates of one kind, with a watch for each namespace of the scope.
type kindWatch struct {
	kind    leaseapi.CandidateKind
	watches []*listwatch.Watch
	stop    context.CancelFunc
	// listed is set once the ledger has been shown a list.
	listed atomic.Bool
}

func (w *kindWatch) end() {
	w.stop()
	for _, watch := range w.watches {
		<-watch.Ended()
	}
}

// firstLists collects the first list of each new watch. A decision that is based on half of them would appoint a candidate for a moment.
type firstLists struct {
	lists chan firstList
	// shown is closed once the ledger has those that came in time.
	shown chan struct{}
}

type firstList struct {
	of         *kindWatch
	candidates []*strategy.Candidate
}

// showTogether shows the ledger that many lists at once, or those that come in time.
func (r *Reconciler) showTogether(ctx context.Context, first firstLists, awaited int) {
	defer close(first.shown)
	ctx, cancel := context.WithTimeout(ctx, kindsSyncTimeout)
	defer cancel()
	all := map[strategy.Kind][]*strategy.Candidate{}
	for ; awaited > 0 && ctx.Err() == nil; awaited-- {
		select {
		case list := <-first.lists:
			kind := list.of.kind.Kind()
			all[kind] = append(all[kind], list.candidates...)
			list.of.listed.Store(true)
		case <-ctx.Done():
		}
	}
	r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidates(all, now) })
}

func (r *Reconciler) watchCandidates(ctx context.Context, kind leaseapi.CandidateKind, first firstLists) *kindWatch {
	w := &kindWatch{kind: kind}
	ctx, w.stop = context.WithCancel(ctx)
	candidates := func() *listwatch.Mirror[strategy.Candidate] {
		return &listwatch.Mirror[strategy.Candidate]{
			Keep: func(object client.Object) *strategy.Candidate {
				if !r.Scope.has(object) {
					return nil
				}
				return leaseapi.Compact(kind.Candidate(object))
			},
			Listed: func(before, after map[types.NamespacedName]*strategy.Candidate) {
				if before == nil {
					r.seeFirstList(first, firstList{w, slices.Collect(maps.Values(after))})
				} else {
					r.seeCandidates(before, after)
				}
			},
			Changed: func(_, c *strategy.Candidate, deleted bool) { r.seeCandidate(c, deleted) },
		}
	}
	for _, namespace := range r.Scope.Watched() {
		source := r.Scope.source(kind.String()+"s", kind.NewList(), namespace)
		source.Store = candidates()
		watch := r.Watches.Add(source)
		w.watches = append(w.watches, watch)
		go watch.Run(ctx)
	}
	return w
}

// seeFirstList returns once the ledger has the list: together with the others, or by itself if it is late.
func (r *Reconciler) seeFirstList(first firstLists, list firstList) {
	select {
	case first.lists <- list:
		<-first.shown
		return
	case <-first.shown:
	}
	r.Update(func(l *ledger.Ledger, now time.Time) {
		if firstOfKind := !list.of.listed.Swap(true); firstOfKind {
			l.SeeCandidates(map[strategy.Kind][]*strategy.Candidate{list.of.kind.Kind(): list.candidates}, now)
			return
		}
		for _, c := range list.candidates {
			l.SeeCandidate(c, true, now)
		}
	})
}

func (r *Reconciler) seeCandidates(before, after map[types.NamespacedName]*strategy.Candidate) {
	for _, c := range after {
		r.seeCandidate(c, false)
	}
	for key, c := range before {
		if after[key] == nil {
			r.seeCandidate(c, true)
		}
	}
}

func (r *Reconciler) seeCandidate(c *strategy.Candidate, deleted bool) {
	r.Update(func(l *ledger.Ledger, now time.Time) {
		if deleted {
			l.SeeCandidateDeleted(c, now)
		} else {
			l.SeeCandidate(c, false, now)
		}
	})
}
