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

package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// refusal is how a busy API server answers.
type refusal struct {
	status     int
	retryAfter string
}

var tooManyRequests = refusal{http.StatusTooManyRequests, "30"}

func (r refusal) write(w http.ResponseWriter) {
	if r.retryAfter != "" {
		w.Header().Set("Retry-After", r.retryAfter)
	}
	w.WriteHeader(r.status)
}

// refuse makes the server take 100 ms for each request, and refuse those that match. It returns the number of refusals.
func (s *podServer) refuse(answer refusal, matches func(*http.Request) bool) *atomic.Int32 {
	var count atomic.Int32
	intercept := func(w http.ResponseWriter, r *http.Request) bool {
		<-time.After(100 * time.Millisecond)
		if !matches(r) {
			return false
		}
		count.Add(1)
		answer.write(w)
		return true
	}
	s.intercept.Store(&intercept)
	return &count
}

func anyRequest(*http.Request) bool { return true }

func numberedNamespaces(n int) (namespaces []string) {
	for i := range n {
		namespaces = append(namespaces, fmt.Sprint("team-", i))
	}
	return namespaces
}

func TestRefusalsDoNotGrowWithNamespaces(t *testing.T) {
	const busyFor = 60 * time.Second
	for name, test := range map[string]struct {
		namespaces int
		answer     refusal
		// busyAtStart makes the watches begin while the server is busy, so that they still have to list.
		busyAtStart bool
	}{
		"one watch":                          {namespaces: 1, answer: tooManyRequests},
		"a few watches":                      {namespaces: 10, answer: tooManyRequests},
		"many watches":                       {namespaces: 200, answer: tooManyRequests},
		"many lists":                         {namespaces: 100, answer: tooManyRequests, busyAtStart: true},
		"a proxy that sends no Retry-After":  {namespaces: 100, answer: refusal{status: http.StatusTooManyRequests}},
		"a server that is not yet available": {namespaces: 100, answer: refusal{http.StatusServiceUnavailable, "5"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := startPodServer(t, 0, nil)
				if test.busyAtStart {
					server.refuse(test.answer, anyRequest)
				}
				watches := server.watchPods(t, numberedNamespaces(test.namespaces))
				elapse(2 * time.Second)
				refused := server.refuse(test.answer, anyRequest)
				server.connections.CloseAll()
				elapse(busyFor)
				// Each namespace is refused once before it needs a turn.
				if got, limit := int(refused.Load()), test.namespaces+int(busyFor/probePeriod)+1; got > limit {
					t.Errorf("%d refused requests, want at most %d", got, limit)
				}
				var status apierrors.APIStatus
				if fault := watches[0].Health().Fault(); !errors.As(fault, &status) || int(status.Status().Code) != test.answer.status {
					t.Errorf("the watch reports %v, want status %d", fault, test.answer.status)
				}
				server.refuse(test.answer, func(*http.Request) bool { return false })
				elapse(3 * time.Second)
				if got := int(server.openWatches.Load()); got != test.namespaces {
					t.Errorf("%d watches are back after 3 s, want %d", got, test.namespaces)
				}
			})
		})
	}
}

// A server that serves one watch a second must not get all the others each time.
func TestPartlyRecoveredServerGetsFewRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const namespaces, seconds = 200, 30
		server := startPodServer(t, 0, nil)
		server.watchPods(t, numberedNamespaces(namespaces))
		elapse(2 * time.Second)
		var hasRoom atomic.Bool
		refused := server.refuse(tooManyRequests, func(r *http.Request) bool { return r.URL.Query().Has("watch") && !hasRoom.Swap(false) })
		server.connections.CloseAll()
		elapse(5 * time.Second)
		refused.Store(0)
		for range seconds {
			hasRoom.Store(true)
			elapse(time.Second)
		}
		if got, limit := int(refused.Load()), seconds*(turnsPerServedRetry+int(time.Second/probePeriod)); got > limit {
			t.Errorf("%d refused requests, want at most %d", got, limit)
		}
		if got := server.openWatches.Load(); got < seconds-1 {
			t.Errorf("%d watches are back, want one for each of %d seconds", got, seconds)
		}
	})
}

// Priority and fairness refuses a share of the requests. Until its watch delivers events again, a namespace has no fast failover.
func TestWatchesComeBackUnderAPartialOverload(t *testing.T) {
	// Which request comes first, and each watch's back-off, are chance.
	const rounds, namespaces, wantedMedian = 5, 300, 264
	var back []int
	for range rounds {
		synctest.Test(t, func(t *testing.T) {
			server := startPodServer(t, 0, nil)
			server.watchPods(t, numberedNamespaces(namespaces))
			elapse(2 * time.Second)
			var requests atomic.Int32
			server.refuse(tooManyRequests, func(*http.Request) bool { return requests.Add(1)*3%10 >= 3 })
			server.connections.CloseAll()
			elapse(10 * time.Second)
			close(server.podAdded)
			synctest.Wait()
			back = append(back, int(server.delivered.Load()))
		})
	}
	if slices.Sort(back); back[rounds/2] < wantedMedian {
		t.Errorf("with 70%% of the requests refused, %v of %d watches deliver an event after 10 s; want a median of %d", back, namespaces, wantedMedian)
	}
}

func TestWhichRetriesWaitForATurn(t *testing.T) {
	const podWatch = "/api/v1/namespaces/a/pods?watch=true"
	for name, test := range map[string]struct {
		// refused is refused twice, which uses up the current turn. Then next is sent; by default, it is the same.
		refused, next string
		wantWait      time.Duration
	}{
		"a watch of Pods waits":                   {refused: podWatch, wantWait: probePeriod},
		"a list of Pods waits":                    {refused: "/api/v1/namespaces/a/pods?limit=250", wantWait: probePeriod},
		"a watch of Leases does not":              {refused: "/apis/coordination.k8s.io/v1/namespaces/a/leases?watch=true"},
		"a list of Leases does not":               {refused: "/apis/coordination.k8s.io/v1/leases?limit=250"},
		"a watch's check of the version does not": {refused: "/api/v1/namespaces/a/pods?limit=1"},
		"a request for one object does not":       {refused: "/api/v1/namespaces/a/pods/p"},
		"another namespace is not delayed":        {refused: podWatch, next: "/api/v1/namespaces/b/pods?watch=true"},
		"another resource is not delayed":         {refused: podWatch, next: "/api/v1/nodes?watch=true"},
		"a list is not delayed by its watches":    {refused: podWatch, next: "/api/v1/namespaces/a/pods?limit=250"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				transport := newPacedRetries(roundTrip(refuseAll))
				err := errors.Join(sendTo(t.Context(), transport, test.refused), sendTo(t.Context(), transport, test.refused))
				start := time.Now()
				err = errors.Join(err, sendTo(t.Context(), transport, cmp.Or(test.next, test.refused)))
				if wait := time.Since(start); err != nil || wait != test.wantWait {
					t.Errorf("ended after %s with %v, want %s and no error", wait, err, test.wantWait)
				}
			})
		})
	}
}

func TestWaitForATurnEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		transport := newPacedRetries(roundTrip(refuseAll))
		ctx, cancel := context.WithTimeout(t.Context(), probePeriod/2)
		defer cancel()
		if err := sendTo(ctx, transport, "/pods?watch=true"); err != nil {
			t.Fatal(err)
		}
		if err := sendTo(ctx, transport, "/pods?watch=true"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the context's error", err)
		}
	})
}

// A busy server is often restarted next. The watches must then report the outage, and come back as soon as after any other.
func TestOutageAfterRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const namespaces = 100
		server := startPodServer(t, time.Millisecond, syscall.ECONNREFUSED)
		watches := server.watchPods(t, numberedNamespaces(namespaces))
		elapse(2 * time.Second)
		server.refuse(tooManyRequests, anyRequest)
		server.connections.CloseAll()
		elapse(15 * time.Second)
		server.intercept.Store(nil)
		server.down.Store(true)
		server.connections.CloseAll()
		elapse(3 * time.Second)
		for _, watch := range watches {
			if err := watch.Health().Err; !errors.Is(err, syscall.ECONNREFUSED) {
				t.Fatalf("a watch reports %v, want the outage", err)
			}
		}
		server.down.Store(false)
		elapse(2 * time.Second)
		if got := server.openWatches.Load(); got != namespaces {
			t.Errorf("%d watches are back after 2 s, want %d", got, namespaces)
		}
	})
}

func refuseAll(*http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	tooManyRequests.write(recorder)
	return recorder.Result(), nil
}

func sendTo(ctx context.Context, transport http.RoundTripper, target string) error {
	response, err := transport.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, target, nil))
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func TestManualStatesTheTurnsOfAServedRetry(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/installation.md")
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf("lets %d more follow", turnsPerServedRetry); !strings.Contains(string(page), want) {
		t.Errorf("installation.md does not say %q", want)
	}
}
