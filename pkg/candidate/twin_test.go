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
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

// Two processes that were given one name: the second finds the first alive, and goes on under another.
func TestTwins(t *testing.T) {
	for name, head := range map[string]time.Duration{"one after the other": 10 * time.Second, "at once": 0} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := join(t, api, "host")
				pass(head)
				b := join(t, api, "host")
				pass(10 * time.Second)
				if a.Identity() != "host" {
					a, b = b, a
				}
				if a.Identity() != "host" || !strings.HasPrefix(b.Identity(), "host-") || api.Get(candidateResource, b.Identity()) == nil {
					t.Fatalf("the candidates are %q and %q", a.Identity(), b.Identity())
				}
				api.Appoint("host")
				pass(time.Second)
				if !a.IsLeader() || b.IsLeader() || a.Leader() != a.Identity() || b.Leader() != "host" {
					t.Errorf("leaders %q and %q", a.Leader(), b.Leader())
				}
				api.Prefer(b.Identity())
				pass(time.Second)
				if !b.IsLeader() || b.Leader() != b.Identity() {
					t.Errorf("leader %q", b.Leader())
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

// A process that is started again keeps its name, and leads under it as soon as its predecessor's claim is over.
func TestRestartUnderTheSameName(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		api.Edit(candidateResource, "host", func(c object) {
			c["spec"] = object{"leaseName": "l", "binaryVersion": "1.37.0", "emulationVersion": "1.37.0", "strategy": "OldestEmulationVersion",
				"renewTime": stampNow()}
			meta(c)["annotations"] = object{v1alpha1.SignalAnnotation: v1alpha1.SignalByAnnotations, v1alpha1.InstanceAnnotation: "predecessor"}
		})
		api.Appoint("host")
		api.Edit("leases", "l", func(l object) {
			spec(l)["leaseDurationSeconds"], spec(l)["renewTime"] = 15, time.Now().Add(time.Second).UTC().Format("2006-01-02T15:04:05.000000Z07:00")
		})
		began := time.Now()
		a := join(t, api, "host")
		pass(time.Second)
		if a.Leader() != "" {
			t.Errorf("the leader is %q, by the lease of the process before", a.Leader())
		}
		pass(2 * time.Second)
		notes := child(meta(api.Get(candidateResource, "host")), "annotations")
		if a.Identity() != "host" || notes[v1alpha1.InstanceAnnotation] != a.entry.instance {
			t.Errorf("identity %q, annotations %v", a.Identity(), notes)
		}
		pass(20 * time.Second)
		within(t, "taking up the predecessor's lease", a.only("starts").Sub(began), 20*time.Second+10*time.Millisecond)
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// Whatever the second cannot see of the first, it never takes its object away: not when the watch does not show the answer, nor when
// the two lead different leases.
func TestTwinIsLeftAlone(t *testing.T) {
	for name, test := range map[string]struct {
		lease string
		fault func(request) fault
	}{
		"of the same lease":             {"l", func(r request) fault { return fault{Hangs: r.String() == "WATCH "+candidateResource} }},
		"of another lease":              {"other", func(request) fault { return fault{} }},
		"of another lease, and unheard": {"other", func(r request) fault { return fault{Hangs: r.String() == "WATCH "+candidateResource} }},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := join(t, api, "host")
				pass(time.Minute)
				before := meta(api.Get(candidateResource, "host"))
				api.SetFault(test.fault)
				b := join(t, api, "host", func(_ *player, c *Config) { c.LeaseName = test.lease })
				pass(3 * time.Second)
				api.SetFault(nil)
				pass(10 * time.Second)
				after := meta(api.Get(candidateResource, "host"))
				if after["uid"] != before["uid"] || child(after, "annotations")[v1alpha1.InstanceAnnotation] != a.entry.instance {
					t.Errorf("the object was %v and is %v", before, after)
				}
				if a.Identity() != "host" || b.Identity() == "host" || api.Get(candidateResource, b.Identity()) == nil {
					t.Errorf("the candidates are %q and %q", a.Identity(), b.Identity())
				}
				for _, p := range []*player{a, b} {
					if err := p.end(); err != nil {
						t.Error(err)
					}
				}
			})
		})
	}
}
