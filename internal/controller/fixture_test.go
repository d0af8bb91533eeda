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

package controller

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

var leaseKey = types.NamespacedName{Namespace: "ns", Name: "l"}

// fixture is a reconciler and the process that it runs in. Use it in virtual time.
type fixture struct {
	*testing.T
	r                *Reconciler
	registry         *prometheus.Registry
	version          int
	settings         *policy.Settings
	standby, dryRun  atomic.Bool
	probes, restored atomic.Int32
}

func (f *fixture) Act() (func(), bool)                    { return func() {}, !f.standby.Load() }
func (f *fixture) Settings() *policy.Settings             { return f.settings }
func (f *fixture) DryRun() bool                           { return f.dryRun.Load() }
func (f *fixture) Reprobe()                               { f.probes.Add(1) }
func (f *fixture) LacksSomeNamespaces() bool              { return false }
func (f *fixture) PoliciesTouched([]types.NamespacedName) {}

func (f *fixture) Reported(_ context.Context, r ledger.Report) {
	if _, ok := r.Outcome.(ledger.Restored); ok {
		f.restored.Add(1)
	}
}

func (f *fixture) seeCandidate(c *strategy.Candidate) {
	f.r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidate(c, false, now) })
}

// show has the watch show the lease.
func (f *fixture) show(lease *coordinationv1.Lease) {
	f.r.seeLease(nil, lease, false)
}

const identity = v1alpha1.CoordinatorIdentityPrefix + "a"

func newFixture(t *testing.T, api client.Client, recorder events.EventRecorder) *fixture {
	t.Helper()
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{T: t, registry: prometheus.NewRegistry(), settings: &policy.Settings{
		Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL,
	}}
	f.r = &Reconciler{
		Client: api, Ledger: ledger.New(identity, true), Process: f,
		Outcomes: &telemetry.Sink{Events: telemetry.Events{Recorder: recorder}, Metrics: telemetry.NewMetrics(f.registry)},
	}
	f.r.kinds.Store(&kinds{native, custom})
	return f
}

func (f *fixture) elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// lease returns a Lease as its holder writes it now.
func (f *fixture) lease(holder string) *coordinationv1.Lease {
	f.version++
	now := metav1.NewMicroTime(time.Now())
	return &coordinationv1.Lease{
		Namespace: leaseKey.Namespace, Name: leaseKey.Name, UID: "u", ResourceVersion: strconv.Itoa(f.version),
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), RenewTime: &now},
	}
}

// candidate returns a candidate as it renews now.
func (f *fixture) candidate(name, emulation string) *strategy.Candidate {
	f.version++
	return &strategy.Candidate{
		Namespace: leaseKey.Namespace, Name: name, UID: name, ResourceVersion: strconv.Itoa(f.version), LeaseName: leaseKey.Name,
		Strategy: v1alpha1.OldestEmulationVersion, Created: time.Now(), Renewed: time.Now(),
		Binary: strategy.ParseVersion("1.37.0"), Emulation: strategy.ParseVersion(emulation),
	}
}
