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
	"cmp"
	"context"
	"net"
	"net/http"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// SetupTimeout limits the lookup and the dial together, as in client-go, and also the TLS handshake. No request waits that long:
// net/http goes on setting up a connection when its request has ended, and gives it to a later one.
const SetupTimeout = 30 * time.Second

// headStart is how long an address is tried alone before the next one is tried as well. It is the value of RFC 8305.
const headStart = 250 * time.Millisecond

// DialFunc is the type of rest.Config.Dial.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer returns a dial that waits for a slow name server or network, but not for a dead address if the name has another.
// net.Dialer can do only one of the two, since the lookup and all addresses share its timeout.
func Dialer(keepAlive net.KeepAliveConfig) DialFunc {
	return dialer{net.DefaultResolver.LookupHost, (&net.Dialer{KeepAliveConfig: keepAlive}).DialContext}.dial
}

type dialer struct {
	lookup  func(ctx context.Context, host string) ([]string, error)
	connect DialFunc
}

func (d dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, SetupTimeout)
	defer cancel()
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return d.connect(ctx, network, address)
	}
	ips, err := d.lookup(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return d.race(ctx, network, ips, port)
}

// race returns the first connection to any of the addresses, or else the first error. The other attempts end with ctx.
func (d dialer) race(ctx context.Context, network string, ips []string, port string) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	results := make(chan result)
	over := make(chan struct{})
	defer close(over)
	attempt := func(ip string) {
		conn, err := d.connect(ctx, network, net.JoinHostPort(ip, port))
		select {
		case results <- result{conn, err}:
		case <-over:
			if err == nil {
				_ = conn.Close()
			}
		}
	}
	var failure error
	for begun, failed := 0, 0; failed < len(ips); {
		var next <-chan time.Time
		if begun < len(ips) {
			go attempt(ips[begun])
			begun++
			next = time.After(headStart)
		}
		select {
		case got := <-results:
			if got.err == nil {
				return got.conn, nil
			}
			failure = cmp.Or(failure, got.err)
			failed++
		case <-next:
		}
	}
	return nil, failure
}

// OwnerOfConnections returns the transport below all wrappers; nil if it is not known.
func OwnerOfConnections(wrapped http.RoundTripper) *http.Transport {
	switch t := wrapped.(type) {
	case *http.Transport:
		return t
	case utilnet.RoundTripperWrapper:
		return OwnerOfConnections(t.WrappedRoundTripper())
	}
	return nil
}
