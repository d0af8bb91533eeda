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

package sidecar

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

var watchedPod = &corev1.Pod{Name: "op-1", UID: "u1", CreationTimestamp: metav1.Unix(998, 0), Spec: corev1.PodSpec{NodeName: "n1.example.com"}}

func plainLease(holder string, renewed time.Time) *coordinationv1.Lease {
	return &coordinationv1.Lease{ResourceVersion: "7", Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)),
		AcquireTime: new(metav1.NewMicroTime(time.Unix(1, 0))), RenewTime: new(metav1.NewMicroTime(renewed)),
	}}
}

func TestSighting(t *testing.T) {
	now := time.Unix(1000, 0)
	for name, test := range map[string]struct {
		holder, recorded string
		age              time.Duration
		leads, isRefused bool
	}{
		"client-go":                       {holder: "op-1_x", leads: true},
		"the Pod's name":                  {holder: "op-1", leads: true},
		"another Pod":                     {holder: "op-10_x"},
		"a Pod with a longer name":        {holder: "op-1-b_x"},
		"released":                        {holder: ""},
		"revoked":                         {holder: v1alpha1.RevokedHolder},
		"a claim that ended long ago":     {holder: "op-1_x", age: 15 * time.Second},
		"a recorded Pod":                  {holder: "x", recorded: "x op-1 u1", leads: true},
		"a former Pod of the same name":   {holder: "op-1", recorded: "op-1 op-1 u0", age: 3 * time.Second},
		"the record that such a Pod left": {holder: "op-1", recorded: "op-1 op-1 u0", leads: true},
		"the node":                        {holder: "n1_x", isRefused: true},
		"the node, with its domain":       {holder: "n1.example.com", isRefused: true},
		"a Pod that begins like the node": {holder: "n1-op_x"},
	} {
		l := plainLease(test.holder, now.Add(-test.age))
		l.Annotations = map[string]string{v1alpha1.HolderPodAnnotation: test.recorded}
		s, err := sighting{}.after(l, watchedPod, now)
		if leads := s.ownTermAt(now) != ""; leads != test.leads || (err != nil) != test.isRefused {
			t.Errorf("%s: leads: %t, %v", name, leads, err)
		}
	}
}

func TestPodWhoseNameBeginsAnothers(t *testing.T) {
	for _, test := range []struct {
		pod, holder string
		holds       bool
	}{
		{"web", "web-2", false},
		{"web", "web-b", false},
		{"web", "web", true},
		{"web", "web-0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f", true},
		{"web-7c9f8d5b96-x7k2p", "web-7c9f8d5b96-x7k2p-elector", true},
	} {
		if got := isHeldIn(&corev1.Pod{Name: test.pod}, plainLease(test.holder, time.Unix(2, 0))); got != test.holds {
			t.Errorf("Pod %s holds the Lease of %s: %t", test.pod, test.holder, got)
		}
	}
}

// storedLease is a Lease whose watches say nothing, as on dead connections.
type storedLease struct {
	mu      sync.Mutex
	lease   *coordinationv1.Lease
	version int
}

func (s *storedLease) write(holder string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version++
	s.lease = plainLease(holder, time.Now())
	s.lease.ResourceVersion = strconv.Itoa(s.version)
}

func (s *storedLease) Read(context.Context) (*coordinationv1.Lease, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lease, nil
}

func (*storedLease) Watch(context.Context, int64) (watch.Interface, error) {
	return watch.NewFake(), nil
}

func TestWatcherRoutesWhileTheClaimLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stored, routed := &storedLease{}, make(chan time.Duration, 2)
		stored.write("op-1_x")
		w := &watcher{lease: stored, pod: watchedPod, log: logr.Discard(), changed: func() {}, lead: func(ctx context.Context, _ string, _ func() bool) {
			began := time.Now()
			<-ctx.Done()
			routed <- time.Since(began)
		}}
		ended := make(chan error)
		go func() { ended <- w.Run(t.Context()) }()
		for range 30 {
			pass(2 * time.Second)
			stored.write("op-1_x")
		}
		if got := <-routed; got != 75*time.Second || !w.Holder().Stale {
			t.Errorf("routed for %s, want until 15 s after the last renewal; then the holder is %+v", got, w.Holder())
		}
		stored.write("n1_x")
		if err := <-ended; err == nil || !strings.Contains(err.Error(), "names only node") {
			t.Errorf("got %v, want a refusal", err)
		}
	})
}

type standby struct{}

func (standby) Identity() string { return "op-1" }
func (standby) Leader() string   { return "" }

func TestOnlyARivalThatRenewsEndsTheSidecar(t *testing.T) {
	for name, test := range map[string]struct {
		holder       string
		renews, ends bool
	}{
		"an operator in this Pod":    {"op-1_x", true, true},
		"one under the Pod's name":   {"op-1", true, true},
		"a former one":               {"op-1_x", false, false},
		"an operator in another Pod": {"op-2_x", true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			stored := &storedLease{}
			stored.write(test.holder)
			if test.renews {
				time.AfterFunc(2500*time.Millisecond, func() { stored.write(test.holder) })
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			check := &rivalCheck{lease: stored, pod: watchedPod, suspicion: make(chan struct{}, 1)}
			if err := check.run(ctx, standby{}); errors.Is(err, errRival) != test.ends {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}
