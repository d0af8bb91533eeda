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
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// canLead fails unless CanLead's error has that text; "" for no error.
func canLead(t *testing.T, c interface{ CanLead() error }, want string) {
	t.Helper()
	if err := c.CanLead(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("CanLead returns %v, want %q", err, want)
	}
}

// deny takes rights away, such as "patch leases", in reviews and in requests.
func deny(api *fakeapi.Server, rights ...string) {
	verbs := map[string]string{"POST": "create", "LIST": "list", "WATCH": "watch", "PATCH": "patch", "DELETE": "delete"}
	api.SetFault(func(r request) fault {
		if slices.Contains(rights, verbs[r.Verb]+" "+r.Resource) {
			return fault{Status: http.StatusForbidden}
		}
		return fault{}
	})
	api.Lock()
	defer api.Unlock()
	api.Denies = func(what authorizationv1.ResourceAttributes) bool {
		return slices.Contains(rights, what.Verb+" "+strings.TrimSuffix(what.Resource+"."+what.Group, ".coordination.k8s.io"))
	}
}

func onBothKinds(verbs ...string) []string {
	var rights []string
	for _, verb := range verbs {
		rights = append(rights, verb+" "+candidateResource, verb+" "+ourResource)
	}
	return rights
}

func failing(what string, f fault) func(*fakeapi.Server) {
	return func(api *fakeapi.Server) {
		api.SetFault(func(r request) fault {
			if strings.HasPrefix(r.String(), what) {
				return f
			}
			return fault{}
		})
	}
}

func denying(rights ...string) func(*fakeapi.Server) {
	return func(api *fakeapi.Server) { deny(api, rights...) }
}

func withHealth(p *player, c *Config) {
	c.Healthy = func(context.Context) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.healthErr
	}
}

func (p *player) setHealth(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.healthErr = err
}

// A standby that starts beside a leader says what keeps it from leading, and can lead once that is mended.
func TestCanLeadAtTheStart(t *testing.T) {
	neverFallsBack := func(_ *player, c *Config) { c.FallbackAfter = -1 }
	plainRole := denying(onBothKinds("create", "list", "watch", "patch", "delete")...)
	noKind := func(api *fakeapi.Server) { api.ServeOnly() }
	for _, tt := range []struct {
		name      string
		server    func(*fakeapi.Server)
		config    func(*player, *Config)
		withdrawn bool
		want      string
	}{
		{name: "nothing is wrong", server: denying()},
		{name: "it is withdrawn", server: denying(), withdrawn: true},
		{name: "its health check fails", server: denying(), want: "health check does not pass", config: func(p *player, c *Config) {
			p.healthErr = errors.New("wrong password")
			withHealth(p, c)
		}},
		{name: "the Lease cannot be read", server: failing("LIST leases", fault{Refused: true}), want: "Lease has not been read yet"},
		{name: "it lacks a verb that no standby uses", server: denying("patch leases"), want: `patch leases.coordination.k8s.io "l" in namespace "ns"`},
		{name: "it may not create the Lease, which exists", server: denying("create leases")},
		{name: "it may not delete its LeaseCandidate", server: denying("delete " + candidateResource), want: "delete leasecandidates.coordination.k8s.io"},
		{name: "it lacks a verb on the kind that it does not use", server: denying("delete " + ourResource)},
		{name: "its Role is one for plain election", server: plainRole},
		{name: "its Role is one for plain election, and lets it read everything", server: denying(onBothKinds("create", "patch", "delete")...)},
		{name: "it may neither register nor fall back", server: plainRole, config: neverFallsBack, want: "create leasecandidates"},
		{name: "no kind is served", server: noKind},
		{name: "no kind is served, and it may not fall back", server: noKind, config: neverFallsBack, want: "serves no LeaseCandidate"},
		{name: "its registration is rejected", server: failing("POST leasecandidates", fault{Status: 422}), want: "not registered yet: writing"},
		{name: "its registration would be rejected", server: failing("POST leasecandidates", fault{Status: 403}), withdrawn: true, want: "in a dry run"},
		{name: "its own webhook fails its registration", server: failing("POST leasecandidates", fault{Status: 500})},
		{name: "its own webhook fails its reviews", server: failing("POST "+fakeapi.Reviews, fault{Status: 500})},
		{name: "its Role allows only the kind that it does not use", server: denying("create "+candidateResource, "patch "+candidateResource, "delete "+candidateResource)},
		{name: "reviews are forbidden", server: failing("POST "+fakeapi.Reviews, fault{Status: 403})},
		{name: "reviews are throttled", server: failing("POST "+fakeapi.Reviews, fault{Status: 429}), want: "permissions have not been checked"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				api.Appoint("old")
				tt.server(api)
				p := join(t, api, "new", func(p *player, c *Config) {
					// It stays a standby.
					c.FallbackAfter = time.Hour
					if tt.config != nil {
						tt.config(p, c)
					}
				})
				if tt.withdrawn {
					p.Withdraw()
				}
				for range 3 {
					pass(5 * time.Second)
					canLead(t, p, tt.want)
				}
				deny(api)
				api.ServeOnly("coordination.k8s.io/v1beta1")
				p.setHealth(nil)
				pass(time.Minute)
				canLead(t, p, "")
				if err := p.end(); err != nil {
					t.Error(err)
				}
				canLead(t, p, "has ended")
			})
		})
	}
}

// A program that leads under a Role with a gap serves as it always did.
func TestLeaderCanLead(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		deny(api, "delete "+candidateResource)
		p := leading(t, api, "a")
		canLead(t, p, "")
		_ = p.end()
	})
}

// Whatever the API server does later, a leader and a standby stay ready, and ask for their rights no more.
func TestCanLeadOutlastsTheAPIServer(t *testing.T) {
	for name, f := range map[string]fault{
		"refused": {Refused: true}, "hangs": {Hangs: true}, "401": {Status: 401}, "403": {Status: 403}, "429": {Status: 429}, "503": {Status: 503},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				players := []*player{leading(t, api, "a"), join(t, api, "b")}
				pass(time.Second)
				for _, now := range []fault{f, {}} {
					failing("", now)(api)
					api.EndWatches()
					for range 40 {
						pass(time.Second)
						canLead(t, players[0], "")
						canLead(t, players[1], "")
					}
				}
				if reviews := count(api.Asked(time.Time{}))["POST "+fakeapi.Reviews]; reviews != len(players) {
					t.Errorf("%d reviews, want one for each candidate", reviews)
				}
				for _, p := range players {
					_ = p.end()
				}
			})
		})
	}
}

// A health check that begins to fail counts only while another replica leads.
func TestCanLeadWhileUnhealthy(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a, b := leading(t, api, "a", withHealth), join(t, api, "b", withHealth)
		pass(time.Second)
		down := errors.New("the database is down")
		b.setHealth(down)
		pass(2 * DefaultHealthPeriod)
		canLead(t, b, "")
		pass(DefaultHealthPeriod)
		canLead(t, b, "health check does not pass")
		if err := b.CanLead(); strings.Contains(fmt.Sprint(err), down.Error()) {
			t.Errorf("the answer to a probe quotes the health check: %v", err)
		}
		a.setHealth(down)
		for range 30 {
			pass(time.Second)
			canLead(t, a, "")
		}
		canLead(t, b, "")
		_, _ = a.end(), b.end()
	})
}

// A manager's caches may be waiting for its own webhook, so they keep it from being ready for a short time only.
func TestLockCanLeadBeforeItsElectorAsks(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		o := lockOf(t, api, "a")
		pass(syncPatience)
		canLead(t, o.lock, "has not begun")
		pass(time.Millisecond)
		canLead(t, o.lock, "")

		api.Appoint("old")
		deny(api, "patch leases")
		o = operate(t, api, "b")
		pass(2 * syncPatience)
		canLead(t, o.lock, "patch leases")
		_ = o.end()
	})
}

func TestManagerRunnerCanLead(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		r, err := NewManagerRunner(config(api, "a"), func(context.Context) (Manager, error) { return nil, errors.New("a standby has no manager") })
		if err != nil {
			t.Fatal(err)
		}
		canLead(t, r, "has not begun")
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		time.AfterFunc(time.Second, func() { canLead(t, r, "") })
		if err := r.Start(ctx); err != nil {
			t.Error(err)
		}
	})
}
