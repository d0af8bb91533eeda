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

package history

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// +kubebuilder:rbac:groups=lease-coordinator.dev,resources=leasehistories,verbs=get;create;update

const (
	// requestsPerSecond leaves the API server to the elections when many leases move at once.
	requestsPerSecond = 10
	requestTimeout    = 10 * time.Second
	// retryPeriod is the time between attempts to write a history, and pause how long nothing is written after the API server has said
	// that it keeps none, or that the coordinator may not write that one.
	retryPeriod = 10 * time.Second
	pause       = time.Minute
	// missed is the priority of what may have happened while no coordinator was active.
	missed = -1
	// briefVacancy is how long a lease may be without a leader before that is written down by itself. So an ordinary change of leader
	// costs one write.
	briefVacancy = 3 * time.Second
	// noteDelay is how long a new term of an adopted lease waits for the coordinator to note on the Lease how it began, for the same reason.
	// Some Leases never get that note.
	noteDelay = 2 * time.Second
)

// Recorder writes the LeaseHistories. Its fields must be set.
type Recorder struct {
	Client client.Client
	// Active reports whether this coordinator is the active one.
	Active func() bool
	// Coordinated returns the leases that have candidates, and Terms what is known of one.
	Coordinated func() []types.NamespacedName
	Terms       func(types.NamespacedName) (term.Summary, *election.Explanation)

	mu sync.Mutex
	// recorded has what each history is known to say.
	recorded map[types.NamespacedName]recorded
	// resume is when to go on after a pause, by namespace; "" stands for all.
	resume map[string]time.Time
	queue  workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// recorded identifies what a history reflects.
type recorded struct {
	holder   string
	acquired protocol.Stamp
	ended    bool
	// noted is set if the Lease says how the term began.
	noted  bool
	losses []term.Loss
}

// covers reports whether the other has no news. Old losses are forgotten, which is none.
func (r recorded) covers(other recorded) bool {
	isNew := func(l term.Loss) bool { return !slices.Contains(r.losses, l) }
	sameTerm := r.holder == other.holder && r.acquired == other.acquired && r.ended == other.ended
	return sameTerm && (r.noted || !other.noted) && !slices.ContainsFunc(other.losses, isNew)
}

// NewClient returns a client for the histories alone, so that they never delay an election.
func NewClient(config *rest.Config) (client.Client, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst, config.RateLimiter = requestsPerSecond, requestsPerSecond, nil
	c, err := client.New(config, client.Options{Scheme: leaseapi.NewScheme(), Mapper: leaseapi.NewMapper()})
	if err != nil {
		return nil, fmt.Errorf("creating the client for LeaseHistories: %w", err)
	}
	return c, nil
}

// Read returns the terms that are written down of a lease, newest first. leaseapi.NotServed says whether an error means that the
// cluster keeps no histories.
func Read(ctx context.Context, c client.Client, key types.NamespacedName) ([]v1alpha1.LeaseTerm, error) {
	history := &v1alpha1.LeaseHistory{}
	if err := c.Get(ctx, key, history); leaseapi.NotServed(err) || client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("reading the history of lease %s: %w", key, err)
	}
	return history.Status.Terms, nil
}

// SetupWithManager adds the recorder to a manager.
func (r *Recorder) SetupWithManager(mgr manager.Manager) error {
	c, err := controller.New("history", mgr, controller.Options{
		Reconciler:         r,
		NeedLeaderElection: new(false),
		// Several coordinators may run in one process, in tests.
		SkipNameValidation: new(true),
	})
	if err != nil {
		return fmt.Errorf("creating the history controller: %w", err)
	}
	if err := c.Watch(source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		r.mu.Lock()
		r.queue = q
		r.mu.Unlock()
		r.CatchUp()
		return nil
	})); err != nil {
		return fmt.Errorf("starting the history controller: %w", err)
	}
	return nil
}

// CatchUp records, when there is nothing else to do, the present terms that may have begun while no coordinator was active.
func (r *Recorder) CatchUp() {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Another coordinator may have written meanwhile.
	clear(r.recorded)
	if q, ok := r.queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		for _, key := range r.Coordinated() {
			q.AddWithOpts(priorityqueue.AddOpts{Priority: new(missed)}, reconcile.Request{NamespacedName: key})
		}
	}
}

// Changed takes note that a term has begun or ended.
func (r *Recorder) Changed(key types.NamespacedName) { r.enqueue(key, 0) }

// Rested takes note of a new reason to leave a lease as it is. The lease may have lost its leader, or have it back.
func (r *Recorder) Rested(key types.NamespacedName, d election.Decision) {
	if d.Vacancy() {
		r.enqueue(key, 0)
	} else {
		r.enqueue(key, missed)
	}
}

func (r *Recorder) enqueue(key types.NamespacedName, priority int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q, ok := r.queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{NamespacedName: key})
	}
}

// Forget forgets a lease.
func (r *Recorder) Forget(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.recorded, key)
}

// Reconcile implements reconcile.Reconciler: it writes down the present term of a lease, or the end of the last one.
func (r *Recorder) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	key := request.NamespacedName
	if !r.Active() || r.paused(metav1.NamespaceAll) {
		return reconcile.Result{}, nil
	}
	if r.paused(key.Namespace) {
		return reconcile.Result{RequeueAfter: pause}, nil
	}
	seen, x := r.Terms(key)
	if x.Lease == nil {
		// It is gone, and takes its history along.
		return reconcile.Result{}, nil
	}
	state, settled := stateOf(seen, x)
	wait := nextLook(seen, x)
	if !settled || r.has(key, state) {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := r.record(ctx, x.Lease, func(known []v1alpha1.LeaseTerm) []v1alpha1.LeaseTerm {
		return seen.Merge(known, x.VacantSince(), describer(x))
	})
	switch {
	case err == nil:
		r.wrote(key, state)
		return reconcile.Result{RequeueAfter: wait}, nil
	case apierrors.IsForbidden(err):
		log.FromContext(ctx).V(1).Info("May not write a history; retrying", "lease", key.String(), "error", err.Error())
		return reconcile.Result{RequeueAfter: pause}, nil
	case leaseapi.NotServed(err):
		r.pause(metav1.NamespaceAll)
		log.FromContext(ctx).V(1).Info("Histories are not kept", "why", err.Error())
		return reconcile.Result{}, nil
	}
	log.FromContext(ctx).V(1).Info("Could not write a history; retrying", "lease", key.String(), "error", err.Error())
	return reconcile.Result{RequeueAfter: retryPeriod}, nil
}

// stateOf returns what the history should reflect. settled is false if more is about to follow, so that one write will do.
func stateOf(seen term.Summary, x *election.Explanation) (state recorded, settled bool) {
	state = recorded{ended: !x.VacantSince().IsZero(), losses: seen.Losses}
	if len(seen.Terms) == 0 {
		return state, state.ended
	}
	newest := seen.Terms[len(seen.Terms)-1]
	state.holder, state.acquired = protocol.HolderOf(newest.Lease), newest.Acquired
	_, state.noted = protocol.LastChange(newest.Lease)
	if state.ended {
		return state, !brieflyVacant(seen, x)
	}
	return state, !newest.Over && !awaitsNote(seen, x)
}

func awaitsNote(seen term.Summary, x *election.Explanation) bool {
	if len(seen.Terms) == 0 {
		return false
	}
	newest := seen.Terms[len(seen.Terms)-1]
	_, noted := protocol.LastChange(newest.Lease)
	return !noted && protocol.Steered(newest.Lease) && x.Now.Sub(newest.Began) < noteDelay
}

func brieflyVacant(seen term.Summary, x *election.Explanation) bool {
	return !seen.Leaderless.IsZero() && x.Now.Sub(seen.Leaderless) < briefVacancy
}

// nextLook returns when to look at the lease again; 0 if a decision of the coordinator will show the next change.
func nextLook(seen term.Summary, x *election.Explanation) time.Duration {
	coordinated, vacant := len(x.Ranking) > 0 || x.Adoption != nil, !x.VacantSince().IsZero()
	// The coordinator does not follow the claim on a lease that it leaves alone.
	unattended := x.Decision.RevisitAt.IsZero() || x.Decision.RevisitAt.After(x.NotBefore)
	switch {
	case !vacant && awaitsNote(seen, x):
		return noteDelay
	case vacant && brieflyVacant(seen, x):
		return briefVacancy
	case vacant && coordinated && !x.Decision.Vacancy():
		return retryPeriod
	case !vacant && coordinated && unattended:
		return max(x.NotBefore.Sub(x.Now), briefVacancy)
	}
	return 0
}

func (r *Recorder) has(key types.NamespacedName, state recorded) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, isKnown := r.recorded[key]
	return isKnown && known.covers(state)
}

func (r *Recorder) wrote(key types.NamespacedName, state recorded) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.recorded == nil {
		r.recorded = map[types.NamespacedName]recorded{}
	}
	r.recorded[key] = state
}

func (r *Recorder) pause(namespace string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.resume == nil {
		r.resume = map[string]time.Time{}
	}
	r.resume[namespace] = time.Now().Add(pause)
}

func (r *Recorder) paused(namespace string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Now().Before(r.resume[namespace]) {
		return true
	}
	delete(r.resume, namespace)
	return false
}

// record updates the terms in the lease's history.
func (r *Recorder) record(ctx context.Context, lease *coordinationv1.Lease, update func([]v1alpha1.LeaseTerm) []v1alpha1.LeaseTerm) error {
	key := client.ObjectKeyFromObject(lease)
	history := &v1alpha1.LeaseHistory{}
	err := r.Client.Get(ctx, key, history)
	missing := apierrors.IsNotFound(err) && !leaseapi.NotServed(err)
	if apierrors.IsForbidden(err) {
		// Only authorization refuses reads. A refused write may be about this one object, as with a quota.
		r.pause(key.Namespace)
	}
	if err != nil && !missing {
		return fmt.Errorf("reading the history of lease %s: %w", key, err)
	}
	status := statusOf(update(history.Status.Terms))
	if equality.Semantic.DeepEqual(status, history.Status) {
		return nil
	}
	history.Status = status
	history.Namespace, history.Name = key.Namespace, key.Name
	formerOwners := history.OwnerReferences
	// It goes with the Lease. After somebody has deleted that, and it was created anew, the history has a new owner.
	history.OwnerReferences = []metav1.OwnerReference{{APIVersion: coordinationv1.SchemeGroupVersion.String(), Kind: "Lease", Name: key.Name, UID: lease.UID}}
	if missing {
		err = r.Client.Create(ctx, history)
	} else {
		err = r.Client.Update(ctx, history)
		if apierrors.IsForbidden(err) && !equality.Semantic.DeepEqual(formerOwners, history.OwnerReferences) {
			// Under OwnerReferencesPermissionEnforcement, as on OpenShift, only a client that may delete an object can change its owners.
			history.OwnerReferences = formerOwners
			err = r.Client.Update(ctx, history)
		}
	}
	if err != nil {
		return fmt.Errorf("writing the history of lease %s: %w", key, err)
	}
	return nil
}
