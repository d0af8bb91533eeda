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

package candidate

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	clientdiscovery "k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	authorizationv1client "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

var leaseResource = coordinationv1.SchemeGroupVersion.WithResource("leases")

// api is the candidate's own connection to the API server. It shares nothing with the caller's clients that could delay a
// renewal.
type api struct {
	http      *http.Client
	dynamic   dynamic.Interface
	discovery *discovery.Discovery
	progress  *discoveryProgress
	reviews   discovery.Reviews
	namespace string
	// borrowed says that the transport is the caller's.
	borrowed bool
	// timeout is how long a request may go unanswered before it is sent again in parallel, and patience how long it may
	// take in all. See persist.
	timeout, patience time.Duration
}

// connect creates the clients. It sends no request.
func connect(config *rest.Config, namespace string, timeout time.Duration) (*api, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst, config.RateLimiter = -1, 0, nil
	config.UserAgent = "lease-coordinator-candidate"
	// A watch is meant to last. Each request gets a deadline of its own.
	config.Timeout = 0
	config.ContentConfig = rest.ContentConfig{ContentType: "application/json"}
	config.WarningHandler, config.WarningHandlerWithContext = rest.NoWarnings{}, nil
	if config.Transport == nil {
		// With HTTP/2 all requests share one connection, and if it hangs, all of them hang until a health check notices.
		// With HTTP/1.1 a request that times out closes its connection, and the next one opens a new one.
		config.NextProtos = []string{"http/1.1"}
		if config.Dial == nil {
			// The kernel tells a quiet watch from a dead one.
			config.Dial = httpclient.Dialer(net.KeepAliveConfig{Enable: true, Idle: max(2*timeout, time.Second), Interval: max(timeout, time.Second), Count: 3})
		}
		if config.Proxy == nil {
			// This is the default, set explicitly: client-go shares transports that have no such function, and keeps them
			// for ever.
			config.Proxy = http.ProxyFromEnvironment
		}
		config.WrapTransport = transport.Wrappers(awaitHandshakes, config.WrapTransport)
	}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return impatient{next} })
	client, err := httpclient.For(config)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	dynamicClient, err := dynamic.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	discoveryClient, err := clientdiscovery.NewDiscoveryClientForConfigAndClient(config, client)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	a := &api{http: client, dynamic: dynamicClient, namespace: namespace, borrowed: config.Transport != nil, timeout: timeout, patience: 4 * timeout}
	if a.reviews.Client, err = authorizationv1client.NewForConfigAndClient(config, client); err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	get := discovery.Through(discoveryClient.RESTClient())
	a.progress = newDiscoveryProgress(func(ctx context.Context, path string) ([]byte, error) {
		return persist(ctx, a, func(ctx context.Context) ([]byte, error) { return get(ctx, path) })
	})
	a.discovery = discovery.NewDiscovery(a.progress.get)
	return a, nil
}

// awaitHandshakes lets a TLS handshake outlast the request that began it.
func awaitHandshakes(next http.RoundTripper) http.RoundTripper {
	if connections := httpclient.OwnerOfConnections(next); connections != nil {
		connections.TLSHandshakeTimeout = httpclient.SetupTimeout
	}
	return next
}

// close closes idle connections, unless the caller has provided the transport.
func (a *api) close() {
	if a.borrowed {
		return
	}
	for next := a.http.Transport; next != nil; {
		switch t := next.(type) {
		case interface{ CloseIdleConnections() }:
			t.CloseIdleConnections()
			return
		case utilnet.RoundTripperWrapper:
			next = t.WrappedRoundTripper()
		default:
			return
		}
	}
}

// noted returns the error of a request as it is, and closes idle connections if there was no answer. If one connection is
// dead, the idle ones most likely are too, and each would cost a timeout to find out. The same goes for a server that fails, which a
// load balancer avoids only for new connections, and for a rejected certificate, which only a new connection reads again.
func (a *api) noted(err error, setup *httpclient.Setup) error {
	var answered apierrors.APIStatus
	switch {
	case err == nil:
	case !errors.As(err, &answered):
		a.unanswered(setup)
	case answered.Status().Code >= http.StatusInternalServerError, apierrors.IsUnauthorized(err):
		a.close()
	}
	return err
}

// unanswered closes idle connections, unless the request lacked a connection rather than an answer.
func (a *api) unanswered(setup *httpclient.Setup) {
	if !setup.TookMostTime() {
		a.close()
	}
}

// impatient is a transport that drops the header by which client-go is told to repeat a request. If a write was carried out
// although the server says otherwise, its repetition would conflict with it, as if somebody else had written.
type impatient struct{ next http.RoundTripper }

func (t impatient) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(r)
	if err == nil {
		response.Header.Del("Retry-After")
	}
	return response, err
}

// WrappedRoundTripper lets client-go find the transport below.
func (t impatient) WrappedRoundTripper() http.RoundTripper { return t.next }

func (a *api) leases() dynamic.ResourceInterface {
	return a.dynamic.Resource(leaseResource).Namespace(a.namespace)
}

func (a *api) candidates(kind schema.GroupVersionResource) dynamic.ResourceInterface {
	return a.dynamic.Resource(kind).Namespace(a.namespace)
}

func onlyThe(name string) metav1.ListOptions {
	return metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, name).String()}
}

// read returns an object and its version. If there is none, it returns nil and the version of the list that shows so, which
// a GET would not have.
func (a *api) read(ctx context.Context, of dynamic.ResourceInterface, name string) (*unstructured.Unstructured, uint64, error) {
	list, err := persist(ctx, a, func(ctx context.Context) (*unstructured.UnstructuredList, error) {
		return of.List(ctx, onlyThe(name))
	})
	if err != nil {
		return nil, 0, err
	}
	for i := range list.Items {
		if item := &list.Items[i]; item.GetName() == name {
			v, err := parseObjectVersion(item.GetResourceVersion())
			return item, v, err
		}
	}
	v, err := parseObjectVersion(list.GetResourceVersion())
	return nil, v, err
}

// parseObjectVersion parses a resourceVersion. Kubernetes guarantees that they are numbers, and increase.
func parseObjectVersion(s string) (uint64, error) {
	v, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("reading resourceVersion %q: %w", s, err)
	}
	return v, nil
}

// outcomeOf says what became of a write that returned err. missing is the outcome if the object does not exist.
func outcomeOf(err error, missing candidacy.Outcome) candidacy.Outcome {
	switch {
	case err == nil:
		return candidacy.Succeeded
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err):
		return candidacy.Conflicted
	case apierrors.IsNotFound(err) && !unserved(err):
		return missing
	}
	return candidacy.Failed
}
