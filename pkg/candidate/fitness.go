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
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
)

// CanLead returns nil if this candidate could lead if it were its turn, and otherwise an error that names the cause. Use it to answer a
// readiness probe, so that a release which cannot lead stops its rollout while the old leader still works.
//
// It returns an error before and after Run, and until the candidate has either led, or shown all of this:
//
//   - Healthy has succeeded.
//   - It has read the Lease.
//   - It has every permission that it needs, used yet or not. Run asks the API server at its start, and again while one is missing. The
//     permission to create Leases counts only while the Lease does not exist.
//   - The API server has accepted its LeaseCandidate, in a dry run if it is withdrawn. A candidate that may take the lease by itself
//     needs none if the cluster serves no LeaseCandidates, or if its Role allows no write of either kind.
//
// From then on, nothing that can strike all replicas at once is an error: not an API server that is unavailable or refuses requests, and
// not a failure of Healthy, unless another candidate leads meanwhile. An absent coordinator, and an operator's drain, bar or pause, never
// are.
func (c *Candidate) CanLead() error {
	var cause error
	switch obstacle := c.obstacle.Load(); {
	case c.ended.Load():
		cause = errors.New("its candidacy has ended")
	case obstacle == nil:
		cause = errors.New("its candidacy has not begun")
	case *obstacle == nil:
		return nil
	default:
		cause = *obstacle
	}
	return fmt.Errorf("candidate %s cannot lead %s/%s: %w", c.Identity(), c.config.Namespace, c.config.LeaseName, cause)
}

// judgeFitness updates what CanLead returns, and asks the API server what that is waiting for.
func (l *loop) judgeFitness(now time.Duration) {
	l.fitness.Kind = l.registration.offered
	obstacle := l.fitness.Judge(&l.machine, now)
	switch obstacle {
	case candidacy.RightsUnreviewed, candidacy.RightsMissing:
		l.reviewRights()
	case candidacy.RegistrationUntried:
		l.tryRegistration()
	}
	cause := l.explain(obstacle)
	if obstacle == candidacy.RightsMissing {
		// The other causes are logged where they occur. The kubelet does not show a probe's answer.
		l.report("checking the permissions", cause)
	} else {
		l.report("checking the permissions", nil)
	}
	l.c.obstacle.Store(&cause)
}

// inquiry is a question to the API server that is repeated, ever more slowly, while its answer keeps the candidate from leading.
type inquiry struct {
	asked int
	// busy is set while it is being asked, and in the pause after that.
	busy bool
}

// inquire runs ask as a task, unless the inquiry is busy, and then what it returns in the loop's goroutine.
func (l *loop) inquire(q *inquiry, ask func() (record func())) {
	if q.busy {
		return
	}
	pause := min(l.c.config.RetryPeriod<<min(q.asked, 10), maxPause)
	q.asked++
	q.busy = true
	l.Go(func() {
		l.note(ask())
		if sleep(l.base, jitter(pause)) == nil {
			l.note(func() { q.busy = false })
		}
	})
}

// tryRegistration creates the LeaseCandidate in a dry run.
func (l *loop) tryRegistration() {
	kind := l.registration.kind
	l.inquire(&l.dryRuns, func() (record func()) {
		_, err := persist(l.base, l.c.api, func(ctx context.Context) (*unstructured.Unstructured, error) {
			return l.c.api.candidates(kind).Create(ctx, l.c.entry.object(kind, 0), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		})
		if apierrors.IsAlreadyExists(err) {
			// That is found out after validation and admission.
			err = nil
		}
		l.report(tryingCandidate, err)
		return func() { l.fitness.PassedDryRun = err == nil }
	})
}

// explain returns an obstacle as an error, with the failures behind it; nil for none.
func (l *loop) explain(obstacle candidacy.Obstacle) error {
	switch obstacle {
	case candidacy.NoObstacle:
	case candidacy.NeverHealthy, candidacy.Unhealthy:
		// The check's own error may quote a password, and whoever reaches the Pod can send a probe.
		return errors.New("its health check does not pass; the log says why")
	case candidacy.LeaseUnread:
		return because("the Lease has not been read yet", l.failure(watchingLease, readingLease))
	case candidacy.RightsUnreviewed:
		return because("its permissions have not been checked yet", l.failure(reviewingRights))
	case candidacy.RightsMissing:
		var missing []string
		for _, r := range l.fitness.Missing(&l.machine) {
			missing = append(missing, l.c.right(r).String())
		}
		return errors.New("the API server does not allow it to " + strings.Join(missing, "; "))
	case candidacy.Unregistered:
		return because("it has not registered yet", l.failure(writingCandidate, watchingCandidate, readingCandidate))
	case candidacy.RegistrationUntried:
		return because("its LeaseCandidate has not been accepted yet", l.failure(tryingCandidate))
	}
	return nil
}

// because returns an error with that text, which wraps the cause if there is one.
func because(text string, cause error) error {
	if cause == nil {
		return errors.New(text)
	}
	return fmt.Errorf("%s: %w", text, cause)
}
