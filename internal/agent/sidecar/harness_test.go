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
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/testr"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

const self = "pod-a"

// election plays a candidate and its lease: when the candidate stands, and nobody holds the lease, it leads.
type election struct {
	lead    func(ctx context.Context, token fencing.Token, claimLeft func() time.Duration) error
	changed func()
	// claimLeft returns how long the claim holds, and cause is why a term ends.
	claimLeft func() time.Duration
	cause     error
	// rival takes the lease when this candidate gives it up, if set.
	rival string

	mu      sync.Mutex
	stands  bool
	leader  string
	holder  candidate.Holder
	version int
	broken  error
	unfit   error
	news    chan struct{}
	// moved is when the lease was last given up.
	moved time.Time
}

var errVacancy = errors.New("the term ends")

func newElection() *election {
	return &election{claimLeft: func() time.Duration { return 15 * time.Second }, cause: errVacancy, stands: true, news: make(chan struct{}, 1), holder: candidate.Holder{Stale: true}}
}

func (e *election) Run(ctx context.Context) error {
	for {
		e.mu.Lock()
		broken, wins := e.broken, e.stands && e.leader == ""
		e.mu.Unlock()
		switch {
		case broken != nil:
			return broken
		case ctx.Err() != nil:
			return nil
		case wins:
			e.term(ctx)
		default:
			select {
			case <-ctx.Done():
			case <-e.news:
			}
		}
	}
}

func (e *election) term(ctx context.Context) {
	e.see(self)
	term, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = e.lead(term, fencing.MustParseToken(strconv.Itoa(e.version)), e.claimLeft)
	}()
	for e.Standing() && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-e.news:
		}
	}
	e.mu.Lock()
	e.holder = candidate.Holder{Seen: time.Now()}
	e.mu.Unlock()
	e.changed()
	cancel(e.cause)
	<-done
	e.see(e.rival)
	e.mu.Lock()
	e.moved = time.Now()
	e.mu.Unlock()
}

// see makes somebody the holder; "" for nobody.
func (e *election) see(who string) {
	e.mu.Lock()
	e.version++
	e.leader = who
	e.holder = candidate.Holder{Seen: time.Now(), Version: strconv.Itoa(e.version)}
	if who != "" {
		e.holder.Identity, e.holder.Since, e.holder.Token = who, time.Now(), fencing.MustParseToken(strconv.Itoa(e.version))
	}
	e.mu.Unlock()
	e.changed()
	e.poke()
}

func (e *election) poke() {
	select {
	case e.news <- struct{}{}:
	default:
	}
}

func (e *election) set(f func()) {
	e.mu.Lock()
	f()
	e.mu.Unlock()
	e.poke()
}

func (e *election) Standing() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.stands && e.broken == nil
}

func (e *election) Withdraw()        { e.set(func() { e.stands = false }) }
func (e *election) Return()          { e.set(func() { e.stands = true }) }
func (e *election) Identity() string { return self }

func (e *election) Leader() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.leader
}

func (e *election) Holder() candidate.Holder {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.holder
}

func (e *election) Check(*http.Request) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.broken
}

func (e *election) CanLead() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.unfit
}

// pipes is a network in memory, for virtual time.
type pipes chan net.Conn

type place struct{}

func (place) Network() string { return "tcp" }
func (place) String() string  { return "127.0.0.1:4040" }

type pipe struct{ net.Conn }

func (pipe) LocalAddr() net.Addr  { return place{} }
func (pipe) RemoteAddr() net.Addr { return place{} }

func (p pipes) Accept() (net.Conn, error) {
	if c := <-p; c != nil {
		return pipe{c}, nil
	}
	return nil, net.ErrClosed
}
func (p pipes) Close() error   { close(p); return nil }
func (p pipes) Addr() net.Addr { return place{} }

func (p pipes) dial(context.Context, string, string) (net.Conn, error) {
	ours, theirs := net.Pipe()
	p <- theirs
	return ours, nil
}

// pod is a sidecar with its candidate and a client.
type pod struct {
	*sidecar
	*election
	t      *testing.T
	net    pipes
	http   *http.Client
	cancel context.CancelFunc
	result chan error
}

func start(t *testing.T, change ...func(*settings, *election)) *pod {
	t.Helper()
	settings := settings{
		lease: types.NamespacedName{Namespace: "ns", Name: "l"}, notice: 2 * time.Second, log: testr.New(t),
		StopTimes: options.StopTimes{Drain: 5 * time.Second, Margin: 5 * time.Second},
	}
	e := newElection()
	for _, f := range change {
		f(&settings, e)
	}
	p := &pod{sidecar: newSidecar(settings), election: e, t: t, net: make(pipes), result: make(chan error, 1)}
	p.sidecar.candidate, e.lead, e.changed = e, p.sidecar.lead, p.refresh
	transport := &http.Transport{DialContext: p.net.dial}
	p.http = &http.Client{Transport: transport}
	var ctx context.Context
	ctx, p.cancel = context.WithCancel(t.Context())
	go func() { p.result <- p.sidecar.run(ctx, p.net) }()
	t.Cleanup(transport.CloseIdleConnections)
	synctest.Wait()
	return p
}

func (p *pod) end() error {
	p.cancel()
	return <-p.result
}

// ask makes a request whose response is expected to begin at once.
func (p *pod) ask(method, path string, header ...string) (int, string) {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, "http://127.0.0.1:4040"+path, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		if r.Header.Set(header[i], header[i+1]); header[i] == "Host" {
			r.Host = header[i+1]
		}
	}
	response, err := p.http.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return response.StatusCode, string(body)
}

func (p *pod) answer() answer {
	p.t.Helper()
	_, body := p.ask(http.MethodGet, "/")
	var a answer
	if err := json.Unmarshal([]byte(body), &a); err != nil {
		p.t.Fatal(err)
	}
	return a
}

// reader is a client with a stream.
type reader struct {
	close func()
	// mandate is that of the response's header, once it has begun.
	mandate chan string
	// lines are those that are neither empty nor comments; it is closed at the end.
	lines chan string
}

func (p *pod) open(method, path string, header ...string) *reader {
	ctx, cancel := context.WithCancel(p.t.Context())
	r, err := http.NewRequestWithContext(ctx, method, "http://127.0.0.1:4040"+path, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	made := &reader{close: cancel, mandate: make(chan string, 1), lines: make(chan string, 100)}
	go func() {
		defer close(made.lines)
		response, err := p.http.Do(r)
		if err != nil {
			return
		}
		defer response.Body.Close()
		made.mandate <- response.Header.Get(fencing.Header)
		for scanner := bufio.NewScanner(response.Body); scanner.Scan(); {
			if line := scanner.Text(); line != "" && line != ":" {
				made.lines <- line
			}
		}
	}()
	synctest.Wait()
	return made
}

// said returns the lines that have arrived so far.
func (r *reader) said() string {
	synctest.Wait()
	var lines []string
	for {
		select {
		case line, ok := <-r.lines:
			if ok {
				lines = append(lines, line)
				continue
			}
		default:
		}
		return strings.Join(lines, "\n")
	}
}

func (r *reader) leads() string {
	synctest.Wait()
	select {
	case mandate := <-r.mandate:
		return mandate
	default:
		return ""
	}
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}
