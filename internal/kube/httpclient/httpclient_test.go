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

package httpclient

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// withPlugin returns a configuration whose credential plugin hangs until release is called, or the test ends.
func withPlugin(t *testing.T, handler http.HandlerFunc) (config *rest.Config, release func()) {
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	hang := filepath.Join(t.TempDir(), "hang")
	if err := os.Mkdir(hang, 0o700); err != nil {
		t.Fatal(err)
	}
	const script = `while [ -d "$0" ]; do sleep 0.05; done
echo '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"secret"}}'`
	return &rest.Config{Host: server.URL, Insecure: true, ExecProvider: &clientcmdapi.ExecConfig{
		APIVersion: "client.authentication.k8s.io/v1", InteractiveMode: clientcmdapi.NeverExecInteractiveMode,
		Command: "sh", Args: []string{"-c", script, hang},
	}}, func() { _ = os.Remove(hang) }
}

func get(ctx context.Context, client *http.Client, url string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func TestHangingPlugin(t *testing.T) {
	for name, newClient := range map[string]func(*rest.Config) (*http.Client, error){
		"For":    For,
		"Config": func(c *rest.Config) (*http.Client, error) { return rest.HTTPClientFor(Config(c)) },
	} {
		t.Run(name, func(t *testing.T) {
			served := make(chan string, 2*maxAbandonedRequests)
			config, release := withPlugin(t, func(_ http.ResponseWriter, r *http.Request) {
				served <- r.URL.Path + " " + r.Header.Get("Authorization") + " " + r.Header.Get("Impersonate-User")
			})
			config.Impersonate.UserName = "alice"
			client, err := newClient(config)
			if err != nil {
				t.Fatal(err)
			}
			for range maxAbandonedRequests - 1 {
				if err := get(t.Context(), client, config.Host+"/late", time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
					t.Fatalf("the request ended with %v", err)
				}
			}
			err = get(t.Context(), client, config.Host+"/late", 2*hangThreshold)
			if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, ErrNoCredentials) || !strings.Contains(err.Error(), "the credential plugin sh has") {
				t.Fatalf("the request that waited long ended with %v", err)
			}
			if err := get(t.Context(), client, config.Host+"/late", time.Hour); !errors.Is(err, ErrNoCredentials) {
				t.Fatalf("one request too many ended with %v", err)
			}
			release()
			if err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
				return get(ctx, client, config.Host+"/again", time.Minute) == nil, nil
			}); err != nil {
				t.Fatalf("no recovery: %v", err)
			}
			if got := <-served; got != "/again Bearer secret alice" || len(served) > 0 {
				t.Errorf("the server got %q and %d more", got, len(served))
			}
		})
	}
}

// Requests that wait for the server neither hold up others, nor are blamed on the plugin.
func TestSlowServer(t *testing.T) {
	arrived := make(chan struct{}, maxAbandonedRequests+1)
	config, release := withPlugin(t, func(_ http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		<-r.Context().Done()
	})
	release()
	client, err := For(config)
	if err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancelCause(t.Context())
	var requests sync.WaitGroup
	for range cap(arrived) {
		requests.Go(func() {
			if err := get(ctx, client, config.Host, time.Hour); err == nil || errors.Is(err, ErrNoCredentials) {
				t.Errorf("the request ended with %v", err)
			}
		})
	}
	for range cap(arrived) {
		<-arrived
	}
	end(context.DeadlineExceeded)
	requests.Wait()
}

// slowNetwork ends no request in time, and calls no hook of httptrace, as HTTP/2 may on a new connection.
type slowNetwork struct{}

func (slowNetwork) RoundTrip(*http.Request) (*http.Response, error) {
	<-time.After(time.Hour)
	return nil, errors.New("too late")
}

// A token file that answers is not blamed, however many requests run out of time, and however early.
func TestTokenFileIsNotBlamed(t *testing.T) {
	for _, timeout := range []time.Duration{0, time.Millisecond, 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "token")
			if err := os.WriteFile(file, []byte("secret"), 0o600); err != nil {
				t.Fatal(err)
			}
			client, err := For(&rest.Config{BearerTokenFile: file, Transport: slowNetwork{}})
			if err != nil {
				t.Fatal(err)
			}
			for i := range 2 * maxAbandonedRequests {
				if err := get(t.Context(), client, "https://server", timeout); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrNoCredentials) {
					t.Errorf("request %d with a timeout of %s ended with %v", i, timeout, err)
					break
				}
			}
			<-time.After(2 * time.Hour)
		})
	}
}
