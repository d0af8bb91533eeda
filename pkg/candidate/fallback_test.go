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
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// ofVersion has a player use the default fallback.
func ofVersion(v string) func(*player, *Config) {
	return func(_ *player, c *Config) { c.BinaryVersion, c.FallbackAfter = v, 0 }
}

func endAll(players ...*player) {
	for _, p := range players {
		if err := p.end(); err != nil {
			p.t.Error(err)
		}
	}
}

// Plain election polls every 2 to 4.4 s.
func TestWithoutCoordinator(t *testing.T) {
	for name, prepare := range map[string]func(*fakeapi.Server){
		"no CRD": func(api *fakeapi.Server) { api.ServeOnly() },
		"CRD":    func(*fakeapi.Server) {},
		"kubebuilder's Role": func(api *fakeapi.Server) {
			api.SetFault(func(r request) (f fault) {
				if strings.HasPrefix(r.Resource, candidateResource) {
					f.Status = http.StatusForbidden
				}
				return f
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				prepare(api)
				leads := func(what string, p *player, limit time.Duration) {
					if pass(limit); !p.IsLeader() {
						t.Errorf("%s: no leader after %s", what, limit)
					}
				}
				a := join(t, api, "a", ofVersion("1.0"))
				if pass(DefaultLeaseDuration); a.IsLeader() {
					t.Error("a leader whose Lease was deleted may still be working")
				}
				leads("first start", a, 1100*time.Millisecond)
				b := join(t, api, "b", ofVersion("1.0"))
				pass(100 * time.Millisecond)
				endAll(a)
				leads("exit", b, 200*time.Millisecond)
				endAll(b)
				c := join(t, api, "c", ofVersion("1.0"))
				leads("restart", c, 200*time.Millisecond)
				endAll(c)
				foreign(api, "crashed", nil)
				d := join(t, api, "d", ofVersion("1.0"))
				leads("crash", d, DefaultLeaseDuration+1100*time.Millisecond)
				endAll(d)
				alternate(t, a, b, c, d)
			})
		})
	}
}

func TestBestCandidateGoesFirst(t *testing.T) {
	newest := func(_ *player, c *Config) { c.Strategy = v1alpha1.NewestBinaryVersion }
	oldest := func(*player, *Config) {}
	for name, test := range map[string]struct {
		strategy func(*player, *Config)
		versions []string
	}{
		"oldest":             {oldest, []string{"1.10", "1.9", "1.11"}},
		"newest":             {newest, []string{"1.9", "1.10", "1.8"}},
		"youngest of equals": {oldest, []string{"1.9", "1.9", "1.10"}},
		"a release is older": {oldest, []string{"dev", "2026.1", "v0.0.0-20260102030405-0123456789ab"}},
		"a release is newer": {newest, []string{"(devel)", "0.0.1", "v9.0.1-0.20260102030405-0123456789ab+dirty"}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				leader := leading(t, api, "leader")
				var others []*player
				for i, v := range test.versions {
					others = append(others, join(t, api, "abc"[i:i+1], ofVersion(v), test.strategy))
					pass(time.Second)
				}
				leader.cancel()
				if pass(1700 * time.Millisecond); api.Holder() != "b" {
					t.Errorf("%q leads", api.Holder())
				}
				endAll(append(others, leader)...)
			})
		})
	}
}

// A coordinator waits 5 s for a better candidate that is dead.
func TestPingingCoordinatorKeepsItsChoice(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		leader, a, b := leading(t, api, "leader"), join(t, api, "a", ofVersion("1.0")), join(t, api, "b", ofVersion("2.0"))
		endAll(leader)
		api.Ping("b")
		if pass(5500 * time.Millisecond); api.Holder() != "" {
			t.Errorf("%q has taken the lease", api.Holder())
		}
		if pass(time.Second); !a.IsLeader() {
			t.Error("a coordinator that only pings keeps the lease vacant")
		}
		endAll(b, a)
	})
}

func TestSkipInitialWait(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.ServeOnly()
		a := join(t, api, "a", ofVersion("dev"), func(_ *player, c *Config) { c.SkipInitialWait = true })
		if pass(200 * time.Millisecond); !a.IsLeader() {
			t.Error("it waits")
		}
		endAll(a)
	})
}

func TestExitIsLeaderlessForTwoWrites(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a, b := leading(t, api, "a"), join(t, api, "b")
		api.Coordinate(t.Context())
		pass(time.Second)
		endAll(a)
		pass(time.Second)
		within(t, "the gap", b.only("starts").Sub(a.only("stops")), 2*api.Latency)
		endAll(b)
	})
}

func TestLongDrain(t *testing.T) {
	for _, renews := range []bool{true, false} {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			a := leading(t, api, "a", func(p *player, c *Config) { p.drain, c.DrainLimit = 24*time.Second, 25*time.Second })
			api.SetFault(func(request) fault { return fault{Refused: !renews} })
			a.cancel()
			pass(DefaultLeaseDuration)
			if ended := len(a.times("deadline")) > 0; ended == renews {
				t.Errorf("renewals succeed: %t; the process was ended: %t", renews, ended)
			}
			if err := a.ended(); renews && (err != nil || api.Holder() != "" || len(a.times("deadline")) > 0) {
				t.Errorf("%v; holder %q", err, api.Holder())
			}
		})
	}
}

func TestNamespaceOfThePod(t *testing.T) {
	defer func(file string) { namespaceFile = file }(namespaceFile)
	namespaceFile = filepath.Join(t.TempDir(), "namespace")
	if err := os.WriteFile(namespaceFile, []byte("shop\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if c, _ := (Config{}).complete(); c.Namespace != "shop" {
		t.Errorf("namespace %q", c.Namespace)
	}
}
