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

// Package clients builds the API clients of the commands that examine and move leaders.
package clients

import (
	"cmp"
	"fmt"
	"net/http"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	"k8s.io/client-go/dynamic"
	authenticationv1client "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	discoveryv1client "k8s.io/client-go/kubernetes/typed/discovery/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// Set has the clients for one API server and one user. They share one HTTP client, but each has the configured rate limit to itself.
type Set struct {
	// Config is what the set was built from. For another user, address or connection, change a copy and call New.
	Config *rest.Config
	// Clock has the API server's time, from the answers to these clients.
	Clock *discovery.Clock

	Authentication authenticationv1client.AuthenticationV1Interface
	Authorization  authorizationv1client.AuthorizationV1Interface
	Coordination   coordinationv1client.CoordinationV1Interface
	Core           corev1client.CoreV1Interface
	Endpoints      discoveryv1client.EndpointSlicesGetter
	// Dynamic is for all other kinds: typed clients for them would make the program a sixth larger.
	Dynamic dynamic.Interface

	http *http.Client
}

// New builds the clients. It sends no request.
func New(config *rest.Config) (*Set, error) {
	s := &Set{Config: config, Clock: &discovery.Clock{}}
	listening := rest.CopyConfig(config)
	listening.Wrap(s.Clock.Listen)
	var err error
	if s.http, err = rest.HTTPClientFor(listening); err != nil {
		return nil, fmt.Errorf("creating the client: %w", err)
	}
	var errs [6]error
	s.Authentication, errs[0] = authenticationv1client.NewForConfigAndClient(config, s.http)
	s.Authorization, errs[1] = authorizationv1client.NewForConfigAndClient(config, s.http)
	s.Coordination, errs[2] = coordinationv1client.NewForConfigAndClient(config, s.http)
	s.Core, errs[3] = corev1client.NewForConfigAndClient(config, s.http)
	s.Endpoints, errs[4] = discoveryv1client.NewForConfigAndClient(config, s.http)
	s.Dynamic, errs[5] = dynamic.NewForConfigAndClient(config, s.http)
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, fmt.Errorf("creating the client: %w", err)
	}
	return s, nil
}

// Discovery returns a new way to ask what the API server serves.
func (s *Set) Discovery() *discovery.Discovery {
	return discovery.NewDiscovery(discovery.Through(s.Coordination.RESTClient())).OrUnlisted(coordinationv1beta1.SchemeGroupVersion)
}

// CloseIdleConnections is for a set whose connections no other shares.
func (s *Set) CloseIdleConnections() { s.http.CloseIdleConnections() }
