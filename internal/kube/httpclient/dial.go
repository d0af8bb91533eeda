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

// SetupTimeout limits the DNS lookup and the dial together, as in client-go, and also the TLS handshake. Requests time out sooner, but
// net/http continues to set up the connection, and uses it for a later request.
const SetupTimeout = 30 * time.Second

// connectionAttemptDelay is how long one address is tried before the next is tried in parallel. The value is from RFC 8305.
const connectionAttemptDelay = 250 * time.Millisecond

// DialFunc is the type of rest.Config.Dial.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer returns a dial function that tolerates slow DNS or a slow network, but does not wait for a dead address if the host has another.
// net.Dialer cannot do both, because the lookup and all addresses share one timeout.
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
	return d.dialFirst(ctx, network, ips, port)
}

// dialFirst returns the first connection that succeeds to any of the addresses, or else the first error. The other attempts end with ctx.
func (d dialer) dialFirst(ctx context.Context, network string, ips []string, port string) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	results := make(chan result)
	done := make(chan struct{})
	defer close(done)
	attempt := func(ip string) {
		conn, err := d.connect(ctx, network, net.JoinHostPort(ip, port))
		select {
		case results <- result{conn, err}:
		case <-done:
			if err == nil {
				_ = conn.Close()
			}
		}
	}
	var firstErr error
	var started, failed int
	for failed < len(ips) {
		var nextAttempt <-chan time.Time
		if started < len(ips) {
			go attempt(ips[started])
			started++
			nextAttempt = time.After(connectionAttemptDelay)
		}
		select {
		case outcome := <-results:
			if outcome.err == nil {
				return outcome.conn, nil
			}
			firstErr = cmp.Or(firstErr, outcome.err)
			failed++
		case <-nextAttempt:
		}
	}
	return nil, firstErr
}

// OwnerOfConnections returns the http.Transport below all wrappers, or nil if a wrapper cannot be unwrapped.
func OwnerOfConnections(wrapped http.RoundTripper) *http.Transport {
	switch t := wrapped.(type) {
	case *http.Transport:
		return t
	case utilnet.RoundTripperWrapper:
		return OwnerOfConnections(t.WrappedRoundTripper())
	}
	return nil
}
