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

package leaderlock

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// Config says which Lease is the coordinator's own lock, who this coordinator is in it, and how it is held.
type Config struct {
	Lock     types.NamespacedName
	Identity string
	// Replace says that the lock is the in-tree coordinator's, and is taken from it.
	Replace                                   bool
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// Settings returns the value of v1alpha1.SettingsAnnotation, for each write of the lock. May be nil.
	Settings func(holder string) (string, error)
}

// Leadership is the coordinator's own leader election. Unlike the manager's it survives the loss of the lock: the
// coordinator goes back to observing and competes again, in the same process and with what it has observed.
type Leadership struct {
	// Ready returns an error if this coordinator could not coordinate even if it were active.
	Ready func() error
	// Elected is called each time this coordinator becomes the active one.
	Elected func()

	config Config
	// lock is nil for a coordinator that runs alone.
	lock    heldLock
	writes  *watchedLeases
	metrics *telemetry.Metrics
	logger  logr.Logger

	// acting is held for reading while a decision is carried out, and for writing to change active.
	acting sync.RWMutex
	active bool
	// turnedAway is set when a decision was not carried out although active, since it was not certain that the lock is held.
	turnedAway atomic.Bool
}

// heldLock is a lock that knows when its holder may act.
type heldLock interface {
	resourcelock.Interface
	term() (from, until time.Time)
}

// NewIdentity returns an identity for this process in the coordinator's own lock.
func NewIdentity() (string, error) {
	host, err := os.Hostname()
	if err != nil {
		return "", fmt.Errorf("getting the hostname: %w", err)
	}
	return v1alpha1.CoordinatorIdentityPrefix + host + "_" + uuid.New().String(), nil
}

// Alone returns the leadership of a single coordinator, which needs no lock.
func Alone(metrics *telemetry.Metrics, logger logr.Logger) *Leadership {
	return &Leadership{
		Ready: func() error { return nil }, Elected: func() {},
		metrics: metrics, logger: logger.WithName("leadership"),
	}
}

// New returns a leadership that is decided by a lock.
func New(c Config, api *rest.Config, watch Watch, metrics *telemetry.Metrics, logger logr.Logger) (*Leadership, error) {
	// A request that hangs must leave time for another within the renew deadline.
	api = rest.AddUserAgent(rest.CopyConfig(api), "leader-election")
	api.Timeout = c.RenewDeadline / 2
	client, err := coordinationv1client.NewForConfig(api)
	if err != nil {
		return nil, fmt.Errorf("creating the client for leader election: %w", err)
	}
	return by(c, client, watch, metrics, logger), nil
}

// by is New with the client to use for the lock.
func by(c Config, client coordinationv1client.LeasesGetter, watch Watch, metrics *telemetry.Metrics, logger logr.Logger) *Leadership {
	l := Alone(metrics, logger)
	l.config, l.writes = c, &watchedLeases{LeasesGetter: client, watch: watch, settings: c.Settings}
	metrics.ActiveWhile(l.inTerm)
	lock := &ownLock{
		Interface: &resourcelock.LeaseLock{
			LeaseMeta:  metav1.ObjectMeta{Namespace: c.Lock.Namespace, Name: c.Lock.Name},
			Client:     l.writes,
			LockConfig: resourcelock.ResourceLockConfig{Identity: c.Identity},
		},
		validFor:      c.RenewDeadline,
		beforeRelease: func() { l.setActive(false) },
		renewedLock:   l.renewed,
	}
	if l.lock = lock; c.Replace {
		l.lock = &replacingLock{ownLock: lock}
		l.writes.headStart = protocol.HeadStart(c.RetryPeriod)
	}
	return l
}

// NeedLeaderElection tells the manager to start this runnable at once.
func (l *Leadership) NeedLeaderElection() bool { return false }

// Act implements controller.Reconciler's Act.
func (l *Leadership) Act() (done func(), active bool) {
	l.acting.RLock()
	if !l.active {
		l.acting.RUnlock()
		return nil, false
	}
	if !l.inTerm() {
		// After a pause of this process. This is set before acting is unlocked, so that any later renewal sees it.
		l.turnedAway.Store(true)
		l.acting.RUnlock()
		return nil, false
	}
	return l.acting.RUnlock, true
}

// inTerm reports whether no other coordinator can be active now, provided that this one is.
func (l *Leadership) inTerm() bool {
	if l.lock == nil {
		return true
	}
	from, until := l.lock.term()
	now := time.Now()
	return !now.Before(from) && now.Before(until) && (l.writes == nil || !l.writes.taken())
}

// renewed makes up for decisions that were turned away while it was not certain that the lock is held.
func (l *Leadership) renewed() {
	l.acting.RLock()
	again := l.active && l.inTerm() && l.turnedAway.Swap(false)
	l.acting.RUnlock()
	if again {
		l.Elected()
	}
}

// setActive changes the state, once no decision is being carried out under the former one.
func (l *Leadership) setActive(active bool) {
	l.acting.Lock()
	defer l.acting.Unlock()
	l.active = active
	l.metrics.Active(active)
}

// Start competes for the lock until ctx is done, then releases it once no decision is being carried out.
func (l *Leadership) Start(ctx context.Context) error {
	if l.lock == nil {
		if l.await(ctx, true) {
			l.setActive(true)
			l.Elected()
		}
		<-ctx.Done()
		l.setActive(false)
		return nil
	}
	// The elector's context outlives ctx until no decision is being carried out, so that the lock is released only then.
	electorCtx, cancel := context.WithCancel(logr.NewContext(context.WithoutCancel(ctx), l.logger))
	defer cancel()
	stop := context.AfterFunc(ctx, func() {
		l.setActive(false)
		cancel()
	})
	defer stop()
	for l.await(electorCtx, true) {
		competing, stop := context.WithCancel(electorCtx)
		go func() {
			if l.await(competing, false) {
				// Another one may see more. If none does, nothing is lost.
				stop()
			}
		}()
		err := l.compete(competing)
		stop()
		if err != nil {
			return err
		}
	}
	return nil
}

// await waits until this coordinator sees enough of the cluster to be useful or, if useful is false, until it no longer
// does. Meanwhile it times the lock's renewals. It returns false if ctx is done first.
func (l *Leadership) await(ctx context.Context, useful bool) bool {
	began := time.Now()
	for said := false; ; {
		if l.writes != nil {
			l.writes.look(l.config.Lock)
		}
		why := l.Ready()
		if (why == nil) == useful {
			if why != nil {
				l.logger.Error(why, "Leaving the lock to other coordinators, since this one cannot see the cluster", "lock", l.lock.Describe())
			}
			return ctx.Err() == nil
		}
		if useful && !said && l.lock != nil && time.Since(began) >= l.config.RetryPeriod {
			said = true
			l.logger.Info("Not competing for the lock until Leases and LeaseCandidates can be listed", "lock", l.lock.Describe(), "why", why.Error())
		}
		select {
		case <-ctx.Done():
			return false
		case <-time.After(usefulPeriod):
		}
	}
}

// usefulPeriod is the time between two calls of Ready.
const usefulPeriod = 200 * time.Millisecond

// Refused returns an error if the lock cannot be written. In a quiet cluster nothing else is written, and whatever refuses
// this most likely refuses other writes, too.
func (l *Leadership) Refused() error {
	if l.writes == nil {
		return nil
	}
	since, err := l.writes.refused()
	if lasts := time.Since(since); err != nil && lasts >= l.config.RenewDeadline/2 {
		return fmt.Errorf("the coordinator's own lock %s could not be written for %s: %w", l.config.Lock, lasts.Round(time.Second), err)
	}
	return nil
}

// compete runs one elector until it has lost the lock, or ctx is done.
func (l *Leadership) compete(ctx context.Context) error {
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock:            l.lock,
		Name:            l.lock.Describe(),
		LeaseDuration:   l.config.LeaseDuration,
		RenewDeadline:   l.config.RenewDeadline,
		RetryPeriod:     l.config.RetryPeriod,
		ReleaseOnCancel: true,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: l.lead,
			OnStoppedLeading: func() {
				l.setActive(false)
				l.logger.Info("Coordinator inactive", "lock", l.lock.Describe(), "identity", l.config.Identity)
			},
		},
	})
	if err != nil {
		return fmt.Errorf("creating the elector of the coordinator's own lock: %w", err)
	}
	elector.Run(ctx)
	return nil
}

// lead makes this coordinator the active one, once nobody else can be.
func (l *Leadership) lead(ctx context.Context) {
	from, _ := l.lock.term()
	if wait := time.Until(from); wait > 0 {
		l.logger.Info("Took the lock from the in-tree coordinator; waiting for its claim to expire", "lock", l.lock.Describe(), "wait", wait.String())
		timer := time.NewTimer(wait)
		defer timer.Stop()
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
	}
	l.acting.Lock()
	// The lock may be lost already; whoever ends the term sets active to false after ctx is done.
	l.active = ctx.Err() == nil
	l.metrics.Active(l.active)
	l.acting.Unlock()
	if ctx.Err() != nil {
		return
	}
	l.logger.Info("Coordinator active", "lock", l.lock.Describe(), "identity", l.config.Identity)
	l.Elected()
}
