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
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// told is what OnHolder was called with.
type told struct {
	mu   sync.Mutex
	all  []Holder
	when []time.Time
}

func (o *told) config(_ *player, c *Config) {
	c.OnHolder = func(h Holder) {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.all, o.when = append(o.all, h), append(o.when, time.Now())
	}
}

// names returns who it was, "-" for nobody and "?" if that was not known, and forgets it.
func (o *told) names() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var names []string
	for _, h := range o.all {
		names = append(names, nameOf(h))
	}
	o.all = nil
	return names
}

func nameOf(h Holder) string {
	switch {
	case h.Stale:
		return "?" + h.Identity
	case h.Identity == "":
		return "-"
	}
	return h.Identity
}

func (o *told) expect(t *testing.T, when string, names ...string) {
	t.Helper()
	if got := o.names(); !slices.Equal(got, names) {
		t.Errorf("%s: OnHolder was told %q, want %q", when, got, names)
	}
}

func TestHolder(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		var seen, own told
		b := join(t, api, "b", seen.config)
		if got := b.Holder(); got != (Holder{Stale: true}) {
			t.Errorf("before anything was seen: %+v", got)
		}
		pass(time.Second)
		seen.expect(t, "without a Lease", "-")
		began := time.Now()
		a := leading(t, api, "a", own.config)
		first := b.Holder()
		term, _ := a.Term()
		want := Holder{Identity: "a", Token: term.Token, Since: first.Since, Version: first.Version, Seen: first.Seen}
		if first != want || a.Holder().Version != first.Version || a.Holder().Token != term.Token {
			t.Errorf("b sees %+v, a sees %+v, want %+v", first, a.Holder(), want)
		}
		within(t, "since", first.Since.Sub(began), 200*time.Millisecond)
		pass(time.Minute)
		later := b.Holder()
		within(t, "the time since the holder was seen", time.Since(later.Seen), 2*time.Second+10*time.Millisecond)
		if later.Seen = first.Seen; later != first {
			t.Errorf("after renewals: %+v, was %+v", later, first)
		}
		seen.expect(t, "a leads", "a")

		// Nobody leads between the end of one and the beginning of the next.
		a.drain = 3 * time.Second
		api.Prefer("b")
		for range 4000 {
			pass(time.Millisecond)
			for _, p := range []*player{a, b} {
				if h := p.Holder(); (h.Identity == p.Identity()) != p.IsLeader() {
					t.Fatalf("%s leads: %t, and says %+v", p.Identity(), p.IsLeader(), h)
				}
			}
		}
		seen.expect(t, "the hand-off, as the next one sees it", "-", "b")
		own.expect(t, "the hand-off, as the former one sees it", "-", "a", "-", "b")
		for _, p := range []*player{a, b} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

// Whoever is gone is not named for longer than its claim, whether or not anything else has noticed.
func TestHolderIsGone(t *testing.T) {
	for name, vanish := range map[string]func(api *fakeapi.Server){
		"it has died":            func(*fakeapi.Server) {},
		"the API server is away": func(api *fakeapi.Server) { api.SetFault(func(request) fault { return fault{Refused: true} }) },
		"the API server hangs":   func(api *fakeapi.Server) { api.SetFault(func(request) fault { return fault{Hangs: true} }) },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				var seen told
				b := join(t, api, "b", seen.config, func(_ *player, c *Config) { c.FallbackAfter = -1 })
				pass(time.Second)
				api.Appoint("dead")
				pass(time.Second)
				seen.expect(t, "appointed, and not there", "-")
				foreign(api, "dead", nil)
				pass(10 * time.Millisecond)
				seen.expect(t, "renewed", "dead")
				vanish(api)
				pass(15*time.Second - 20*time.Millisecond)
				if got := b.Holder(); got.Identity != "dead" || got.Stale {
					t.Errorf("while its claim is running: %+v", got)
				}
				// The process was suspended, and this call comes first.
				b.jump(20 * time.Millisecond)
				if got := b.Holder(); got.Identity != "" || !got.Stale || !got.Token.IsZero() || got.Seen.IsZero() {
					t.Errorf("after its claim: %+v", got)
				}
				b.jump(-20 * time.Millisecond)
				pass(20 * time.Millisecond)
				seen.expect(t, "after its claim", "?")
				pass(time.Minute)
				seen.expect(t, "a minute later")
				api.SetFault(nil)
				pass(10 * time.Second)
				foreign(api, "dead", nil)
				pass(time.Second)
				seen.expect(t, "it is back", "dead")
				if err := b.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// A leader that loses the API server stops naming itself when it stops leading, and does not know who leads from when its
// claim has run out.
func TestHolderOfALostLease(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		var own told
		a := leading(t, api, "a", own.config)
		renewed := nextRenewal(t, api)
		own.names()
		api.SetFault(func(request) fault { return fault{Refused: true} })
		pass(30 * time.Second)
		own.expect(t, "without the API server", "-", "?")
		if lost := own.when[len(own.when)-1].Sub(renewed); lost < 15*time.Second || lost > 15*time.Second+10*time.Millisecond {
			t.Errorf("nothing was known from %s after the last renewal on", lost)
		}
		api.SetFault(nil)
		pass(10 * time.Second)
		if names := own.names(); names[len(names)-1] != "a" || slices.Contains(names, "?a") {
			t.Errorf("with the API server again: %q", names)
		}
		// Suspended for a minute: no call names it before it leads again.
		a.jump(time.Minute)
		if got := a.Holder(); got.Identity != "" || !got.Stale {
			t.Errorf("after a suspension: %+v", got)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// What others write into the Lease makes nobody a leader who is not.
func TestHolderOfAnEditedLease(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		var seen, own told
		a := leading(t, api, "a", own.config)
		b := join(t, api, "b", seen.config)
		pass(time.Second)
		seen.expect(t, "found", "a")
		own.names()
		version := a.Holder().Version

		api.Delete("leases", "l")
		pass(10 * time.Second)
		seen.expect(t, "deleted and restored", "-", "a")
		for _, edit := range []func(l object){
			func(l object) { spec(l)["holderIdentity"] = "" },
			func(l object) { spec(l)["holderIdentity"] = "b" },
		} {
			api.Edit("leases", "l", edit)
			pass(10 * time.Second)
		}
		own.expect(t, "of the leader itself, meanwhile")
		if got := a.Holder(); got.Identity != "a" || got.Version != version {
			t.Errorf("the leader says %+v", got)
		}
		if got := b.Holder(); got.Identity != "a" {
			t.Errorf("the follower says %+v", got)
		}
		seen.names()

		api.Edit("leases", "l", func(l object) {
			maps.Copy(spec(l), object{"holderIdentity": v1alpha1.RevokedHolder, "renewTime": stampNow()})
		})
		pass(time.Second)
		seen.expect(t, "revoked", "-")
		own.expect(t, "revoked, as the former holder sees it", "-")
		for _, p := range []*player{a, b} {
			if err := p.end(); err != nil {
				t.Error(err)
			}
		}
	})
}

// Other electors renew as they always have. The token of the term before, which they leave there, is not theirs.
func TestHolderOfAnotherKind(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		var seen told
		foreign(api, "", nil)
		a := join(t, api, "a", func(_ *player, c *Config) { c.FallbackAfter = time.Second })
		b := join(t, api, "b", seen.config, func(_ *player, c *Config) { c.FallbackAfter = -1 })
		pass(time.Minute)
		if err := a.end(); err != nil {
			t.Error(err)
		}
		pass(time.Second)
		seen.expect(t, "one of the library", "-", "a", "-")
		now := stampNow()
		foreign(api, "plain", object{"renewTime": now, "acquireTime": now})
		pass(time.Second)
		seen.expect(t, "an elector that takes it, as if it were appointed")
		foreign(api, "plain", nil)
		pass(time.Second)
		seen.expect(t, "an elector that has renewed", "plain")
		if got := b.Holder(); !got.Token.IsZero() || got.Since.IsZero() {
			t.Errorf("an elector that has renewed: %+v", got)
		}
		foreign(api, "b", nil)
		pass(time.Second)
		seen.expect(t, "another process of this name", "-")
		if err := b.end(); err != nil {
			t.Error(err)
		}
	})
}

// runsIn has the candidates that are made from now on run in that Pod.
func runsIn(t *testing.T, name, uid, container string) {
	t.Setenv("POD_NAME", name)
	t.Setenv("POD_UID", uid)
	t.Setenv("CONTAINER_NAME", container)
}

// Each holder says where it runs when it takes up, however it got the lease.
func TestHolderPod(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		annotation := func() any { return child(meta(api.Get("leases", "l")), "annotations")[v1alpha1.HolderPodAnnotation] }
		expect := func(when string, text any, pod, uid, container string, players ...*player) {
			t.Helper()
			if got := annotation(); got != text {
				t.Errorf("%s: the annotation is %v, want %v", when, got, text)
			}
			for _, p := range players {
				if h := p.Holder(); h.Pod != pod || h.PodUID != uid || h.Container != container {
					t.Errorf("%s: %s sees %+v", when, p.Identity(), h)
				}
			}
		}
		never := func(_ *player, c *Config) { c.FallbackAfter = -1 }
		runsIn(t, "pod-a", "uid-a", "app")
		a := join(t, api, "a", func(_ *player, c *Config) { c.FallbackAfter = time.Second })
		runsIn(t, "pod-b", "uid-b", "")
		b := operate(t, api, "b", func(p *player, c *Config, _ *manager.Options) { never(p, c) })
		runsIn(t, "", "", "")
		c := join(t, api, "c", never)
		pass(time.Minute)
		expect("taken by itself", "a pod-a uid-a app", "pod-a", "uid-a", "app", a, b.player, c)

		api.Delete("leases", "l")
		pass(5 * time.Second)
		expect("deleted and restored", "a pod-a uid-a app", "pod-a", "uid-a", "app", a, b.player, c)
		for _, text := range []string{"c pod-c uid-c", "a \x00\xff", strings.Repeat("a ", 1<<17)} {
			api.Edit("leases", "l", func(l object) { child(meta(l), "annotations")[v1alpha1.HolderPodAnnotation] = text })
			pass(10 * time.Millisecond)
			if h := c.Holder(); h.Identity != "a" || h.Pod != "" {
				t.Errorf("edited: %+v", h)
			}
			pass(5 * time.Second)
			expect("edited, and renewed since", "a pod-a uid-a app", "pod-a", "uid-a", "app", a, b.player, c)
		}

		api.Prefer("b")
		pass(time.Second)
		expect("handed over to a manager", "b pod-b uid-b", "pod-b", "uid-b", "", a, b.player, c)
		api.Appoint("dead")
		pass(time.Second)
		expect("appointed", "b pod-b uid-b", "", "", "", a, c)
		foreign(api, "dead", nil)
		pass(time.Second)
		expect("taken up by another elector", "b pod-b uid-b", "", "", "", a, c)
		api.Appoint("c")
		pass(time.Second)
		expect("taken up outside a Pod", nil, "", "", "", a, c)
		if h := a.Holder(); h.Identity != "c" {
			t.Errorf("the holder is %+v", h)
		}
		b.cancel()
		for _, p := range []*player{a, b.player, c} {
			if err := p.end(); err != nil && p != b.player {
				t.Error(err)
			}
		}
	})
}

// foreign writes a lease as an elector does that knows nothing of this project.
func foreign(api *fakeapi.Server, identity string, changes object) {
	api.Edit("leases", "l", func(l object) {
		maps.Copy(spec(l), object{"holderIdentity": identity, "renewTime": stampNow(), "leaseDurationSeconds": 15})
		maps.Copy(spec(l), changes)
	})
}
