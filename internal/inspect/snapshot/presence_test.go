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

package snapshot

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// lockServer has two released locks. A standby takes the one named "lock" after some time, and nobody takes the other.
type lockServer struct {
	coordinationv1client.LeaseInterface
	released, taken time.Time
}

func (s lockServer) Leases(string) coordinationv1client.LeaseInterface { return s }

func (s lockServer) Get(_ context.Context, name string, _ metav1.GetOptions) (*coordinationv1.Lease, error) {
	holder, renewed := "", s.released
	if name == "lock" && !time.Now().Before(s.taken) {
		holder, renewed = v1alpha1.CoordinatorIdentityPrefix+"standby", s.taken
	}
	return &coordinationv1.Lease{
		Namespace: "ns", Name: name,
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)), RenewTime: new(metav1.NewMicroTime(renewed))},
	}, nil
}

func (s lockServer) List(ctx context.Context, _ metav1.ListOptions) (*coordinationv1.LeaseList, error) {
	other, otherErr := s.Get(ctx, v1alpha1.InTreeLockName, metav1.GetOptions{})
	lock, err := s.Get(ctx, "lock", metav1.GetOptions{})
	return &coordinationv1.LeaseList{Items: []coordinationv1.Lease{*other, *lock}}, errors.Join(otherErr, err)
}

func TestLockBetweenTwoCoordinators(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		released, taken, waits time.Duration
		none                   bool
	}{
		"the standby has taken over":         {released: -2 * s, taken: -s},
		"the standby is about to":            {released: -s, taken: 2 * s, waits: 2 * s},
		"there is no standby":                {released: -s, taken: time.Hour, waits: 4 * s, none: true},
		"the last coordinator left long ago": {released: -6 * s, taken: time.Hour, none: true},
		"the release is far in the future":   {released: time.Minute, taken: time.Hour, none: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := NewCluster()
				c.fetched = time.Now()
				server := lockServer{released: c.fetched.Add(test.released), taken: c.fetched.Add(test.taken)}
				c.FetchLocks(t.Context(), server, types.NamespacedName{Namespace: "ns", Name: "lock"})
				if waited := time.Since(c.fetched); c.NoCoordinator() != test.none || waited != test.waits {
					t.Errorf("NoCoordinator is %t after %s", c.NoCoordinator(), waited)
				}
			})
		})
	}
}
