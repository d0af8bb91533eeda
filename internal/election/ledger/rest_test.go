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

package ledger

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Each event here asks for no decision, so only the next timed one can notice it.
func TestWhatEndsARest(t *testing.T) {
	for name, test := range map[string]struct {
		event func(*fixture, *Mode)
		ends  bool
	}{
		"renewals alone":        {event: func(*fixture, *Mode) {}},
		"missed renewals":       {event: func(f *fixture, _ *Mode) { f.elapse(14 * time.Second) }, ends: true},
		"a standby coordinator": {event: func(_ *fixture, mode *Mode) { mode.Active = false }, ends: true},
		"an admission policy":   {event: func(f *fixture, _ *Mode) { f.SeeAdoptionPolicy("new") }, ends: true},
		"an obstacle to proof":  {event: func(f *fixture, _ *Mode) { f.WatchPods() }, ends: true},
		"a standby's Pod": {ends: true, event: func(f *fixture, _ *Mode) {
			ready := corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
			f.SeeLabelledPod(types.NamespacedName{Namespace: "ns", Name: "b"}, &corev1.Pod{Namespace: "ns", Name: "b", Status: ready}, f.clock)
		}},
		"the in-tree coordinator": {ends: true, event: func(f *fixture, _ *Mode) {
			lock := f.lease("kube-apiserver")
			lock.Namespace, lock.Name = inTreeLock.Namespace, inTreeLock.Name
			f.SeeLease(lock, f.clock)
		}},
		"a ping that is due": {ends: true, event: func(f *fixture, _ *Mode) {
			for end := f.clock.Add(f.settings.CandidateTTL / 2); f.clock.Before(end); {
				f.leads("a")
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.SeeCandidate(f.candidate("a", "1.36.0"), true, f.clock)
			f.SeeCandidate(f.candidate("b", "1.37.0"), true, f.clock)
			f.leads("a")
			mode := f.mode()
			if f.Reconcile(leaseKey, mode, f.clock); !f.MayPostpone(leaseKey) {
				t.Fatal("the lease is not at rest")
			}
			f.leads("a")
			test.event(f, &mode)
			postponed := f.Postponed(leaseKey, mode, f.clock)
			if postponed.IsZero() != test.ends {
				t.Fatalf("postponed until %s", postponed)
			}
			if want := f.Reconcile(leaseKey, mode, f.clock); !test.ends && !postponed.Equal(want) {
				t.Errorf("postponed until %s, but Reconcile says %s", postponed, want)
			}
		})
	}
}
