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

package release

import (
	"context"
	"errors"
	"maps"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// replica is a container of the release "new", with its candidate and its Lease. No coordinator answers. Package trial tests the rules.
type replica struct {
	*Release
	t    *testing.T
	stop func()

	guard       sync.Mutex
	annotations map[string]string
	spec        coordinationv1.LeaseSpec
	leader      string
	token       fencing.Token
	// blind says that the candidate has not seen the Lease yet.
	blind     bool
	reads     int
	readErr   error
	writeErr  error
	unhealthy bool
	// obstacle is why the candidate cannot lead, or nil.
	obstacle error
}

func (r *replica) locked(do func()) {
	r.guard.Lock()
	defer r.guard.Unlock()
	do()
}

func (r *replica) Identity() string { return "self" }
func (r *replica) Withdraw()        {}
func (r *replica) Return()          {}

func (r *replica) CanLead() (err error) {
	r.locked(func() { err = r.obstacle })
	return err
}

func (r *replica) Holder() (h candidate.Holder) {
	r.locked(func() {
		if h.Stale = r.blind; !r.blind {
			h.Identity, h.Token = r.leader, r.token
		}
	})
	return h
}

func (r *replica) Read(context.Context) (*coordinationv1.Lease, error) {
	r.guard.Lock()
	defer r.guard.Unlock()
	r.reads++
	return &coordinationv1.Lease{ResourceVersion: "1", Annotations: maps.Clone(r.annotations), Spec: r.spec}, r.readErr
}

func (r *replica) AnnotateIf(_ context.Context, _ *coordinationv1.Lease, _ []string, changes protocol.Notes) error {
	r.guard.Lock()
	defer r.guard.Unlock()
	if r.writeErr == nil {
		maps.Copy(r.annotations, changes)
	}
	return r.writeErr
}

func after(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// lead runs a command, which exits with code 3 after exitsAfter, in a term that ends after termLasts.
func (r *replica) lead(exitsAfter, termLasts time.Duration) {
	r.locked(func() { r.leader = r.Identity() })
	term, end := context.WithTimeout(r.t.Context(), termLasts)
	defer end()
	_ = r.During(func(ctx context.Context) error {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(exitsAfter):
			return console.Ended{Code: 3}
		}
	})(term)
	r.locked(func() { r.leader = "old" })
}

func (r *replica) recorded() (release trial.Release) {
	r.locked(func() { release = trial.ReleasesOf(r.annotations).Get("new") })
	return release
}

func (r *replica) waitsFor(want string) {
	r.t.Helper()
	if err := r.Ready(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		r.t.Errorf("readiness is %v, want %q", err, want)
	}
}

func TestDriver(t *testing.T) {
	for name, play := range map[string]func(*testing.T, *replica){
		"an exit is recorded before the process ends": func(t *testing.T, r *replica) {
			r.lead(15*time.Second, time.Hour)
			r.stop()
			if got := r.recorded(); got.Failures != 1 || got.Failure.String() != "its command exited with code 3 after 15s" || len(got.Runs) > 0 {
				t.Errorf("got %+v", got)
			}
		},
		"an open request is withdrawn before the process ends": func(t *testing.T, r *replica) {
			after(2 * time.Second)
			var before protocol.Request
			r.locked(func() { before, r.obstacle = protocol.RequestOf(r.annotations), errors.New("its candidacy has ended") })
			r.stop()
			if got := protocol.RequestOf(r.annotations); before.To != r.Identity() || got.To != "" {
				t.Errorf("got %+v, and then %+v", before, got)
			}
		},
		"nothing is written before an appointee has taken up the lease": func(t *testing.T, r *replica) {
			now := metav1.NowMicro()
			r.locked(func() {
				r.annotations[v1alpha1.FencingTokenAnnotation] = "1"
				r.spec = coordinationv1.LeaseSpec{HolderIdentity: new("old"), AcquireTime: &now, RenewTime: &now, LeaseDurationSeconds: new(int32(5))}
			})
			r.lead(time.Second, time.Hour)
			after(time.Second)
			before := r.recorded()
			r.locked(func() { r.spec = coordinationv1.LeaseSpec{} })
			after(time.Second)
			if got := r.recorded(); before.State != "" || got.State != trial.Failed {
				t.Errorf("got %+v, and then %+v", before, got)
			}
		},
		"the end of a term is no failure": func(t *testing.T, r *replica) {
			r.lead(time.Hour, 15*time.Second)
			r.stop()
			if got := r.recorded(); got.State != trial.Passed || len(got.Runs) > 0 {
				t.Errorf("got %+v", got)
			}
		},
		"a stop for the liveness probe is one": func(_ *testing.T, r *replica) {
			r.locked(func() { r.unhealthy = true })
			r.lead(time.Hour, 15*time.Second)
			after(time.Second)
			r.waitsFor("liveness check")
		},
		"a standby makes no requests while its proven release leads": func(t *testing.T, r *replica) {
			r.lead(time.Hour, 2*trial.ProvingTime)
			after(time.Second)
			r.locked(func() {
				maps.Copy(r.annotations, trial.Releases{{Name: "new", State: trial.Proven, Runs: []trial.RecordedRun{{Holder: "old"}}}}.Notes())
			})
			after(2 * upkeepPeriod)
			r.locked(func() { r.reads = 0 })
			after(time.Hour)
			r.waitsFor("")
			r.locked(func() {
				if r.reads > 0 {
					t.Errorf("it has read the Lease %d times", r.reads)
				}
				r.token = fencing.MustParseToken("2")
			})
			after(2 * time.Second)
			r.locked(func() {
				if r.reads == 0 {
					t.Error("it has missed a new term of the same leader")
				}
			})
		},
		"a candidate that has not seen the Lease yet reports no vacancy": func(_ *testing.T, r *replica) {
			renewed := metav1.NowMicro()
			r.locked(func() {
				r.blind = true
				r.spec = coordinationv1.LeaseSpec{HolderIdentity: new("old"), RenewTime: &renewed, LeaseDurationSeconds: new(int32(15))}
			})
			after(2 * time.Second)
			r.waitsFor("waits for the lease")
		},
		"an outage is no reason to go without a trial": func(_ *testing.T, r *replica) {
			after(3 * time.Second)
			r.locked(func() { r.readErr = errors.New("unavailable") })
			after(time.Hour)
			r.locked(func() { r.readErr = nil })
			after(3 * time.Second)
			r.waitsFor("waits for the lease")
			after(10 * time.Second)
			r.waitsFor("")
		},
		"nor is a denial": func(_ *testing.T, r *replica) {
			r.locked(func() {
				r.writeErr = apierrors.NewForbidden(coordinationv1.Resource("leases"), "l", errors.New("policy"))
			})
			after(time.Hour)
			r.waitsFor("the API server denies its request")
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &replica{t: t, annotations: map[string]string{}, leader: "old"}
				release, err := New(Trial{
					Release: "new", Limit: time.Minute, Await: func(context.Context) {},
					Unhealthy: func() (unhealthy bool) {
						r.locked(func() { unhealthy = r.unhealthy })
						return unhealthy
					},
				}, candidate.Config{RestConfig: &rest.Config{}})
				if err != nil {
					t.Fatal(err)
				}
				release.pod, release.lease, r.Release = "pod", r, release
				r.stop = r.Follow(t.Context(), r)
				defer r.stop()
				play(t, r)
			})
		})
	}
}
