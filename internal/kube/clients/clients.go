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

// Set holds the clients for one API server and one user. They share one HTTP client, but each has its own rate limiter.
type Set struct {
	// Config is the configuration that the set was built from. For another user, address or connection, modify a copy and call New.
	Config *rest.Config
	// Clock tracks the API server's time, taken from the responses to these clients.
	Clock *discovery.Clock

	Authentication authenticationv1client.AuthenticationV1Interface
	Authorization  authorizationv1client.AuthorizationV1Interface
	Coordination   coordinationv1client.CoordinationV1Interface
	Core           corev1client.CoreV1Interface
	Endpoints      discoveryv1client.EndpointSlicesGetter
	// Dynamic is for all other kinds: typed clients for them would make the program a sixth larger.
	Dynamic dynamic.Interface

	httpClient *http.Client
}

// New builds the clients. It sends no request.
func New(config *rest.Config) (*Set, error) {
	s := &Set{Config: config, Clock: &discovery.Clock{}}
	clockConfig := rest.CopyConfig(config)
	clockConfig.Wrap(s.Clock.Listen)
	var err error
	if s.httpClient, err = rest.HTTPClientFor(clockConfig); err != nil {
		return nil, fmt.Errorf("creating the client: %w", err)
	}
	var errs [6]error
	s.Authentication, errs[0] = authenticationv1client.NewForConfigAndClient(config, s.httpClient)
	s.Authorization, errs[1] = authorizationv1client.NewForConfigAndClient(config, s.httpClient)
	s.Coordination, errs[2] = coordinationv1client.NewForConfigAndClient(config, s.httpClient)
	s.Core, errs[3] = corev1client.NewForConfigAndClient(config, s.httpClient)
	s.Endpoints, errs[4] = discoveryv1client.NewForConfigAndClient(config, s.httpClient)
	s.Dynamic, errs[5] = dynamic.NewForConfigAndClient(config, s.httpClient)
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, fmt.Errorf("creating the client: %w", err)
	}
	return s, nil
}

// Discovery returns a new client that finds out which APIs the server serves.
func (s *Set) Discovery() *discovery.Discovery {
	return discovery.NewDiscovery(discovery.Through(s.Coordination.RESTClient())).OrUnlisted(coordinationv1beta1.SchemeGroupVersion)
}

// CloseIdleConnections closes the idle connections. Call it only if no other Set shares this set's connections.
func (s *Set) CloseIdleConnections() { s.httpClient.CloseIdleConnections() }
