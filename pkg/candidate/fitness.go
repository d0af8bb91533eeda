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

// CanLead returns nil if this candidate could lead if it were elected, and otherwise an error that names the cause. Use it to answer a
// readiness probe, so that a release which cannot lead stops its rollout while the old leader still works.
//
// It returns an error before and after Run, and until the candidate has either led, or met all of these conditions:
//
//   - Config.Healthy has succeeded.
//   - The candidate has read the Lease.
//   - The candidate has every permission that it may need. Run checks the permissions when it starts, and again while any is missing.
//     The permission to create Leases counts only while the Lease does not exist.
//   - The API server has accepted the LeaseCandidate, in a dry run if the candidate is withdrawn. A candidate that may take the lease
//     without a coordinator needs no LeaseCandidate if the cluster serves none, or if its Role allows no write of the kind in use.
//
// An internal error or a timeout fails neither of the last two conditions: the cause may be a webhook that answers only once this Pod is
// ready.
//
// From then on, CanLead ignores failures that can affect all replicas at once, such as an API server that is unavailable or refuses
// requests. A failure of Healthy is an error only while another candidate leads. CanLead never fails because the coordinator is absent,
// or because an operator has drained the node, barred the candidate or paused the lease.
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

// judgeFitness updates the result of CanLead, and starts the access review or dry run that the result is waiting for.
func (l *loop) judgeFitness(now time.Duration) {
	l.fitness.CandidateGroup = l.registration.offered
	if mayBeWebhookFailure(l.failure(writingCandidate, tryingCandidate)) {
		l.fitness.WriteFailed = true
	}
	obstacle := l.fitness.Evaluate(&l.machine, now)
	if obstacle == candidacy.PermissionsUnreviewed || obstacle == candidacy.PermissionsMissing || l.fitness.AwaitsReview() {
		l.reviewPermissions()
	}
	if obstacle == candidacy.DryRunPending {
		l.dryRunRegistration()
	}
	cause := l.obstacleError(obstacle)
	if obstacle == candidacy.PermissionsMissing {
		// Log the cause, because the kubelet does not show a probe's response. The other causes are logged where they occur.
		l.report("checking the permissions", cause)
	} else {
		l.report("checking the permissions", nil)
	}
	l.c.obstacle.Store(&cause)
}

// mayBeWebhookFailure reports whether a request ended as it does when an admission webhook cannot be reached, or hangs. err may be nil.
func mayBeWebhookFailure(err error) bool {
	return apierrors.IsInternalError(err) || apierrors.IsTimeout(err) || errors.Is(err, context.DeadlineExceeded)
}

// inquiry is the state of an access review or dry run. The request is repeated with backoff while its result keeps the candidate from
// leading.
type inquiry struct {
	attempts int
	// busy is true while the request is in flight, and during the backoff after it.
	busy bool
}

// runInquiry calls send in a new goroutine, unless the inquiry is busy. The function that send returns runs in the loop's goroutine.
func (l *loop) runInquiry(state *inquiry, send func() (recordResult func())) {
	if state.busy {
		return
	}
	pause := min(l.c.config.RetryPeriod<<min(state.attempts, 10), maxPause)
	state.attempts++
	state.busy = true
	l.Go(func() {
		l.note(send())
		if sleep(l.base, jitter(pause)) == nil {
			l.note(func() { state.busy = false })
		}
	})
}

// dryRunRegistration creates the LeaseCandidate in a dry run.
func (l *loop) dryRunRegistration() {
	kind := l.registration.kind
	l.runInquiry(&l.dryRuns, func() (recordResult func()) {
		_, err := persist(l.base, l.c.api, func(ctx context.Context) (*unstructured.Unstructured, error) {
			return l.c.api.candidates(kind).Create(ctx, l.c.entry.object(kind, candidacy.WriteRegistration{}), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		})
		if apierrors.IsAlreadyExists(err) {
			// The API server reports AlreadyExists only after the object has passed validation and admission.
			err = nil
		}
		l.report(tryingCandidate, err)
		return func() { l.fitness.PassedDryRun = err == nil }
	})
}

// obstacleError describes an obstacle as an error that wraps the failed requests behind it. It returns nil for NoObstacle.
func (l *loop) obstacleError(obstacle candidacy.Obstacle) error {
	switch obstacle {
	case candidacy.NoObstacle:
	case candidacy.NeverHealthy, candidacy.Unhealthy:
		// Omit the health check's error: it may contain a password, and any client that reaches the Pod can send a probe.
		return errors.New("its health check does not pass; the log says why")
	case candidacy.LeaseNotRead:
		return errorWithCause("the Lease has not been read yet", l.failure(watchingLease, readingLease))
	case candidacy.PermissionsUnreviewed:
		return errorWithCause("its permissions have not been checked yet", l.failure(reviewingRights))
	case candidacy.PermissionsMissing:
		var missing []string
		for _, permission := range l.fitness.MissingPermissions(&l.machine) {
			missing = append(missing, l.c.scopedPermission(permission).String())
		}
		return errors.New("the API server does not allow it to " + strings.Join(missing, "; "))
	case candidacy.Unregistered:
		return errorWithCause("it has not registered yet", l.failure(writingCandidate, watchingCandidate, readingCandidate))
	case candidacy.DryRunPending:
		return errorWithCause("its LeaseCandidate has not been accepted yet", l.failure(tryingCandidate))
	}
	return nil
}

// errorWithCause returns an error with the given message, which wraps cause unless cause is nil.
func errorWithCause(message string, cause error) error {
	if cause == nil {
		return errors.New(message)
	}
	return fmt.Errorf("%s: %w", message, cause)
}
