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

package e2e

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// pods are three sidecars, each with a program that works while its sidecar says so, and what the sidecars have answered.
type pods struct {
	*arena
	sidecars []*framework.Sidecar
	workers  []*framework.Candidate

	mu      sync.Mutex
	replies []reply
}

// reply is what a sidecar has said to GET /, with when it was asked and when that came.
type reply struct {
	of            *framework.Sidecar
	asked, came   time.Duration
	Name          string `json:"name"`
	Leader, Stale bool
}

// pods starts them with the rights of the sample.
func (a *arena) pods(node *framework.Node, renewDeadline time.Duration, args ...string) *pods {
	a.Helper()
	a.lease = a.ns + "/example-sidecar"
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/sidecar", a.ns))
	p := &pods{arena: a}
	for _, name := range []string{"ann", "ben", "cat"} {
		s, err := node.StartSidecar(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-sidecar", Name: name, Args: append([]string{"--lead-on-request"}, args...), Restart: true,
		})
		a.must(err)
		a.endWithTest(s.Candidate)
		w, err := node.StartClient(a.ctx, s, "--silence="+renewDeadline.String())
		a.must(err)
		a.endWithTest(w)
		p.sidecars, p.workers = append(p.sidecars, s), append(p.workers, w)
	}
	p.poll()
	return p
}

// poll asks each sidecar once a second who leads, until the test ends.
func (p *pods) poll() {
	ctx, cancel := context.WithCancel(p.ctx)
	var polling sync.WaitGroup
	p.Cleanup(func() {
		cancel()
		polling.Wait()
	})
	for _, s := range p.sidecars {
		polling.Go(func() {
			for framework.Pause(ctx, time.Second) == nil {
				polling.Go(func() { p.ask(ctx, s) })
			}
		})
	}
}

// ask records what the sidecar answers. One that is stopped answers when it runs again.
func (p *pods) ask(ctx context.Context, s *framework.Sidecar) {
	asked := framework.Monotonic()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.Address+"/", nil)
	if err != nil {
		p.Error(err)
		return
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return // it was killed
	}
	defer func() { _ = response.Body.Close() }()
	answer := reply{of: s, asked: asked}
	if json.NewDecoder(response.Body).Decode(&answer) != nil {
		return
	}
	answer.came = framework.Monotonic()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.replies = append(p.replies, answer)
}

// of returns the sidecar beside a worker.
func (p *pods) of(w *framework.Candidate) *framework.Sidecar {
	for _, s := range p.sidecars {
		if s.Identity == w.Identity {
			return s
		}
	}
	panic("a worker without a sidecar")
}

// verdict asserts that no two have worked at once, and that no sidecar has named somebody while another had worked for 2 s, nor
// its own Pod while another worked at all.
func (p *pods) verdict() {
	p.Helper()
	p.alternated(p.workers...)
	spans, err := framework.Work(p.workers...)
	p.must(err)
	p.mu.Lock()
	defer p.mu.Unlock()
	named := 0
	for _, answer := range p.replies {
		if answer.Name == "" {
			continue
		}
		named++
		for _, s := range spans {
			since, limit := answer.asked-s.Start, 2*time.Second
			if answer.Name == answer.of.Identity {
				limit = 0
			}
			if s.Identity != answer.Name && since > limit && answer.came < s.End {
				p.Errorf("%s named %s although %s had worked for %s", answer.of.Name(), answer.Name, s.Identity, since)
			}
		}
	}
	p.Logf("%d answers, of which %d named a leader", len(p.replies), named)
	if named == 0 {
		p.Error("no sidecar has ever named a leader")
	}
}

func sidecarLife(a *arena) {
	p := a.pods(a.node, shortRenew, shortDurations...)
	step := func(what string, do func(leader *framework.Candidate) (thaw func() error)) {
		leader := p.waitWork(patience, p.workers...)
		began := framework.Monotonic()
		p.rec.Mark("%s", what)
		thaw := do(leader)
		p.waitWork(shortFailover, others(p.workers, leader)...)
		p.Logf("%s: nobody worked for %s", what, p.idle(began, p.workers...))
		p.observe(2 * time.Second)
		p.must(thaw())
		p.observe(2 * time.Second)
	}
	handOn := func(leader *framework.Candidate) { p.handTo(others(p.workers, leader)[0]) }
	step("planned hand-off", func(leader *framework.Candidate) func() error {
		handOn(leader)
		return func() error { return nil }
	})
	// It cannot say that it has stopped. It finds out when it runs again.
	step("worker stopped", func(leader *framework.Candidate) func() error {
		p.must(leader.Freeze(p.ctx))
		handOn(leader)
		return leader.Thaw
	})
	// It cannot end the term. Its client does, since it hears nothing any more.
	step("sidecar stopped", func(leader *framework.Candidate) func() error {
		p.must(p.of(leader).Freeze(p.ctx))
		return p.of(leader).Thaw
	})
	p.verdict()
}

func sidecarFailovers(a *arena) {
	p := a.pods(a.node, shortRenew, shortDurations...)
	for round := range 20 {
		leader := p.waitWork(patience, p.workers...)
		began, token := framework.Monotonic(), p.token()
		// A program alone, its sidecar alone, or a whole Pod.
		what := []string{"worker", "sidecar", "both"}[round%3]
		if what != "worker" {
			p.must(p.of(leader).Crash(p.ctx))
		}
		if what != "sidecar" {
			p.must(leader.Crash(p.ctx))
		}
		p.nextTerm(token, shortFailover, p.workers...)
		p.Logf("%s killed: nobody worked for %s", what, p.idle(began, p.workers...))
	}
	p.verdict()
}

func sidecarOutages(a *arena) {
	proxy, err := framework.StartProxy(a.node, nil)
	a.must(err)
	a.Cleanup(proxy.Close)
	p := a.pods(proxy.Node(), renewDeadline)
	p.outages(proxy, p.workers)
	p.verdict()
}
