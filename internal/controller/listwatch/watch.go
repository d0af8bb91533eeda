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

package listwatch

import (
	"cmp"
	"context"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

const (
	// RefusalLasts is for how long the API server must have forbidden a kind before the coordinator does without it.
	RefusalLasts = 30 * time.Second
	// retryPeriod is the time between attempts, on average. slowRetryPeriod is that for an optional kind whose refusal has lasted.
	retryPeriod, slowRetryPeriod = time.Second, 10 * time.Second
)

// Watch keeps the Store of one Source up to date.
type Watch struct {
	set    *Set
	source Source
	// answered is closed by answer.
	answered, ended chan struct{}
	answer          func()
	// refusedSince is zero unless the last attempt was refused. It belongs to Run.
	refusedSince time.Time

	mu     sync.Mutex
	health Health
}

// Health returns the present state.
func (w *Watch) Health() Health {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.health
}

func (w *Watch) update(change func(*Health)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(&w.health)
}

// Answered is closed once the objects have been listed, or the API server has refused that.
func (w *Watch) Answered() <-chan struct{} { return w.answered }

// Ended is closed once Run has returned, and the Store is no longer called.
func (w *Watch) Ended() <-chan struct{} { return w.ended }

// Start implements manager.Runnable by Run.
func (w *Watch) Start(ctx context.Context) error {
	w.Run(ctx)
	return nil
}

// Run lists and watches until ctx is done. Call it once.
func (w *Watch) Run(ctx context.Context) {
	defer close(w.ended)
	defer w.set.remove(w)
	if usable := w.set.hooks.Usable; usable != nil {
		select {
		case <-ctx.Done():
		case <-usable:
		}
	}
	for ctx.Err() == nil {
		s := session{Watch: w, epoch: w.set.presentEpoch()}
		inEpoch, cancel := context.WithCancel(ctx)
		stop := context.AfterFunc(s.epoch, cancel)
		for inEpoch.Err() == nil {
			pause(inEpoch, s.attempt(inEpoch))
		}
		stop()
		cancel()
	}
}

func pause(ctx context.Context, d time.Duration) {
	if d <= 0 {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// session is a Watch within one epoch of its Set.
type session struct {
	*Watch
	epoch context.Context
	// version is the resourceVersion up to which the Store has seen everything; "" if it needs a list.
	version string
	// interrupted is set from a watch that has ended before its time, until the API server has shown that it has reached version.
	interrupted bool
}

// attempt lists if it has to, and watches. It returns how long to wait before the next attempt.
func (s *session) attempt(ctx context.Context) time.Duration {
	began := time.Now()
	resumes := s.version != ""
	if !resumes {
		if err := cmp.Or(s.list(ctx), ctx.Err()); err != nil {
			// A list that took long was costly for the API server, which then gets as much time for other requests.
			return max(s.failed(ctx, err), time.Since(began))
		}
	}
	err := s.watch(ctx)
	switch {
	case tooOld(err) && resumes:
		s.version = ""
		return 0
	case tooOld(err):
		s.version = ""
	case err != nil:
		return s.failed(ctx, err)
	}
	return retryPeriod - time.Since(began)
}

// tooOld reports whether the API server cannot watch from the version that it was asked for.
func tooOld(err error) bool {
	return apierrors.IsResourceExpired(err) || apierrors.IsGone(err) || apierrors.HasStatusCause(err, metav1.CauseTypeResourceVersionTooLarge)
}

// failed records an error, and returns how long to wait.
func (s *session) failed(ctx context.Context, err error) time.Duration {
	if ctx.Err() != nil {
		return 0
	}
	before := s.Health()
	s.update(func(h *Health) { h.Err = err })
	if before.Err == nil || apierrors.ReasonForError(err) != apierrors.ReasonForError(before.Err) {
		s.tell(ctx, err)
	}
	period := retryPeriod
	if s.noteRefusal(err, before.Listed) {
		s.version = ""
		if s.source.Refused != nil {
			s.source.Refused(err)
		}
		if !s.source.Required {
			period = slowRetryPeriod
		}
	}
	return wait.Jitter(period*3/4, 2.0/3)
}

// noteRefusal records whether the error is a refusal, and reports whether that has lasted.
func (w *Watch) noteRefusal(err error, listed bool) (lasting bool) {
	if !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) {
		w.refusedSince = time.Time{}
		return false
	}
	w.answer()
	w.refusedSince = cmp.Or(w.refusedSince, time.Now())
	// Until it knows its CustomResourceDefinitions, an API server says that it is unavailable, not that a kind is missing.
	neverServed := apierrors.IsNotFound(err) && !listed
	return neverServed || time.Since(w.refusedSince) >= RefusalLasts
}

func (w *Watch) tell(ctx context.Context, err error) {
	logger := log.FromContext(ctx).WithValues("kind", w.source.Kind)
	switch {
	case w.source.Required:
		logger.Error(err, "Watch failed; retrying")
		if w.set.hooks.Failed != nil {
			w.set.hooks.Failed()
		}
	case apierrors.IsNotFound(err):
		logger.V(1).Info("The API server does not serve this kind; coordinating without it")
	case apierrors.IsForbidden(err):
		logger.Info("Not allowed to watch this kind; retrying, and coordinating without it if that lasts", "reason", err.Error())
	default:
		logger.Error(err, "Watch failed; retrying")
	}
}
