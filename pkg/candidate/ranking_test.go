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
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// crash cuts a candidate off while it ends, so that its claim and its LeaseCandidate stay.
func crash(api *fakeapi.Server, p *player) {
	api.SetFault(func(r request) fault { return fault{Refused: r.Verb == "PATCH" || r.Verb == "DELETE"} })
	_ = p.end() // which cannot release
	api.SetFault(nil)
}

func neverWorked(t *testing.T, players ...*player) {
	t.Helper()
	for _, p := range players {
		if starts := p.times("starts"); len(starts) > 0 {
			t.Errorf("%s worked at %s, beside an older candidate", p.Identity(), starts[0].Format(time.TimeOnly))
		}
	}
}

var outages = map[string]fault{
	"refused": {Refused: true}, "hanging": {Hangs: true}, "unavailable": {Status: http.StatusServiceUnavailable},
	"forbidden": {Status: http.StatusForbidden},
}

// Candidates come back from an outage at different moments, and find the lease vacant for long.
func TestRankingAfterOutage(t *testing.T) {
	for name, outage := range outages {
		for away := 14 * time.Second; away < time.Minute; away += 3700 * time.Millisecond {
			for _, oldest := range []string{"leader", "standby"} {
				t.Run(fmt.Sprintf("%s for %s, the oldest is the %s", name, away, oldest), func(t *testing.T) {
					inBubble(t, func(t *testing.T, api *fakeapi.Server) {
						leader := leading(t, api, "leader", ofVersion("1.33"))
						newer := join(t, api, "newer", ofVersion("1.34"))
						pass(700 * time.Millisecond)
						old := leader
						if oldest == "standby" {
							old = join(t, api, "old", ofVersion("1.33"))
						}
						pass(3 * time.Second)
						api.SetFault(func(request) fault { return outage })
						api.EndWatches()
						if old != leader {
							leader.cancel()
						}
						pass(away)
						api.SetFault(nil)
						if pass(8 * time.Second); !old.IsLeader() {
							t.Errorf("%q leads", api.Holder())
						}
						neverWorked(t, newer)
						endAll(newer, old)
					})
				})
			}
		}
	}
}

// restartInOutage lets the leader exit during an outage, as most programs do, and start again before the outage ends.
func restartInOutage(t *testing.T, api *fakeapi.Server, outage fault, away time.Duration, identity string) (restarted, newer *player) {
	t.Helper()
	old, newer := leading(t, api, "old", ofVersion("1.33")), join(t, api, "newer", ofVersion("1.34"))
	pass(3 * time.Second)
	api.SetFault(func(request) fault { return outage })
	api.EndWatches()
	back := time.Now().Add(away)
	_ = old.end() // which cannot release
	restarted = join(t, api, identity, ofVersion("1.33"))
	pass(time.Until(back))
	api.SetFault(nil)
	return restarted, newer
}

// A new process has to watch the Lease for a whole lease duration. The others have done so during the outage.
func TestRankingAfterRestartInOutage(t *testing.T) {
	for name, outage := range outages {
		for away := 14 * time.Second; away < time.Minute; away += 3700 * time.Millisecond {
			for _, identity := range []string{"old", "old-again"} {
				t.Run(fmt.Sprintf("%s for %s, back as %s", name, away, identity), func(t *testing.T) {
					inBubble(t, func(t *testing.T, api *fakeapi.Server) {
						restarted, newer := restartInOutage(t, api, outage, away, identity)
						if pass(DefaultLeaseDuration + 8*time.Second); !restarted.IsLeader() {
							t.Errorf("%q leads", api.Holder())
						}
						neverWorked(t, newer)
						endAll(newer, restarted)
					})
				})
			}
		}
	}
}

// A kube-apiserver that has just started serves Leases a moment before it serves custom resources.
func TestRankingWhenCandidatesAreServedLate(t *testing.T) {
	for _, identity := range []string{"old", "old-again"} {
		for late := time.Duration(0); late <= 2*time.Second; late += 250 * time.Millisecond {
			t.Run(fmt.Sprintf("%s late, back as %s", late, identity), func(t *testing.T) {
				inBubble(t, func(t *testing.T, api *fakeapi.Server) {
					api.ServeOnly(ours)
					restarted, newer := restartInOutage(t, api, outages["refused"], 30*time.Second, identity)
					api.ServeOnly()
					pass(late)
					api.ServeOnly(ours)
					if pass(DefaultLeaseDuration + 8*time.Second); !restarted.IsLeader() {
						t.Errorf("%q leads", api.Holder())
					}
					neverWorked(t, newer)
					endAll(newer, restarted)
				})
			})
		}
	}
}

// A better candidate that keeps restarting after an outage delays the election by one lease duration, and no more.
func TestCrashLoopAfterOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		restarted, newer := restartInOutage(t, api, outages["refused"], 30*time.Second, "old-0")
		back := time.Now()
		for n := 1; n < 12; n++ {
			pass(5 * time.Second)
			next := join(t, api, "old-"+strconv.Itoa(n), ofVersion("1.33"))
			endAll(restarted)
			restarted = next
		}
		within(t, "the election", newer.only("starts").Sub(back), DefaultLeaseDuration+4*DefaultRetryPeriod+time.Second)
		endAll(restarted, newer)
	})
}

func TestFixedFallbackAfterOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		leader, standby := leading(t, api, "leader"), join(t, api, "standby")
		pass(time.Second)
		api.SetFault(func(request) fault { return fault{Refused: true} })
		pass(time.Minute)
		// The standby is back first.
		api.SetFault(func(r request) fault { return fault{Refused: r.Verb == "PATCH" && !names(r, "standby")} })
		pass(4 * time.Second)
		api.SetFault(nil)
		if pass(time.Second); !leader.IsLeader() {
			t.Errorf("%q leads", api.Holder())
		}
		endAll(standby, leader)
	})
}

func names(r request, holder string) bool {
	return strings.Contains(r.Body, `"holderIdentity":"`+holder+`"`)
}

// The head start after an outage is limited, since the better candidate may be dead.
func TestDeadCandidateAfterOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		old, newer := leading(t, api, "old", ofVersion("1.33")), join(t, api, "newer", ofVersion("1.34"))
		pass(time.Second)
		api.SetFault(func(request) fault { return fault{Refused: true} })
		_ = old.end() // which cannot release
		pass(30 * time.Second)
		api.SetFault(nil)
		if pass(4*DefaultRetryPeriod + time.Second); !newer.IsLeader() {
			t.Errorf("%q leads", api.Holder())
		}
		endAll(newer)
	})
}

func TestFailedListOfPeers(t *testing.T) {
	for name, test := range map[string]struct {
		failsFor time.Duration
		oldLives bool
	}{
		"is repeated":                    {1400 * time.Millisecond, true},
		"does not keep the lease vacant": {time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				leader, newer := leading(t, api, "leader"), join(t, api, "newer", ofVersion("1.34"))
				all := []*player{newer}
				if test.oldLives {
					pass(time.Second)
					all = append(all, join(t, api, "old", ofVersion("1.33")))
				}
				pass(time.Second)
				endAll(leader)
				until := time.Now().Add(test.failsFor)
				api.SetFault(func(r request) (f fault) {
					if r.String() == "LIST "+candidateResource && r.At.Before(until) {
						f.Status = http.StatusTooManyRequests
					}
					return f
				})
				if pass(2100 * time.Millisecond); !all[len(all)-1].IsLeader() {
					t.Errorf("%q leads", api.Holder())
				}
				endAll(all...)
			})
		})
	}
}

// A process that restarts under the name of the expired holder is alive, and keeps its rank.
func TestRestartedHolderKeepsItsRank(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		old, newer := leading(t, api, "old", ofVersion("1.33")), join(t, api, "newer", ofVersion("1.34"))
		pass(time.Second)
		api.SetFault(func(r request) fault { return fault{Refused: r.Verb == "PATCH" || r.Verb == "DELETE"} })
		old.cancel()
		api.Edit("leases", "l", func(l object) { spec(l)["renewTime"] = stampNow() })
		pass(100 * time.Millisecond)
		restarted := join(t, api, "old", ofVersion("1.33"))
		_ = old.ended() // which cannot release
		api.SetFault(nil)
		if pass(DefaultLeaseDuration); !restarted.IsLeader() {
			t.Errorf("%q leads", api.Holder())
		}
		neverWorked(t, newer)
		endAll(newer, restarted)
	})
}

// A list skips versions, so a Lease that looks as before may have been renewed in between.
func TestUnwatchedWriteMayHideAClaim(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		old, standby := leading(t, api, "old", ofVersion("1.33")), join(t, api, "standby", ofVersion("1.33"))
		pass(time.Second)
		crash(api, old)
		api.BreakWatches()
		annotated := time.Now()
		api.Edit("leases", "l", func(l object) { child(meta(l), "annotations")["example.com/seen"] = "once" })
		pass(time.Minute)
		if waited := standby.only("starts").Sub(annotated); waited < DefaultLeaseDuration {
			t.Errorf("it has waited for only %s", waited)
		}
		endAll(standby)
	})
}

func TestAnnotationsDoNotStarveElection(t *testing.T) {
	for _, every := range []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second, 15100 * time.Millisecond} {
		t.Run(every.String(), func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				// A dead candidate ranks first, so the standby has to wait for its turn, too.
				old, standby := leading(t, api, "old", ofVersion("1.33")), join(t, api, "standby", ofVersion("1.34"))
				pass(time.Second)
				crashed := time.Now()
				crash(api, old)
				for n := 0; time.Since(crashed) < 2*time.Minute && len(standby.times("starts")) == 0; n++ {
					api.Edit("leases", "l", func(l object) { child(meta(l), "annotations")["example.com/seen"] = strconv.Itoa(n) })
					pass(every)
				}
				within(t, "the election", standby.only("starts").Sub(crashed), DefaultLeaseDuration+2*time.Second)
				endAll(standby)
			})
		})
	}
}
