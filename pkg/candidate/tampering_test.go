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
	"maps"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/leaderelection"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// Whatever people and tools write into the lease, or put in its place, at whatever moment: there are never two leaders, there is
// one again before long, and its term goes on where nobody else can have begun one.
func TestTamperedLease(t *testing.T) {
	// earlier is the lease as it was when b led, before a did.
	var earlier object
	edits := map[string]struct {
		edit func(api *fakeapi.Server)
		// stops says that the leader cannot know that it was not another process.
		stops bool
	}{
		"the holder is emptied": {edit: func(api *fakeapi.Server) { api.Edit("leases", "l", func(l object) { spec(l)["holderIdentity"] = "" }) }},
		"the holder is removed": {edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) { delete(spec(l), "holderIdentity") })
		}},
		"the spec is emptied": {edit: func(api *fakeapi.Server) { api.Edit("leases", "l", func(l object) { l["spec"] = object{} }) }},
		"an empty lease is put in its place": {edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) { l["spec"], meta(l)["annotations"] = object{}, object{} })
		}},
		"it looks as if it were released": {edit: forgeRelease},
		"it names the other":              {edit: func(api *fakeapi.Server) { api.Edit("leases", "l", func(l object) { spec(l)["holderIdentity"] = "b" }) }},
		"it is as it was when the other led": {edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) {
				l["spec"], meta(l)["annotations"] = spec(fakeapi.Clone(earlier)), child(meta(fakeapi.Clone(earlier)), "annotations")
			})
		}},
		"the duration is shortened": {edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) { spec(l)["leaseDurationSeconds"] = 1 })
		}},
		"the transitions are reset": {edit: func(api *fakeapi.Server) { api.Edit("leases", "l", func(l object) { spec(l)["leaseTransitions"] = 0 }) }},
		"the token is removed": {edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) { delete(child(meta(l), "annotations"), v1alpha1.FencingTokenAnnotation) })
		}},
		"it is deleted": {edit: func(api *fakeapi.Server) { api.Delete("leases", "l") }},
		"it is deleted and made again without a holder": {edit: func(api *fakeapi.Server) {
			api.Delete("leases", "l")
			api.Edit("leases", "l", func(l object) { spec(l)["leaseDurationSeconds"], spec(l)["renewTime"] = 5, stampNow() })
		}},
		"the renewTime is another": {stops: true, edit: func(api *fakeapi.Server) {
			api.Edit("leases", "l", func(l object) { spec(l)["renewTime"] = "2100-01-01T00:00:00.000000Z" })
		}},
	}
	for name, test := range edits {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				hasty := func(p *player, c *Config) { c.FallbackAfter, p.drain = time.Second, 100*time.Millisecond }
				b := leading(t, api, "b", hasty)
				a := join(t, api, "a", hasty)
				pass(5 * time.Second)
				earlier = api.Get("leases", "l")
				api.Prefer("a")
				pass(20 * time.Second)
				term, ok := a.Term()
				if !ok {
					t.Fatal("a does not lead")
				}
				for _, offset := range []time.Duration{0, time.Millisecond, 700 * time.Millisecond, 1999 * time.Millisecond} {
					pass(10*time.Second + offset)
					since := time.Now()
					test.edit(api)
					pass(3 * time.Second)
					if n := count(api.Asked(since)); n["PATCH leases"]+n["POST leases"] > 5 {
						t.Errorf("requests in 3 s: %v", n)
					}
					if now, _ := a.Term(); !test.stops && now != term {
						t.Errorf("the term %v has become %v", term, now)
					}
					pass(30 * time.Second)
					if a.IsLeader() == b.IsLeader() {
						t.Fatalf("a leads: %t, b leads: %t", a.IsLeader(), b.IsLeader())
					}
				}
				for _, p := range []*player{a, b} {
					if err := p.end(); err != nil {
						t.Error(err)
					}
				}
				alternate(t, a, b)
			})
		})
	}
}

func forgeRelease(api *fakeapi.Server) {
	api.Edit("leases", "l", func(l object) {
		maps.Copy(spec(l), object{"holderIdentity": "", "leaseDurationSeconds": 1, "renewTime": stampNow()})
	})
}

// A standby cannot tell such a release from a true one. So it must be slower than the leader's correction, even where there can
// be no coordinator to wait for.
func TestForgedReleaseWithoutCoordinator(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.ServeOnly()
		a := join(t, api, "a", ofVersion("1.0"))
		pass(2 * DefaultLeaseDuration)
		b := join(t, api, "b", ofVersion("1.0"))
		api.SetFault(func(r request) (f fault) {
			if strings.Contains(r.Body, `"holderIdentity":"a"`) {
				f.Stalls = 50 * time.Millisecond
			}
			return f
		})
		for n := range 10 {
			pass(2*DefaultLeaseDuration + time.Duration(n)*370*time.Millisecond)
			forgeRelease(api)
		}
		if pass(time.Second); !a.IsLeader() || len(b.times("starts")) > 0 {
			t.Errorf("a leads: %t; b began to at %v", a.IsLeader(), b.times("starts"))
		}
		endAll(b, a)
	})
}

// A plain elector of client-go takes an empty lease, or one that names it, at its next poll. It does not come to that.
func TestTamperedLeaseBesideClientGo(t *testing.T) {
	for name, edit := range map[string]func(l object){
		"the holder is emptied": func(l object) { spec(l)["holderIdentity"] = "" },
		"it names the elector":  func(l object) { spec(l)["holderIdentity"] = "plain" },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := leading(t, api, "a")
				ctx, cancel := context.WithCancel(t.Context())
				ended := make(chan struct{})
				elector := plainElector(t, api, "plain", leaderelection.LeaderCallbacks{
					OnStartedLeading: func(context.Context) { t.Error("client-go's elector leads") }, OnStoppedLeading: func() { close(ended) }})
				go elector.Run(ctx)
				for n := range 100 {
					pass(3*time.Second + time.Duration(n)*37*time.Millisecond)
					api.Edit("leases", "l", edit)
				}
				pass(time.Second)
				if len(a.times("starts")) != 1 || !a.IsLeader() {
					t.Error("the leader's term has ended")
				}
				cancel()
				<-ended
				if err := a.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// The storage of the API server is restored from a backup: versions go back, and so does what the lease says.
func TestRestoredServer(t *testing.T) {
	for name, leads := range map[string]bool{"under a leader": true, "after the leader has died": false} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				b := leading(t, api, "b")
				a := join(t, api, "a")
				pass(5 * time.Second)
				backup := api.Backup()
				api.Prefer("a")
				pass(time.Hour)
				if !leads {
					// b leads on by the backup, and dies.
					api.Appoint("dead")
					pass(time.Second)
				}
				restored := time.Now()
				api.Restore(backup)
				pass(time.Minute)
				if leads && (!a.IsLeader() || len(a.times("starts")) != 1) {
					t.Errorf("the leader's term has ended")
				}
				if a.IsLeader() == b.IsLeader() {
					t.Errorf("a leads: %t, b leads: %t", a.IsLeader(), b.IsLeader())
				}
				if n := count(api.Asked(restored)); n["PATCH leases"]+n["POST leases"] > 40 || n["PATCH leasecandidates"] > 6 ||
					n["LIST leases"]+n["LIST leasecandidates"] > 40 {
					t.Errorf("requests in the minute after: %v", n)
				}
				// All is as it was: pings are answered, and watches show what there is.
				pass(time.Minute)
				since := time.Now()
				for _, id := range []string{"a", "b"} {
					api.Ping(id)
				}
				pass(10 * time.Millisecond)
				if n := count(api.Asked(since)); n["PATCH leasecandidates"] != 2 {
					t.Errorf("answers to two pings: %v", n)
				}
				for _, p := range []*player{a, b} {
					if err := p.end(); err != nil {
						t.Error(err)
					}
				}
				if leads {
					// Otherwise the tokens have gone back with the versions.
					alternate(t, a, b)
				}
			})
		})
	}
}
