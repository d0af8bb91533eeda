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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

func TestOffice(t *testing.T) {
	now := time.Date(2026, 5, 4, 3, 2, 1, 0, time.UTC)
	a, b := &client{}, &client{}
	type step struct {
		what   string
		do     func(*office)
		held   bool
		next   *client
		stands bool
	}
	nothing := func(*office) {}
	begin := func(token string) func(*office) { return func(o *office) { o.begin(fencing.MustParseToken(token)) } }
	ask := func(c *client) func(*office) { return func(o *office) { o.ask(c) } }
	leave := func(c *client) func(*office) { return func(o *office) { o.leave(c) } }
	for name, test := range map[string]struct {
		office office
		steps  []step
	}{
		"a Pod stands without clients": {office{}, []step{
			{"at first", nothing, false, nil, true},
			{"leads", begin("1"), true, nil, true},
			{"client asks", ask(a), true, a, true},
		}},
		"on request, it stands while a client asks": {office{onRequest: true}, []step{
			{"at first", nothing, false, nil, false},
			{"asks", ask(a), false, nil, true},
			{"gives up", leave(a), false, nil, false},
			{"asks again", ask(a), false, nil, true},
			{"leads", begin("1"), true, a, true},
			{"closes", leave(a), true, nil, false},
			{"the work has stopped", func(o *office) { o.end(); o.stopped() }, true, nil, false},
			{"the lease has moved", nothing, false, nil, false},
		}},
		"the next client has its turn in another term": {office{}, []step{
			{"first asks", ask(a), false, nil, true},
			{"second asks", ask(b), false, nil, true},
			{"leads", begin("1"), true, a, true},
			{"first closes", leave(a), true, nil, false},
			{"the term ends", (*office).end, true, nil, false},
			{"the work has stopped", (*office).stopped, true, nil, false},
			{"the lease has moved", nothing, false, nil, true},
			{"leads again", begin("2"), true, b, true},
		}},
		"no two clients work under the same token": {office{}, []step{
			{"asks", ask(a), false, nil, true},
			{"leads", begin("1"), true, a, true},
			{"the lease is lost", (*office).end, true, nil, true},
			{"closes", func(o *office) { o.leave(a); o.stopped() }, true, nil, true},
			{"another asks", ask(b), true, nil, true},
			{"the term continues", begin("1"), true, nil, false},
			{"it is over", func(o *office) { o.end(); o.stopped() }, false, nil, true},
			{"a new term", begin("2"), true, b, true},
		}},
		"nobody's turn comes while the Pod stands aside": {office{aside: now.Add(1)}, []step{
			{"asks", ask(a), false, nil, false},
			{"leads nevertheless", begin("1"), true, nil, false},
			{"time is up", func(o *office) { o.aside = now }, true, a, true},
		}},
		"a client that is told to stop keeps its turn": {office{}, []step{
			{"asks", ask(a), false, nil, true},
			{"leads", begin("1"), true, a, true},
			{"another asks", ask(b), true, nil, true},
			{"the term ends", (*office).end, true, nil, true},
			{"the lease is lost", nothing, false, nil, true},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range test.steps {
				s.do(&test.office)
				if next, stands := test.office.decide(s.held, now); next != s.next || stands != s.stands {
					t.Fatalf("%s: next client %p, stands: %t, want %p, %t", s.what, next, stands, s.next, s.stands)
				}
			}
		})
	}
}
