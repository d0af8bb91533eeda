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
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

// podServer is an API server in memory that has no Pods. It does not serve the namespaces "forbidden", "throttled" and "hanging".
type podServer struct {
	*Server
	// down makes each dial fail. dials counts all dials, and openWatches the watches that are being served.
	down               atomic.Bool
	dials, openWatches atomic.Int32
	// Closing podAdded sends an event on each watch, also on a later one. delivered counts those that have reached a Store.
	podAdded  chan struct{}
	delivered atomic.Int32
	// intercept, if set, sees each request first, and reports whether it has answered it.
	intercept atomic.Pointer[func(http.ResponseWriter, *http.Request) bool]
}

// startPodServer starts a podServer. While the server is down, a dial fails with dialErr after dialTime.
func startPodServer(t *testing.T, dialTime time.Duration, dialErr error) *podServer {
	s := &podServer{podAdded: make(chan struct{})}
	network := &slowNetwork{conns: make(chan net.Conn), closed: make(chan struct{})}
	api := &httptest.Server{Listener: network, EnableHTTP2: true, Config: &http.Server{ReadHeaderTimeout: time.Minute, Handler: s}}
	api.StartTLS()
	dial := func(ctx context.Context, protocol, address string) (net.Conn, error) {
		s.dials.Add(1)
		if s.down.Load() {
			<-time.After(dialTime)
			return nil, dialErr
		}
		return network.dial(ctx, protocol, address)
	}
	var err error
	s.Server, err = NewServer(func() (*rest.Config, error) {
		return &rest.Config{Host: api.URL, QPS: -1, Dial: dial, Insecure: true}, nil
	}, func() {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		s.connections.CloseAll()
		elapse(time.Minute)
		api.Close()
	})
	return s
}

func (s *podServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if intercept := s.intercept.Load(); intercept != nil && (*intercept)(w, r) {
		return
	}
	w.Header().Set("Content-Type", "application/json")
	switch {
	case strings.Contains(r.URL.Path, "forbidden"):
		w.WriteHeader(http.StatusForbidden)
	case strings.Contains(r.URL.Path, "throttled"):
		w.WriteHeader(http.StatusTooManyRequests)
	case strings.Contains(r.URL.Path, "hanging"):
		<-r.Context().Done()
	case r.URL.Query().Has("watch"):
		s.openWatches.Add(1)
		defer s.openWatches.Add(-1)
		_ = http.NewResponseController(w).Flush()
		select {
		case <-s.podAdded:
			_, _ = io.WriteString(w, `{"type": "ADDED", "object": {"kind": "Pod", "apiVersion": "v1", "metadata": {"name": "new", "resourceVersion": "2"}}}`)
			_ = http.NewResponseController(w).Flush()
		case <-r.Context().Done():
		}
		<-r.Context().Done()
	default:
		_, _ = io.WriteString(w, `{"kind": "PodList", "apiVersion": "v1", "metadata": {"resourceVersion": "1"}}`)
	}
}

// watchPods starts a watch of Pods in each namespace, with the coordinator's own client.
func (s *podServer) watchPods(t *testing.T, namespaces []string) (watches []*listwatch.Watch) {
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Pod"), meta.RESTScopeNamespace)
	pods, err := client.NewWithWatch(s.Config(), client.Options{Mapper: mapper})
	if err != nil {
		t.Fatal(err)
	}
	set := listwatch.NewSet(pods, listwatch.Hooks{})
	for _, namespace := range namespaces {
		store := &listwatch.Mirror[corev1.Pod]{
			Keep:    func(o client.Object) *corev1.Pod { return o.(*corev1.Pod) },
			Changed: func(_, _ *corev1.Pod, _ bool) { s.delivered.Add(1) },
			Listed:  func(_, _ map[types.NamespacedName]*corev1.Pod) {},
		}
		watch := set.Add(listwatch.Source{Kind: "Pods", List: &corev1.PodList{}, Namespace: namespace, Store: store})
		go watch.Run(log.IntoContext(t.Context(), logr.Discard()))
		watches = append(watches, watch)
		// Let the first watch connect, so that the others share its connection.
		synctest.Wait()
	}
	return watches
}

func TestWatchesShareOneProbe(t *testing.T) {
	const servedNamespaces = 150
	const outage = 25 * time.Second
	namespaces := []string{"forbidden", "throttled", "hanging"}
	for i := range servedNamespaces {
		namespaces = append(namespaces, fmt.Sprint("served-", i))
	}
	for name, test := range map[string]struct {
		dialTime time.Duration
		dialErr  error
		// downAtStart makes the watches begin during the outage, so that they still have to list.
		downAtStart bool
	}{
		"connections are refused":                       {dialTime: time.Millisecond, dialErr: syscall.ECONNREFUSED},
		"connections are refused before the first list": {dialTime: time.Millisecond, dialErr: syscall.ECONNREFUSED, downAtStart: true},
		"connections end, which client-go retries":      {dialTime: 100 * time.Millisecond, dialErr: io.EOF},
		"packets are dropped":                           {dialTime: httpclient.SetupTimeout, dialErr: syscall.ETIMEDOUT},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := startPodServer(t, test.dialTime, test.dialErr)
				server.down.Store(test.downAtStart)
				watches := server.watchPods(t, namespaces)
				elapse(2 * time.Second)
				server.down.Store(true)
				server.dials.Store(0)
				server.connections.CloseAll()
				elapse(outage)
				// Each watch may dial once before the first failure is known.
				dials := int(server.dials.Load())
				if limit := len(namespaces) + int(outage/probePeriod); dials > limit {
					t.Errorf("%d dials during the outage, want at most %d", dials, limit)
				}
				for i, watch := range watches {
					if health := watch.Health(); health.Current() || health.Fault() == nil {
						t.Errorf("the watch of %s has not noticed the outage", namespaces[i])
					}
				}
				server.down.Store(false)
				returnedAt := time.Now()
				for server.openWatches.Load() < servedNamespaces {
					if time.Since(returnedAt) >= 2*time.Second {
						t.Fatalf("%d watches are back after 2 s, want %d", server.openWatches.Load(), servedNamespaces)
					}
					elapse(50 * time.Millisecond)
				}
				t.Logf("%d dials during the outage; all watches were back after %s", dials, time.Since(returnedAt))
			})
		})
	}
}

// scriptedTransport treats each request as its path says.
type scriptedTransport struct{}

func (scriptedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.Contains(r.URL.Path, "connect") {
		httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
	}
	switch {
	case strings.Contains(r.URL.Path, "fail"):
		return nil, syscall.ECONNRESET
	case strings.Contains(r.URL.Path, "hang"):
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return &http.Response{Body: http.NoBody}, nil
}

func TestEffectOfEarlierRequests(t *testing.T) {
	for name, test := range map[string]struct {
		// earlier are the paths of the requests before the one under test. cancelEarlier cancels those that hang.
		earlier       []string
		cancelEarlier bool
		query         string
		wantErr       error
		wantWait      time.Duration
	}{
		"a watch shares a failure to connect":     {earlier: []string{"fail"}, query: "watch=true", wantErr: syscall.ECONNRESET},
		"a list shares a failure to connect":      {earlier: []string{"fail"}, query: "limit=1", wantErr: syscall.ECONNRESET},
		"any other request is sent":               {earlier: []string{"fail"}},
		"a failure on a connection is not shared": {earlier: []string{"connect-fail"}, query: "watch=true"},
		"a cancellation is not shared":            {earlier: []string{"hang"}, cancelEarlier: true, query: "watch=true"},
		"a probe needs no answer to succeed":      {earlier: []string{"fail", "connect-hang"}, query: "watch=true"},
		"a probe that hangs is replaced":          {earlier: []string{"fail", "hang"}, query: "watch=true", wantWait: probePeriod},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				transport := &sharedProbe{next: scriptedTransport{}}
				get := func(ctx context.Context, target string) error {
					response, err := transport.RoundTrip(httptest.NewRequestWithContext(ctx, http.MethodGet, "/"+target, nil))
					if err != nil {
						return err
					}
					return response.Body.Close()
				}
				earlierCtx, cancel := context.WithCancel(t.Context())
				defer cancel()
				for _, path := range test.earlier {
					go func() { _ = get(earlierCtx, path) }()
					synctest.Wait()
				}
				if test.cancelEarlier {
					cancel()
					synctest.Wait()
				}
				start := time.Now()
				ctx, setup := httpclient.ObserveSetup(t.Context())
				err := get(ctx, "connect?"+test.query)
				if wait := time.Since(start); !errors.Is(err, test.wantErr) || wait != test.wantWait {
					t.Errorf("ended after %s with %v, want %s and %v", wait, err, test.wantWait, test.wantErr)
				}
				if test.wantWait > 0 && !setup.TookMostTime() {
					t.Error("the wait for the probe does not count as time spent connecting")
				}
			})
		})
	}
}
