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

package capabilities

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

const (
	// checkPeriod is how often rights are checked, so that a revoked right is noticed within half a minute: open watches go on
	// without it.
	checkPeriod = 25 * time.Second
	// checksPerProbe is how many of these checks there are for each probe of what the API server supports. Probes notice when
	// an upgrade switches the feature gate, or when a CRD is installed. A restart of the API server ends the watches, and
	// causes a probe at once.
	checksPerProbe = 8
	// retryPeriod is the time between probes while the coordinator cannot work.
	retryPeriod = 5 * time.Second
	// shortestPause is the shortest time between two probes or checks, however many failures request one.
	shortestPause = time.Second
	// timeout limits the time for all requests of a probe together.
	timeout = 10 * time.Second
)

// Worker is the work that depends on what the API server does.
type Worker interface {
	// KeepFields is told whether the API server keeps the fields of Leases. It returns what is in force, since a write may have
	// proved otherwise.
	KeepFields(kept bool) bool
	// Follow makes the candidates of these kinds count, and no others, until ctx is done. It returns the kinds that are not listed yet.
	Follow(ctx context.Context, kinds []leaseapi.CandidateKind) (late []leaseapi.CandidateKind)
	// Changed is called with a note for people when the API server supports something else than before, or than is usual.
	Changed(ctx context.Context, note string)
}

// Prober asks the API server. Its fields must be set.
type Prober struct {
	Discovery *discovery.Discovery
	Leases    coordinationv1client.LeasesGetter
	Reviews   rbac.Reviews
	// Scope returns what the coordinator's rights depend on, except the kinds of LeaseCandidate.
	Scope  func() rbac.Scope
	Worker Worker
	Logger logr.Logger

	// problem is why the coordinator cannot work at present; nil if it can.
	problem atomic.Pointer[error]
	// found is what the API server was last found to support; nil if that is not known yet.
	found   atomic.Pointer[Capabilities]
	partial atomic.Bool
	// wake requests a probe before the next one is due.
	wake chan struct{}

	// usable is closed when the coordinator can first work.
	usable chan struct{}
	// The rest belongs to Start. running is done when the coordinator ends, and begun set once usable is closed.
	running context.Context
	begun   bool
	kinds   kindChoice
}

var errStarting = errors.New("starting")

// NewProber returns a Prober that has found out nothing yet.
func NewProber() *Prober {
	p := &Prober{wake: make(chan struct{}, 1), usable: make(chan struct{})}
	p.problem.Store(&errStarting)
	return p
}

// Problem returns why the coordinator cannot work at present; nil if it can.
func (p *Prober) Problem() error { return *p.problem.Load() }

// Usable is closed once the API server has first served a kind of LeaseCandidate, and granted the permissions that elections need.
func (p *Prober) Usable() <-chan struct{} { return p.usable }

// Found returns what the API server was last found to support; nil if that is not known yet.
func (p *Prober) Found() *Capabilities { return p.found.Load() }

// Partial reports whether the last probe found rights missing in some of the coordinated namespaces, and none in the others. That is
// what remains of a namespace that was deleted. The coordinator then works where it can.
func (p *Prober) Partial() bool { return p.partial.Load() }

// Wake requests a probe soon, after something that a change in the API server may explain.
func (p *Prober) Wake() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (p *Prober) NeedLeaderElection() bool { return false }

// Start begins the work as soon as that is possible, and adapts it to the API server until ctx is done.
func (p *Prober) Start(ctx context.Context) error {
	p.running = ctx
	for n := 0; ; n++ {
		found := p.found.Load()
		asking, cancel := context.WithTimeout(ctx, timeout)
		wait, problem := checkPeriod, error(nil)
		if n%checksPerProbe == 0 || p.Problem() != nil || found != nil && found.unsure != nil {
			wait, problem = p.probe(asking)
		} else {
			problem = p.check(asking, p.kinds.following, p.Scope().Lock.Namespace)
		}
		cancel()
		p.setProblem(problem)
		if problem != nil {
			wait = retryPeriod
			// The failure itself may have requested another probe.
			select {
			case <-p.wake:
			default:
			}
		}
		if _, ok := pause(ctx, shortestPause, nil); !ok {
			return nil
		}
		woken, ok := pause(ctx, wait-shortestPause, p.wake)
		if !ok {
			return nil
		}
		if woken || wait == retryPeriod {
			// Probe next, without relying on what was found before.
			n = -1
			p.Discovery.Forget()
		}
	}
}

// pause waits that long, or until woken. ok is false if ctx is done.
func pause(ctx context.Context, d time.Duration, wake <-chan struct{}) (woken, ok bool) {
	select {
	case <-ctx.Done():
		return false, false
	case <-wake:
		return true, true
	case <-time.After(d):
	}
	return false, true
}

// setProblem logs a problem when it appears, changes or goes away.
func (p *Prober) setProblem(problem error) {
	before := *p.problem.Swap(&problem)
	switch {
	case problem == nil && before != nil:
		p.Logger.Info("Coordinator ready")
	case problem != nil && (before == nil || before.Error() != problem.Error()):
		p.Logger.Error(problem, "Coordinator not ready; retrying", "every", retryPeriod.String())
	}
}

// check finds out whether the coordinator may do all that these kinds take; see access.Check.
func (p *Prober) check(ctx context.Context, kinds []leaseapi.CandidateKind, sample string) error {
	var groups []string
	for _, k := range kinds {
		groups = append(groups, k.GroupVersionKind().Group)
	}
	return p.checkGroups(ctx, groups, sample)
}

func (p *Prober) checkGroups(ctx context.Context, groups []string, sample string) error {
	scope := p.Scope()
	scope.CandidateGroups = groups
	return rbac.Check(ctx, p.Reviews, append(scope.Wanted(), scope.WantedForLocks()...), sample)
}

// probe finds out whether and how the coordinator can work, and passes that on. It returns how long to wait for the next probe.
func (p *Prober) probe(ctx context.Context) (wait time.Duration, problem error) {
	served, err := leaseapi.Candidates(ctx, p.Discovery)
	if err != nil && !errors.Is(err, leaseapi.ErrNoCandidates) {
		return retryPeriod, err
	}
	follow, sure := p.kinds.next(served)
	wait = checkPeriod
	if !sure {
		wait = retryPeriod
	}
	if len(follow) == 0 {
		if p.begun {
			p.Worker.Follow(p.running, nil)
			p.found.Store(&Capabilities{fieldsKept: p.found.Load().fieldsKept})
		}
		// Missing rights can be reported now, whichever kind will be served later.
		missing := p.checkGroups(ctx, []string{coordinationv1.GroupName, v1alpha1.Group}, rbac.NoNamespaceOfOurs)
		return retryPeriod, errors.Join(leaseapi.ErrNoCandidates, missing)
	}
	problem = p.check(ctx, follow, rbac.NoNamespaceOfOurs)
	p.partial.Store(onlySomeNamespaces(problem, p.Scope()))
	if problem != nil && !p.begun && !p.Partial() {
		return retryPeriod, problem
	}
	found := p.findFields(ctx)
	found.kinds = follow
	if !p.begun {
		close(p.usable)
		p.begun = true
	}
	p.settle(ctx, found)
	for _, kind := range p.Worker.Follow(p.running, allowed(follow, problem, p.Scope().Namespaces)) {
		// The log has the API server's answers.
		problem = errors.Join(problem, fmt.Errorf("the API server does not list %s: its candidates do not count yet", kind))
	}
	return wait, problem
}

// findFields finds out whether the API server keeps the fields of a Lease. If the API server refuses the requests for that,
// which need not affect the coordinator's own work, what was found before is assumed, or else that the fields are dropped:
// that works with any API server, though more slowly.
func (p *Prober) findFields(ctx context.Context) *Capabilities {
	lock := p.Scope().Lock
	kept, err := leaseapi.FieldsKept(ctx, p.Leases, lock.Namespace)
	if err == nil {
		return &Capabilities{fieldsKept: kept}
	}
	kept, otherwise := leaseapi.FieldsKeptOn(ctx, p.Leases, lock)
	if otherwise == nil {
		return &Capabilities{fieldsKept: kept}
	}
	before := p.found.Load()
	found := &Capabilities{fieldsKept: before != nil && before.fieldsKept, unsure: errors.Join(err, otherwise)}
	if before == nil || before.unsure == nil {
		p.Logger.Error(found.unsure, "Could not find out whether the API server keeps the fields of Leases", "assumedKept", found.fieldsKept)
	}
	return found
}

// settle passes on what the API server was found to support, and reports it if it has changed.
func (p *Prober) settle(ctx context.Context, found *Capabilities) {
	found.fieldsKept = p.Worker.KeepFields(found.fieldsKept)
	before := p.found.Swap(found)
	conditions := found.Conditions()
	if slices.Equal(before.Conditions(), conditions) {
		return
	}
	p.Logger.Info("API server probed", "fieldsKept", found.fieldsKept, "candidates", strings.TrimPrefix(conditions[1], "candidates: "))
	if before == nil && found.fieldsKept {
		// This is usual, since Kubernetes' own coordinated leader election needs it.
		return
	}
	p.Worker.Changed(ctx, strings.Join(conditions, "; "))
}
