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

package handoffs

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/blang/semver/v4"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"

	"github.com/lease-coordinator/coordinator/internal/kube/apiserver"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade/tools"
)

// announcers stand in for the kube-apiservers of tools.Nodes, where a coordinator tells them apart: in the EndpointSlice default/kubernetes,
// and in what each says of its shutdown and its version. Three real ones for each control plane would not fit a small machine.
type announcers struct {
	cluster *framework.Cluster
	slice   *discoveryv1.EndpointSlice
	servers []*http.Server

	mu     sync.Mutex
	states map[string]serverState
}

// serverState is zero while a kube-apiserver is away.
type serverState struct {
	// version is set while it serves, and stopping in its shutdown delay.
	version  string
	stopping bool
}

// announcerIP returns a loopback address, which only Linux has without a set-up. An EndpointSlice has one port for all its addresses.
func announcerIP(node string) string {
	return fmt.Sprint("127.0.0.", 2+slices.Index(tools.Nodes, node))
}

// startAnnouncers returns servers that are all away. The caller must close them.
func startAnnouncers(ctx context.Context, cluster *framework.Cluster) (*announcers, error) {
	a := &announcers{cluster: cluster, states: map[string]serverState{}}
	if err := a.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("standing in for the nodes' kube-apiservers: %w", err), a.close())
	}
	return a, nil
}

func (a *announcers) start(ctx context.Context) error {
	certificate, err := a.cluster.ServingCertificate()
	if err != nil {
		return err
	}
	port := 0
	for _, node := range tools.Nodes {
		address := net.JoinHostPort(announcerIP(node), strconv.Itoa(port))
		listener, err := tls.Listen("tcp", address, &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS12})
		if err != nil {
			return err
		}
		port = listener.Addr().(*net.TCPAddr).Port
		server := &http.Server{Handler: a.handler(node), ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
		a.servers = append(a.servers, server)
		go func() { _ = server.Serve(listener) }()
	}
	a.slice = &discoveryv1.EndpointSlice{
		Namespace: metav1.NamespaceDefault, Name: apiserver.EndpointSlice,
		// The type IPv4 has no loopback addresses.
		AddressType: discoveryv1.AddressTypeFQDN,
		Ports:       []discoveryv1.EndpointPort{{Port: new(int32(port))}},
	}
	return a.cluster.Client().Create(ctx, a.slice)
}

func (a *announcers) close() (err error) {
	for _, server := range a.servers {
		err = errors.Join(err, server.Close())
	}
	return err
}

// set changes the state of a node's kube-apiserver, and lists those that serve. Only one goroutine may call it.
func (a *announcers) set(ctx context.Context, node string, state serverState) error {
	a.mu.Lock()
	a.states[node] = state
	a.slice.Endpoints = nil
	for _, node := range tools.Nodes {
		if a.states[node].version != "" {
			a.slice.Endpoints = append(a.slice.Endpoints, discoveryv1.Endpoint{Addresses: []string{announcerIP(node)}})
		}
	}
	a.mu.Unlock()
	return a.cluster.Client().Update(ctx, a.slice)
}

func (a *announcers) handler(node string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		a.mu.Lock()
		state := a.states[node]
		a.mu.Unlock()
		switch {
		case state.stopping:
			http.Error(w, "internal server error: process is shutting down", http.StatusInternalServerError)
		case state.version == "":
			panic(http.ErrAbortHandler)
		case r.URL.Path == "/version":
			v := semver.MustParse(state.version)
			_ = json.NewEncoder(w).Encode(version.Info{Major: fmt.Sprint(v.Major), Minor: fmt.Sprint(v.Minor)})
		default:
			_, _ = io.WriteString(w, "ok")
		}
	}
}
