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
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// cutOffLeases is a connection to a lockServer that carries no write once cut is closed.
type cutOffLeases struct {
	*lockServer
	cut chan struct{}
}

func (c cutOffLeases) Leases(string) coordinationv1client.LeaseInterface { return c }

func (c cutOffLeases) Update(ctx context.Context, l *coordinationv1.Lease, o metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	select {
	case <-c.cut:
		return nil, errors.New("connection refused")
	default:
		return c.lockServer.Update(ctx, l, o)
	}
}

// replica is a coordinator with --in-tree=replace.
type replica struct {
	*Leadership
	stop, crash func()
}

// startReplica starts a coordinator.
func (s *lockServer) startReplica(t *testing.T, identity string) replica {
	config := testConfig
	config.Replace = true
	config.Identity = identity
	connection := cutOffLeases{s, make(chan struct{})}
	watch := watchOf(s.seen)
	l := by(config, connection, watch, telemetry.NewMetrics(prometheus.NewRegistry()), logr.Discard())
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		if err := l.Start(ctx); err != nil {
			t.Error(err)
		}
	}()
	return replica{l, cancel, func() { close(connection.cut) }}
}

// startInTree starts the elector of a kube-apiserver, and returns a channel that is closed once it has the lock.
func (s *lockServer) startInTree(t *testing.T) <-chan struct{} {
	acquired := make(chan struct{})
	go leaderelection.RunOrDie(logr.NewContext(t.Context(), logr.Discard()), leaderelection.LeaderElectionConfig{
		Lock:          &resourcelock.LeaseLock{Client: s, LockConfig: resourcelock.ResourceLockConfig{Identity: theirs}},
		LeaseDuration: leaseLength, RenewDeadline: deadline, RetryPeriod: 2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{OnStartedLeading: func(context.Context) { close(acquired) }, OnStoppedLeading: func() {}},
	})
	return acquired
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

const longestPoll = 4400 * time.Millisecond

// ends are the ways in which the active coordinator goes, and how long its claim lasts afterwards.
var ends = map[string]struct {
	end   func(replica)
	claim time.Duration
}{
	"a release": {func(r replica) { r.stop() }, 0},
	"an expiry": {func(r replica) { r.crash() }, leaseLength},
}

func TestStandbyComesBeforeInTree(t *testing.T) {
	for name, test := range ends {
		t.Run(name, func(t *testing.T) {
			// The electors' jitter has no seed. Without a head start, kube-apiserver wins about every other race.
			for range 50 {
				synctest.Test(t, func(t *testing.T) {
					s := &lockServer{}
					s.hold("")
					active := s.startReplica(t, ours)
					elapse(time.Second)
					standby, inTree := s.startReplica(t, othersOfUs), s.startInTree(t)
					elapse(30 * time.Second)
					test.end(active)
					if elapse(test.claim + usefulPeriod + longestPoll); !standby.isActive() {
						t.Error("the standby is not active one poll after the claim has ended")
					}
					if elapse(time.Minute); isClosed(inTree) {
						t.Error("kube-apiserver took the lock")
					}
				})
			}
		})
	}
}

func TestInTreeRemainsTheFallback(t *testing.T) {
	for name, test := range ends {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &lockServer{}
				s.hold("")
				active := s.startReplica(t, ours)
				elapse(time.Second)
				inTree := s.startInTree(t)
				elapse(30 * time.Second)
				test.end(active)
				if elapse(test.claim + time.Second + protocol.HeadStart(testConfig.RetryPeriod) + 2*longestPoll); !isClosed(inTree) {
					t.Error("kube-apiserver has not taken the lock")
				}
			})
		})
	}
}

// An earlier release keeps the annotation of the holder before it, and states its claim without a head start.
func TestHeadStartOfAnotherHolderShortensNoClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &lockServer{}
		s.hold(ours + "0")
		s.set(func() {
			lock := s.lease.DeepCopy()
			protocol.GiveHeadStart(lock, 14*time.Second)
			lock.Spec.HolderIdentity = new(othersOfUs)
			lock.Spec.LeaseDurationSeconds = new(int32(leaseLength / time.Second))
			s.write(lock)
		})
		standby := s.startReplica(t, ours)
		if elapse(leaseLength - time.Millisecond); standby.isActive() {
			t.Error("active before the claim has expired")
		}
		if elapse(usefulPeriod + longestPoll); !standby.isActive() {
			t.Error("not active one poll after the claim has expired")
		}
	})
}

// slowResponses is a connection to a lockServer that stores a write at once, and answers later.
type slowResponses struct{ *lockServer }

func (s slowResponses) Leases(string) coordinationv1client.LeaseInterface { return s }

func (s slowResponses) Update(ctx context.Context, l *coordinationv1.Lease, o metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	stored, err := s.lockServer.Update(ctx, l, o)
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(100 * time.Millisecond):
		return stored, err
	}
}

func TestStopDuringAnAcquisitionReleasesTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &lockServer{}
		s.hold("")
		watch := watchOf(s.seen)
		l := by(testConfig, slowResponses{s}, watch, telemetry.NewMetrics(prometheus.NewRegistry()), logr.Discard())
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if err := l.Start(ctx); err != nil {
			t.Fatal(err)
		}
		if lock := protocol.Read(s.seen(testConfig.Lock)); lock.Holder != "" || lock.Transitions != 1 {
			t.Errorf("the lock was not acquired and released: %+v", lock)
		}
	})
}
