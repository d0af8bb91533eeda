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

package coordinator

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// healthServer serves /healthz and /readyz as controller-runtime does. In addition, /readyz?verbose, and /readyz when it
// fails, say what the API server supports and what keeps the coordinator from its work. That names rights and API versions,
// but no secrets.
//
// needsRestart returns what only a restart can repair.
// problem returns what keeps the coordinator from its work, and found what the API server supports, one line each.
func healthServer(address string, needsRestart, problem func() error, found func() []string) manager.Runnable {
	mux := http.NewServeMux()
	handle := func(path string, handler http.Handler) {
		mux.Handle(path, http.StripPrefix(path, handler))
		mux.Handle(path+"/", http.StripPrefix(path, handler))
	}
	handle("/healthz", &healthz.Handler{Checks: map[string]healthz.Checker{
		"ping": healthz.Ping, "credentials": func(*http.Request) error { return needsRestart() },
	}})
	ready := &healthz.Handler{Checks: map[string]healthz.Checker{"coordinating": func(*http.Request) error { return problem() }}}
	handle("/readyz", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ready.ServeHTTP(w, r)
		present := problem()
		if strings.Trim(r.URL.Path, "/") != "" || present == nil && !r.URL.Query().Has("verbose") {
			return
		}
		lines := found()
		if present != nil {
			lines = append(lines, "coordinating: "+present.Error())
		}
		_, _ = fmt.Fprint(w, "\n"+strings.Join(lines, "\n")+"\n")
	}))
	timeout := time.Second
	return &manager.Server{
		Name: "health",
		Server: &http.Server{
			Addr: address, Handler: mux,
			MaxHeaderBytes: 1 << 16, IdleTimeout: 90 * time.Second, ReadHeaderTimeout: 10 * time.Second,
		},
		ShutdownTimeout: &timeout,
	}
}
