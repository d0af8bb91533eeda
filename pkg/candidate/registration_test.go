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
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func TestAcks(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := join(t, api, "a")
		pass(time.Second)
		before := spec(api.Get(candidateResource, "a"))["renewTime"]
		since := time.Now()
		api.Ping("a")
		pass(5 * time.Millisecond)
		candidate := spec(api.Get(candidateResource, "a"))
		if candidate["renewTime"] == before || candidate["renewTime"].(string) <= candidate["pingTime"].(string) {
			t.Errorf("no ack: %v", candidate)
		}
		pass(time.Second)
		if got := count(api.Asked(since)); got["PATCH leasecandidates"] != 1 || len(got) != 1 {
			t.Errorf("requests for one ack: %v", got)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

func TestServedLater(t *testing.T) {
	for kind, resource := range map[string]string{
		"coordination.k8s.io/v1beta1":    candidateResource,
		"coordination.k8s.io/v1alpha2":   candidateResource,
		"lease-coordinator.dev/v1alpha1": ourResource,
	} {
		t.Run(kind, func(t *testing.T) {
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				api.Served = map[string]bool{}
				a := join(t, api, "a")
				pass(10 * time.Minute)
				if got := count(api.Asked(time.Now().Add(-9 * time.Minute))); got["GET "] > 3*9*3 || got["LIST "+resource] > 0 {
					t.Errorf("requests: %v", got)
				}
				api.Lock()
				api.Served[kind] = true
				api.Unlock()
				pass(31 * time.Second)
				candidate := api.Get(resource, "a")
				if candidate == nil || candidate["apiVersion"] != kind {
					t.Errorf("candidate %v", candidate)
				}
				// And gone again.
				api.ServeOnly()
				pass(2 * time.Minute)
				if err := a.end(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestObjectIsKept(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := join(t, api, "a", func(_ *player, c *Config) { c.Labels = map[string]string{"app": "x"} })
		pass(time.Minute)
		first := meta(api.Get(candidateResource, "a"))["uid"]
		deleted := time.Now()
		api.Delete(candidateResource, "a")
		pass(5 * time.Millisecond)
		if c := api.Get(candidateResource, "a"); c == nil || meta(c)["uid"] == first {
			t.Errorf("%s after its deletion the object is %v", time.Since(deleted), c)
		}
		api.Edit(candidateResource, "a", func(c object) { child(meta(c), "labels")["app"] = "y" })
		pass(5 * time.Millisecond)
		if got := child(meta(api.Get(candidateResource, "a")), "labels")["app"]; got != "x" {
			t.Errorf("label %v", got)
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
		if api.Get(candidateResource, "a") != nil {
			t.Error("the object is still there")
		}
	})
}

// A former process of the same name has left its object behind.
func TestObjectIsTakenOver(t *testing.T) {
	leftover := func(lease string) func(object) {
		return func(c object) {
			c["spec"] = object{"leaseName": lease, "binaryVersion": "1.36.0", "emulationVersion": "1.36.0", "strategy": "OldestEmulationVersion",
				"renewTime": stampNow(), "future": "field"}
			meta(c)["labels"] = object{"app": "old", "theirs": "kept"}
			meta(c)["annotations"] = object{"theirs": "kept", v1alpha1.IneligibleAnnotation: protocol.Resigning}
			meta(c)["ownerReferences"] = []any{object{"apiVersion": "v1", "kind": "ConfigMap", "name": "o", "uid": "other"}}
		}
	}
	t.Run("of the same lease", func(t *testing.T) {
		t.Setenv("POD_NAME", "pod")
		t.Setenv("POD_UID", "pod-uid")
		t.Setenv("POD_NAMESPACE", "ns")
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			api.Edit(candidateResource, "a", leftover("l"))
			uid := meta(api.Get(candidateResource, "a"))["uid"]
			a := join(t, api, "a", func(_ *player, c *Config) { c.Labels = map[string]string{"app": "new"} })
			pass(10 * time.Millisecond)
			c := api.Get(candidateResource, "a")
			labels, notes, owners := child(meta(c), "labels"), child(meta(c), "annotations"), meta(c)["ownerReferences"].([]any)
			if meta(c)["uid"] != uid || spec(c)["binaryVersion"] != "1.37.0" || spec(c)["emulationVersion"] != "1.37.0" || spec(c)["future"] != "field" {
				t.Errorf("object %v", c)
			}
			if labels["app"] != "new" || labels["theirs"] != "kept" || notes["theirs"] != "kept" || notes[v1alpha1.IneligibleAnnotation] != nil {
				t.Errorf("labels %v, annotations %v", labels, notes)
			}
			if len(owners) != 2 || owners[1].(object)["uid"] != "pod-uid" {
				t.Errorf("owners %v", owners)
			}
			if err := a.end(); err != nil {
				t.Error(err)
			}
		})
	})
	t.Run("of another lease", func(t *testing.T) {
		inBubble(t, func(t *testing.T, api *fakeapi.Server) {
			api.Edit(candidateResource, "a", leftover("other"))
			a := join(t, api, "a")
			pass(10 * time.Millisecond)
			if c := api.Get(candidateResource, "a"); c == nil || spec(c)["leaseName"] != "l" {
				t.Errorf("object %v", c)
			}
			if err := a.end(); err != nil {
				t.Error(err)
			}
		})
	})
}

// An operator's mark is not ours to remove, and does as well as our own.
func TestOperatorsMark(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := leading(t, api, "a", func(p *player, c *Config) {
			p.drain = time.Second
			c.Healthy = func(context.Context) error { return p.health() }
			c.HealthPeriod = time.Second
		})
		api.Edit(candidateResource, "a", func(c object) {
			child(meta(c), "annotations")[v1alpha1.IneligibleAnnotation] = "maintenance"
		})
		pass(time.Second)
		if !a.IsLeader() {
			t.Error("the coordinator decides what follows from the mark")
		}
		since := time.Now()
		a.sick(errors.New("sick"))
		pass(3500 * time.Millisecond)
		for _, r := range api.Asked(since) {
			if r.String() == "PATCH leasecandidates" {
				t.Errorf("it wrote %s", r.Body)
			}
		}
		if err := a.end(); err != nil {
			t.Error(err)
		}
	})
}

// A process of the same identity has taken over, and this one has not noticed: it does not remove the other's object.
func TestSuccessorsObjectIsLeftAlone(t *testing.T) {
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := join(t, api, "a")
		pass(time.Second)
		api.BreakWatches()
		mine := api.Get(candidateResource, "a")
		api.Delete(candidateResource, "a")
		api.Edit(candidateResource, "a", func(c object) { c["spec"] = spec(mine) })
		if err := a.end(); err != nil {
			t.Error(err)
		}
		if api.Get(candidateResource, "a") == nil {
			t.Error("the object of another process was removed")
		}
	})
}

// The garbage collector deletes an object whose owner does not exist.
func TestOwnerThatDoesNotExist(t *testing.T) {
	const podUID = "0b1f5a52-7c1e-4f0c-9d55-3c1d0e6a8b11"
	for name, test := range map[string]struct {
		uid           string
		wantDeletions int
		wantOwner     bool
	}{
		"a Pod that exists owns the object":        {podUID, 0, true},
		"a static Pod never does":                  {"0cc175b9c0f1b6a831c399e269772661", 0, false},
		"any other is dropped after two deletions": {"5d2c7e90-11aa-4b6f-8c3e-9f0a7b6c5d4e", 2, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("POD_NAME", "pod")
			t.Setenv("POD_UID", test.uid)
			t.Setenv("POD_NAMESPACE", "ns")
			inBubble(t, func(t *testing.T, api *fakeapi.Server) {
				a := join(t, api, "a")
				deletions, owned := 0, false
				for range 20 {
					pass(time.Second)
					var owners []any
					if owners, owned = meta(api.Get(candidateResource, "a"))["ownerReferences"].([]any); owned && owners[0].(object)["uid"] != podUID {
						api.Delete(candidateResource, "a")
						deletions++
					}
				}
				if deletions != test.wantDeletions || owned != test.wantOwner {
					t.Errorf("deleted %d times, want %d; has an owner: %t, want %t", deletions, test.wantDeletions, owned, test.wantOwner)
				}
				endAll(a)
			})
		})
	}
}

func TestOwnerOutlastsOtherDeletions(t *testing.T) {
	t.Setenv("POD_NAME", "pod")
	t.Setenv("POD_UID", "pod-uid")
	t.Setenv("POD_NAMESPACE", "ns")
	inBubble(t, func(t *testing.T, api *fakeapi.Server) {
		a := join(t, api, "a")
		for range 3 {
			pass(time.Hour)
			api.Delete(candidateResource, "a")
			for range 3 {
				pass(time.Second)
				a.Withdraw()
				pass(time.Second)
				a.Return()
			}
		}
		if pass(time.Second); meta(api.Get(candidateResource, "a"))["ownerReferences"] == nil {
			t.Error("the object has lost its owner")
		}
		endAll(a)
	})
}
