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
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// A client leads from the response on, is told when to stop, and the lease moves only after it has closed its request.
func TestLead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, withRequests, func(_ *settings, e *election) { e.leader, e.rival = "pod-b", "pod-b" })
		client := p.open("POST", "/lead")
		pass(time.Hour)
		if token := client.leads(); token != "" {
			t.Fatalf("the response begins under token %s, while another Pod leads", token)
		}
		p.see("")
		if token := client.leads(); token != "ns/l;"+p.Holder().Token.String() || !strings.HasPrefix(client.said(), "event: leading\ndata: {\"name\":\"pod-a\"") {
			t.Fatalf("the client leads under token %q", token)
		}

		// The lease is wanted elsewhere.
		p.Withdraw()
		if end := client.said(); !strings.HasPrefix(end, "event: end\n") || !strings.Contains(end, `"seconds":4.5,"reason":"`+errVacancy.Error()) {
			t.Errorf("the client was told %q", end)
		}
		if a := p.answer(); a.Name != "" || a.Leader {
			t.Errorf("at the end of the term, the Pod says %+v", a)
		}
		pass(3 * time.Second)
		if p.Leader() != self {
			t.Error("the lease has moved although the client works")
		}
		closed := time.Now()
		client.close()
		synctest.Wait()
		if p.Leader() != "pod-b" || p.moved != closed {
			t.Errorf("%s after the client has stopped, %q holds the lease", p.moved.Sub(closed), p.Leader())
		}
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}

// Each deadline is within the claim and the drain limit, and only a renewal extends it.
func TestDeadlines(t *testing.T) {
	const s = time.Second
	for name, test := range map[string]struct {
		cause error
		// The claim lasts until claimEnd after the end of the term, and is renewed every 2 s if renews is set.
		claimEnd    time.Duration
		renews      bool
		first, last time.Duration
	}{
		"a hand-off":                  {candidate.ErrEndOfTerm, 15 * s, true, 14500 * time.Millisecond, 24500 * time.Millisecond},
		"a hand-off before an outage": {candidate.ErrEndOfTerm, 15 * s, false, 14500 * time.Millisecond, 14500 * time.Millisecond},
		"an outage":                   {candidate.ErrLostLease, 4 * s, false, 3500 * time.Millisecond, 3500 * time.Millisecond},
		"another Pod has the lease":   {candidate.ErrLostLease, 15 * s, false, 4500 * time.Millisecond, 4500 * time.Millisecond},
		"a failed health check":       {candidate.ErrLostLease, 15 * s, true, 4500 * time.Millisecond, 24500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			ended := time.Now()
			p := start(t, withRequests, func(settings *settings, e *election) {
				settings.Drain, e.cause = 25*s, test.cause
				e.claimLeft = func() time.Duration {
					if test.renews {
						return test.claimEnd - time.Since(ended)%(2*s)
					}
					return test.claimEnd - time.Since(ended)
				}
			})
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://127.0.0.1:4040/lead", nil)
			if err != nil {
				t.Fatal(err)
			}
			response, err := p.http.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			p.Withdraw()
			var events []string
			var deadlines []time.Duration
			for lines := bufio.NewScanner(response.Body); time.Since(ended) < 30*s && lines.Scan(); {
				var e ending
				if event, found := strings.CutPrefix(lines.Text(), "event: "); found {
					events = append(events, event)
				} else if json.Unmarshal([]byte(strings.TrimPrefix(lines.Text(), "data: ")), &e) == nil && e.Deadline != "" {
					deadlines = append(deadlines, time.Since(ended)+time.Duration(e.Seconds*1000)*time.Millisecond)
				}
			}
			isInOrder := slices.Equal(events[:2], []string{"leading", "end"}) && !slices.Contains(events[2:], "end") && slices.IsSorted(deadlines)
			if !isInOrder || deadlines[0] != test.first || deadlines[len(deadlines)-1] != test.last {
				t.Errorf("%s: the events %q have the deadlines %v", name, events, deadlines)
			}
			if err := errors.Join(response.Body.Close(), p.end()); err != nil {
				t.Error(err)
			}
		})
	}
}

// A client that leads hears something so often that it can tell a sidecar that is suspended from one with nothing to say.
func TestPulse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, withRequests)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://127.0.0.1:4040/lead", nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := p.http.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		heard, lines := time.Now(), bufio.NewScanner(response.Body)
		for end := heard.Add(time.Minute); heard.Before(end) && lines.Scan(); heard = time.Now() {
			if silence := time.Since(heard); silence > pulse {
				t.Fatalf("nothing was heard for %s", silence)
			}
		}
		if err := response.Body.Close(); err != nil {
			t.Error(err)
		}
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}

// Whoever closes its request gives up the lease, and the next one works under another token.
func TestClientsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, withRequests)
		pass(time.Minute)
		if p.Leader() != "" {
			t.Error("the Pod leads although nobody has asked")
		}
		first := p.open("POST", "/lead")
		second := p.open("POST", "/lead")
		token := first.leads()
		if token == "" || second.leads() != "" {
			t.Fatal("not only the first client leads")
		}
		first.close()
		if next := second.leads(); next <= token {
			t.Errorf("the second client leads under token %q after %q", next, token)
		}
		second.close()
		synctest.Wait()
		if p.Leader() != "" {
			t.Error("the Pod leads although nobody asks any more")
		}
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}

// The lease stays for a moment if clients only ask who leads, but not if the process is told to end: they have ended before it.
func TestNotice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, func(_ *settings, e *election) { e.rival = "pod-b" })
		if a := p.answer(); a.Name != self || !a.Leader {
			t.Fatalf("the leader says %+v", a)
		}
		told := time.Now()
		p.Withdraw()
		synctest.Wait()
		if a := p.answer(); a.Name != "" {
			t.Errorf("the Pod still says %+v", a)
		}
		pass(3 * time.Second)
		if p.Leader() != "pod-b" || p.moved.Sub(told) != 2*time.Second {
			t.Errorf("%q holds the lease after %s", p.Leader(), p.moved.Sub(told))
		}
		p.Return()
		p.see("")
		pass(time.Second)
		told = time.Now()
		if err := p.end(); err != nil {
			t.Error(err)
		}
		if p.moved != told {
			t.Errorf("at its end, the process keeps the lease for %s", p.moved.Sub(told))
		}
	})
}

func TestResign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, withRequests)
		client := p.open("POST", "/lead")
		if client.leads() == "" {
			t.Fatal("the client does not lead")
		}
		resigned := make(chan string, 1)
		go func() {
			_, body := p.ask("POST", "/resign?for=1h")
			resigned <- body
		}()
		synctest.Wait()
		if !strings.HasPrefix(client.said(), "event: leading\n") || len(resigned) != 0 {
			t.Fatal("the client was not told, or the response does not wait for it")
		}
		client.close()
		if body := <-resigned; !strings.HasPrefix(body, `{"name":"",`) || p.Leader() != "" {
			t.Errorf("the response is %s, and %q holds the lease", body, p.Leader())
		}
		next := p.open("POST", "/lead")
		pass(time.Hour - time.Second)
		if p.Leader() != "" {
			t.Error("the Pod stands again too early")
		}
		pass(time.Second)
		if p.Leader() != self {
			t.Error("the Pod does not stand again")
		}
		next.close()
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}

// A client that does not stop keeps this Pod from leading, and does not keep the process from ending.
func TestStubbornClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t, withRequests)
		client := p.open("POST", "/lead")
		client.leads()
		p.Withdraw()
		pass(5 * time.Second)
		p.overrun("the time is up")
		p.set(func() { p.broken = errors.New("leads although its claim expired") })
		if status, body := p.ask("GET", "/healthz"); status != 200 {
			t.Errorf("a restart would only forget the client, but /healthz says %d %s", status, body)
		}
		p.set(func() { p.broken = nil })
		pass(time.Hour)
		if len(p.result) != 0 {
			t.Fatal("the process has ended by itself")
		}
		err := p.end()
		if err == nil || p.Leader() != self {
			t.Errorf("the process ends with %v, and %q holds the lease", err, p.Leader())
		}
		client.close()
		// The process has ended by now, and with it what serves.
		p.net <- nil
	})
}

func TestEndOfTheCandidacyEndsTheProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		fault := errors.New("broken")
		p.set(func() { p.broken = fault })
		if err := <-p.result; !errors.Is(err, fault) {
			t.Errorf("the process ends with %v", err)
		}
	})
}

func withRequests(s *settings, _ *election) { s.mode = onRequest }

func TestLeadNeedsItsFlag(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := start(t)
		if status, body := p.ask("POST", "/lead"); status != http.StatusConflict || !strings.Contains(body, "--lead-on-request") {
			t.Errorf("%d %s", status, body)
		}
		if err := p.end(); err != nil {
			t.Error(err)
		}
	})
}
