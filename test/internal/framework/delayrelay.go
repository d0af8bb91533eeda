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

package framework

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// delayRelay applies Delays to what a kube-apiserver sends to one client. It opens one connection to the server for each of the client's,
// with the same protocol, and answers nothing itself. So a frozen server or a Proxy behind it still looks the same to the client.
// It terminates TLS, and therefore passes on tokens but no client certificates.
type delayRelay struct {
	listener    net.Listener
	server      string
	certificate tls.Certificate
	roots       *x509.CertPool
	cancel      context.CancelFunc
	tasks       sync.WaitGroup
}

func startDelayRelay(n *Node, client string) (*delayRelay, error) {
	pki, delays := n.cluster.pki, n.cluster.opts.Delays
	r := &delayRelay{server: strings.TrimPrefix(n.APIServer.URL(), "https://"), roots: x509.NewCertPool()}
	r.roots.AppendCertsFromPEM(pki.caPEM)
	var err error
	if r.certificate, err = tls.LoadX509KeyPair(pki.certFile, pki.keyFile); err != nil {
		return nil, err
	}
	if r.listener, err = new(net.ListenConfig).Listen(context.Background(), "tcp", net.JoinHostPort(n.APIServer.Host(), "0")); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	r.cancel = cancel
	r.tasks.Go(func() {
		for connection := 0; ; connection++ {
			conn, err := r.listener.Accept()
			if err != nil {
				return
			}
			r.tasks.Go(func() { r.serve(ctx, conn, delays.sequence(client, connection)) })
		}
	})
	return r, nil
}

func (r *delayRelay) close() {
	_ = r.listener.Close()
	r.cancel()
	r.tasks.Wait()
}

// serve relays one connection until either end closes it, or ctx ends.
func (r *delayRelay) serve(ctx context.Context, conn net.Conn, nextDelay func() time.Duration) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	var server *tls.Conn
	client := tls.Server(conn, &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		dialer := tls.Dialer{Config: &tls.Config{RootCAs: r.roots, NextProtos: hello.SupportedProtos, MinVersion: tls.VersionTLS12}}
		dialed, err := dialer.DialContext(ctx, "tcp", r.server)
		if err != nil {
			// The client is to see a broken connection, and not a TLS alert.
			reset(conn)
			return nil, err
		}
		server = dialed.(*tls.Conn)
		context.AfterFunc(ctx, func() { _ = server.NetConn().Close() })
		config := &tls.Config{Certificates: []tls.Certificate{r.certificate}, MinVersion: tls.VersionTLS12}
		if protocol := server.ConnectionState().NegotiatedProtocol; protocol != "" {
			config.NextProtos = []string{protocol}
		}
		return config, nil
	}})
	if client.HandshakeContext(ctx) != nil {
		return
	}
	r.tasks.Go(func() {
		// If the server has gone, the client still gets what the server sent before.
		_, _ = io.Copy(server, client)
		_ = server.NetConn().Close()
	})
	read := readChunk
	if server.ConnectionState().NegotiatedProtocol == "h2" {
		read = readFrame
	}
	parts := make(chan responsePart)
	r.tasks.Go(func() {
		defer close(parts)
		for part, err := read(server); err == nil; part, err = read(server) {
			parts <- part
		}
	})
	deliverLate(client, parts, nextDelay)
}

// responsePart is a piece of what a server sends.
type responsePart struct {
	bytes []byte
	// stream is the HTTP/2 stream. With HTTP/1.1, the whole connection is stream 0.
	stream uint32
	// mayDelay is false for the frames of HTTP/2 that carry no body. Headers share one compression state, so they must keep their order.
	mayDelay bool
}

// readChunk reads the next bytes of an HTTP/1.1 connection.
func readChunk(from io.Reader) (responsePart, error) {
	buffer := make([]byte, 16<<10)
	n, err := io.ReadAtLeast(from, buffer, 1)
	return responsePart{bytes: buffer[:n], mayDelay: true}, err
}

// readFrame reads the next frame of an HTTP/2 connection. RFC 9113, section 4.1, has the layout.
func readFrame(from io.Reader) (responsePart, error) {
	const headerSize, typeData = 9, 0
	header := make([]byte, headerSize)
	if _, err := io.ReadFull(from, header); err != nil {
		return responsePart{}, err
	}
	length, frameType, stream := binary.BigEndian.Uint32(header)>>8, header[3], binary.BigEndian.Uint32(header[5:])
	frame := slices.Concat(header, make([]byte, length))
	_, err := io.ReadFull(from, frame[headerSize:])
	return responsePart{bytes: frame, stream: stream, mayDelay: frameType == typeData}, err
}

// deliverLate writes each part after its delay, but never before an earlier part of its stream. Delays count from a part's arrival, so they
// do not add up. It returns once parts is closed and all have been written.
func deliverLate(to io.Writer, parts <-chan responsePart, nextDelay func() time.Duration) {
	type heldPart struct {
		responsePart
		due time.Time
	}
	// held is sorted by due.
	var held []heldPart
	for parts != nil || len(held) > 0 {
		var firstIsDue <-chan time.Time
		if len(held) > 0 {
			firstIsDue = time.After(time.Until(held[0].due))
		}
		select {
		case <-firstIsDue:
			// If the client has gone, the relay closes the connection to the server, which ends parts.
			_, _ = to.Write(held[0].bytes)
			held = held[1:]
		case part, open := <-parts:
			if !open {
				parts = nil
				continue
			}
			due := time.Now()
			if part.mayDelay {
				due = due.Add(nextDelay())
			}
			i := len(held)
			for i > 0 && held[i-1].due.After(due) && held[i-1].stream != part.stream {
				i--
			}
			if i > 0 && held[i-1].due.After(due) {
				due = held[i-1].due
			}
			held = slices.Insert(held, i, heldPart{part, due})
		}
	}
}
