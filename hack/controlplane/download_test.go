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

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// slowServer returns a client whose server waits before its header, and before each byte of the body. The connection is in memory,
// so that time can be virtual.
func slowServer(t *testing.T, beforeHeader time.Duration, beforeBytes []time.Duration) *http.Client {
	client, server := net.Pipe()
	send := func(after time.Duration, text string) {
		select {
		case <-time.After(after):
			_, _ = io.WriteString(server, text) // The client may have given up.
		case <-t.Context().Done():
		}
	}
	go func() {
		defer server.Close()
		if _, err := http.ReadRequest(bufio.NewReader(server)); err != nil {
			t.Error(err)
		}
		send(beforeHeader, fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n", len(beforeBytes)))
		for _, pause := range beforeBytes {
			send(pause, "x")
		}
	}()
	return &http.Client{Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return client, nil }}}
}

func TestDownloadEndsOnlyWhenItStalls(t *testing.T) {
	const slow, stalled = stallLimit - time.Second, stallLimit + time.Second
	for _, tt := range []struct {
		name         string
		beforeHeader time.Duration
		beforeBytes  []time.Duration
		took         time.Duration
		err          error
	}{
		{"a slow download finishes", slow, slices.Repeat([]time.Duration{slow}, 99), 100 * slow, nil},
		{"the server never answers", stalled, []time.Duration{0}, stallLimit, errStalled},
		{"the body never begins", 0, []time.Duration{stalled}, stallLimit, errStalled},
		{"the body stops halfway", 0, []time.Duration{slow, stalled}, slow + stallLimit, errStalled},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				data, err := download(t.Context(), slowServer(t, tt.beforeHeader, tt.beforeBytes), "http://127.0.0.1/file")
				if took := time.Since(began); !errors.Is(err, tt.err) || took != tt.took {
					t.Errorf("ended after %s with %v, want %s and %v", took, err, tt.took, tt.err)
				}
				if want := strings.Repeat("x", len(tt.beforeBytes)); err == nil && string(data) != want {
					t.Errorf("got %q, want %q", data, want)
				}
			})
		})
	}
}
