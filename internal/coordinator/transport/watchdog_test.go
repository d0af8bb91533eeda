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
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

// Requests without a deadline of their own end in time, although they never reach the network.
func TestBlockedCredentials(t *testing.T) {
	for _, query := range []string{"", "?watch=true"} {
		synctest.Test(t, func(t *testing.T) {
			provider := rand.Text()
			if err := rest.RegisterAuthProviderPlugin(provider, func(string, map[string]string, rest.AuthProviderConfigPersister) (rest.AuthProvider, error) {
				return hangingProvider{t.Context().Done()}, nil
			}); err != nil {
				t.Fatal(err)
			}
			server, err := NewServer(func() (*rest.Config, error) {
				return &rest.Config{Host: "https://127.0.0.1:1", AuthProvider: &clientcmdapi.AuthProviderConfig{Name: provider}}, nil
			}, func() {})
			if err != nil {
				t.Fatal(err)
			}
			client, err := rest.HTTPClientFor(server.Config())
			if err != nil {
				t.Fatal(err)
			}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.Config().Host+query, nil)
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			response, err := client.Do(request)
			if err == nil {
				_ = response.Body.Close()
			}
			if !errors.Is(err, httpclient.ErrNoCredentials) || time.Since(began) != RequestTimeout {
				t.Errorf("request %q ended after %s with %v", query, time.Since(began), err)
			}
		})
	}
}

// The watches show events throughout, and the kubeconfig cannot be read again.
func TestWatchdogNoticesAHangingPlugin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hanging atomic.Bool
		var loads, events atomic.Uint64
		server, err := NewServer(func() (*rest.Config, error) {
			if loads.Add(1) > 1 {
				<-t.Context().Done()
				return nil, errors.New("too late")
			}
			return &rest.Config{ExecProvider: &clientcmdapi.ExecConfig{APIVersion: "client.authentication.k8s.io/v1"}}, nil
		}, func() {})
		if err != nil {
			t.Fatal(err)
		}
		w := &Watchdog{Server: server, Events: func() uint64 { return events.Add(1) }, Read: func(ctx context.Context) error {
			if !hanging.Load() {
				return nil
			}
			<-ctx.Done()
			return fmt.Errorf("%w: %w", httpclient.ErrNoCredentials, ctx.Err())
		}}
		w.Recovered = func(time.Time) {}
		ctx, stop := context.WithCancel(t.Context())
		stopped := make(chan error)
		go func() { stopped <- w.Start(ctx) }()
		expect := func(after time.Duration, problem, restart bool) {
			t.Helper()
			<-time.After(after)
			synctest.Wait()
			if (w.Problem() != nil) != problem || (w.NeedsRestart() != nil) != restart {
				t.Errorf("problem: %v; needs a restart: %v", w.Problem(), w.NeedsRestart())
			}
		}
		expect(2*checkPeriod, false, false)
		hanging.Store(true)
		expect(checkPeriod+RequestTimeout, true, false)
		expect(pluginHangTimeout-time.Second, true, false)
		expect(time.Second, true, true)
		hanging.Store(false)
		expect(checkPeriod+RequestTimeout, false, false)
		stop()
		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})
}

// hangingProvider has no credentials until the test ends.
type hangingProvider struct{ ended <-chan struct{} }

func (hangingProvider) Login() error { return nil }

func (p hangingProvider) WrapTransport(http.RoundTripper) http.RoundTripper {
	return roundTrip(func(*http.Request) (*http.Response, error) {
		<-p.ended
		return nil, errors.New("too late")
	})
}

// Liveness waits neither for the API server nor for the log, and a slow server is no reason for a restart.
func TestLivenessWaitsForNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, err := NewServer(func() (*rest.Config, error) { return &rest.Config{}, nil }, func() {})
		if err != nil {
			t.Fatal(err)
		}
		w := &Watchdog{Server: server, Events: func() uint64 { return 0 }, Read: func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}}
		logged := 0
		w.Logger = funcr.New(func(string, string) {
			logged++
			if !w.mu.TryLock() {
				t.Error("liveness waits while the log is written")
				return
			}
			w.mu.Unlock()
		}, funcr.Options{})
		go func() { _ = w.Start(t.Context()) }()
		elapse(10 * pluginHangTimeout)
		if w.Problem() == nil || w.NeedsRestart() != nil || logged != 1 {
			t.Errorf("problem: %v; needs a restart: %v; %d lines in the log", w.Problem(), w.NeedsRestart(), logged)
		}
	})
}
