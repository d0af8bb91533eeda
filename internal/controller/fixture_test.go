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
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var leaseKey = types.NamespacedName{Namespace: "ns", Name: "l"}

// fixture is an observer with a clock of its own, and settings to decide by.
type fixture struct {
	*testing.T
	*Observer
	clock    time.Time
	version  int
	settings *election.Settings
}

const identity = v1alpha1.CoordinatorIdentityPrefix + "a"

func newFixture(t *testing.T) *fixture {
	t.Helper()
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	f := &fixture{T: t, clock: time.Unix(1_700_000_000, 0), settings: &election.Settings{
		Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL,
	}}
	f.Observer = NewObserver(ledger.New(identity, true), func() time.Time { return f.clock })
	return f
}

func (f *fixture) elapse(d time.Duration) { f.clock = f.clock.Add(d) }

// lease returns a Lease as its holder writes it now.
func (f *fixture) lease(holder string) *coordinationv1.Lease {
	f.version++
	now := metav1.NewMicroTime(f.clock)
	return &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: leaseKey.Namespace, Name: leaseKey.Name, UID: "u", ResourceVersion: strconv.Itoa(f.version)},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), RenewTime: &now},
	}
}

// candidate returns a candidate as it renews now.
func (f *fixture) candidate(name, emulation string) *strategy.Candidate {
	f.version++
	return &strategy.Candidate{
		Namespace: leaseKey.Namespace, Name: name, UID: name, ResourceVersion: strconv.Itoa(f.version), LeaseName: leaseKey.Name,
		Strategy: v1alpha1.OldestEmulationVersion, Created: f.clock, Renewed: f.clock,
		Binary: strategy.ParseVersion("1.37.0"), Emulation: strategy.ParseVersion(emulation),
	}
}
