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
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
)

// input tells the state machine something. It runs in the loop's goroutine.
type input func(at candidacy.Instant) []candidacy.Effect

// tasks run beside the loop: requests, watches, and the caller's callbacks. They touch nothing that the loop owns, but post
// what they find out.
type tasks struct {
	sync.WaitGroup
	log logr.Logger
	// base is the context of requests and of the work: it has the values of Run's context, but outlives it. staying ends
	// earlier, as soon as the candidacy is to end.
	base, staying context.Context
	cancel, leave context.CancelFunc
	inputs        chan input

	mu sync.Mutex
	// failing has the last error of each attempt that currently fails.
	failing map[string]error
}

func newTasks(ctx context.Context, log logr.Logger) *tasks {
	t := &tasks{log: log, inputs: make(chan input), failing: map[string]error{}}
	t.base, t.cancel = context.WithCancel(context.WithoutCancel(ctx))
	t.staying, t.leave = context.WithCancel(t.base)
	return t
}

// post passes an input to the loop, unless the candidacy has ended.
func (t *tasks) post(in input) {
	select {
	case t.inputs <- in:
	case <-t.base.Done():
	}
}

// note has the loop record something that is no input of the state machine.
func (t *tasks) note(record func()) {
	t.post(func(candidacy.Instant) []candidacy.Effect {
		record()
		return nil
	})
}

// The attempts whose failures CanLead names.
const (
	watchingLease     = "watching the lease"
	readingLease      = "reading the lease"
	watchingCandidate = "watching the LeaseCandidate"
	readingCandidate  = "reading the LeaseCandidate"
	writingCandidate  = "writing the LeaseCandidate"
	tryingCandidate   = "creating the LeaseCandidate in a dry run"
	reviewingRights   = "reviewing the permissions"
)

// report logs how an attempt went: an error once, until it changes or is over. Errors caused by the end of the candidacy
// are ignored.
func (t *tasks) report(attempt string, err error) {
	if t.base.Err() != nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	last := t.failing[attempt]
	switch {
	case err == nil && last == nil:
	case err == nil:
		delete(t.failing, attempt)
		t.log.V(1).Info("Recovered", "attempt", attempt)
	default:
		t.failing[attempt] = fmt.Errorf("%s: %w", attempt, err)
		switch {
		case last != nil && last.Error() == t.failing[attempt].Error():
		case errors.Is(err, errUnserved):
			t.log.Info("The API server serves no LeaseCandidates, so no coordinator can choose this candidate")
		default:
			t.log.Error(err, "Retrying", "attempt", attempt)
		}
	}
}

// failure returns the error of the first of these attempts that currently fails; nil if none does.
func (t *tasks) failure(attempts ...string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, attempt := range attempts {
		if err := t.failing[attempt]; err != nil {
			return err
		}
	}
	return nil
}

// failures returns the errors of everything that currently fails.
func (t *tasks) failures() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	var failures []error
	for _, err := range t.failing {
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// hold delays the result of a refused request, so that the request is not repeated in a hurry: the state machine sends no
// other of its kind meanwhile. A candidate that is leaving does not wait.
func (t *tasks) hold(d time.Duration) { _ = sleep(t.staying, d) }

// refused reports whether the API server refused a request for a reason that only people can change, such as a missing
// right or an invalid value.
func refused(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		apierrors.IsMethodNotSupported(err)
}
