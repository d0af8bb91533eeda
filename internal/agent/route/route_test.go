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

package route

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

const latency = 50 * time.Millisecond

// play has some Pods of one Service and one label, in virtual time.
func play(t *testing.T, run func(t *testing.T, api *fakeapi.Server)) {
	synctest.Test(t, func(t *testing.T) {
		api := fakeapi.New()
		for _, name := range []string{"web-ipv4", "web-ipv6"} {
			api.Patch("endpointslices", name, patch{"metadata": patch{"name": name}})
		}
		for _, n := range []int{1, 2, 10} {
			name := fmt.Sprintf("web-%d", n)
			api.Patch("pods", name, patch{"metadata": patch{"name": name, "uid": fmt.Sprintf("uid-%d", n), "labels": patch{"app": "web"}}})
		}
		api.Changed = func(fakeapi.Change) {
			for _, family := range []string{"web-ipv4", "web-ipv6"} {
				if endpoints := storedSlice(api, family).Endpoints; len(endpoints) > 1 {
					t.Errorf("two leaders in %s: %v", family, endpoints)
				}
			}
			if labelled := labelled(api); len(labelled) > 1 {
				t.Errorf("two leaders have the label: %v", labelled)
			}
		}
		run(t, api)
	})
}

// leader is a Pod that works in one term.
type leader struct {
	t      *testing.T
	cancel context.CancelFunc
	frozen atomic.Bool
	// ended gets what During returns.
	ended chan error
}

var errWork = errors.New("of the work")

// lead has Pod web-n lead in the term of that token. Its work takes that long to stop.
func lead(t *testing.T, api *fakeapi.Server, n, token int, drain time.Duration) *leader {
	t.Helper()
	f := Flags{Service: "web:8080", LeaderLabel: "role=leader"}
	env := map[string]string{"POD_NAME": fmt.Sprintf("web-%d", n), "POD_UID": fmt.Sprintf("uid-%d", n), "POD_IPS": fmt.Sprintf("10.0.0.%d,fd00::%d", n, n)}
	r, err := f.Router(candidate.Config{RestConfig: &rest.Config{Transport: api}, Namespace: "ns", LeaseName: "web"}, func(name string) string { return env[name] })
	if err != nil {
		t.Fatal(err)
	}
	l := &leader{t: t, ended: make(chan error, 1)}
	ctx, cancel := context.WithCancel(t.Context())
	l.cancel = cancel
	began := make(chan struct{})
	go func() {
		l.ended <- r.during(ctx, term{strconv.Itoa(token), func() bool { return !l.frozen.Load() }}, func(ctx context.Context) error {
			close(began)
			<-ctx.Done()
			sleep(context.WithoutCancel(ctx), drain)
			return errWork
		})
	}()
	synctest.Wait()
	select {
	case <-began:
	default:
		t.Error("the work has not begun at once")
	}
	return l
}

// end ends the term and returns how long that took.
func (l *leader) end() time.Duration {
	l.t.Helper()
	told := time.Now()
	l.cancel()
	if err := <-l.ended; !errors.Is(err, errWork) {
		l.t.Errorf("the error of the work became %v", err)
	}
	return time.Since(told)
}

// found asserts that clients find these Pods as leaders, in every way there is.
func found(t *testing.T, api *fakeapi.Server, want ...int) {
	t.Helper()
	api.Lock()
	defer api.Unlock()
	var ipv4, ipv6, pods []string
	for _, n := range want {
		ipv4, ipv6, pods = append(ipv4, fmt.Sprintf("10.0.0.%d", n)), append(ipv6, fmt.Sprintf("fd00::%d", n)), append(pods, fmt.Sprintf("web-%d", n))
	}
	for family, want := range map[string][]string{"web-ipv4": ipv4, "web-ipv6": ipv6} {
		var got []string
		for _, e := range storedSlice(api, family).Endpoints {
			got = append(got, e.Addresses...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", family, got, want)
		}
	}
	if got := labelled(api); !slices.Equal(got, pods) {
		t.Errorf("%v have the label, want %v", got, pods)
	}
}

func pass(d time.Duration) {
	timer := time.NewTimer(d)
	<-timer.C
	synctest.Wait()
}

// storedSlice returns an EndpointSlice. The caller has the lock, or nobody writes.
func storedSlice(api *fakeapi.Server, name string) (s discoveryv1.EndpointSlice) {
	fakeapi.Convert(api.Objects["endpointslices"][name], &s)
	return s
}

// labelled returns the names of the Pods with the label, likewise.
func labelled(api *fakeapi.Server) (names []string) {
	for name, object := range api.Objects["pods"] {
		var p corev1.Pod
		if fakeapi.Convert(object, &p); p.Labels["role"] != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Each leader is found while it leads, and nobody between two.
func TestHandOff(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		for token, n := range []int{1, 10, 2, 1} {
			l := lead(t, api, n, 1000+token, 0)
			pass(latency)
			found(t, api, n)
			if took := l.end(); took > latency {
				t.Errorf("the end of the term took %s", took)
			}
			found(t, api)
		}
	})
}

// Clients are turned away while the work is still stopping.
func TestTurnedAwayBeforeTheWorkHasStopped(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		l := lead(t, api, 1, 1000, time.Second)
		pass(latency)
		l.cancel()
		pass(latency)
		found(t, api)
		if took := l.end(); took < time.Second-latency || took > time.Second {
			t.Errorf("the end of the term took %s", took)
		}
	})
}

func TestCrash(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		old := lead(t, api, 1, 1000, 0)
		pass(latency)
		// Nothing of it reaches the API server any more.
		api.SetFault(func(r fakeapi.Request) fakeapi.Fault { return fakeapi.Fault{Refused: true} })
		old.end()
		api.SetFault(nil)
		found(t, api, 1)
		next := lead(t, api, 2, 1001, 0)
		pass(latency)
		found(t, api, 2)
		next.end()
	})
}

// A leader that wakes up in another's term changes nothing, and its term ends without a delay.
func TestFormerLeader(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		former := lead(t, api, 1, 1000, 0)
		pass(latency)
		next := lead(t, api, 2, 1001, 0)
		pass(10 * time.Second)
		found(t, api, 2)
		if took := former.end(); took > latency {
			t.Errorf("the end of the former term took %s", took)
		}
		found(t, api, 2)
		next.end()
		found(t, api)
	})
}

func TestEditsByHand(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		api.Patch("endpointslices", "web-ipv4", patch{"endpoints": nil})
		api.Patch("endpointslices", "web-ipv6", patch{"endpoints": []any{patch{"addresses": []any{"fd00::5"}}}, "metadata": patch{"labels": nil}})
		api.Patch("pods", "web-1", patch{"metadata": patch{"labels": patch{"role": nil}}})
		pass(period + latency)
		found(t, api, 1)
		l.end()
	})
}

// Others in the namespace may use the label for a lease of their own, or none. A replica of the leader may not.
func TestOthersWithTheLabel(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		api.Changed = nil
		api.Patch("pods", "web-2", patch{"metadata": patch{"labels": patch{"role": "leader"}, "annotations": patch{"role": "ns/other 5000"}}})
		api.Patch("pods", "web-10", patch{"metadata": patch{"labels": patch{"role": "leader", "app": "db"}}})
		api.Patch("pods", "stray", patch{"metadata": patch{"labels": patch{"role": "leader", "app": "web", "pod-template-hash": "x"}}})
		l := lead(t, api, 1, 1000, 0)
		pass(period + latency)
		l.end()
		if got := labelled(api); !slices.Equal(got, []string{"web-10", "web-2"}) {
			t.Errorf("%v have the label", got)
		}
	})
}

// A Pod that was replaced by another of its name does not give the label to that one.
func TestReplacedPod(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		api.Patch("pods", "web-1", patch{"metadata": patch{"uid": "another"}})
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		if got := labelled(api); len(got) > 0 {
			t.Errorf("%v have the label", got)
		}
		if took := l.end(); took > latency {
			t.Errorf("the end of the term took %s", took)
		}
	})
}

// An API server that does not answer delays neither the start of the work nor its end by more than half of the drain limit;
// one that refuses delays nothing.
func TestFaultyAPI(t *testing.T) {
	const limit = (candidate.DefaultLeaseDuration - candidate.DefaultRenewDeadline) / 2
	for _, test := range []struct {
		name  string
		fault fakeapi.Fault
		// least and most are how long the end takes.
		least, most time.Duration
	}{
		{"it is away", fakeapi.Fault{Refused: true}, limit, limit + latency},
		{"it hangs", fakeapi.Fault{Hangs: true}, limit, limit + latency},
		{"it fails", fakeapi.Fault{Status: http.StatusInternalServerError}, limit, limit + latency},
		{"it forbids it", fakeapi.Fault{Status: http.StatusForbidden}, 0, latency},
	} {
		t.Run(test.name, func(t *testing.T) {
			play(t, func(t *testing.T, api *fakeapi.Server) {
				api.SetFault(func(fakeapi.Request) fakeapi.Fault { return test.fault })
				l := lead(t, api, 1, 1000, 0)
				pass(10 * time.Second)
				api.SetFault(nil)
				pass(2*time.Second + latency)
				found(t, api, 1)
				api.SetFault(func(fakeapi.Request) fakeapi.Fault { return test.fault })
				if took := l.end(); took < test.least || took > test.most {
					t.Errorf("the end of the term took %s", took)
				}
				found(t, api, 1)
			})
		})
	}
}

// A connection that has died unnoticed costs one attempt at the end of a term, but not its limit.
func TestDeadConnection(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		hung := map[string]bool{}
		api.SetFault(func(r fakeapi.Request) fakeapi.Fault {
			first := !hung[r.Name]
			hung[r.Name] = true
			return fakeapi.Fault{Hangs: first}
		})
		if took := l.end(); took > 2*time.Second {
			t.Errorf("the end of the term took %s", took)
		}
		found(t, api)
	})
}

// A leader whose claim has run out, as after a suspension, leads nobody to itself any more.
func TestClaimRunOut(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		l.frozen.Store(true)
		pass(period)
		found(t, api)
		l.end()
	})
}

func TestNothingToDo(t *testing.T) {
	r, err := (&Flags{}).Router(candidate.Config{}, func(string) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	if err := r.During(func(context.Context) error { return errWork })(t.Context()); !errors.Is(err, errWork) {
		t.Error(err)
	}
}

func TestRestoredFromAnotherCluster(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		old := lead(t, api, 1, 900_000, 0)
		pass(latency)
		old.end()
		api.Patch("leases", "web", patch{"metadata": patch{"annotations": patch{v1alpha1.FencingTokenAnnotation: "1000"}}})
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		found(t, api, 1)
		l.end()
	})
}

func TestDeletedSliceComesBackWithItsProtocol(t *testing.T) {
	play(t, func(t *testing.T, api *fakeapi.Server) {
		api.Patch("endpointslices", "web-ipv4", patch{"ports": []patch{{"port": 53, "protocol": "UDP", "appProtocol": "dns"}}})
		api.Delete("endpointslices", "web-ipv6")
		l := lead(t, api, 1, 1000, 0)
		pass(latency)
		api.Delete("endpointslices", "web-ipv4")
		pass(period + latency)
		found(t, api, 1)
		if p := storedSlice(api, "web-ipv4").Ports[0]; *p.Port != 8080 || *p.Protocol != corev1.ProtocolUDP || *p.AppProtocol != "dns" {
			t.Errorf("port %v", &p)
		}
		l.end()
	})
}
