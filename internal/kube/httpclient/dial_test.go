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
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestDial(t *testing.T) {
	const never = time.Hour
	const refuses = time.Duration(-1)
	for name, test := range map[string]struct {
		lookup    time.Duration
		addresses []time.Duration
		takes     time.Duration
		fails     bool
	}{
		"a slow name server":        {lookup: 20 * time.Second, addresses: []time.Duration{0}, takes: 20 * time.Second},
		"a slow network":            {addresses: []time.Duration{20 * time.Second, never}, takes: 20 * time.Second},
		"the first address is dead": {addresses: []time.Duration{never, 0}, takes: connectionAttemptDelay},
		"the first address refuses": {addresses: []time.Duration{refuses, 0}},
		"all refuse":                {addresses: []time.Duration{refuses, refuses}, fails: true},
		"all are dead":              {addresses: []time.Duration{never, never}, takes: SetupTimeout, fails: true},
		"no name server":            {lookup: never, takes: SetupTimeout, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				wait := func(ctx context.Context, d time.Duration) error {
					if d == refuses {
						return errors.New("connection refused")
					}
					select {
					case <-ctx.Done():
						return ctx.Err()
					case <-time.After(d):
						return nil
					}
				}
				d := dialer{
					lookup: func(ctx context.Context, _ string) ([]string, error) {
						return []string{"127.0.0.1", "::1"}[:len(test.addresses)], wait(ctx, test.lookup)
					},
					connect: func(ctx context.Context, _, address string) (net.Conn, error) {
						if err := wait(ctx, test.addresses[map[string]int{"127.0.0.1:443": 0, "[::1]:443": 1}[address]]); err != nil {
							return nil, err
						}
						conn, _ := net.Pipe()
						return conn, nil
					},
				}
				began := time.Now()
				conn, err := d.dial(t.Context(), "tcp", "server:443")
				if took := time.Since(began); took != test.takes || (err != nil) != test.fails || (conn == nil) != test.fails {
					t.Errorf("ended after %s with %v, want %s", took, err, test.takes)
				}
			})
		})
	}
}
