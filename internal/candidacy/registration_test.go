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

package candidacy

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// TestTwin plays a candidate that finds an object of its name which another process has made. It is asked whether it is
// alive when the lease was seen, at 0.
func TestTwin(t *testing.T) {
	foreign := Registration{Known: true, Exists: true, Current: true, Version: 3, Renewed: 50, Ping: 60, Twin: "other"}
	answered := foreign
	answered.Version, answered.Ping, answered.Renewed = 5, 61, 62
	asked := func(t *testing.T) Machine {
		config := testConfig()
		config.Spare = "n1-x"
		m := New(config, instant(0))
		m.SeeLease(protocol.Lease{Version: 1}, instant(0))
		if got := m.SeeRegistration(foreign, instant(0)); !reflect.DeepEqual(got, []Effect{WriteRegistration{Why: PingTwin, Renewed: 61}}) {
			t.Fatalf("it does %v", got)
		}
		pinged := foreign
		pinged.Version, pinged.Ping = 4, 61
		if got := m.RegistrationWritten(Succeeded, pinged, instant(0)); len(got) > 0 {
			t.Fatalf("having asked, it does %v", got)
		}
		return m
	}
	t.Run("that answers keeps the name", func(t *testing.T) {
		m := asked(t)
		if got := m.SeeRegistration(answered, instant(time.Second)); !reflect.DeepEqual(got, []Effect{MeetTwin{"n1-x"}}) {
			t.Fatalf("it does %v", got)
		}
		if got := kinds(m.SeeRegistration(Registration{Version: 6}, instant(time.Second))); !reflect.DeepEqual(got, []string{"Create"}) {
			t.Errorf("under its new name it does %v", got)
		}
		if l, known := m.Following(); !known || l.Version != 1 {
			t.Errorf("it has forgotten the lease: %v", l)
		}
	})
	t.Run("that is silent loses the name", func(t *testing.T) {
		m := asked(t)
		if got := m.Tick(instant(2*time.Second - 1)); slices.Contains(kinds(got), "Update") {
			t.Errorf("before its time was over: %v", got)
		}
		if got := m.Tick(instant(2 * time.Second)); !slices.Contains(kinds(got), "Update") {
			t.Errorf("after that: %v", got)
		}
		// The watch has not shown the answer, but the update fails for it.
		m.RegistrationWritten(Conflicted, Registration{}, instant(2*time.Second))
		m.SeeRegistration(answered, instant(2*time.Second))
		if got := kinds(m.Tick(instant(2500 * ms))); !slices.Contains(got, "PingTwin") {
			t.Errorf("after a conflict: %v", got)
		}
	})
	t.Run("is not waited for by who shuts down", func(t *testing.T) {
		m := asked(t)
		if got := m.Shutdown(instant(time.Second)); !reflect.DeepEqual(got, []Effect{Done{}}) {
			t.Errorf("it does %v", got)
		}
	})
	t.Run("cannot have a name under which the lease was written", func(t *testing.T) {
		m := asked(t)
		m.write.everSent = true
		if got := m.SeeRegistration(answered, instant(time.Second)); !reflect.DeepEqual(got, []Effect{MeetTwin{"n1"}}) {
			t.Errorf("it does %v", got)
		}
		if got := kinds(m.Tick(instant(2 * time.Second))); !slices.Contains(got, "Update") {
			t.Errorf("then it does %v", got)
		}
	})
	t.Run("is not asked once the name is this candidate's own", func(t *testing.T) {
		m := newFollower(held("n2"))
		marked := foreign
		marked.Version, marked.Ping = 9, 0
		if got := m.SeeRegistration(marked, instant(0)); len(got) > 0 {
			t.Errorf("it does %v", got)
		}
	})
}

// TestEndOfTime: who shuts down and cannot withdraw gives up a renew deadline after the work has stopped.
func TestEndOfTime(t *testing.T) {
	m := newLeader(t)
	m.Shutdown(instant(0))
	m.WorkStopped(instant(3 * time.Second))
	early := m
	if got := early.Tick(instant(13*time.Second - 1)); slices.Contains(kinds(got), "Done") {
		t.Errorf("before: %v", got)
	}
	if got := m.Tick(instant(13 * time.Second)); !slices.Contains(got, Effect(Done{TimedOut: true})) {
		t.Errorf("at the limit: %v", got)
	}
	if left := m.Unreleased(13 * time.Second); left != 2*time.Second {
		t.Errorf("others have to wait for %s", left)
	}
}
