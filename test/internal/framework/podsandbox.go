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
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"runtime"
)

// podSandbox is what the containers of a Pod share: a host name, a service account's files, and a network that has only a loopback
// device. A manifest's ports therefore work as they are written. All that belongs to one thread, whose processes and sockets inherit it.
type podSandbox struct {
	ip    netip.Addr
	work  chan func()
	ended <-chan struct{}
}

// serviceAccountFiles are the contents of the files that a Pod has mounted, by their names.
type serviceAccountFiles map[string][]byte

var errSandboxGone = errors.New("the Pod is gone")

// newPodSandbox returns a sandbox that ends with the context, which kills its processes.
func newPodSandbox(ctx context.Context, host string, ip netip.Addr, account serviceAccountFiles) (*podSandbox, error) {
	s := &podSandbox{ip: ip, work: make(chan func()), ended: ctx.Done()}
	go func() {
		// The thread ends with this goroutine, and its namespaces with it.
		runtime.LockOSThread()
		for {
			select {
			case work := <-s.work:
				work()
			case <-s.ended:
				return
			}
		}
	}()
	if err := s.do(func() error { return isolateThread(host, ip, account) }); err != nil {
		return nil, fmt.Errorf("making the sandbox of Pod %s: %w", host, err)
	}
	return s, nil
}

// NoPodSandboxes says why StartKubelets cannot run Pods here; it is nil where it can.
func NoPodSandboxes(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	_, err := newPodSandbox(ctx, "trial", podNetwork.Addr().Next(), nil)
	return err
}

// do calls a function on the sandbox's thread.
func (s *podSandbox) do(work func() error) error {
	result := make(chan error, 1)
	select {
	case s.work <- func() { result <- work() }:
		return <-result
	case <-s.ended:
		return errSandboxGone
	}
}

// dial connects to a port at the Pod's address.
func (s *podSandbox) dial(ctx context.Context, port uint16) (conn net.Conn, err error) {
	err = s.do(func() (err error) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", netip.AddrPortFrom(s.ip, port).String())
		return err
	})
	return conn, err
}

// admit lets the Pod reach a loopback address of this machine, under the same address, until the context ends.
func (s *podSandbox) admit(ctx context.Context, address string) error {
	return s.do(func() error {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { _ = listener.Close() })
		go func() {
			for {
				inside, err := listener.Accept()
				if err != nil {
					return
				}
				go relay(ctx, inside, address)
			}
		}()
		return nil
	})
}

// relay joins a connection to a new one, until either ends. The client sees every fault as a closed connection.
func relay(ctx context.Context, inside net.Conn, address string) {
	defer inside.Close()
	outside, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	go func() {
		defer outside.Close()
		_, _ = io.Copy(outside, inside)
	}()
	_, _ = io.Copy(inside, outside)
}
