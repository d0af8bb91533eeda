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

package ctrlmanager

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// change changes the arguments of New.
type change func(*candidate.Config, *manager.Options)

func arguments(changes ...change) (candidate.Config, manager.Options) {
	c := candidate.Config{BinaryVersion: "1.0.0"}
	o := manager.Options{
		LeaderElection: true, LeaderElectionNamespace: "ns", LeaderElectionID: "l",
		Metrics: server.Options{BindAddress: "0"}, Logger: funcr.New(func(string, string) {}, funcr.Options{}),
	}
	for _, change := range changes {
		change(&c, &o)
	}
	return c, o
}

func TestOptionsConfigureTheCandidate(t *testing.T) {
	own, hub := &rest.Config{Host: "http://own"}, &rest.Config{Host: "http://hub"}
	for _, test := range []struct {
		name   string
		change change
		want   func(*candidate.Config)
	}{
		{"the defaults are controller-runtime's", func(*candidate.Config, *manager.Options) {}, func(*candidate.Config) {}},
		{"the Lease may be in another cluster", func(_ *candidate.Config, o *manager.Options) { o.LeaderElectionConfig = hub },
			func(c *candidate.Config) { c.RestConfig = hub }},
		{"a strategy that is named stays", func(c *candidate.Config, _ *manager.Options) { c.Strategy = v1alpha1.OldestEmulationVersion },
			func(c *candidate.Config) { c.Strategy = v1alpha1.OldestEmulationVersion }},
		{"kube-apiserver can appoint a candidate that never falls back", func(c *candidate.Config, _ *manager.Options) { c.FallbackAfter = -1 },
			func(c *candidate.Config) {
				c.FallbackAfter = -1
				c.Strategy = v1alpha1.OldestEmulationVersion
			}},
		{"the timings are taken over", func(_ *candidate.Config, o *manager.Options) {
			o.LeaseDuration, o.RenewDeadline, o.RetryPeriod = new(time.Minute), new(50*time.Second), new(time.Second)
		}, func(c *candidate.Config) {
			c.LeaseDuration, c.RenewDeadline, c.RetryPeriod = time.Minute, 50*time.Second, time.Second
		}},
		{"the shutdown timeout is the drain limit", func(_ *candidate.Config, o *manager.Options) { o.GracefulShutdownTimeout = new(time.Hour) },
			func(c *candidate.Config) { c.DrainLimit = time.Hour }},
		{"a drain limit bounds an endless shutdown", func(c *candidate.Config, o *manager.Options) {
			c.DrainLimit, o.GracefulShutdownTimeout = time.Hour, new(time.Duration(-1))
		}, func(c *candidate.Config) { c.DrainLimit = time.Hour }},
	} {
		t.Run(test.name, func(t *testing.T) {
			want := candidate.Config{
				RestConfig: own, Namespace: "ns", LeaseName: "l", BinaryVersion: "1.0.0", Strategy: v1alpha1.Rollout,
				LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second, DrainLimit: 30 * time.Second,
			}
			test.want(&want)
			c, o := arguments(test.change)
			got, err := candidateConfig(c, own, o)
			got.Logger = logr.Logger{}
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v, %v, want %+v", got, err, want)
			}
		})
	}
}

func TestConflictsAreRefused(t *testing.T) {
	for says, change := range map[string]change{
		"use the manager's option LeaderElectionNamespace": func(c *candidate.Config, _ *manager.Options) { c.Namespace = "other" },
		"use the manager's option LeaderElectionID":        func(c *candidate.Config, _ *manager.Options) { c.LeaseName = "other" },
		"use the manager's option LeaderElectionConfig":    func(c *candidate.Config, _ *manager.Options) { c.RestConfig = &rest.Config{} },
		"use the manager's option LeaseDuration":           func(c *candidate.Config, _ *manager.Options) { c.LeaseDuration = time.Hour },
		"use the manager's option RenewDeadline":           func(c *candidate.Config, _ *manager.Options) { c.RenewDeadline = time.Hour },
		"use the manager's option RetryPeriod":             func(c *candidate.Config, _ *manager.Options) { c.RetryPeriod = time.Hour },
		"a version is required":                            func(c *candidate.Config, _ *manager.Options) { c.BinaryVersion = "" },
		"LeaderElectionID must be configured":              func(_ *candidate.Config, o *manager.Options) { o.LeaderElectionID = "" },
		"configmaps lock is removed":                       func(_ *candidate.Config, o *manager.Options) { o.LeaderElectionResourceLock = "configmaps" },
		"RetryPeriod 0s must be positive":                  func(_ *candidate.Config, o *manager.Options) { o.RetryPeriod = new(time.Duration(0)) },
		"must be longer than RenewDeadline":                func(_ *candidate.Config, o *manager.Options) { o.LeaseDuration = new(time.Second) },
		"GracefulShutdownTimeout must not be 0":            func(_ *candidate.Config, o *manager.Options) { o.GracefulShutdownTimeout = new(time.Duration(0)) },
		"requires candidate.Config.DrainLimit":             func(_ *candidate.Config, o *manager.Options) { o.GracefulShutdownTimeout = new(time.Duration(-1)) },
		"LeaderElectionLabels must not be set":             func(_ *candidate.Config, o *manager.Options) { o.LeaderElectionLabels = map[string]string{"a": "b"} },
		"the candidate is the lock": func(_ *candidate.Config, o *manager.Options) {
			o.LeaderElectionResourceLockInterface = &resourcelock.LeaseLock{}
		},
		"set only one": func(c *candidate.Config, o *manager.Options) {
			c.DrainLimit, o.GracefulShutdownTimeout = time.Minute, new(time.Second)
		},
	} {
		t.Run(says, func(t *testing.T) {
			c, o := arguments(change)
			if _, err := New(c, &rest.Config{Host: "http://fake", Transport: fakeapi.New()}, o); err == nil || !strings.Contains(err.Error(), says) {
				t.Errorf("New returned %v", err)
			}
		})
	}
}

// replica is a running manager with one controller. It runs in real time, since a candidate reads the clock of the machine.
type replica struct {
	*Manager
	cancel  context.CancelFunc
	result  chan error
	working chan struct{}
}

// start runs a replica whose controller takes that long to stop.
func start(t *testing.T, api *fakeapi.Server, identity string, drain time.Duration, changes ...change) *replica {
	t.Helper()
	c, o := arguments(changes...)
	c.Identity = identity
	mgr, err := New(c, &rest.Config{Host: "http://fake", Transport: api}, o)
	if err != nil {
		t.Fatal(err)
	}
	r := &replica{Manager: mgr, result: make(chan error, 1), working: make(chan struct{})}
	if err := mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		close(r.working)
		<-ctx.Done()
		<-time.After(drain)
		return nil
	})); err != nil {
		t.Fatal(err)
	}
	var ctx context.Context
	ctx, r.cancel = context.WithCancel(t.Context())
	go func() { r.result <- mgr.Start(ctx) }()
	return r
}

func (r *replica) end(t *testing.T) {
	t.Helper()
	r.cancel()
	if err := <-r.result; err != nil {
		t.Errorf("Start returned %v", err)
	}
}

func TestHandOffIsAnErrorOnceTheControllersHaveStopped(t *testing.T) {
	t.Parallel()
	const drain = time.Second
	api := fakeapi.New()
	api.Coordinate(t.Context())
	b := start(t, api, "b", drain)
	<-b.working
	if _, leads := b.Term(); !leads || b.Check(nil) != nil {
		t.Errorf("the leader has a term: %t; its check: %v", leads, b.Check(nil))
	}
	began := time.Now()
	a := start(t, api, "a", 0)
	<-a.working
	if took := time.Since(began); took < drain || took > candidate.DefaultRenewDeadline {
		t.Errorf("the successor started after %s, want just over %s", took, drain)
	}
	if err := <-b.result; !errors.Is(err, candidate.ErrEndOfTerm) {
		t.Errorf("Start returned %v", err)
	}
	a.end(t)
}

func TestShutdownDuringAHandOffIsNoError(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	api.Coordinate(t.Context())
	b := start(t, api, "b", 0)
	<-b.working
	running := make(chan struct{})
	if err := b.Add(manager.RunnableFunc(func(ctx context.Context) error {
		close(running)
		<-ctx.Done()
		b.cancel()
		return nil
	})); err != nil {
		t.Fatal(err)
	}
	<-running
	a := start(t, api, "a", 0)
	if err := <-b.result; err != nil {
		t.Errorf("Start returned %v", err)
	}
	<-a.working
	a.end(t)
}

func TestControllerThatHangsKeepsTheLeaseUntilItExpires(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	api.Coordinate(t.Context())
	deadline := make(chan time.Time, 1)
	b := start(t, api, "b", time.Hour, func(c *candidate.Config, o *manager.Options) {
		c.OnDeadline, o.GracefulShutdownTimeout = func(string) { deadline <- time.Now() }, new(100*time.Millisecond)
		o.LeaseDuration, o.RenewDeadline, o.RetryPeriod = new(3*time.Second), new(2*time.Second), new(200*time.Millisecond)
	})
	<-b.working
	began := time.Now()
	b.cancel()
	exit := (<-deadline).Sub(began)
	err := <-b.result
	if gaveUp := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || gaveUp < 3*time.Second || exit > gaveUp {
		t.Errorf("the leader was to exit after %s; Start returned %v after %s", exit, err, gaveUp)
	}
}

func TestLostLeaseIsAnError(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	api.Coordinate(t.Context())
	unfit := make(chan struct{})
	a := start(t, api, "a", 0, func(c *candidate.Config, _ *manager.Options) {
		c.HealthPeriod = 200 * time.Millisecond
		c.Healthy = func(context.Context) error {
			select {
			case <-unfit:
				return errors.New("unfit")
			default:
				return nil
			}
		}
	})
	<-a.working
	close(unfit)
	if err := <-a.result; !errors.Is(err, candidate.ErrLostLease) {
		t.Errorf("Start returned %v", err)
	}
}

func TestReadinessSaysWhetherTheReplicaCanLead(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	api.SetFault(func(fakeapi.Request) fakeapi.Fault { return fakeapi.Fault{Status: http.StatusForbidden} })
	a := start(t, api, "a", 0, func(_ *candidate.Config, o *manager.Options) {
		o.HealthProbeBindAddress = address
		o.RetryPeriod = new(200 * time.Millisecond)
	})
	defer a.end(t)
	awaitAnswer := func(want string) {
		t.Helper()
		var body []byte
		err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, 30*time.Second, true, func(ctx context.Context) (bool, error) {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/readyz?verbose", nil)
			if err != nil {
				return false, err
			}
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				return false, err
			}
			body, err = io.ReadAll(response.Body)
			return strings.Contains(string(body), want), errors.Join(err, response.Body.Close())
		})
		if err != nil {
			t.Fatalf("/readyz says %q, want %q: %v", body, want, err)
		}
	}
	awaitAnswer("[-]can-lead failed")
	api.SetFault(nil)
	awaitAnswer("[+]can-lead ok")
}

func TestWithoutLeaderElectionTheManagerIsOrdinary(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	a := start(t, api, "a", 0, func(_ *candidate.Config, o *manager.Options) {
		o.LeaderElection, o.LeaderElectionNamespace, o.LeaderElectionID = false, "", ""
	})
	<-a.working
	if _, leads := a.Term(); leads || a.Check(nil) != nil {
		t.Errorf("it has a term: %t; its check: %v", leads, a.Check(nil))
	}
	a.end(t)
	if asked := api.Asked(time.Time{}); len(asked) > 0 {
		t.Errorf("requests: %v", asked)
	}
}

func TestOnlyAManagerThatIsToldToStopDeletesItsLeaseCandidate(t *testing.T) {
	t.Parallel()
	api := fakeapi.New()
	api.Coordinate(t.Context())
	failing := start(t, api, "a", 0)
	<-failing.working
	broken := errors.New("broken")
	if err := failing.Add(manager.RunnableFunc(func(context.Context) error { return broken })); err != nil {
		t.Fatal(err)
	}
	if err := <-failing.result; !errors.Is(err, broken) {
		t.Errorf("Start returned %v", err)
	}
	if left := api.Get("leasecandidates", "a"); left == nil || fakeapi.Child(fakeapi.Meta(left), "annotations")[v1alpha1.ResignationAnnotation] != "Failed" {
		t.Errorf("the manager that failed has left %v", left)
	}
	restarted := start(t, api, "a", 0)
	<-restarted.working
	restarted.end(t)
	if left := api.Get("leasecandidates", "a"); left != nil {
		t.Errorf("the manager that was stopped has left %v", left)
	}
}
