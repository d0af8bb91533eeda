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
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
)

// Server gives clients connections to an API server, and can replace their credentials and connections while they run.
type Server struct {
	load      func() (*rest.Config, error)
	restarted func()
	open      *connrotation.ConnectionTracker
	current   atomic.Pointer[rest.Config]
}

// NewServer calls load for the first time, and returns its error. restarted is called when the API server seems to have restarted.
func NewServer(load func() (*rest.Config, error), restarted func()) (*Server, error) {
	s := &Server{load: load, restarted: restarted, open: connrotation.NewConnectionTracker()}
	_, err := s.reload()
	return s, err
}

// Config returns the configuration for clients. Each gets connections of its own.
func (s *Server) Config() *rest.Config {
	config := rest.AnonymousClientConfig(s.current.Load())
	config.WrapTransport = func(http.RoundTripper) http.RoundTripper { return &reloading{server: s} }
	return config
}

// reload reads the credentials again. If they have changed and can be used, all clients reconnect with them.
func (s *Server) reload() (changed bool, err error) {
	next, err := s.load()
	if err != nil {
		return false, err
	}
	// By their contents, files are compared like everything else.
	if err := rest.LoadTLSFiles(next); err != nil {
		return false, fmt.Errorf("reading certificates: %w", err)
	}
	next.CertFile = ""
	next.KeyFile = ""
	next.CAFile = ""
	if old := s.current.Load(); old != nil {
		if next.Host != old.Host {
			return false, fmt.Errorf("the server has changed from %s to %s, which requires a restart", old.Host, next.Host)
		}
		if sameCredentials(old, next) {
			return false, nil
		}
	}
	if _, err := rest.TLSConfigFor(next); err != nil {
		return false, fmt.Errorf("reading certificates: %w", err)
	}
	s.current.Store(next)
	s.open.CloseAll()
	return true, nil
}

func sameCredentials(a, b *rest.Config) bool {
	// client-go follows a token file by itself.
	sameToken := a.BearerTokenFile == b.BearerTokenFile && (a.BearerTokenFile != "" || a.BearerToken == b.BearerToken)
	return sameToken && a.Username == b.Username && a.Password == b.Password &&
		reflect.DeepEqual(a.TLSClientConfig, b.TLSClientConfig) && reflect.DeepEqual(a.ExecProvider, b.ExecProvider)
}

// CertificateExpiry returns when the client certificate in use expires; zero if there is none, or if an exec plugin provides it.
func (s *Server) CertificateExpiry() time.Time {
	for block, rest := pem.Decode(s.current.Load().CertData); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			return certificate.NotAfter
		}
	}
	return time.Time{}
}

// reloading is the transport of one client. It is built again when the credentials have changed.
type reloading struct {
	server *Server

	mu        sync.Mutex
	builtFrom *rest.Config
	next      http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t *reloading) RoundTrip(r *http.Request) (*http.Response, error) {
	next, err := t.transport()
	if err != nil {
		return nil, fmt.Errorf("creating the transport: %w", err)
	}
	return next.RoundTrip(r)
}

// WrappedRoundTripper implements net.RoundTripperWrapper.
func (t *reloading) WrappedRoundTripper() http.RoundTripper {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.next
}

func (t *reloading) transport() (http.RoundTripper, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if current := t.server.current.Load(); current != t.builtFrom {
		next, err := newTransport(current, t.server.open)
		if err != nil {
			return nil, err
		}
		t.builtFrom, t.next = current, newCutOff(impatient{next}, t.server.restarted)
	}
	return t.next, nil
}
