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

package programs

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// crowd is many clients of GET /events on one sidecar, and what one of the API server hears of the same Lease.
type crowd struct {
	heard chan news

	mu sync.Mutex
	// changes are when the API server's own watch told of each write of the Lease.
	changes []time.Time
}

// news is that a client was told who leads.
type news struct {
	name string
	at   time.Time
}

// settle is how long after its start a sidecar has collected what only the start needed.
const settle = 30 * time.Second

// tellClients has two sidecars lead in turn, and measures how long after the API server's watch each client of a third one knows.
// It returns what memory that one takes before there are clients, and then.
func (m *measurement) tellClients(ctx context.Context) (alone, crowded int64, err error) {
	const lease = "example-sidecar"
	namespace, err := m.namespace(ctx, "config/samples/sidecar")
	if err != nil {
		return 0, 0, err
	}
	var followed *framework.Sidecar
	for _, name := range []string{"left", "right", "followed"} {
		s, err := m.node.StartSidecar(ctx, framework.ProgramOptions{Namespace: namespace, Lease: lease, Name: name, Binary: m.program})
		if err != nil {
			return 0, 0, err
		}
		defer func() { _ = s.Stop(context.WithoutCancel(ctx)) }()
		if err := m.registered(ctx, namespace, name); err != nil {
			return 0, 0, err
		}
		followed = s
	}
	if err := framework.Pause(ctx, settle); err != nil {
		return 0, 0, err
	}
	if alone, err = followed.RSS(); err != nil {
		return 0, 0, err
	}

	c := &crowd{heard: make(chan news, m.clients)}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := c.watch(ctx, m.node, namespace, lease); err != nil {
		return 0, 0, err
	}
	for range m.clients {
		if err := c.join(ctx, followed.Address); err != nil {
			return 0, 0, err
		}
	}
	for round := range m.rounds + 1 {
		to := []string{"left", "right"}[round%2]
		if err := m.prefer(ctx, namespace, to, round+1); err != nil {
			return 0, 0, err
		}
		all, err := c.hear(ctx, to, m.clients)
		if err != nil {
			return 0, 0, err
		}
		// Before the first hand-off, some were told when they joined.
		if round > 0 {
			since := c.lastChange(all[0])
			for _, at := range all {
				m.taken.Take(told, system, at.Sub(since))
				m.told = append(m.told, at.Sub(since))
			}
		}
		if err := framework.Pause(ctx, 500*time.Millisecond); err != nil {
			return 0, 0, err
		}
	}
	crowded, err = followed.RSS()
	return alone, crowded, err
}

// watch takes down every write of the Lease.
func (c *crowd) watch(ctx context.Context, node *framework.Node, namespace, lease string) error {
	w, err := node.Clientset().CoordinationV1().Leases(namespace).Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + lease})
	if err != nil {
		return fmt.Errorf("watching the lease: %w", err)
	}
	go func() {
		for range w.ResultChan() {
			c.mu.Lock()
			c.changes = append(c.changes, time.Now())
			c.mu.Unlock()
		}
	}()
	return nil
}

// lastChange is the last write of the Lease that was known before somebody was told who leads.
func (c *crowd) lastChange(before time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	i, _ := slices.BinarySearchFunc(c.changes, before, time.Time.Compare)
	if i == 0 {
		return before
	}
	return c.changes[i-1]
}

// join adds a client, which costs this process as little as possible.
func (c *crowd) join(ctx context.Context, address string) error {
	connection, err := net.Dial("tcp", address)
	if err != nil {
		return fmt.Errorf("joining the crowd: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = connection.Close() })
	if _, err := fmt.Fprintf(connection, "GET /events HTTP/1.1\r\nHost: %s\r\n\r\n", address); err != nil {
		return fmt.Errorf("joining the crowd: %w", err)
	}
	go func() {
		for lines := bufio.NewScanner(connection); lines.Scan(); {
			if data, found := strings.CutPrefix(lines.Text(), `data: {"name":"`); found {
				name, _, _ := strings.Cut(data, `"`)
				c.heard <- news{name, time.Now()}
			}
		}
	}()
	return nil
}

// hear waits until that many clients know that somebody leads, and returns when each was told, in order.
func (c *crowd) hear(ctx context.Context, name string, clients int) ([]time.Time, error) {
	var all []time.Time
	for len(all) < clients {
		select {
		case n := <-c.heard:
			if n.name == name {
				all = append(all, n.at)
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	slices.SortFunc(all, time.Time.Compare)
	return all, nil
}
