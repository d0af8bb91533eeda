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
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/client-go/transport"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

var (
	// ErrEndOfTerm says that leadership ends as planned, because another candidate is to lead. It is the cause with which
	// Lead's context ends, and what the Runnable of a ResourceLock returns.
	ErrEndOfTerm = errors.New("the term has ended")
	// ErrLostLease says the same of an unplanned end: the lease could not be renewed, somebody else holds it, or Healthy
	// says that this process is not fit to lead.
	ErrLostLease = errors.New("leadership was lost")
	// ErrNotReleased says that a candidacy has ended without giving up the lease: nobody leads until the claim has run out.
	ErrNotReleased = errors.New("the lease was not released")
)

// startPatience is how long an elector waits for the Runnable to be started. A manager starts it before the elector.
const startPatience = 10 * time.Second

// syncPatience is how long a manager whose caches have not synced is kept from being ready.
const syncPatience = 10 * time.Second

// nobody is the holder that an elector is shown while the lease has none, since it would take an empty lease.
const nobody = v1alpha1.Group + "/nobody"

// ResourceLock makes an unmodified controller-runtime manager a candidate. The manager's leader elector asks the lock,
// which answers on behalf of its Candidate. So the elector leads from the moment that the candidate has taken up a term
// until the manager has stopped everything that needs leadership, and makes no requests of its own. Create it with
// NewResourceLock.
//
// All methods may be called from any goroutine at any time. Get, Create, Update, RecordEvent, Identity and Describe are for
// the elector.
type ResourceLock struct {
	candidate *Candidate
	runnable  *Runnable
	createdAt time.Time
	// released is closed when the elector has released the lease, and ended when the candidate's Run has returned.
	released, ended chan struct{}
	// asked is closed when an elector first reads the lock. unusable is why the candidacy cannot begin then.
	asked    chan struct{}
	askOnce  sync.Once
	unusable error
	// result is what Run has returned, once ended is closed.
	result error
	// told receives the reason for which leadership ends, or for which the manager is to end without having led.
	told chan error

	mu sync.Mutex
	// changed is closed, and replaced, whenever one of the fields below changes.
	changed chan struct{}
	// started is set when the Runnable has been started, and stopping when it ends: from then on the manager stops what it
	// runs.
	started, stopping bool
	resign            context.CancelCauseFunc
	// term is what the elector may take, or has taken, and since when; nil if there is none.
	term  *Term
	since time.Time
	// taken is set once the elector leads, and gone once it no longer does.
	taken, gone bool
}

// NewResourceLock validates a configuration, whose Lead must not be set, and returns a lock for one manager. Prefer
// ctrlmanager.New, which does all of the following, unless the manager's own client is to have a WriteGate.
//
//	lock, err := candidate.NewResourceLock(config)
//	...
//	mgr, err := ctrl.NewManager(restConfig, ctrl.Options{
//		LeaderElection:                      true,
//		LeaderElectionReleaseOnCancel:       true,
//		LeaderElectionResourceLockInterface: lock,
//	})
//	...
//	err = mgr.Add(lock.Runnable())
//
// The manager registers as a candidate once its caches have synced, and starts its controllers as soon as the candidate has
// taken up the lease. When the term ends or leadership is lost, the manager's Start returns an error that wraps
// ErrEndOfTerm or ErrLostLease; when the context of Start is done, it returns nil. By then the controllers have stopped,
// the lease has been handed over or released, and the LeaseCandidate is gone or left behind, unless the API server has not answered for
// RenewDeadline. Like any manager with leader election, it cannot be started again, and its process must end. For a process
// that lives on, use RunManager.
//
// A manager with this lock silently ignores its options LeaderElectionNamespace, LeaderElectionID and LeaderElectionConfig. Copy
// them to Namespace, LeaseName and RestConfig. Otherwise old and new replicas use different Leases, and both lead. Copy its
// three durations too.
//
// Set Strategy to v1alpha1.Rollout. Under the default, a replica of a lower version stops the leader's manager, and with it the
// webhook server, before that replica is ready. Add CanLead to the readiness checks.
//
// With LeaderElection off, no elector asks the lock, and it makes no request at all.
//
// Handing over too early would make two leaders. So the lock accepts a release only from a manager that was stopping, and
// relies on these options:
//
//   - LeaderElectionReleaseOnCancel must be set. Otherwise nothing tells that the controllers have stopped, the lease is
//     never handed over, and the next leader waits until the claim has run out.
//   - GracefulShutdownTimeout must be -1, or at least DrainLimit, whose default here is LeaseDuration - RenewDeadline.
//     After that time a manager releases the lease although its controllers are still running. With these values,
//     DrainLimit ends the process before, without a release.
//
// Do not use the lock for an elector of your own whose context ends before the work has: it would release at once. Use New.
func NewResourceLock(config Config) (*ResourceLock, error) {
	l := &ResourceLock{
		createdAt: time.Now(), asked: make(chan struct{}),
		released: make(chan struct{}), ended: make(chan struct{}), changed: make(chan struct{}), told: make(chan error, 1),
	}
	l.runnable = &Runnable{l}
	var fault error
	if config.Lead != nil {
		fault = errors.New("making the resource lock: Lead must not be set: the manager is what leads")
	}
	if config.Namespace == "" && ownNamespace() == "" {
		// As in controller-runtime, that is an error only with leader election.
		config.Namespace, l.unusable = metav1.NamespaceDefault, errNoNamespace
	}
	config.Lead = l.lead
	// The manager's GracefulShutdownTimeout is unknown here, and must not pass first.
	margin := cmp.Or(config.LeaseDuration, DefaultLeaseDuration) - cmp.Or(config.RenewDeadline, DefaultRenewDeadline)
	config.DrainLimit = cmp.Or(config.DrainLimit, max(margin, 0))
	candidate, err := New(config)
	if err := errors.Join(fault, err); err != nil {
		return nil, err
	}
	// A manager stops by itself, and DrainLimit must count from then.
	l.candidate, candidate.successorWait = candidate, 0
	candidate.entry.exitsToYield = true
	return l, nil
}

// Runnable returns what the manager has to run for the lock to work.
func (l *ResourceLock) Runnable() *Runnable { return l.runnable }

// IsLeader is Candidate.IsLeader. It returns false as soon as the term is to end, while controllers are still stopping.
func (l *ResourceLock) IsLeader() bool { return l.candidate.IsLeader() }

// Term is Candidate.Term. It has the fencing token for what controllers write.
func (l *ResourceLock) Term() (Term, bool) { return l.candidate.Term() }

// WriteGate is Candidate.WriteGate, for the configuration that the manager is made with.
func (l *ResourceLock) WriteGate() transport.WrapperFunc { return l.candidate.WriteGate() }

// Leader is Candidate.Leader.
func (l *ResourceLock) Leader() string { return l.candidate.Leader() }

// Holder is Candidate.Holder.
func (l *ResourceLock) Holder() Holder { return l.candidate.Holder() }

// Check is Candidate.Check, for mgr.AddHealthzCheck.
func (l *ResourceLock) Check(r *http.Request) error { return l.candidate.Check(r) }

// CanLead is Candidate.CanLead, for mgr.AddReadyzCheck. The candidacy begins only when the manager's caches have synced, and they may be
// waiting for a conversion webhook in this very Pod. So if it has not begun 10s after NewResourceLock, CanLead returns nil until it does.
func (l *ResourceLock) CanLead() error {
	select {
	case <-l.asked:
	default:
		if time.Since(l.createdAt) > syncPatience {
			return nil
		}
	}
	return l.candidate.CanLead()
}

// Identity returns the holder identity.
func (l *ResourceLock) Identity() string { return l.candidate.Identity() }

// Describe returns the namespace and name of the lease.
func (l *ResourceLock) Describe() string {
	return l.candidate.config.Namespace + "/" + l.candidate.config.LeaseName
}

// RecordEvent does nothing. Coordinators record changes of leadership, and candidates need no right to do so.
func (l *ResourceLock) RecordEvent(string) {}

// Get returns the election record that the elector is to see. Until the candidate leads, it blocks until ctx is done: after
// any other answer, an elector would not ask again for a RetryPeriod or two.
func (l *ResourceLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	l.askOnce.Do(func() { close(l.asked) })
	if err := l.await(ctx); err != nil {
		return nil, nil, err
	}
	now := time.Now()
	record := &resourcelock.LeaderElectionRecord{
		HolderIdentity:       nobody,
		LeaseDurationSeconds: int(l.candidate.config.LeaseDuration / time.Second),
		AcquireTime:          metav1.NewTime(now),
		RenewTime:            metav1.NewTime(now),
	}
	l.mu.Lock()
	if l.holdsLocked() {
		record.HolderIdentity = l.Identity()
		record.AcquireTime = metav1.NewTime(l.since)
		record.LeaderTransitions = int(l.term.Transitions)
	} else if holder := l.candidate.Leader(); holder != "" && holder != l.Identity() {
		record.HolderIdentity = holder
	}
	l.mu.Unlock()
	raw, err := json.Marshal(record)
	if err != nil {
		return nil, nil, fmt.Errorf("encoding the record of lease %s: %w", l.Describe(), err)
	}
	// An elector checks whether the record has changed since its last poll, and the times in it are whole seconds.
	return record, append(raw, strconv.FormatInt(now.UnixNano(), 10)...), nil
}

// await waits until there is something to see: the candidate has taken up a term, the elector leads or has led, or ctx is
// done.
func (l *ResourceLock) await(ctx context.Context) error {
	patience := time.NewTimer(startPatience)
	defer patience.Stop()
	for {
		l.mu.Lock()
		changed, started, settled := l.changed, l.started, l.taken || l.holdsLocked()
		l.mu.Unlock()
		if settled || ctx.Err() != nil {
			return nil
		}
		overdue := patience.C
		if started {
			overdue = nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-overdue:
			return fmt.Errorf("reading lease %s: its Runnable has not been started for %s: add Runnable() of the lock to the manager", l.Describe(), startPatience)
		}
	}
}

// Create refuses: leases are created by coordinators, or by the candidate.
func (l *ResourceLock) Create(context.Context, resourcelock.LeaderElectionRecord) error {
	return fmt.Errorf("creating lease %s: only its candidate may", l.Describe())
}

// Update takes or keeps the lease for the elector if the candidate's claim holds at this moment; renewing it is up to the
// candidate. An Update to no holder releases the lease, and returns once it has been handed over and the candidate has
// withdrawn.
func (l *ResourceLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	if record.HolderIdentity != l.Identity() {
		return l.release(ctx)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.holdsLocked() {
		return fmt.Errorf("renewing lease %s: %s does not hold it", l.Describe(), l.Identity())
	}
	if !l.taken {
		l.taken = true
		l.changedLocked()
	}
	return nil
}

func (l *ResourceLock) release(ctx context.Context) error {
	l.mu.Lock()
	if !l.stopping {
		// The elector has given up on its own, while everything that needs leadership is still at work.
		l.mu.Unlock()
		l.tell(fmt.Errorf("%w: the elector of lease %s has given up", ErrLostLease, l.Describe()))
		return fmt.Errorf("releasing lease %s: what needs leadership has not been stopped", l.Describe())
	}
	if !l.gone {
		l.gone = true
		close(l.released)
		l.changedLocked()
	}
	l.mu.Unlock()
	select {
	case <-l.ended:
		if errors.Is(l.result, ErrNotReleased) {
			return l.result
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("releasing lease %s: %w", l.Describe(), ctx.Err())
	}
}

// holdsLocked reports whether the elector is to see this candidate as the holder. It is while the manager stops, too, or
// the elector would not release.
func (l *ResourceLock) holdsLocked() bool { return l.term != nil && l.term.Valid() && !l.gone }

func (l *ResourceLock) changedLocked() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// lead is the candidate's work. It lasts until the elector has released the lease.
func (l *ResourceLock) lead(ctx context.Context) error {
	term, _ := TermFromContext(ctx)
	l.offer(term)
	limit := l.candidate.config.RenewDeadline
	unused := time.NewTimer(limit)
	defer unused.Stop()
	select {
	case <-l.released:
		return nil
	case <-ctx.Done():
	case <-unused.C:
		if l.withdraw() {
			return fmt.Errorf("leading by lease %s: no elector has asked for it in %s: set LeaderElection and "+
				"LeaderElectionResourceLockInterface of the manager's options", l.Describe(), limit)
		}
		select {
		case <-l.released:
			return nil
		case <-ctx.Done():
		}
	}
	if l.withdraw() {
		return nil
	}
	l.tell(context.Cause(ctx))
	<-l.released
	return nil
}

// offer lets the elector take the lease.
func (l *ResourceLock) offer(term Term) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stopping {
		return
	}
	l.term, l.since = &term, time.Now()
	l.changedLocked()
}

// withdraw takes an offer back. It returns false if the elector has taken it.
func (l *ResourceLock) withdraw() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.taken {
		l.term = nil
	}
	return !l.taken
}

// tell makes the Runnable return an error, if it is still running.
func (l *ResourceLock) tell(err error) {
	select {
	case l.told <- err:
	default:
	}
}

// stop makes the candidate resign for that cause, and reports whether the elector has a lease to release.
func (l *ResourceLock) stop(cause error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopping = true
	if !l.taken {
		l.term = nil
	}
	l.resign(cause)
	return l.taken
}

// Runnable registers the candidate of a ResourceLock, answers the coordinator, and renews the lease. It implements
// manager.Runnable of controller-runtime, and runs in every replica.
type Runnable struct{ lock *ResourceLock }

// NeedLeaderElection returns false: without the Runnable there would be no leader.
func (r *Runnable) NeedLeaderElection() bool { return false }

// Start takes part in elections until ctx is done, or until this process has led and its leadership is to end. It may be
// called once. When it returns, the manager stops everything else. The lease is renewed until that is done, and then handed
// over.
func (r *Runnable) Start(ctx context.Context) error {
	l := r.lock
	// The manager cancels this context first, while the controllers are still at work.
	run, resign := context.WithCancelCause(context.WithoutCancel(ctx))
	l.mu.Lock()
	if l.started {
		l.mu.Unlock()
		resign(nil)
		return fmt.Errorf("starting the candidate of lease %s: a lock works for one manager only", l.Describe())
	}
	l.started, l.resign = true, resign
	l.changedLocked()
	l.mu.Unlock()

	go func() {
		defer close(l.ended)
		defer resign(nil)
		select {
		case <-run.Done():
		case <-l.asked:
			if l.result = l.unusable; l.result == nil {
				l.result = l.candidate.Run(run)
			}
		}
	}()
	var told error
	select {
	case <-ctx.Done():
	case told = <-l.told:
	case <-l.ended:
	}
	if l.stop(cmp.Or(context.Cause(ctx), told)) {
		return told
	}
	// Nothing has to be stopped or released.
	<-l.ended
	return errors.Join(told, l.result)
}
