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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestWithdrawal(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		var why error
		a := join(t, api, "a", func(p *player, c *Config) {
			c.Lead = func(ctx context.Context) error {
				err := p.lead(ctx)
				why = context.Cause(ctx)
				return err
			}
			c.OnNewLeader = nil
		})
		pass(10 * time.Second)
		b := join(t, api, "b")
		pass(10 * time.Second)
		if !a.IsLeader() {
			t.Fatal("the first candidate does not lead")
		}

		a.Withdraw()
		pass(time.Second)
		if a.IsLeader() || !b.IsLeader() || a.Leader() != "b" || stateOf(api, "a") != "Withdrawn" {
			t.Errorf("the leader is %q, candidate %v", a.Leader(), api.Get(candidateResource, "a"))
		}
		within(t, "the hand-off", b.only("starts").Sub(a.only("stops")), 50*time.Millisecond)
		if why == nil || errors.Is(why, ErrLostLease) || errors.Is(why, ErrEndOfTerm) {
			t.Errorf("the term ended since %v", why)
		}

		a.Return()
		pass(time.Second)
		if api.Get(candidateResource, "a") == nil {
			t.Error("the candidate has not come back")
		}
		b.Withdraw()
		pass(time.Second)
		if !a.IsLeader() {
			t.Error("the candidate that came back does not lead")
		}
		alternate(t, a, b)
		for _, p := range []*player{a, b} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestWithdrawnFromTheStart(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Coordinate(t.Context())
		a := &player{t: t, result: make(chan error, 1)}
		c := config(api, "a")
		c.Lead = a.lead
		var err error
		if a.Candidate, err = New(c); err != nil {
			t.Fatal(err)
		}
		begun := time.Now()
		a.clock = func() time.Duration { return time.Hour + time.Since(begun) }
		a.Withdraw()
		ctx, cancel := context.WithCancel(t.Context())
		a.cancel = cancel
		go func() { a.result <- a.Run(ctx) }()
		// At its start it finds out whether it can lead, which stores nothing.
		pass(time.Second)
		if stored := api.Get(candidateResource, "a"); stored != nil {
			t.Errorf("a withdrawn candidate has registered: %v", stored)
		}
		settled := time.Now()
		pass(2 * time.Minute)
		for _, r := range api.Asked(settled) {
			if r.Verb != "GET" && r.Verb != "LIST" && r.Verb != "WATCH" {
				t.Errorf("a withdrawn candidate asks the API server to %s", r)
			}
		}
		a.Return()
		pass(10 * time.Second)
		if !a.IsLeader() {
			t.Error("the candidate does not lead")
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}
