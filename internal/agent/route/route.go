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

// Package route leads clients to the leader: by the EndpointSlices of a Service, which hold its address and no other, or by
// a label on its Pod, for Services that select by one. It elects nobody, and work waits for none of it to begin.
package route

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

const (
	// period is how often a leader checks that clients are still led to it: as often as it renews its lease.
	period = candidate.DefaultRetryPeriod
	// pause is the time between two attempts if one fails.
	pause = 200 * time.Millisecond
)

// Work is what runs while leading, as in candidate.Config.Lead.
type Work = func(ctx context.Context) error

// Router leads clients to this Pod while it leads. The zero Router leads nobody anywhere.
type Router struct {
	signs   []sign
	reviews reviewer
	// limit is how long the end of a term may wait for clients to be turned away.
	limit time.Duration
	log   logr.Logger
}

// sign is what clients find the leader by.
type sign interface {
	fmt.Stringer
	// set makes it point here or, unless leads, to nobody, and reports whether it had to be changed. If it was set in a term
	// with a higher token, it stays as it is, and the error wraps errLater.
	set(ctx context.Context, token string, leads bool) (changed bool, err error)
	// needs makes the reads of set, and returns the permissions for its writes.
	needs(ctx context.Context) ([]rbac.Right, error)
}

// errLater says that a later term than one's own has begun.
var errLater = errors.New("a later term has begun")

// term is what matters here of a candidate.Term.
type term struct {
	token string
	valid func() bool
}

// During returns work that clients are led to while it runs. It begins at once, whether or not the API server can be told:
// until it is, clients are refused, as they would be by a program that is still starting. When the context is done, or
// work returns, clients are turned away; the returned function does not return before that, so that the next leader finds
// no trace of this one. If the API server does not answer, it waits no longer than half of the drain limit, and the next
// leader corrects what is left.
func (r *Router) During(work Work) Work {
	if len(r.signs) == 0 {
		return work
	}
	return func(ctx context.Context) error {
		t, ok := candidate.TermFromContext(ctx)
		if !ok {
			return work(ctx)
		}
		return r.during(ctx, term{t.Token.String(), t.Valid}, work)
	}
}

// Route leads clients here until ctx is done, in a term that another process of this Pod holds. token must be higher than those of
// earlier terms.
func (r *Router) Route(ctx context.Context, token string, isValid func() bool) {
	_ = r.during(ctx, term{token, isValid}, func(ctx context.Context) error {
		<-ctx.Done()
		return nil
	})
}

func (r *Router) during(ctx context.Context, t term, work Work) error {
	log := r.log
	if log.GetSink() == nil {
		log = klog.FromContext(ctx)
	}
	leading, end := context.WithCancel(ctx)
	ending, giveUp := context.WithCancel(context.WithoutCancel(ctx))
	defer giveUp()
	context.AfterFunc(leading, func() { time.AfterFunc(r.limit, giveUp) })
	var signs sync.WaitGroup
	// Deferred, since work may end its goroutine instead of returning.
	defer signs.Wait()
	defer end()
	for _, s := range r.signs {
		signs.Go(func() {
			log := log.WithValues("by", s.String())
			keep(leading, log, s, t)
			turnAway(ending, log, s, t.token)
		})
	}
	return work(ctx)
}

// keep leads clients here until the term ends, whatever others do to the sign.
func keep(ctx context.Context, log logr.Logger, s sign, t term) {
	for said := ""; ctx.Err() == nil && t.valid(); {
		wait := period
		changed, err := s.set(ctx, t.token, true)
		switch {
		case err == nil:
			if said = ""; changed {
				log.Info("Routing traffic to this Pod")
			}
		case ctx.Err() == nil:
			if !final(err) {
				wait = pause
			}
			if text := err.Error(); text != said {
				said = text
				log.Error(err, "Could not route traffic to this Pod")
			}
		}
		sleep(ctx, wait)
	}
}

// turnAway ends that. It tries until ctx is done.
func turnAway(ctx context.Context, log logr.Logger, s sign, token string) {
	for {
		_, err := s.set(ctx, token, false)
		switch {
		case err == nil:
			log.Info("Stopped routing traffic to this Pod")
			return
		case errors.Is(err, errLater), apierrors.IsNotFound(err):
			return
		case ctx.Err() != nil, final(err):
			log.Error(err, "Traffic may reach this Pod until the next leader takes up")
			return
		}
		sleep(ctx, pause)
	}
}

// final reports whether the answer will be the same in a moment.
func final(err error) bool {
	var answer apierrors.APIStatus
	if !errors.As(err, &answer) {
		return errors.Is(err, errLater)
	}
	code := answer.Status().Code
	return code >= http.StatusBadRequest && code < http.StatusInternalServerError && code != http.StatusTooManyRequests
}

func sleep(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
