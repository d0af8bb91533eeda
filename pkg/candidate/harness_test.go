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
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

type (
	object  = fakeapi.Object
	request = fakeapi.Request
	fault   = fakeapi.Fault
)

const ourResource = fakeapi.OurResource

var meta, spec, child, count = fakeapi.Meta, fakeapi.Spec, fakeapi.Child, fakeapi.Count

// player is a candidate of a test, and what it did. Times are virtual, so that they are exact.
type player struct {
	*Candidate
	t      *testing.T
	cancel context.CancelFunc
	result chan error

	// gate, if set, holds the event loop up until it is closed.
	gate atomic.Pointer[chan struct{}]

	mu        sync.Mutex
	did       []deed
	deadlines []string
	skew      time.Duration
	healthErr error
	drain     time.Duration
	stubborn  bool
	stderr    bytes.Buffer
	quit      chan error
}

// deed is something that a player did.
type deed struct {
	at   time.Time
	who  string
	what string
	term Term
}

func config(api *fakeapi.Server, identity string) Config {
	return Config{
		RestConfig: &rest.Config{Host: "http://fake", Transport: api},
		Namespace:  "ns", LeaseName: "l", Identity: identity, BinaryVersion: "1.37.0",
		// Most tests play a coordinator that takes its time.
		FallbackAfter: DefaultFallbackAfter,
	}
}

// join starts a candidate with 15/10/2 s. change may change its configuration.
func join(t *testing.T, api *fakeapi.Server, identity string, change ...func(*player, *Config)) *player {
	t.Helper()
	p := &player{t: t, result: make(chan error, 1), quit: make(chan error)}
	c := config(api, identity)
	c.Lead = p.lead
	c.OnNominated = func() { p.note("nominated", Term{}) }
	c.OnNewLeader = func(id string) { p.note("sees "+id, Term{}) }
	c.Logger = funcr.New(func(prefix, args string) { t.Log(time.Now().Format("05.000"), prefix, args) }, funcr.Options{Verbosity: 1})
	c.OnDeadline = func(why string) {
		p.note("deadline", Term{})
		p.mu.Lock()
		defer p.mu.Unlock()
		p.deadlines = append(p.deadlines, why)
	}
	for _, f := range change {
		f(p, &c)
	}
	candidate, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	p.Candidate = candidate
	begun := time.Now()
	candidate.clock = func() time.Duration {
		if gate := p.gate.Load(); gate != nil {
			<-*gate
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		return time.Hour + time.Since(begun) + p.skew
	}
	candidate.exit = func(int) { p.note("exit", Term{}) }
	candidate.stderr = &p.stderr
	var ctx context.Context
	ctx, p.cancel = context.WithCancel(t.Context())
	go func() { p.result <- candidate.Run(ctx) }()
	return p
}

func (p *player) lead(ctx context.Context) error {
	term, ok := TermFromContext(ctx)
	if !ok {
		p.t.Error("the context has no term")
	}
	p.note("starts", term)
	var err error
	select {
	case <-ctx.Done():
		p.note("told to stop", term)
		if p.stubborn {
			err = <-p.quit
			break
		}
		if p.drain > 0 {
			<-time.After(p.drain)
		}
	case err = <-p.quit:
	}
	p.note("stops", term)
	return err
}

func (p *player) note(what string, term Term) {
	p.mu.Lock()
	defer p.mu.Unlock()
	who := ""
	if p.Candidate != nil {
		who = p.Identity()
	}
	p.did = append(p.did, deed{time.Now(), who, what, term})
}

// times returns when the player did something.
func (p *player) times(what string) []time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	var at []time.Time
	for _, d := range p.did {
		if d.what == what {
			at = append(at, d.at)
		}
	}
	return at
}

// only returns the one time when the player did it.
func (p *player) only(what string) time.Time {
	p.t.Helper()
	at := p.times(what)
	if len(at) != 1 {
		p.t.Fatalf("%s %s %d times, want once", p.Identity(), what, len(at))
	}
	return at[0]
}

func (p *player) terms() []Term {
	p.mu.Lock()
	defer p.mu.Unlock()
	var terms []Term
	for _, d := range p.did {
		if d.what == "starts" {
			terms = append(terms, d.term)
		}
	}
	return terms
}

func (p *player) jump(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.skew += d
}

// end ends the candidacy and returns Run's result.
func (p *player) end() error {
	p.t.Helper()
	p.cancel()
	return p.ended()
}

func (p *player) ended() error {
	p.t.Helper()
	select {
	case err := <-p.result:
		return err
	case <-time.After(5 * time.Minute):
		p.t.Fatalf("%s does not end", p.Identity())
		return nil
	}
}

// pass lets virtual time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// within fails unless d is positive and at most limit.
func within(t *testing.T, what string, d, limit time.Duration) {
	t.Helper()
	if d < 0 || d > limit {
		t.Errorf("%s took %s, want at most %s", what, d, limit)
	}
}

// alternate fails if any two of the players' calls of Lead overlap, or a term's token does not exceed those before.
func alternate(t *testing.T, players ...*player) {
	t.Helper()
	var all []deed
	for _, p := range players {
		p.mu.Lock()
		for _, d := range p.did {
			if d.what == "starts" || d.what == "stops" {
				all = append(all, d)
			}
		}
		p.mu.Unlock()
	}
	slices.SortStableFunc(all, func(a, b deed) int {
		return cmp.Or(a.at.Compare(b.at), -strings.Compare(a.what, b.what))
	})
	var last uint64
	working := ""
	for _, d := range all {
		switch {
		case d.what == "stops":
			working = ""
		case working != "":
			t.Errorf("%s starts while %s works", d.who, working)
		default:
			working = d.who
			token, err := strconv.ParseUint(d.term.Token.String(), 10, 64)
			if err != nil || token <= last {
				t.Errorf("%s starts with token %q after %d", d.who, d.term.Token, last)
			}
			last = token
		}
	}
}

func stampNow() string { return time.Now().UTC().Format(metav1.RFC3339Micro) }

// Every test runs in a bubble of virtual time, which fails if a goroutine or watch is left behind.
func inBubble(t *testing.T, f func(*testing.T, *fakeapi.Server)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { f(t, fakeapi.New()) })
}

// leading returns a candidate that was appointed and leads.
func leading(t *testing.T, api *fakeapi.Server, identity string, change ...func(*player, *Config)) *player {
	t.Helper()
	p := join(t, api, identity, change...)
	pass(100 * time.Millisecond)
	api.Appoint(identity)
	pass(100 * time.Millisecond)
	if !p.IsLeader() {
		t.Fatalf("%s was appointed and does not lead", identity)
	}
	return p
}

// claimLeft returns how long the claim of the work holds, whether or not it was told to stop.
func (p *player) claimLeft() (time.Duration, bool) {
	held := p.claim.Load()
	if held == nil {
		return 0, false
	}
	return held.left(), true
}

// stateOf returns "stands", "deleted", or the reason for which the LeaseCandidate was left behind.
func stateOf(api *fakeapi.Server, identity string) string {
	object := api.Get(candidateResource, identity)
	switch {
	case object == nil:
		return "deleted"
	case spec(object)["renewTime"] == nil:
		return fmt.Sprint(child(meta(object), "annotations")[v1alpha1.ResignationAnnotation])
	}
	return "stands"
}
