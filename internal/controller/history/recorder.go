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
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/loss"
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
)

// Recorder writes the LeaseHistories. Its fields must be set.
type Recorder struct {
	Client client.Client
	// Lease returns a Lease from the watch that Saw hears from; nil if there is none. What Explain knows may be older.
	Lease func(types.NamespacedName) *coordinationv1.Lease
	// Active reports whether this coordinator is the active one.
	Active func() bool
	// Coordinated returns the leases that have candidates, and Explain says what is known of one.
	Coordinated func() []types.NamespacedName
	Explain     func(types.NamespacedName) *election.Explanation

	mu sync.Mutex
	// said has, for each lease, why its next leader was chosen.
	said map[types.NamespacedName]said
	// appointments has the last one of each lease.
	appointments map[types.NamespacedName]appointment
	// recorded has what each history is known to say, and vacant since when this coordinator has found a lease without a leader.
	recorded map[types.NamespacedName]recorded
	vacant   map[types.NamespacedName]time.Time
	// resume is when to go on after a pause, by namespace; "" stands for all.
	resume map[string]time.Time
	queue  workqueue.TypedRateLimitingInterface[reconcile.Request]
}

type said struct{ candidate, sentence, byReason string }

// recorded identifies the state of a Lease that its history reflects.
type recorded struct {
	acquired protocol.Stamp
	ended    bool
	loss     loss.Loss
}

// appointment measures, by this coordinator's clock, how long a holder takes to take up.
type appointment struct {
	acquired protocol.Stamp
	seen     time.Time
	takeUp   *time.Duration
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

// SetupWithManager adds the recorder to a manager. Saw tells it of each term that begins.
func (r *Recorder) SetupWithManager(mgr manager.Manager) error {
	c, err := controller.New("history", mgr, controller.Options{
		Reconciler:         r,
		NeedLeaderElection: ptr.To(false),
		// Several coordinators may run in one process, in tests.
		SkipNameValidation: ptr.To(true),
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

// Saw takes note of a change of a Lease, which may begin a term.
func (r *Recorder) Saw(before, after *coordinationv1.Lease) {
	is, key := protocol.Read(after), client.ObjectKeyFromObject(after)
	appointed := is.Coordinated && is.Appointment()
	if !appointed && !began(before, after) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.appointments == nil {
		r.appointments = map[types.NamespacedName]appointment{}
	}
	switch a, known := r.appointments[key]; {
	case appointed && a.acquired != is.Acquired:
		r.appointments[key] = appointment{acquired: is.Acquired, seen: time.Now()}
	case !appointed && known && a.acquired == is.Acquired:
		a.takeUp = new(time.Since(a.seen))
		r.appointments[key] = a
	}
	if !appointed && r.queue != nil {
		r.queue.Add(reconcile.Request{NamespacedName: key})
	}
}

// began reports whether a coordinated term has begun between two states of a Lease.
func began(before, after *coordinationv1.Lease) bool {
	is := protocol.Read(after)
	if !is.Coordinated || !is.Renewal() {
		return false
	}
	if protocol.Steered(after) {
		// The coordinator says only afterwards how the holder came to lead.
		return before.Annotations[v1alpha1.LastChangeAnnotation] != after.Annotations[v1alpha1.LastChangeAnnotation]
	}
	was := protocol.Read(before)
	return !was.Renewal() || was.Holder != is.Holder || was.Acquired != is.Acquired
}

// CatchUp records, when there is nothing else to do, the present terms that may have begun while no coordinator was active.
func (r *Recorder) CatchUp() {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Another coordinator may have written meanwhile.
	clear(r.recorded)
	clear(r.vacant)
	if q, ok := r.queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		for _, key := range r.Coordinated() {
			q.AddWithOpts(priorityqueue.AddOpts{Priority: ptr.To(missed)}, reconcile.Request{NamespacedName: key})
		}
	}
}

// Rested takes note of a new reason to leave a lease as it is. The lease may have lost its leader, or have it back.
func (r *Recorder) Rested(key types.NamespacedName, d election.Decision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q, ok := r.queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		priority := missed
		if d.Vacancy() {
			priority = 0
		}
		q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{NamespacedName: key})
	}
}

// Heard remembers why a candidate is to lead, and the reason of an operator who asked for it in the annotations that the Lease had.
func (r *Recorder) Heard(key types.NamespacedName, d election.Decision, annotations map[string]string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch d.Action {
	case election.Prefer, election.Revoke:
	case election.Appoint:
		if r.said[key].candidate == d.Candidate {
			// That its predecessor has yielded is no news.
			return
		}
	default:
		return
	}
	if r.said == nil {
		r.said = map[types.NamespacedName]said{}
	}
	r.said[key] = said{candidate: d.Candidate, sentence: d.Why(), byReason: protocol.RequestOf(annotations).Reason}
}

// Forget forgets a lease.
func (r *Recorder) Forget(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.said, key)
	delete(r.appointments, key)
	delete(r.recorded, key)
	delete(r.vacant, key)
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
	lease := r.Lease(key)
	if lease == nil {
		// It is gone, and takes its history along.
		return reconcile.Result{}, nil
	}
	x := r.Explain(key)
	vacantSince, wait := r.vacancy(x, lease)
	term, named := Present(lease)
	named = named && (!protocol.Steered(lease) || term.Reason != "")
	state := recorded{protocol.StampOf(lease.Spec.AcquireTime), !vacantSince.IsZero(), x.Loss}
	r.mu.Lock()
	heard, appointed := r.said[key], r.appointments[key]
	known, isKnown := r.recorded[key]
	r.mu.Unlock()
	// What Explain knows may be older than a new term.
	brieflyVacant := !state.ended && !x.VacantSince().IsZero() && x.Lease.ResourceVersion == lease.ResourceVersion
	if isKnown && known == state || brieflyVacant || !named && !state.ended {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	if appointed.acquired != state.acquired {
		appointed.takeUp = nil
	}
	if term = Place(term, x); heard.candidate == x.NameOf(term.Holder) {
		if term.Sentence = heard.sentence; term.Reason == protocol.ChangeRequested {
			term.ByReason = heard.byReason
		}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := r.record(ctx, lease, func(terms []v1alpha1.LeaseTerm) []v1alpha1.LeaseTerm {
		if named {
			terms, _ = Add(terms, term, appointed.takeUp)
		}
		return Attribute(Settle(terms, lease, vacantSince), x.Loss)
	})
	switch {
	case err == nil:
		r.wrote(key, state, heard, appointed)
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

// vacancy returns since when the lease has had no leader, once that has lasted; otherwise zero. wait is when to ask again; 0 if a
// decision of the coordinator will show the next change.
func (r *Recorder) vacancy(x *election.Explanation, lease *coordinationv1.Lease) (since time.Time, wait time.Duration) {
	if x.Lease == nil {
		return time.Time{}, 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	coordinated := len(x.Ranking) > 0 || x.Adoption != nil
	// The coordinator does not follow the claim on a lease that it leaves alone.
	unattended := x.Decision.RevisitAt.IsZero() || x.Decision.RevisitAt.After(x.NotBefore)
	if since = x.VacantSince(); since.IsZero() {
		if delete(r.vacant, x.Key); unattended && coordinated {
			wait = max(x.NotBefore.Sub(x.Now), briefVacancy)
		}
		return time.Time{}, wait
	}
	if r.vacant == nil {
		r.vacant = map[types.NamespacedName]time.Time{}
	}
	r.vacant[x.Key] = cmp.Or(r.vacant[x.Key], time.Now())
	if time.Since(r.vacant[x.Key]) < briefVacancy || x.Lease.ResourceVersion != lease.ResourceVersion {
		return time.Time{}, briefVacancy
	}
	if x.Decision.Vacancy() || !coordinated {
		return since, 0
	}
	return since, retryPeriod
}

// wrote forgets what the history now says, but not what was heard meanwhile of the next term.
func (r *Recorder) wrote(key types.NamespacedName, state recorded, heard said, appointed appointment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.recorded == nil {
		r.recorded = map[types.NamespacedName]recorded{}
	}
	r.recorded[key] = state
	if state.ended {
		return
	}
	if r.said[key] == heard {
		delete(r.said, key)
	}
	if r.appointments[key].acquired == appointed.acquired {
		delete(r.appointments, key)
	}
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
	// It goes with the Lease. After somebody has deleted that, and it was created anew, the history has a new owner.
	history.OwnerReferences = []metav1.OwnerReference{{APIVersion: coordinationv1.SchemeGroupVersion.String(), Kind: "Lease", Name: key.Name, UID: lease.UID}}
	if missing {
		err = r.Client.Create(ctx, history)
	} else {
		err = r.Client.Update(ctx, history)
	}
	if err != nil {
		return fmt.Errorf("writing the history of lease %s: %w", key, err)
	}
	return nil
}
