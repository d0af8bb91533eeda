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

package sidecar

import (
	"bufio"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

// BenchmarkEvents changes the leader with 1,000 clients of GET /events, and measures how long each takes to be told. The
// clients run in the same process, and take as much of it as the sidecar.
func BenchmarkEvents(b *testing.B) {
	const clients = 1000
	e, socket := serveElection(b)
	e.Withdraw()
	type arrival struct {
		name string
		at   time.Time
	}
	told := make(chan arrival, clients)
	for range clients {
		c, err := net.Dial("unix", socket)
		if err != nil {
			b.Fatal(err)
		}
		defer c.Close()
		if _, err := c.Write([]byte("GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n")); err != nil {
			b.Fatal(err)
		}
		go func() {
			for lines := bufio.NewScanner(c); lines.Scan(); {
				if data, ok := strings.CutPrefix(lines.Text(), `data: {"name":"`); ok {
					name, _, _ := strings.Cut(data, `"`)
					told <- arrival{name, time.Now()}
				}
			}
		}()
	}
	var took []time.Duration
	change := func(name string) {
		began := time.Now()
		e.see(name)
		for heard := 0; heard < clients; {
			if a := <-told; a.name == name {
				took = append(took, a.at.Sub(began))
				heard++
			}
		}
	}
	change("first")
	took = nil
	n := 0
	for b.Loop() {
		n++
		change(fmt.Sprintf("pod-%d", n))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds())/1000, "p50-ms")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds())/1000, "p99-ms")
	b.ReportMetric(float64(took[len(took)-1].Microseconds())/1000, "max-ms")
}
