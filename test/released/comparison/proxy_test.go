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

package comparison

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// proxy stands between the API server and one command at a time, and counts its requests. All its responses have the same date. doctor goes
// by that date, so both plugins examine the same moment.
type proxy struct {
	// kubeconfig is an administrator's.
	kubeconfig string

	mu    sync.Mutex
	clock clock
	// requests has the command's number of requests for each resource, and polled the URLs by which it has read or timed single Leases.
	requests map[string]int
	polled   map[string]bool
}

// clock is the time that a proxy shows.
type clock interface{ Now() time.Time }

type stopped time.Time

func (s stopped) Now() time.Time { return time.Time(s) }

func newProxy(t *testing.T, config *rest.Config, c clock) *proxy {
	p := &proxy{kubeconfig: filepath.Join(t.TempDir(), "kubeconfig"), clock: c, requests: map[string]int{}, polled: map[string]bool{}}
	target, err := url.Parse(config.Host)
	must(t, err)
	transport, err := rest.TransportFor(config)
	must(t, err)
	// client-go reads a kubeconfig's user, and --as, only for a server with TLS.
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		forwarder := httputil.NewSingleHostReverseProxy(target)
		forwarder.Transport = transport
		p.receive(request, forwarder)
		forwarder.ServeHTTP(w, request)
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	must(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"stopped": {Server: server.URL, InsecureSkipTLSVerify: true}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"admin": {Token: config.BearerToken}},
		Contexts:       map[string]*clientcmdapi.Context{"stopped": {Cluster: "stopped", AuthInfo: "admin"}},
		CurrentContext: "stopped",
	}, p.kubeconfig))
	return p
}

// receive counts a request, and has the forwarder edit its response.
func (p *proxy) receive(request *http.Request, forwarder *httputil.ReverseProxy) {
	p.mu.Lock()
	defer p.mu.Unlock()
	resource, query := resourceOf(request.URL.Path), request.URL.Query()
	// How often a command asks again for a Lease while it waits for a renewal depends on the machine.
	isRepeated := p.polled[request.URL.String()]
	readsOne := strings.HasPrefix(query.Get("fieldSelector"), "metadata.name=")
	// So does whether doctor's empty dry run is slow, and has to be timed again.
	timesWrite := request.Method == http.MethodPatch && query.Has("dryRun") && request.ContentLength == int64(len("{}"))
	if resource == "leases" && (readsOne || timesWrite) {
		p.polled[request.URL.String()] = true
	}
	if !isRepeated {
		p.requests[resource]++
	}
	now := p.clock.Now()
	story, isStory := p.clock.(storyClock)
	if isStory {
		askForJSON(request)
	}
	forwarder.ModifyResponse = func(response *http.Response) error {
		response.Header.Set("Date", now.UTC().Format(http.TimeFormat))
		switch {
		case query.Has("watch") && response.StatusCode == http.StatusOK:
			// Nothing changes in that moment, so a watch ends at once. adopt --all would wait for renewals.
			events := response.Body
			response.Body = http.NoBody
			return events.Close()
		case isStory && request.Method == http.MethodGet && response.StatusCode == http.StatusOK:
			return restamp(response, story, isRepeated)
		}
		return nil
	}
}

// resourceOf returns the resource of an API path, such as "pods", "discovery" for that of a group, and any other path as it is.
func resourceOf(path string) string {
	var rest []string
	switch parts := strings.Split(strings.Trim(path, "/"), "/"); {
	case parts[0] == "api" && len(parts) > 2:
		rest = parts[2:]
	case parts[0] == "apis" && len(parts) > 3:
		rest = parts[3:]
	case parts[0] == "api", parts[0] == "apis":
		return "discovery"
	default:
		return path
	}
	if rest[0] == "namespaces" && len(rest) > 2 {
		return rest[2]
	}
	return rest[0]
}

// counting returns a plugin that adds the number of requests to its results.
func (p *proxy) counting(run plugin) plugin {
	return func(ctx context.Context, input []byte, args ...string) (result, error) {
		r, err := run(ctx, input, args...)
		p.mu.Lock()
		defer p.mu.Unlock()
		r.requests = maps.Clone(p.requests)
		clear(p.requests)
		clear(p.polled)
		return r, err
	}
}
